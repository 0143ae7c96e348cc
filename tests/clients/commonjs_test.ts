/** The converter behind the client's CommonJS build. `javascript_system_test.ts` runs that build. */
import assert from "node:assert/strict";
import { toCommonJs } from "../../clients/commonjs.ts";

Deno.test("commonjs: imports and exports are converted, and each line keeps its number", () => {
  const source =
    'import {\n  a,\n} from "./a.js";\nexport {\n  b,\n} from "./b.js";\nexport const c = a + 1;\n';
  const converted = toCommonJs(source, "x.js"), exports = {};
  new Function("require", "exports", converted)(() => ({ a: 1, b: 5 }), exports);
  assert.deepEqual(exports, { b: 5, c: 2 });
  assert.equal(converted.split("\n")[6], "const c = a + 1;");
});

Deno.test("commonjs: module syntax that it does not know is refused", () => {
  for (
    const source of [
      "export default 1;",
      "export let a = 1;",
      'export * from "./a.js";',
      'import a from "./a.js";',
      'import { a as b } from "./a.js";',
      'const a = import("./a.js");',
      "const url = import.meta.url;",
    ]
  ) assert.throws(() => toCommonJs(source, "x.js"), /Cannot convert x\.js to CommonJS/, source);
});
