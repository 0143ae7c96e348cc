/** What a schema's author and an event's sender are told, and which schemas earlier releases can read (U1). */
import assert from "node:assert/strict";
import { compiled, DRAFT_7, errorsOf, lines, NUMBER, refusalsOf, TEXT } from "./support.ts";

const method = (kind: string, field: string) => ({
  type: "object",
  properties: { live: { enum: [true, false] }, kind: { const: kind }, [field]: TEXT },
  required: ["kind", field],
});
const PAYMENT = {
  anyOf: [{ oneOf: [{ $ref: "#/$defs/card" }, { allOf: [method("bank", "iban")] }] }, { type: "null" }],
  $defs: { card: method("card", "last4") },
};
const PETS = {
  discriminator: { propertyName: "pet", mapping: { puppy: "#/$defs/Dog" } },
  oneOf: [{ $ref: "#/$defs/Cat" }, { $ref: "#/$defs/Dog" }],
  $defs: { Cat: { required: ["lives"] }, Dog: { required: ["bark"] } },
};

Deno.test("json schema: an error names the place and the rule, in a union those of the branch that was meant", () => {
  // deno-fmt-ignore
  const table: [schema: unknown, value: unknown, error: string][] = [
    [PAYMENT, { kind: "bank", iban: 1 }, "data.iban: must be of type string"],
    [PAYMENT, { kind: "card" }, "data.last4: is required"],
    [PAYMENT, { kind: "cash" }, 'data.kind: must be one of "card", "bank"'],
    [PAYMENT, {}, "data.kind: is required"],
    [PAYMENT, 1, "data: must be of type object or null"],
    [PETS, { pet: "Cat" }, "data.lives: is required"],
    [PETS, { pet: "puppy" }, "data.bark: is required"],
    [{ anyOf: [{ const: "a" }, { const: "b" }] }, "c", 'data: must be one of "a", "b"'],
    [{ anyOf: [{ minimum: 5, properties: { t: { const: 1 } } }, { ...NUMBER, minimum: 7 }] }, 1,
      "data: must satisfy one of the schemas"],
    [{ oneOf: [NUMBER, {}] }, 1, "data: must satisfy exactly one of the schemas, but satisfies several"],
    [{ ...TEXT, nullable: true }, 1, "data: must be of type string or null"],
    [{ propertyNames: { maxLength: 1 } }, { ab: 1 }, "data.ab: is a property name that is not allowed"],
    [{ unevaluatedProperties: false }, { a: 1 }, "data.a: is not allowed"],
    [{ allOf: [{ properties: { a: TEXT } }], unevaluatedProperties: false }, { a: 1 }, "data.a: must be of type string"],
    [{ contains: TEXT }, [], "data: must have at least 1 item that satisfies the schema's `contains`"],
  ];
  for (const [schema, value, error] of table) assert.deepEqual(errorsOf(schema, value), [error]);
  assert.equal(errorsOf({ items: TEXT }, Array(50).fill(1)).length, 10);
});

Deno.test("json schema: a misspelt keyword is refused with the right one", () => {
  const table = {
    requird: "required",
    maxlength: "maxLength",
    additionalproperties: "additionalProperties",
    additonalPropertes: "additionalProperties",
    min_items: "minItems",
    tpye: "type",
    item: "items",
    ref: "$ref",
    cost: undefined,
    note: undefined,
    $type: undefined,
    tsAdditionalProperties: undefined,
  };
  for (const [keyword, meant] of Object.entries(table)) {
    const expected = meant === undefined
      ? []
      : [`schema.items.${keyword}: is not a keyword: did you mean "${meant}"?`];
    assert.deepEqual(refusalsOf({ items: { [keyword]: 1 } }), expected);
  }
});

Deno.test("json schema: any other unknown keyword is ignored, with one warning", () => {
  const schema = compiled({ properties: { a: { unit: "kg", "x-unit": "kg" }, b: { unit: "m" } } });
  assert.deepEqual(lines(schema.warnings), [
    "schema.properties.a.unit: is not a keyword of JSON Schema, and is ignored",
  ]);
  assert.deepEqual(schema.validate({ a: 1 }, "data"), []);
});

Deno.test("json schema: draft 7 ignores the keywords beside $ref, with a warning", () => {
  const schema = compiled({
    $schema: DRAFT_7,
    items: { $ref: "#/definitions/a", maxLength: 1 },
    definitions: { a: TEXT },
  });
  assert.deepEqual(lines(schema.validate(["long", 1], "data")), ["data.1: must be of type string"]);
  assert.match(lines(schema.warnings).join(), /^schema\.items\.maxLength: is ignored beside "\$ref"/);
});

Deno.test("json schema: a refusal names its place in the document", () => {
  // deno-fmt-ignore
  const table: [schema: unknown, error: RegExp][] = [
    [{ items: { $ref: "money.json#/a" } }, /^schema\.items\.\$ref: .*never fetched: bundle/],
    [{ $dynamicRef: "https://example.com/a#b" }, /^schema\.\$dynamicRef: .*never fetched/],
    [{ $ref: "#nowhere" }, /^schema\.\$ref: .*nothing is at that place/],
    [{ $ref: "#/title", title: "a" }, /^schema\.\$ref: must point to a schema/],
    [{ $ref: "#/$defs/a", $defs: { a: { minContains: -1 } } }, /^schema\.\$defs\.a\.minContains: must be a whole/],
    [{ patternProperties: { "(": {} } }, /^schema\.patternProperties\.\(: .*regular expression/],
    [{ allOf: [{}, { dependencies: { a: 1 } }] }, /^schema\.allOf\.1\.dependencies\.a: must be a schema/],
    [{ prefixItems: [], items: [] }, /^schema\.items: must be one schema/],
    [{ nullable: "true" }, /^schema\.nullable: must be a boolean/],
    [{ allOf: Array(20_000).fill({}) }, /^schema: has over 20000 sub-schemas$/],
  ];
  for (const [schema, error] of table) assert.match(refusalsOf(schema).join("\n"), error);
});

Deno.test("schema: an unknown meta-schema gets a warning, whichever keywords the schema has", () => {
  for (const keywords of [{ type: "object" }, { $id: "a", contains: TEXT }]) {
    const [warning] = compiled({ $schema: "https://example.com/meta", ...keywords }).warnings;
    assert.match(warning!.message, /^names an unknown meta-schema/);
  }
});

Deno.test("U1: what earlier releases accepted still compiles", () => {
  const accepted = [
    { $schema: "https://example.com/meta", type: "object" },
    { $defs: { unused: { requird: 1, $ref: "https://example.com/a", $id: 1, $dynamicAnchor: "a" } } },
    { then: { type: "text" }, definitions: 1, title: 1, format: 1 },
    { if: true, then: null },
    { $schema: DRAFT_7, $ref: "#/definitions/a", description: "a", definitions: { a: TEXT } },
    { $ref: "#/$defs/a/items", $defs: { a: { $id: "a", items: { $ref: "#/$defs/b" } }, b: true } },
    { $ref: "#/$defs/100%25", $defs: { "100%25": { pattern: "^a+$" } } },
  ];
  for (const schema of accepted) compiled(schema);
});
