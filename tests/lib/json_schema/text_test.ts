/** The check on JSON text against the check on parsed values. `testRows` also runs every keyword's cases through it. */
import assert from "node:assert/strict";
import { fc, runs } from "../../support/runs.ts";
import { compiled, STEPS } from "./support.ts";
import { sized } from "../../support/sizes.ts";

// "Aa" and "BB" have the same hash.
const name = fc.constantFrom("Aa", "BB", "é", "", "__proto__");
const kind = fc.constantFrom("string", "integer", "number", "boolean", "null", "array", "object");
const { schema, value } = fc.letrec((tie) => {
  const sometimes = <T>(one: fc.Arbitrary<T>) =>
    fc.oneof({ arbitrary: fc.constant(undefined), weight: 3 }, one);
  return {
    schema: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(true, false, { minimum: 1 }, { const: "é" }, { prefixItems: [false] }, {
        patternProperties: { A: false },
      }),
      fc.record({ allOf: fc.array(tie("schema"), { minLength: 1, maxLength: 2 }), nullable: fc.boolean() }),
      {
        weight: 5,
        arbitrary: fc.record({
          type: sometimes(fc.array(kind, { minLength: 1, maxLength: 6 })),
          required: sometimes(fc.array(name, { maxLength: 2 })),
          properties: fc.option(fc.dictionary(name, tie("schema"), { maxKeys: 3 }), { nil: undefined }),
          additionalProperties: sometimes(tie("schema")),
          items: sometimes(tie("schema")),
          minItems: sometimes(fc.nat(2)),
          maxItems: sometimes(fc.nat(2)),
        }),
      },
    ),
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom<unknown>(0, -1, 1.5, 1e21, true, false, null, "é", '"]}\\'),
      fc.array(tie("value"), { maxLength: 3 }),
      fc.dictionary(name, tie("value"), { maxKeys: 4 }),
    ),
  };
});

Deno.test("a short text is accepted exactly when its value is", async () => {
  await fc.assert(
    fc.property(schema, fc.array(value, { minLength: 20 }), fc.nat(1), (schema, values, indent) => {
      const check = compiled(schema);
      for (const text of values.map((value) => JSON.stringify(value, null, indent))) {
        assert.equal(
          check.acceptsText(STEPS, text),
          check.validate(JSON.parse(text), "data").length === 0,
          text,
        );
      }
    }),
    runs(sized(60, 300)),
  );
});

Deno.test("a number is an integer by its value, and an escaped key does not get past its property's schema", () => {
  const check = compiled({ properties: { a: { type: "integer" } } });
  const texts = ['{"a" : 1.0 }', '{"a":1e2}', '{"a":1e-2}', '{"a":1e400}', '{"\\u0061":"x"}'];
  assert.deepEqual(texts.map((text) => check.acceptsText(STEPS, text)), [true, true, false, false, false]);
});

Deno.test("L1: the check on text ends with its steps or in a circle, and parses no long container", () => {
  const list = JSON.stringify(Array.from({ length: 5_000 }, (_, i) => i)),
    numbers = compiled({ items: { type: "number" } });
  assert.deepEqual([numbers.acceptsText(STEPS, list), numbers.acceptsText(5_000, list)], [true, false]);
  assert.equal(compiled({ uniqueItems: true }).acceptsText(STEPS, list), false);
  assert.equal(compiled({ $ref: "#" }).acceptsText(STEPS, "1"), false);
  assert.equal(numbers.acceptsText(STEPS, `"${"é".repeat(300_000)}"`), false);
});
