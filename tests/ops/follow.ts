/**
 * Run by `recipes_system_test.ts` in a network namespace, where every name resolves to this machine. It follows one
 * recipe of docs/operate/deploy.md unchanged and in production, from a copy of `.env.example` to a verified delivery.
 */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import net from "node:net";
import { dirname } from "node:path";
import { verify } from "../../mod.ts";
import { requireNode } from "../../tools/test/nodes.ts";
import { nameServer, NOERROR } from "../lib/http/name_server.ts";
import { ADDRESS } from "../runtimes/deno/platform/own_network.ts";
import { largerHeapOptions } from "../runtimes/node/support.ts";
import { statusOf } from "../e2e/process/support/process.ts";
import { startReceiver } from "../e2e/process/support/receiver.ts";
import { ROOT } from "../support/runtime.ts";
import { eventually, runProgram } from "../support/within.ts";
import type { Image } from "./image.ts";
import { onHost, StandIns } from "./stand_ins.ts";

export interface Job {
  /** The recipe's heading. */
  recipe: string;
  image: Image;
  /** Stands for the clone. */
  cwd: string;
  /** PostgreSQL's Unix socket, which is served on port 5432 here. */
  postgres: string;
}

const { recipe, image, cwd, postgres }: Job = JSON.parse(Deno.args[0]!);
const page = await Deno.readTextFile(`${ROOT}docs/operate/deploy.md`);
const blocksUnder = (heading: string): string[] =>
  Array.from(
    page.split(`\n## ${heading}\n`)[1]!.split("\n## ")[0]!.matchAll(/^```sh .*\n([^]*?)^```/gm),
    (m) => m[1]!,
  );

/** What needs an engine is recorded for `StandIns`. `npm pack` gives the tarball that the image's build packed. */
const PRELUDE = `
  record() { echo "$*" >> commands; }
  docker() {
    case "$*" in
      *--print) shift 3; PM_ENV=production "${image.root}/app/bin/pylota-webhooks" "$@" ;;
      *) record docker "$@" ;;
    esac
  }
  kubectl() { record kubectl "$@"; }
  helm() { record helm "$@"; }
  systemctl() { record systemctl "$@"; }
  sudo() { "$@"; }
  npm() { if [ "$1" = pack ]; then cp "${image.source}"/*.tgz . && ls *.tgz; else command npm "$@" --offline; fi; }
`;
const PATH = `${cwd}/usr/bin:${dirname(requireNode().path)}:/usr/bin:/bin`;

async function shell(...blocks: string[]): Promise<string> {
  const env = { PATH, HOME: cwd, npm_config_prefix: `${cwd}/usr` },
    script = PRELUDE + onHost(cwd, blocks.join(""));
  const { code, stdout, stderr } = await runProgram("sh", ["-euc", script], { cwd, env, clearEnv: true });
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

const data = [ADDRESS.split(".").map(Number)];
await using _dns = await nameServer((_, type) => ({ rcode: NOERROR, data: type === "A" ? data : [] }), 53);
const [cert, key] = ["cert", "cert_key"].map((name) =>
  Deno.readTextFileSync(`${ROOT}tests/lib/http/certs/${name}.pem`)
);
await using receiver = startReceiver(undefined, {
  name: "hooks.example.com",
  address: ADDRESS,
  port: 443,
  cert: cert!,
  key: key!,
});
net.createServer((client) => {
  const server = net.connect(postgres).on("error", () => client.destroy());
  client.on("error", () => server.destroy()).pipe(server).pipe(client);
}).listen(5432, "0.0.0.0").unref();

// A new volume, and a read-only image. The mounts end with the namespace.
const mounts =
  'mount -t tmpfs none "$0/data" && mount --bind "$0/app" "$0/app" && mount -o remount,bind,ro "$0/app"';
const mounted = await runProgram("sh", ["-c", mounts, image.root]);
assert.equal(mounted.code, 0, mounted.stderr);

const [settings] = blocksUnder("Settings"), [start] = blocksUnder(recipe);
await shell(settings!);
const created = await Deno.readTextFile(`${cwd}/.env`);
await shell(settings!);
assert.equal(await Deno.readTextFile(`${cwd}/.env`), created, "a second run keeps the secrets");
const largerHeap = `NODE_OPTIONS=${largerHeapOptions()}`;
await Deno.writeTextFile(`${cwd}/.env`, `${largerHeap}\n`, { append: true });

const standIns = new StandIns(image, cwd, { PATH }), printed = await shell(start!, 'wait; echo "${KEY:-}"');
for (const line of (await Deno.readTextFile(`${cwd}/commands`)).trim().split("\n")) {
  await standIns.run(line.split(" "));
}
const apiKey = /pmk_live_\w+/.exec(printed + standIns.printed)![0];
const responses = await shell(`KEY=${apiKey}\n`, ...blocksUnder("The first delivery"));
const { headers, body } = await eventually("the delivery", () => receiver.arrivals[0]);
assert.equal(verify(/whsec_[^"]+/.exec(responses)![0], headers, body).id, /evt_\w+/.exec(responses)![0]);

if (recipe === "systemd") await shell(...blocksUnder("Commands that open the store"));

const environment = await Deno.readTextFile(`/proc/${standIns.service!.child.pid}/environ`);
assert.ok(environment.split("\0").includes(largerHeap), "the advice for a larger heap reaches Node");

const exposed = await statusOf(`http://${ADDRESS}:8000/health`) === 200;
if (recipe === "Docker container") {
  assert.match(await standIns.exec(["pmail", "--version"]), /\d+\.\d+/);
}
const { code, stdout } = await standIns.service!.end("SIGTERM");
const { env, store } = JSON.parse(stdout.split("\n").find((line) => line.includes('"started"'))!);
const file = [`${image.root}/data/pm.db`, `${cwd}/var/lib/pylota-webhooks/pm.db`].some((path) =>
  existsSync(path)
);
console.log(JSON.stringify({ env, store, exposed, file, code }));
