/** Generated types take their names from `$defs`, and each model is one type in the whole module. */
import assert from "node:assert/strict";
import { pythonModule } from "../../../cli/types/python.ts";
import { typescriptModule } from "../../../cli/types/typescript.ts";
import { object, PAYMENT_TYPES, ref, typesOf } from "./payment_types.ts";

const dataTypesIn = (code: string): string =>
  Array.from(
    code.matchAll(/^(?:class |export type )?([A-Z]\w*)(?:\(| =)/gm),
    (match) => match[1]!,
  )
    .filter((name) => !/Event|Anything|_/.test(name)).sort().join(" ");

for (const [language, generate] of [["Python", pythonModule], ["TypeScript", typescriptModule]] as const) {
  Deno.test(`types generate: ${language} has one type for a model that is shared or recursive`, () => {
    assert.equal(
      dataTypesIn(generate(PAYMENT_TYPES)),
      "Bank Card Currency OrderPaid OrderRefunded Team TeamCreated User",
    );
  });

  Deno.test(`types generate: ${language} keeps apart two models that differ only behind a reference`, () => {
    const schema = (type: string) => ({
      $defs: { Card: object({ id: ref("Id") }), Id: { type } },
      ...object({ m: ref("Card") }),
    });
    assert.equal(
      dataTypesIn(generate(typesOf({ pay: schema("string"), refund: schema("integer") }))),
      "Card Pay Refund RefundCard",
    );
  });

  Deno.test(`types generate: in ${language} a model takes no event type's name, unless it is that type`, () => {
    const $defs = { Card: object({ a: true }), Bank: object({ b: true }) };
    const types = typesOf({
      add: { $defs, ...object({ m: ref("Card"), bank: ref("Bank") }) },
      bank: { $defs, ...ref("Bank") },
      card: object({ other: true }),
    });
    assert.equal(dataTypesIn(generate(types)), "Add AddCard Bank Card");
    const Card = { title: "Card", ...object({ bank: ref("Bank") }) };
    const same = typesOf({
      add: { $defs: { ...$defs, Card }, ...object({ m: ref("Card") }) },
      card: { $defs, ...Card },
    });
    assert.equal(dataTypesIn(generate(same)), "Add Bank Card");
  });
}

const [a, b] = ["a", "b"].map((kind) => object({ kind: { const: kind } }));

Deno.test("types generate: Python names objects outside $defs after their places", () => {
  const code = pythonModule(typesOf({
    pay: { oneOf: [a, b] },
    order: { $defs: { A: a }, ...object({ paid: a, event: b, m: { oneOf: [ref("A"), b] } }) },
    "order.paid": b,
    mapping: a,
  }));
  const classes = code.matchAll(/class (\w+)\(TypedDict\):\n +kind: Literal\["(.)/g);
  assert.equal(
    Array.from(classes, ([, name, kind]) => `${name}:${kind}`).join(" "),
    "OrderPaid:b Mapping:a OrderPaid2:a OrderEvent:b A:a OrderM2:b Pay:a Pay2:b",
  );
  assert.doesNotMatch(code, /import .*Mapping/);
  assert.doesNotMatch(code, /pylota(?!-webhooks)/, "a receiver needs no client");
});

Deno.test("types generate: an unnamed part of a shared model is named after the model", () => {
  const $defs = {
    Card: object({ owner: a, tree: ref("__schema0") }),
    __schema0: object({ next: ref("__schema0") }),
  };
  const schema = { $defs, ...object({ m: ref("Card") }) }, types = typesOf({ pay: schema, refund: schema });
  assert.deepEqual(pythonModule(types).match(/\w+Owner\b/g), ["CardOwner", "CardOwner"]);
  assert.match(typescriptModule(types), /type Pay_Schema0 =.*type Refund_Schema0 =/s);
});

Deno.test("types generate: a member of a recursive union keeps its fields wherever the recursion starts", () => {
  const $defs = {
    Part: { anyOf: [a, object({ box: ref("Box") })] },
    Box: object({ m: { anyOf: [ref("Part"), b] } }),
  };
  const code = pythonModule(typesOf({ add: { $defs, ...ref("Part") }, pay: { $defs, ...ref("Box") } }));
  assert.match(code, /^class PartWithBox\(TypedDict\):\n +box: /m);
  assert.match(code, /^class Box\(TypedDict\):\n +m: Union\["Part", BoxM\]$/m);
});
