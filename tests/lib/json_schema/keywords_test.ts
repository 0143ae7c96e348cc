/** The keywords of each draft: what they accept and refuse. */
import assert from "node:assert/strict";
import { compileSchemaInPieces } from "../../../lib/json_schema/compile.ts";
import { UNBOUNDED } from "../../../lib/runtime/budget.ts";
import { fc } from "../../support/runs.ts";
import { compiled, DRAFT_2019, DRAFT_4, DRAFT_7, errorsOf, NUMBER, testRows, TEXT } from "./support.ts";

const has = (name: string) => ({ properties: { [name]: NUMBER }, required: [name] });

// deno-fmt-ignore
testRows("json schema", [
  ["patternProperties", { patternProperties: { "^n_": NUMBER, "_id$": { minimum: 1 } } },
    [{ n_id: 1, other: "" }], [{ n_a: "1" }, { n_id: 0 }]],
  ["a matched property is not additional", { patternProperties: { "^n_": true }, additionalProperties: false },
    [{ n_a: 1 }], [{ a: 1 }]],
  ["a pattern applies to a named property too", { properties: { a: NUMBER }, patternProperties: { a: { minimum: 1 } } },
    [{ a: 1 }], [{ a: 0 }]],
  ["dependentSchemas", { dependentSchemas: { card: has("cvc") } }, [{}, { card: 1, cvc: 1 }], [{ card: 1 }]],
  ["dependencies of both forms", { dependencies: { a: ["b"], c: has("d") } },
    [{ a: 1, b: 1 }, { c: 1, d: 1 }], [{ a: 1 }, { c: 1, d: "" }]],
  ["contains", { contains: TEXT }, [[1, "a"], {}], [[], [1]]],
  ["minContains and maxContains", { contains: TEXT, minContains: 2, maxContains: 3 },
    [["a", 1, "b"], ["a", "b", "c"]], [["a", 1], ["a", "b", "c", "d"]]],
  ["minContains of 0", { contains: TEXT, minContains: 0, maxContains: 1 }, [[], [1]], [["a", "b"]]],
  ["a tuple of draft 7", { $schema: DRAFT_7, items: [TEXT, NUMBER] }, [["a", 1, null], ["a"]], [[1], ["a", "b"]]],
  ["such a tuple without $schema", { items: [TEXT], additionalItems: false }, [["a"]], [["a", 1]]],
  ["additionalItems means nothing without a tuple", { items: TEXT, additionalItems: false }, [["a", "b"]], [[1]]],
  ["exclusive bounds as flags",
    { $schema: DRAFT_4, minimum: 0, exclusiveMinimum: true, maximum: 2, exclusiveMaximum: true }, [1], [0, 2]],
  ["flags that are off", { minimum: 0, exclusiveMinimum: false, maximum: 2, exclusiveMaximum: false }, [0, 2], [3]],
  ["a newer keyword counts in an older draft", { $schema: DRAFT_7, prefixItems: [TEXT] }, [["a"]], [[1]]],
  ["cents", { multipleOf: 0.01 }, [19.99, 1.1, 1e21, -4.35], [19.999, 0.300000000001, 1e-9]],
  ["computed amounts", { multipleOf: 0.01 }, [0.1 + 0.2, 1.1 * 100, 19.99 * 3], [1 / 3]],
  ["large and tiny multiples", { multipleOf: 0.5 }, [4e15, 1e308], [1e13 + 0.25, 2e-300]],
  ["unique items of mixed kinds", { uniqueItems: true },
    [[1, "1", [1], ["1"], true, "true", null], [["a,b"], ["a", "b"]]], [[2, 1, 2], [0, -0], ["a", "a"], [null, null]]],
  ["unevaluatedProperties sees allOf and $ref",
    { allOf: [has("a")], $ref: "#/$defs/b", $defs: { b: has("b") }, unevaluatedProperties: false },
    [{ a: 1, b: 1 }], [{ a: 1, b: 1, c: 1 }]],
  ["unevaluatedProperties sees every branch that holds, and no other",
    { anyOf: [has("a"), has("b")], unevaluatedProperties: false }, [{ a: 1, b: 1 }], [{ a: 1, b: "" }]],
  ["unevaluatedProperties sees an if that holds",
    { if: has("a"), then: has("b"), else: has("c"), unevaluatedProperties: false },
    [{ a: 1, b: 1 }, { c: 1 }], [{ a: "", c: 1 }]],
  ["unevaluatedProperties does not see outward", { ...has("a"), allOf: [{ unevaluatedProperties: TEXT }] },
    [[]], [{ a: 1 }]],
  ["additionalProperties leaves nothing unevaluated",
    { allOf: [{ additionalProperties: NUMBER }], unevaluatedProperties: false }, [{ a: 1 }], [{ a: "" }]],
  ["unevaluatedItems", { allOf: [{ prefixItems: [TEXT] }], contains: NUMBER, unevaluatedItems: false },
    [["a", 1, 2]], [["a", 1, "b"]]],
  ["in 2019-09, contains evaluates nothing", { $schema: DRAFT_2019, contains: NUMBER, unevaluatedItems: TEXT },
    [{}], [[1]]],
  ["a tag that is absent or shared",
    { oneOf: [{ properties: { t: { enum: [1, 2] } } }, { properties: { t: { enum: [2, 3] } }, required: ["t"] }] },
    [{ t: 1 }, { t: 3 }, {}], [{ t: 2 }, { t: 4 }, { t: [] }, "text"]],
]);

Deno.test("oneOf: a string may match several formats, and that never refuses what the standard accepts", () => {
  const address = { oneOf: [{ ...TEXT, format: "ipv4" }, { ...TEXT, format: "ipv6" }] };
  const table: [schema: object, accepted: unknown, refused: unknown][] = [
    [address, "::1", 1],
    [{ oneOf: [{ format: "uri" }, { const: "" }, { maxLength: 0 }] }, "https://example.com", ""],
    [{ ...TEXT, not: address }, "text", 1],
    [{ oneOf: [address, TEXT] }, "text", 1],
    [{ if: address, then: false, else: TEXT }, "text", 1],
    [{ items: address, maxItems: 1 }, ["::1"], ["::1", "::2"]],
  ];
  for (const [schema, accepted, refused] of table) {
    assert.deepEqual(errorsOf(schema, accepted), [], JSON.stringify(schema));
    assert.equal(errorsOf(schema, refused).length, 1, JSON.stringify(schema));
  }
});

Deno.test("$ref: draft 7 ignores the keywords beside it, also where that makes the schema stricter", async () => {
  const schema = {
    $schema: DRAFT_7,
    definitions: { text: { type: "string" } },
    properties: { a: { not: { $ref: "#/definitions/text", minLength: 5 } } },
  };
  for (const result of [compiled(schema), await compileSchemaInPieces(schema, UNBOUNDED.run)]) {
    assert.ok("validate" in result);
    assert.deepEqual(result.quickly({ a: 1 }, "data"), []);
    assert.equal(result.validate({ a: "ab" }, "data").length, 1);
  }
});

const tree = (anchor: object, reference: object) => ({
  $id: "https://example.com/strict",
  ...anchor,
  $ref: "tree",
  unevaluatedProperties: false,
  $defs: { tree: { $id: "tree", ...anchor, properties: { child: reference } } },
});

// deno-fmt-ignore
testRows("$ref", [
  ["escapes in a pointer", { $ref: "#/$defs/a~1b~0%5Bc%5D", $defs: { "a/b~[c]": TEXT } }, ["a"], [1]],
  ["a pointer that is not encoded", { $ref: "#/$defs/100% [a]", $defs: { "100% [a]": TEXT } }, ["a"], [1]],
  ["an anchor", { $ref: "#name", $defs: { a: { $anchor: "name", ...TEXT } } }, ["a"], [1]],
  ["an anchor of draft 4", { $schema: DRAFT_4, $ref: "#name", definitions: { a: { id: "#name", ...TEXT } } },
    ["a"], [1]],
  ["a bundled document has its own pointers", {
    $id: "https://example.com/a/order.json",
    $ref: "../b/money.json",
    $defs: { n: TEXT, money: { $id: "/b/money.json", $ref: "#/$defs/n", $defs: { n: NUMBER } } },
  }, [1], ["a"]],
  ["a name under a URN", { $id: "urn:shop:order", $ref: "Sku", $defs: { a: { $id: "Sku", ...TEXT } } }, ["a"], [1]],
  ["OpenAPI's components", {
    $ref: "#/components/schemas/A",
    components: { schemas: { A: { items: { $ref: "#/components/schemas/B" } }, B: TEXT } },
  }, [["a"]], [[1]]],
  ["keywords beside it count without $schema", { $ref: "#/definitions/a", maxLength: 1, definitions: { a: TEXT } },
    ["a"], ["ab"]],
  ["$dynamicRef goes to the outermost anchor", tree({ $dynamicAnchor: "node" }, { $dynamicRef: "#node" }),
    [{ child: { child: {} } }], [{ child: { other: 1 } }]],
  ["$dynamicRef to a plain anchor is a plain reference", tree({ $anchor: "node" }, { $dynamicRef: "#node" }),
    [{ child: { other: 1 } }], [{ other: 1 }]],
  ["$recursiveRef", { $schema: DRAFT_2019, ...tree({ $recursiveAnchor: true }, { $recursiveRef: "#" }) },
    [{ child: {} }], [{ child: { other: 1 } }]],
]);

Deno.test("$ref: a pointer that its own resource lacks is read from the top of the document", () => {
  const schema = { items: { $id: "part", $ref: "#/$defs/a" }, $defs: { a: TEXT } };
  assert.deepEqual(errorsOf(schema, ["a", 1]), ["data.1: must be of type string"]);
});

Deno.test("json schema: multipleOf agrees with whole-number arithmetic", async () => {
  const cases = [
    fc.integer({ min: -1e9, max: 1e9 }),
    fc.integer({ min: 1, max: 25 }),
    fc.integer({ min: -30, max: 30 }),
  ] as const;
  await fc.assert(fc.property(...cases, (n, of, exponent) => {
    const errors = errorsOf({ multipleOf: Number(`${of}e${exponent}`) }, Number(`${n}e${exponent}`));
    assert.equal(errors.length === 0, n % of === 0);
  }));
});
