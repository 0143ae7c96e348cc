/** JSON as editors save it is read, and a refusal names its line, column and cause. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { readJson, readValue } from "../../../lib/json/json.ts";
import { diagnose, jsonProblem } from "../../../lib/json/diagnose.ts";
import { decodeText } from "../../../lib/json/encoding.ts";
import { readLargeJson } from "../../../lib/json/large.ts";
import { fc } from "../../support/runs.ts";

const MISTAKES = [
  ['{\r\n  "a": 1,\r\n}', "line 3, column 1: a trailing comma"],
  ["[1,\r2,\r]", "line 3, column 1: a trailing comma"],
  ["{\u201ca\u201d: 1}", "line 1, column 2: a smart (curly) quote"],
  ["{\"a\": 'b'}", "line 1, column 7: JSON needs double quotes"],
  ['{\n// why\n"a": 1}', "line 2, column 1: JSON has no comments"],
  ['{"a": "one\ntwo"}', "line 1, column 11: a string holds a raw line break"],
  ['{"a": "one\ttwo"}', "line 1, column 11: a string holds a tab"],
  ['{"a": "C:\\data"}', "line 1, column 10: a backslash"],
  ["```json\n{}\n```", "line 1, column 1: a Markdown code fence"],
  ['{"a": NaN}', "line 1, column 7: NaN is not a JSON number"],
  ['{"a": -Infinity}', "line 1, column 7: -Infinity is not a JSON number"],
  ['{"a": None}', "line 1, column 7: None is not JSON"],
  ['{"a": 007}', "line 1, column 7: a number must be"],
  ["{a: 1}", "line 1, column 2: a key must be in double quotes"],
  ['{"a" 1}', "line 1, column 6: a colon is missing"],
  ['{"a": 1 "b": 2}', "line 1, column 9: a comma"],
  ['{"a":\u00a01}', "line 1, column 6: a no-break space (U+00A0)"],
  ['{"a": [1', "line 1, column 9: the text is cut off: a closing ]"],
  ['{"a": "b', "line 1, column 9: the text is cut off inside a string"],
  ['{"a": tr', "line 1, column 7: the text is cut off"],
  ['{"a": 1}\n{"a": 2}', "line 2, column 1: a second document"],
  ['{"type": "a",\n "type": "b"}', 'same key twice: line 2, column 2: "type"'],
  ['["\\ud800"]', "lone surrogate, which is not Unicode: line 1, column 2"],
  ["[".repeat(65) + "]".repeat(65), "deeper than 64 levels: line 1, column 65"],
] as const;

Deno.test("a refusal names line, column and cause, in a small text and in a large one", async () => {
  for (const [text, said] of MISTAKES) {
    const says = (error: Error) => (assert.ok(error.message.includes(said), error.message), true);
    assert.throws(() => readJson(text), says);
    assert.throws(() => readJson(`\ufeff${text}`), says);
    if (said.includes("cut off")) continue;
    const large = `\ufeff${text}${" ".repeat(9_000)}`;
    await assert.rejects(readLargeJson(large, async (_, work) => work()), says);
  }
  const long = `[\n${"1,\n".repeat(9_000)}]`;
  await assert.rejects(
    readLargeJson(long, async (_, work) => work()),
    /line 9002, column 1: a trailing comma/,
  );
});

Deno.test("the diagnosis finds a problem in exactly the texts that the reader refuses", async () => {
  const typo = fc.constantFrom("", ...',:[]{}"\\ \n\t0-.eEu', "\ud800", '"a":1,', "null");
  const edited = fc.tuple(fc.jsonValue(), fc.nat(), fc.nat(1), typo).map(([value, place, drop, typo]) => {
    const text = JSON.stringify({ a: value, b: [value] }), at = place % text.length;
    return text.slice(0, at) + typo + text.slice(at + drop);
  });
  await fc.assert(fc.property(edited, (text) => {
    if (jsonProblem(text) === null) readValue(text, 0);
    else assert.throws(() => readValue(text, 0));
  }));
});

Deno.test("L1: the diagnosis of a long text pauses every few thousand characters", () => {
  for (const text of [`[${"1,".repeat(50_000)}]`, `"${"\\n".repeat(50_000)}`, " ".repeat(100_000)]) {
    assert.ok([...diagnose(text)].length >= 20);
  }
});

Deno.test("UTF-8 and UTF-16 give the same text, with and without a byte order mark", () => {
  const text = '{"city": "Köln 😀"}\r\n';
  for (const saved of [text, `\ufeff${text}`, `\ufeff\ufeff${text}`]) {
    assert.deepEqual(decodeText(Buffer.from(saved)), { text, encoding: "utf-8" });
    assert.deepEqual(decodeText(Buffer.from(saved, "utf16le")), { text, encoding: "utf-16" });
    assert.deepEqual(decodeText(Buffer.from(saved, "utf16le").swap16()), { text, encoding: "utf-16" });
  }
});

Deno.test("other encodings are named, and never read with replacement characters", () => {
  const problem = (bytes: Iterable<number>) =>
    (decodeText(Uint8Array.from(bytes)) as { problem: string }).problem;
  assert.match(problem(Buffer.from('{\n"Köln"', "latin1")), /line 2, column 3: the byte 0xF6 .*Windows-1252/);
  assert.match(problem([0xff, 0xfe, 0, 0, 0x31, 0, 0, 0]), /UTF-32/);
  assert.match(problem([0xff, 0xfe, 0x31, 0, 0, 0xd8]), /not valid UTF-16/);
  for (const bytes of [[0xff], [0xc0, 0x80], [0xed, 0xa0, 0x80], [0xe2, 0x82], [0xf4, 0x90, 0x80, 0x80]]) {
    assert.match(problem([0x22, 0xc3, 0xa9, ...bytes, 0x22]), /not valid UTF-8: line 1, column 3/);
  }
});
