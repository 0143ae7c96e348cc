import assert from "node:assert/strict";
import { BREAKS } from "../../../tools/promises/breaks.ts";

Deno.test("promises: each documented invariant has a break, which names its test", async () => {
  const page = await Deno.readTextFile(new URL("../../../docs/decisions/invariants.md", import.meta.url));
  const invariants = page.match(/(?<=^- \*\*)[A-Z]\d+(?=\*\*)/gm);
  assert.deepEqual(new Set(BREAKS.map(({ invariant }) => invariant)), new Set(invariants));
});
