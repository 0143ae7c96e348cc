/** Which changes of a schema are named, and who they can break. */
import assert from "node:assert/strict";
import { breakingChanges } from "../../../cli/types/breaking/changes.ts";
import { withOperator } from "./support.ts";

const TEXT = { type: "string" },
  NUMBER = { type: "number" },
  REF = { $ref: "#/$defs/A" },
  CLOSED = { additionalProperties: false };
const object = (properties: object, more = {}): object => ({ type: "object", properties, ...more });
const variant = (kind: string, more = {}): object => object({ kind: { const: kind }, ...more });
const both = (make: (part: object) => object): [object, object] => [make(TEXT), make(NUMBER)];

const CASES: [why: string, old: unknown, next: unknown, found: string][] = [
  ["a new optional field", object({}), object({ a: TEXT }, { title: "x" }), ""],
  ["a new field of a closed object", object({}, CLOSED), object({ a: TEXT }, CLOSED), "data.a receivers"],
  ["required", { required: ["a"] }, { required: ["b"] }, "data.a receivers, data.b producers"],
  ["a removed field", object({ constructor: TEXT }), object({}), "data.constructor receivers"],
  ["a closed object", object({}), object({}, CLOSED), "data producers"],
  ["a wider type", { type: "integer" }, NUMBER, "data receivers"],
  ["a first schema", true, TEXT, "data producers"],
  ["in a list", ...both((a) => object({ lines: { items: object({ a }) } })), "data.lines[].a both"],
  ["in a map", ...both((additionalProperties) => ({ additionalProperties })), "data.* both"],
  [
    "a shared definition",
    ...both((A) => object({ a: REF, b: REF }, { $defs: { A } })),
    "data.a both, data.b both",
  ],
  ["recursion", ...both((a) => object({ a, next: { anyOf: [{ $ref: "#" }] } })), "data.a both"],
  ["a refactoring", object({ a: TEXT, b: TEXT }), {
    allOf: [REF, object({ b: TEXT })],
    $defs: { A: object({ a: TEXT }) },
  }, ""],
  ["two spellings of null", { ...TEXT, nullable: true }, { anyOf: [TEXT, { type: "null" }] }, ""],
  ["more values", { const: "a" }, { enum: ["b", "a"] }, "data receivers"],
  ["fewer values", { enum: ["a", "b"] }, { enum: ["a"] }, "data producers"],
  ["bounds", { minimum: 1, maxLength: 5 }, { minimum: 2, maxLength: 6 }, "data producers, data receivers"],
  ["a new variant", TEXT, { anyOf: [NUMBER, TEXT] }, "data receivers"],
  ["within a variant", { oneOf: [variant("x"), variant("y", { a: TEXT })] }, {
    oneOf: [variant("y"), variant("x")],
  }, "data.a receivers"],
  ["another pattern", { pattern: "a" }, { pattern: "b" }, "data unknown"],
  ["behind not", ...both((A) => ({ not: REF, $defs: { A } })), "data unknown"],
  [
    "behind an anchor",
    ...both((A) => ({ $ref: "#a", $defs: { A: { ...A, $anchor: "a" } } })),
    "data unknown",
  ],
];

Deno.test("a breaking schema change is named with its field and who it breaks", () => {
  for (const [why, old, next, found] of CASES) {
    assert.equal(
      breakingChanges(old, next).map(({ field, breaks }) => `${field} ${breaks}`).join(", "),
      found,
      why,
    );
  }
});

Deno.test(
  "config diff and types push name a breaking change, which a push makes with --yes",
  withOperator(async (o) => {
    await o.call("PUT", "/v1/event-types/order.paid", {});
    const types = { "order.paid": { schema: { required: ["total"] } } };
    const named = /data.total becomes required, which can break producers/;
    assert.match((await o.expect(4, "config diff", { types })).text, named);
    assert.match((await o.expect(1, "types push --check", types)).notices.join(), named);
    assert.equal((await o.expect(0, "types push --yes", types)).json.breaking[0].type, "order.paid");
  }),
);
