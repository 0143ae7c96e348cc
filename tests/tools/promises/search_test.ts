/** How `deno task promises` finds a break's text and test. No real source is read here, so files may move. */
import assert from "node:assert/strict";
import { locate } from "../../../tools/promises/search.ts";

const BREAK = {
  invariant: "X1",
  fault: "no limit",
  was: "if (n > MAX) return;",
  is: "$& gone",
  test: "it stops",
};
const SOURCE = "f();\nif (n >\n  MAX) return;\ng();", TEST = 'test("X1: it stops at the limit")';
const search = (files) => locate(BREAK, new Map(Object.entries(files)));

Deno.test("promises: text and test are found in any file, however the lines are wrapped", () => {
  const files = { "a/b.ts": SOURCE, "tools/quote.ts": SOURCE, "a/b_test.ts": TEST + SOURCE, "c_test.ts": "" };
  assert.deepEqual(search(files), {
    kind: "found",
    change: { file: "a/b.ts", text: "f();\n$& gone\ng();" },
    testName: "X1: it stops",
    testFiles: ["a/b_test.ts"],
  });
});

Deno.test("promises: an entry that no longer fits says what is missing", () => {
  const cases = [
    [{ "a.ts": "", "a_test.ts": TEST }, "no source file has the text `if (n > MAX) return;`"],
    [
      { "a.ts": SOURCE, "b.ts": SOURCE, "a_test.ts": TEST },
      "the text `if (n > MAX) return;` occurs more than once: a.ts, b.ts",
    ],
    [{ "a.ts": SOURCE, "a_test.ts": "" }, 'no test is named "X1: it stops"'],
  ];
  for (const [files, why] of cases) assert.deepEqual(search(files), { kind: "outdated", why });
});
