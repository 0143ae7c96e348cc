/** Two processes write one store file: neither is told that it is locked, and no commit is lost or made twice. */
import assert from "node:assert/strict";
import { openStore } from "../../support/deno_store.ts";
import { runProgram } from "../../support/within.ts";

const WRITER = new URL("./patience_writer.ts", import.meta.url);
const COMMITS = 150;

Deno.test("patience: checked commits of two processes on one file all succeed, each once", async () => {
  const folder = await Deno.makeTempDir();
  try {
    const path = `${folder}/pm.db`;
    const writers = [1, 2].map(() =>
      runProgram(Deno.execPath(), ["run", "--quiet", "-A", WRITER.href, path, String(COMMITS)])
    );
    for (const { code, stderr } of await Promise.all(writers)) {
      assert.equal(code, 0, stderr);
    }
    const { kv } = await openStore(path);
    assert.equal((await kv.get(["count"])).value, 2 * COMMITS);
    kv.close();
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});
