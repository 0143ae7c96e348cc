/** Event types for the comparison of generators. The few names collide often, and events share their models. */
import { object, ref } from "../../../../cli/types/payment_types.ts";
import { fc, runs } from "../../../../support/runs.ts";

/** `Q` becomes a prefix that differs in each group of events. */
const MODELS = ["QCard", "QPayItem", "QPay", "Qnode", "QNode", "__schema0"];
const EVENTS = ["q.pay", "q.pay.item", "q.card", "Q_PAY"];

const reference = fc.constantFrom(...MODELS.map(ref));
const scalar = fc.constantFrom<object>(
  { type: "string" },
  { type: "string", format: "date" },
  { type: "number" },
  { type: "null" },
  { const: "a" },
  { enum: ["b", "c"] },
);

/** A reference occurs only inside the data, because a schema must not be its own alternative. */
function container(depth: number): fc.Arbitrary<object> {
  const inner = depth === 0
    ? fc.oneof(scalar, scalar, reference)
    : fc.oneof(scalar, scalar, value(depth - 1));
  const fields = fc.dictionary(fc.constantFrom("item", "card", "event", "input"), inner, {
    minKeys: 1,
    maxKeys: 2,
  }).map(object);
  return fc.oneof(
    { weight: 6, arbitrary: fields },
    inner.map((items) => ({ type: "array", items })),
    inner.map((additionalProperties) => ({ type: "object", additionalProperties })),
    fc.tuple(fields, fc.oneof(fields, scalar)).map((anyOf) => ({ anyOf })),
  );
}

function value(depth: number): fc.Arbitrary<object> {
  const part = fc.oneof(reference, container(depth));
  return fc.oneof(
    { weight: 5, arbitrary: part },
    fc.tuple(part, part).map((oneOf) => ({ oneOf })),
    part.map((one) => ({ anyOf: [one, { type: "null" }] })),
    fc.constant({ ...ref("QPoint"), type: "object" }),
    reference.map((one) => ({ allOf: [one, object({ extra: ref("QPoint") })] })),
  );
}

const models = fc.record({
  ...Object.fromEntries(MODELS.map((name) => [name, container(1)])),
  QPoint: fc.record({ x: scalar }).map(object),
});

/** The content of a types file. `FUZZ_RUNS` draws new groups of events. */
export async function seededTypes(): Promise<Record<string, { schema: object }>> {
  const groups = await fc.sample(fc.tuple(models, models, ...EVENTS.map(() => value(1))), runs(15));
  return Object.fromEntries(groups.flatMap(([shared, other, ...roots], group) =>
    EVENTS.map((event, i) => {
      const schema = JSON.stringify({ ...roots[i], $defs: i === 0 ? other : shared }).replaceAll(
        "Q",
        `Q${group}`,
      );
      return [event.replace(/^q/i, `$&${group}`), { schema: JSON.parse(schema) }];
    })
  ));
}
