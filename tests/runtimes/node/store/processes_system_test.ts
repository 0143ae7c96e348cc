/** Node's store in processes of its own. */
import assert from "node:assert/strict";
import { hasNode } from "../../../../tools/test/nodes.ts";
import { run } from "../../../e2e/process/support/process.ts";
import { mountSmallDisk, whyNoDisk } from "../../../e2e/process/support/small_disk.ts";
import { runProgram } from "../../../support/within.ts";
import { inFolder } from "../../../support/folder.ts";
import type { Runtime } from "../../../support/runtime.ts";

const entry = "tests/runtimes/node/store/store_program.ts";

async function runOn(runtime: Runtime, ...args: string[]): Promise<string> {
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

Deno.test("Node's store: a read-only folder is refused with the way out, and its store stays whole", {
  ignore: ignore || await whyNoDisk() !== null,
}, async () => {
  await using disk = await mountSmallDisk(2);
  const remount = async (mode: string) =>
    assert.equal((await runProgram("mount", ["-o", `remount,${mode}`, disk.folder])).code, 0);
  const path = `${disk.folder}/pm.db`;
  await runOn("node", "count", path, "1");
  await remount("ro");
  for (const store of [path, `${disk.folder}/new.db`]) {
    const { code, stderr } = await run("start", {}, ["count", store, "1"], { runtime: "node", entry });
    assert.equal(code, 1);
    assert.match(stderr, /Cannot open the store file .* in a folder this user may write to/);
  }
  await remount("rw");
  assert.equal(await runOn("node", "dump", path), '{"key":["count"],"value":1}');
});
