/** JSON as editors save it is read, and a refusal names its line, column and cause. */
import assert from "node:assert/strict";
import { readJson } from "../../../lib/json/json.ts";
import { readLargeJson } from "../../../lib/json/large.ts";

const MISTAKES = [
  [
    '{\r\n  "a": 1,\r\n}',
    "line 3, column 1: expected a key in double quotes, but found a bracket after a trailing comma",
  ],
  ["[1,\r2,\r]", "line 3, column 1: expected a value, but found a bracket after a trailing comma"],
  [
    "{\u201chunter2\u201d: 1}",
    "line 1, column 2: expected a key in double quotes, but found a smart (curly) quote",
  ],
  ["{\"a\": 'hunter2'}", "line 1, column 7: expected a value, but found a single quote"],
  ['{\n// hunter2\n"a": 1}', "line 2, column 1: expected a key in double quotes, but found a comment"],
  ['{"a": "one\ntwo"}', "line 1, column 11: expected a closing quote, but found a line break"],
  ['{"a": "one\ttwo"}', "line 1, column 11: expected a closing quote, but found a tab"],
  ['{"a": "C:\\hunter2"}', "line 1, column 10: expected an escape, such as \\\\ for a backslash"],
  ['{"a": hunter2}', "line 1, column 7: expected a value"],
  ['{"a": NaN}', "line 1, column 7: expected a value, but found a number that JSON cannot hold"],
  ["```json\n{}\n```", "line 1, column 1: expected a value, but found a Markdown code fence"],
  ['{"a": 1.}', "line 1, column 9: expected a digit"],
  ['{"hunter2" 1}', "line 1, column 12: expected a colon"],
  ['{"a": 1 "b": 2}', "line 1, column 9: expected a comma or }"],
  ['{"a":\u00a01}', "line 1, column 6: expected a value, but found a no-break space (U+00A0)"],
  ['{"a": [1', "line 1, column 9: expected a comma or ], but found the end of the text"],
  ['{"a": "hunter2', "line 1, column 15: expected a closing quote, but found the end of the text"],
  ['{"a": 1}\n{"a": 2}', "line 2, column 1: expected nothing after the first value"],
  ['{"hunter2": "a",\n "hunter2": "b"}', "same key twice: line 2, column 2"],
  ['["a\\ud800"]', "lone surrogate, which is not Unicode: line 1, column 4"],
  ['["😀\ud800"]', "lone surrogate, which is not Unicode: line 1, column 5"],
  ["[".repeat(65) + "]".repeat(65), "deeper than 64 levels: line 1, column 65"],
] as const;

Deno.test("a refusal names line, column and cause, and quotes nothing, in a small text and in a large one", async () => {
  for (const [text, said] of MISTAKES) {
    const says = (error: Error) => error.message.includes(said) && !error.message.includes("hunter2");
    assert.throws(() => readJson(text), says);
    assert.throws(() => readJson(`\ufeff${text}`), says);
    if (said.includes("the end of the text")) continue;
    const large = `\ufeff${text}${" ".repeat(9_000)}`;
    await assert.rejects(readLargeJson(large, async (_, work) => work()), says);
  }
  const long = `[\n${"1,\n".repeat(9_000)}]`;
  await assert.rejects(
    readLargeJson(long, async (_, work) => work()),
    /line 9002, column 1: .* trailing comma/,
  );
});
