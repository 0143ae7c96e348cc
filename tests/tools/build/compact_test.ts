/** Compacted code does what it did before. */
import assert from "node:assert/strict";
import { compact } from "../../../tools/build/compact.ts";

const BUNDLED = [
  "// lib/first.ts",
  "var early = joined('a', 'b');",
  'import path, { join as joined } from "node:path";',
  'import * as util from "node:util";',
  "// ../../home/.cache/deno/npm/registry.example.com/second/1.0.0/index.js",
  "var values = [",
  "  // a remark → with a ` in it",
  "  early, path.sep, util.format('%d', 8 / 2 / 2), typeof /* remark */ early,",
  '  `  kept\n    // lib/kept.ts\nimport fs from "node:fs";\n${`  ${1}`}`,',
  '  "/* kept */", / [`/]\\/“😀/iu, /^[“”]$/.test("\\u201c"),',
  "];",
  "export { values };",
].join("\n");

const valuesOf = async (code: string): Promise<unknown> =>
  (await import(`data:text/javascript,${encodeURIComponent(code)}`)).values;

Deno.test("compact: values stay, and the code becomes ASCII with no comment but the names of its sources", async () => {
  for (const getsBuiltins of [false, true]) {
    const code = compact(BUNDLED, { getsBuiltins });
    assert.deepEqual(await valuesOf(code), await valuesOf(BUNDLED));
    assert.doesNotMatch(code, /[^\n -~]|remark|^ +early/m);
    assert.deepEqual(code.match(/^\/\/.*/gm), ["// lib/first.ts", "// npm:second/1.0.0/index.js"]);
    assert.equal(code.includes('from "node:path"'), !getsBuiltins);
  }
});
