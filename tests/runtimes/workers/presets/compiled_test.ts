/** The bundled form of the templates follows from their texts. */
import assert from "node:assert/strict";
import { compiledSource } from "./generate.ts";

const FILE = new URL("../../../../runtimes/workers/presets/compiled.js", import.meta.url);

Deno.test("presets: the compiled templates are those of the texts", async () => {
  const source = await compiledSource();
  if (Deno.env.get("UPDATE_GOLDEN")) await Deno.writeTextFile(FILE, source);
  assert.equal(
    await Deno.readTextFile(FILE),
    source,
    "Put a released template's old text into earlier/, and run this test with UPDATE_GOLDEN=1.",
  );
});
