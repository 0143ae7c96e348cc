/** How a Node process ends, and what its environment can change about a delivery. */
import assert from "node:assert/strict";
import { cert, OK, receiver, reply } from "../../lib/http/support.ts";
import { Process, spawnUnread } from "../../e2e/process/support/process.ts";
import { ROOT } from "../../support/runtime.ts";
import { ended, runProgram } from "../../support/within.ts";
import { fixtureCommand, ON_NODE, startFixture } from "./support.ts";

/** Far more than a pipe holds. */
const LENGTH = 2_000_000;

/** The fixture, once it has printed to a pipe that nobody has read yet, and is about to end. */
async function afterPrinting(): Promise<Deno.ChildProcess> {
  const child = spawnUnread(fixtureCommand("prints", `${LENGTH}`), {}), stderr = child.stderr.getReader();
  await ended("it has printed", child, stderr.read());
  stderr.releaseLock();
  return child;
}

Deno.test("node: the end waits for a slow pipe, and keeps its code", ON_NODE, async () => {
  await using process = new Process(await afterPrinting());
  const { code, stdout } = await process.done();
  assert.deepEqual([code, stdout.length], [3, LENGTH + 1]);
});

Deno.test("node: the end does not wait for a pipe whose reader is gone", ON_NODE, async () => {
  const child = await afterPrinting();
  await child.stdout.cancel();
  assert.equal((await ended("it ends", child, child.status)).code, 3);
  assert.equal(await new Response(child.stderr.pipeThrough(new TransformStream())).text(), "");
});

Deno.test("node: an unhandled rejection ends the process with code 1", ON_NODE, async () => {
  await using process = startFixture(["rejects"]);
  const { code, stderr } = await process.done();
  assert.equal(code, 1);
  assert.match(stderr, /nobody handles this/);
});

Deno.test(
  "D3: on Node no variable sends a delivery to a proxy or skips the certificate check",
  ON_NODE,
  async () => {
    await using rx = await receiver(reply(OK), { tls: { key: cert("cert_key"), cert: cert("cert") } });
    await using proxy = await receiver((socket) => socket.destroy());
    const viaProxy = { NODE_USE_ENV_PROXY: "1", HTTPS_PROXY: `http://127.0.0.1:${proxy.port}` };
    for (
      const [env, result] of [
        [{ NODE_EXTRA_CA_CERTS: `${ROOT}tests/lib/http/certs/ca.pem` }, "204"],
        [{ NODE_TLS_REJECT_UNAUTHORIZED: "0" }, "UNABLE_TO_VERIFY_LEAF_SIGNATURE"],
      ] as const
    ) {
      await using process = startFixture(["dials", `${rx.port}`], { ...viaProxy, ...env });
      assert.equal((await process.done()).stdout, `${result}\n`, process.output);
    }
    assert.deepEqual([rx.requests.length, proxy.connections()], [1, 0]);
  },
);

const AS_PID_1 = ["--user", "--map-root-user", "--pid", "--fork", "--kill-child"];
const canBePid1 = await runProgram("unshare", [...AS_PID_1, "true"]).then(
  ({ code }) => code === 0,
  () => false,
);

Deno.test("node: the watchdog ends a stuck PID 1, which ignores SIGKILL", {
  ignore: ON_NODE.ignore || !canBePid1,
}, async () => {
  const withoutCoreDump = ["sh", "-c", 'ulimit -c 0 && exec "$0" "$@"'];
  const { code, stderr } = await runProgram("unshare", [
    ...AS_PID_1,
    ...withoutCoreDump,
    ...fixtureCommand("hangs"),
  ]);
  assert.notEqual(code, 0);
  assert.match(stderr, /"event":"event_loop_stuck"/);
});
