/** Compacting and indenting JSON text changes its white space and nothing else. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { compactJson, indentJson, numbersSurviveParsing } from "../../../lib/json/layout.ts";

Deno.test("JSON text is laid out as JSON.stringify does it", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const compact = JSON.stringify(value), indented = JSON.stringify(value, null, 2);
      assert.equal(compactJson(` ${indented}\r\n`), compact);
      assert.equal(indentJson(compact, indented.length), indented);
      assert.equal(indentJson(compact, indented.length - 1), null);
      assert.ok(numbersSurviveParsing(indented));
    }),
    { seed: 31, numRuns: 200 },
  );
});

Deno.test("a number that parsing would change is found, and keeps its digits", () => {
  for (const number of ["1.10", "1.0", "-0", "1e3", "1E400", "9007199254740993", "0.1000000000000000055"]) {
    assert.equal(numbersSurviveParsing(`{"a":[1, ${number}]}`), false, number);
    assert.equal(numbersSurviveParsing(`{"a\\"":"${number}"}`), true, number);
    assert.equal(indentJson(compactJson(`[ ${number} ]`), 100), `[\n  ${number}\n]`);
  }
});
