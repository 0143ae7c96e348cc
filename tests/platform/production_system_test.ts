/**
 * Production with the three secrets, the first key and no other setting. It delivers to public names and
 * addresses alone, so the test has a network of its own, in which a public address is this machine's. Nothing
 * leaves the machine.
 */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { type Ran, runProgram } from "../support/within.ts";

const ADDRESS = "45.33.32.156";
const OWN = [
  "--user",
  "--map-root-user",
  "--net",
  "--mount",
  "--pid",
  "--fork",
  "--kill-child",
  "--mount-proc",
];
const SET_UP = [
  "ip link set lo up",
  `ip address add ${ADDRESS}/32 dev lo`,
  "mount -t tmpfs none /mnt",
  "echo nameserver 127.0.0.1 > /mnt/resolv.conf",
  "mount --bind /mnt/resolv.conf /etc/resolv.conf",
  'exec "$0" "$@"',
].join(" && ");

/** Runs a program in that network. */
const inNetwork = (...program: string[]): Promise<Ran> =>
  runProgram("unshare", [...OWN, "sh", "-c", SET_UP, ...program], {
    cwd: fileURLToPath(new URL("../../", import.meta.url)),
  });

const tried = await inNetwork("true").catch(({ message }) => ({ code: 1, stderr: message }));
if (tried.code !== 0) {
  console.log(`production: not run, no network of its own can be made here: ${tried.stderr}`);
}

Deno.test({
  name:
    "production: asleep on Deno Deploy, with secrets and a first key alone, it takes an event and delivers it",
  ignore: tried.code !== 0,
  async fn() {
    const program = [Deno.execPath(), "run", "--allow-all", "tests/platform/in_production.ts", ADDRESS];
    const { code, stdout, stderr } = await inNetwork(...program);
    assert.equal(code, 0, stdout + stderr);
  },
});
