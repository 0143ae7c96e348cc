/** The library's documentation: complete, and its examples run. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { runProgram } from "../../../support/within.ts";

const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));

async function deno(...args: string[]): Promise<string> {
  const options = { cwd: ROOT, env: { NO_COLOR: "1" } };
  const { code, stdout, stderr } = await runProgram(Deno.execPath(), args, options);
  assert.equal(code, 0, stdout + stderr);
  return stdout + stderr;
}

Deno.test("library: every symbol of mod.ts is documented and no private type shows", async () => {
  await deno("doc", "--lint", "mod.ts");
});

Deno.test("library: the examples in its documentation run", async () => {
  // Without types: a documentation test imports all of the module, used or not, which our options refuse.
  assert.match(
    await deno("test", "--doc", "--no-check", "--allow-all", "runtimes/deno/library"),
    /ok \| 2 passed/,
  );
});
