/** Node's store in processes of its own. */
import assert from "node:assert/strict";
import { hasNode } from "../../../tools/test/nodes.ts";
import { run } from "../../process/support/process.ts";
import { inFolder } from "../../support/folder.ts";
import type { Runtime } from "../../support/runtime.ts";

async function runOn(runtime: Runtime, ...args: string[]): Promise<string> {
  const entry = "tests/store/node/store_program.ts";
  const { code, stdout, stderr } = await run("start", {}, args, { runtime, entry });
  assert.deepEqual([code, stderr], [0, ""]);
  return stdout.trim();
}

const ignore = !hasNode();

Deno.test("Node's store: a pending call keeps the process alive, an idle or closed store does not", {
  ignore,
}, () =>
  inFolder(async (folder) => {
    for (const mode of ["leave open", "close"]) {
      assert.equal(await runOn("node", mode, `${folder}/pm.db`), "true");
    }
  }));

Deno.test("Node's store: processes of both runtimes create one file at once, and no commit is lost", {
  ignore,
}, () =>
  inFolder(async (folder) => {
    const path = `${folder}/data/pm.db`, runtimes = ["node", "node", "node", "deno"] as const;
    await Promise.all(runtimes.map((runtime) => runOn(runtime, "count", path, "50")));
    using kv = await Deno.openKv(path);
    assert.equal((await kv.get(["count"])).value, 200);
  }));
