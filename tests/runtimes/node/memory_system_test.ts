/** What keeps the service's memory small on Node, and how an operator overrides it. */
import assert from "node:assert/strict";
import { requireNode } from "../../../tools/test/nodes.ts";
import { commandOf, type Env, Process, spawnUnread } from "../../e2e/process/support/process.ts";
import { cert, OK, receiver, reply } from "../../lib/http/support.ts";
import { ROOT } from "../../support/runtime.ts";
import { runProgram } from "../../support/within.ts";
import { largerHeapOptions, ON_NODE } from "./support.ts";

async function resultOf(program: string, env: Env = {}, ...args: string[]): Promise<Record<string, number>> {
  const command = commandOf("start", { runtime: "node", entry: "tests/runtimes/node/memory_fixture.ts" });
  await using process = new Process(spawnUnread([...command, program, ...args], env));
  const { code, stdout, stderr } = await process.done();
  assert.deepEqual([code, stderr], [0, ""]);
  return JSON.parse(stdout);
}

Deno.test(
  "node: the young generation stays small while loading, and reaches its full size only when busy",
  ON_NODE,
  async () => {
    const { startMb, loadingMb, usualMb, busyMb } = await resultOf("heap");
    assert.ok(loadingMb! <= startMb!, `from ${startMb} to ${loadingMb} MB`);
    assert.deepEqual([usualMb, busyMb], [8, 16]);
  },
);

Deno.test(
  "node: a size in NODE_OPTIONS is obeyed, and the manual's lifts the heap's limits",
  ON_NODE,
  async () => {
    const table: [options: string, busyMb: number, setsFlags: boolean, reason: string][] = [
      [largerHeapOptions(), 32, false, "the manual's advice"],
      [
        "--max-semi-space-size=64 --max_semi_space_size=4",
        4,
        true,
        "a small size keeps the old generation's limit",
      ],
    ];
    for (const [NODE_OPTIONS, busyMb, setsFlags, reason] of table) {
      const found = await resultOf("heap", { NODE_OPTIONS });
      assert.deepEqual([found.busyMb, found.setsFlags], [busyMb, setsFlags], reason);
    }
  },
);

Deno.test(
  "node: free memory returns to the system where glibc can be called, unless it is tuned",
  ON_NODE,
  async () => {
    const probe = await runProgram(requireNode().path, ["-e", 'require("node:ffi").dlopen("libc.so.6")']);
    const trims = async (env: Env): Promise<boolean> => (await resultOf("trim", env)).returnedMb! > 30;
    assert.equal(await trims({}), probe.code === 0);
    assert.equal(await trims({ MALLOC_TRIM_THRESHOLD_: "100000000" }), false);
    assert.equal(await trims({ NODE_OPTIONS: "--permission --allow-fs-read=*" }), false);
  },
);

Deno.test(
  "node: objects start in the young generation, even after a burst of survivors",
  ON_NODE,
  async () => {
    assert.equal((await resultOf("pretenuring")).oldShare, 0);
  },
);

Deno.test("node: a burst of handshakes changes the heap's limit until it ends", ON_NODE, async () => {
  await using rx = await receiver(reply(OK));
  const env = { NODE_OPTIONS: "--expose-gc --max-semi-space-size=4" };
  const { before, during, after } = await resultOf("burst", env, `${rx.port}`);
  assert.notEqual(during, before);
  assert.equal(after, before);
});

Deno.test("node: a TLS connection and its session keep no buffer pool in memory", ON_NODE, async () => {
  await using rx = await receiver(reply(OK), { tls: { key: cert("cert_key"), cert: cert("cert") } });
  const env = { NODE_OPTIONS: "--expose-gc", NODE_EXTRA_CA_CERTS: `${ROOT}tests/lib/http/certs/ca.pem` };
  const { bytes } = await resultOf("connections", env, `${rx.port}`);
  assert.ok(bytes! < 16_384, `${bytes} bytes`);
});
