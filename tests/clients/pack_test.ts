/** Packages are reproducible. `pack_system_test.ts` installs them. */
import assert from "node:assert/strict";
import { tgz, wheel } from "../../clients/pack.ts";

const ABOUT = { name: "a", version: "1.0.0", summary: "A.", python: ">=3.11", readme: "" };

Deno.test("pack: the same files are the same bytes, in whatever order they come", () => {
  const a = { "a.txt": "1", "b.txt": "2" }, b = { "b.txt": "2", "a.txt": "1" };
  assert.deepEqual(tgz(a), tgz(b));
  assert.deepEqual(wheel(ABOUT, a), wheel(ABOUT, b));
});
