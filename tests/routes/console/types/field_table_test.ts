/** A JSON Schema as a table of fields. */
import assert from "node:assert/strict";
import { fieldTable, MAX_FIELD_ROWS } from "../../../../lib/json_schema/field_table.ts";

const linesOf = (schema: unknown): string[] =>
  fieldTable(schema).rows.map(({ parents, name, isOptional, type, description, values, rules }) =>
    [[...parents, name].join("/") + (isOptional ? "?" : ""), type, description, values.join(), ...rules]
      .filter(Boolean).join(" | ")
  );

const TEXT = { type: "string" }, BASE = { $ref: "#/$defs/base" };
const $defs = { base: { description: "Shared.", properties: { id: TEXT }, required: ["id"] } };

const CASES: [reason: string, field: unknown, lines: string[]][] = [
  ["a format", { type: ["string", "null"], format: "date-time" }, ["a | date-time or null"]],
  ["limits of a text", { ...TEXT, minLength: 1, maxLength: 9, pattern: "^x" }, [
    "a | string | 1 to 9 characters | Matches ^x",
  ]],
  ["bounds, also of draft 4", { type: "number", minimum: 0, exclusiveMinimum: true, maximum: 5 }, [
    "a | number | > 0 | ≤ 5",
  ]],
  ["an enum", { enum: ["EUR", "1", 1, null] }, ['a | enum | EUR,"1",1,null']],
  ["a union of constants", { anyOf: [{ const: "x" }, { const: "y" }] }, ["a | enum | x,y"]],
  ["a nullable reference", { anyOf: [BASE, { type: "null" }] }, [
    "a | object or null | Shared.",
    "a/id | string",
  ]],
  ["an array of objects", { items: { properties: { b: TEXT } }, minItems: 1 }, [
    "a | array of object | At least 1 item",
    "a/b? | string",
  ]],
  ["a tuple", { prefixItems: [TEXT], items: false }, ["a | array", "a/Item 1 | string"]],
  ["a map", { type: "object", additionalProperties: TEXT }, ["a | object", "a/Any other field | string"]],
  ["a union with an object", { oneOf: [TEXT, BASE] }, [
    "a | string or object",
    "a/Option 1 | string",
    "a/Option 2 | object | Shared.",
    "a/Option 2/id | string",
  ]],
  ["a shared base is no recursion", { allOf: [BASE], properties: { b: BASE } }, [
    "a | object | Shared.",
    "a/b? | object | Shared.",
    "a/b/id | string",
    "a/id | string",
  ]],
  ["recursion", { $ref: "#" }, ["a | object | Same structure as the payload"]],
  ["a reference to itself", { $ref: "#/properties/a" }, ["a | any"]],
  ["malformed keywords", { type: 1, enum: {}, allOf: "x", description: [], $ref: "#/none" }, ["a | any"]],
];

Deno.test("field table: each construct has its rows", () => {
  for (const [reason, a, lines] of CASES) {
    assert.deepEqual(linesOf({ properties: { a }, required: ["a"], $defs }), lines, reason);
  }
});

Deno.test("L1, field table: a schema that multiplies through references is cut, and keeps its top fields", () => {
  const level = (i: number) => ({
    properties: Object.fromEntries([..."abc"].map((name) => [name, { $ref: `#/$defs/${i + 1}` }])),
  });
  const { rows, complete } = fieldTable({
    ...level(0),
    $defs: { ...Array.from({ length: 40 }, (_, i) => level(i)) },
  });
  assert.ok(!complete && rows.length <= MAX_FIELD_ROWS);
  assert.deepEqual(rows.filter(({ parents }) => parents.length === 0).map(({ name }) => name), [..."abc"]);
});

Deno.test("L1, field table: references do not multiply a long text", () => {
  const base = { enum: Array(20).fill("<".repeat(200)) }, properties = { ...Array(290).fill(BASE) };
  const { rows, complete } = fieldTable({ properties, $defs: { base } });
  assert.ok(!complete && JSON.stringify(rows).length < 320_000);
});
