/** The bundled form of the templates follows from their texts. */
import assert from "node:assert/strict";
import { Copies } from "../../../../lib/runtime/sandbox/numbers/copies.ts";
import { instrument } from "../../../../lib/runtime/sandbox/numbers/instrument.ts";
import { compiledSource, TEMPLATE_FILES, templates } from "./generate.ts";

Deno.test("presets: the compiled templates are those of the texts", async () => {
  for (const [path, texts] of Object.entries(TEMPLATE_FILES)) {
    const source = await compiledSource(texts), file = new URL(`../../../../${path}`, import.meta.url);
    if (Deno.env.get("UPDATE_GOLDEN")) await Deno.writeTextFile(file, source);
    assert.equal(
      await Deno.readTextFile(file),
      source,
      "Add a released template's old text to EARLIER_TEMPLATES, and run this test with UPDATE_GOLDEN=1.",
    );
  }
});

Deno.test("presets: a template's table of copies answers as its syntax tree does, for every name", () => {
  const copying = "export default ({ data: { total: t } }) => ({ sum: t ?? 7, count: t.length });";
  for (const code of [copying, ...templates().map(([, text]) => text)]) {
    const { copies } = instrument(code, false);
    const restored = Copies.fromTable(JSON.parse(JSON.stringify(instrument(code, false).copies.toTable())));
    assert.deepEqual(restored.fallbacks, copies.fallbacks);
    for (const name of code.match(/\w+/g)!) {
      assert.deepEqual(restored.sourcesOf(name), copies.sourcesOf(name));
    }
  }
});
