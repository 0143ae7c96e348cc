/** `deno task demo` succeeds without a network. */
import assert from "node:assert/strict";
import { run } from "../../e2e/process/support/process.ts";

Deno.test("demo: every event arrives as stored and verified, and the exit code is 0", async () => {
  const { code, stdout, stderr } = await run("demo", {});
  assert.equal(code, 0, stdout + stderr);
  assert.equal(stderr, "");
  assert.match(stdout, /everything {2}order\.\* +100 +300 +200 +300\/300 +100\/100/);
  assert.match(stdout, /mail only {3}message\.\* +3 +9 +6 +9\/9 +3\/3/);
  assert.match(stdout, /All 104 events arrived exactly as stored, every signature verified/);
});
