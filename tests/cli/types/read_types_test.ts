/** A file of event types, in JSON or YAML, as people write and save it. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { exactCanonical } from "../../../cli/files/exact_numbers.ts";
import { withDigits } from "../../../lib/json/json.ts";
import { AWKWARD_NAMES, REAL_NAMES } from "../../support/type_names.ts";
import { type Files, read, refusalOf } from "./support.ts";

const SENT = {
  description: "Für Zoë",
  schema: { properties: { city: { enum: ["Köln"] } } },
  example: { city: "Köln" },
};
const JSON_TEXT = JSON.stringify({ "order.sent": SENT }, null, 2);
const YAML_TEXT = `order.sent:
  description: Für Zoë
  schema: { properties: { city: { enum: [Köln] } } }
  example:
    city: Köln
`;

Deno.test("types file: JSON and YAML give the same types, however Windows saved them", async () => {
  for (
    const [name, text] of [["t.json", JSON_TEXT], ["t.yml", YAML_TEXT], ["t", JSON_TEXT], ["t", YAML_TEXT]]
  ) {
    const windows = `\uFEFF${text!.replaceAll("\n", "\r\n")}`;
    for (const saved of [text!, windows]) {
      assert.deepEqual([...(await read({ [name!]: saved })).types], [["order.sent", SENT]]);
    }
  }
});

Deno.test("types file: any name is kept, and description, schema and example are optional", async () => {
  const names = [...REAL_NAMES, ...AWKWARD_NAMES, "openapi", "webhooks", "null", "1.0", "no"];
  const none = { description: "", schema: {}, example: null };
  const json = `{${names.map((name) => `"${name}": {}`)}}`, yaml = names.map((name) => `${name}:\n`).join("");
  for (const files of [{ "t.json": json }, { "t.yaml": yaml }] as Files[]) {
    assert.deepEqual((await read(files)).types, new Map(names.map((name) => [name, none])));
  }
});

Deno.test("types file: the $schema that an editor adds is no type", async () => {
  const json = { $schema: "./x.json", "order.sent": SENT };
  for (const files of [{ "t.json": json }, { "t.yaml": `$schema: ./x.json\n${YAML_TEXT}` }] as Files[]) {
    assert.deepEqual([...(await read(files)).types], [["order.sent", SENT]]);
  }
});

Deno.test("types file: numbers keep their digits, and YAML's other scalars stay text", async () => {
  const example = async (files: Files) => JSON.stringify((await read(files)).types.get("a")!.example);
  const numbers = "[1234567890123456789,42.50,1e3,-0.10000000000000000001]";
  assert.equal(await example({ "t.json": `{"a":{"example":${numbers}}}` }), numbers);
  assert.equal(await example({ "t.yaml": `a:\n  example: ${numbers}` }), numbers);
  assert.equal(
    await example({
      "t.yaml": "%YAML 1.1\n---\na:\n  example: [no, on, 2026-01-31, 12:30, 01234, 0x1F, +.5, ~, true]",
    }),
    '["no","on","2026-01-31","12:30","01234",31,0.5,null,true]',
  );
});

Deno.test("types file: values are compared by every digit, not by their spelling", () => {
  const pairs: [string, string, boolean][] = [
    ["1234567890123456789", "1234567890123456800", false],
    ["0.1", "0.10000000000000000001", false],
    ["100", "1", false],
    ["-1.0", "1.0", false],
    ['"1"', "1", false],
    ["42.50", "42.5", true],
    ["1E3", "1000.0", true],
    ['{"a":0.0,"b":[0.010]}', '{"b":[1e-2],"a":0}', true],
  ];
  for (const [a, b, same] of pairs) {
    assert.equal(exactCanonical(withDigits(a)) === exactCanonical(withDigits(b)), same, `${a} and ${b}`);
  }
});

Deno.test("types file: YAML's anchors, merge keys and further documents are read", async () => {
  const aliases = Array.from({ length: 150 }, (_, i) => `t${i}: *base\n`).join("");
  const { types } = await read({
    "t.yaml":
      `a: &base { description: Base, example: 1 }\nb:\n  example: 2\n  <<: *base\n${aliases}---\n---\nc: {}\n`,
  });
  assert.deepEqual(types.get("b"), { description: "Base", schema: {}, example: 2 });
  assert.deepEqual([types.size, types.get("t149"), types.has("c")], [153, types.get("a"), true]);
});

Deno.test("types file: a fault is refused with its cause and its place", async () => {
  const nested = (levels: number, value: string) => "[".repeat(levels) + value + "]".repeat(levels);
  const doubling = Array.from({ length: 30 }, (_, i) => `k${i + 1}: &k${i + 1} [*k${i}, *k${i}]\n`).join("");
  const faults: [string, string | Uint8Array, RegExp][] = [
    ["t.json", Buffer.from(JSON_TEXT, "latin1"), /not UTF-8 text at line 3, column 22: .*Windows-1252/],
    ["t.yaml", Buffer.from("a: {}", "utf16le"), /encoding may be UTF-16/],
    ["t.json", '{"a.dup": {},\n"a.dup": {}}', /twice: line 2, column 1/],
    ["t.json", '{"a": {"example": [{"id": 1, "id": 2}]}}', /twice: line 1, column 30/],
    ["t.json", '{"a": {},\n}', /line 2, column 1: .*trailing comma/],
    ["t.json", '// types\n{"a": {}}', /line 1, column 1: .*comment/],
    ["t.json", "{“a”: {}}", /line 1, column 2: .*quot/],
    ["t.json", " \r\n", /is empty/],
    ["t.json", "1", /must hold an object with a member for each type: \{/],
    ["t.json", '[{"name": "a"}]', /not a list: \{ "order\.paid": \{/],
    ["t.json", '{"types": [{"name": "a"}]}', /types must be an object, not a list.*\{ "order\.paid": \{/],
    ["t.yaml", "- name: a\n", /not a list:\n +order\.paid:\n +description/],
    ["t.json", '{"a": 1.0}', /a must be an object/],
    ["t.json", '{"a": {"shema": {}}}', /a: shema is not a known field/],
    ["t.json", '{"a": {"schema": 1.0}}', /a: schema must be an object/],
    ["t.json", `{"a": {"description": "${"x".repeat(1_001)}"}}`, /a: description must be at most/],
    ["t.json", '{"a": {"schema": {"type": "string"}, "example": 1}}', /a: example must be/],
    ["t.json", '{"asyncapi": "3.0.0"}', /AsyncAPI/],
    ["t.yaml", "# nothing\n", /is empty/],
    ["t.yaml", "a:\n  example:\n    id: 1\n    'id': 2\n", /key "id" twice.* line 4, column 5/],
    ["t.yaml", "a: {}\n---\na: {}\n", /a is defined twice/],
    ["t.yaml", "a:\n\texample: 1\n", /not valid YAML: line 2, column 1: Tabs/],
    ["t.yaml", "a:\n  description: “Paid”\n  example: “it’s”\n", /typographic quotes .* line 3, column 12/],
    ["t.yaml", "a:\n\u00a0\u00a0example: 1\n", /indented with no-break spaces at line 2/],
    ["t.yaml", "a:\u00a0{}\nb: {}\n", /no-break space at line 1, column 3/],
    ["t.yaml", "```yaml\na: {}\n```\n", /Markdown code fence/],
    ["t.yaml", "a:\n  example: .inf\n", /\.inf, which JSON cannot hold/],
    ["t.yaml", "a: !include a.yaml\n", /unknown tag !include/],
    ["t.yaml", "a: *b\n", /\*b without an anchor/],
    ["t.yaml", "a: &a { example: *a }\n", /\*a inside its own anchor/],
    ["t.yaml", `k0: &k0 1\n${doubling}`, /aliases that expand/],
    ["t.yaml", `a: &a ${"x".repeat(100_000)}\nb: [${"*a,".repeat(101)}]`, /aliases that expand/],
    ["t.yaml", `a: &a ${nested(40, "1")}\nb: ${nested(40, "*a")}`, /nested deeper than 64 levels at line 2/],
    ["t.yaml", `a: ${nested(5_000, "1")}`, /nested deeper than 64 levels/],
  ];
  for (const [name, content, message] of faults) assert.match(await refusalOf({ [name]: content }), message);
});
