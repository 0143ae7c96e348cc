/** Which filters get a warning, and which filter is suggested. */
import assert from "node:assert/strict";
import { compileFilter, filterText } from "../../../lib/filter/compile.ts";
import { Judge } from "../../../lib/filter/judge.ts";
import { reviewFilter } from "../../../lib/filter/review/review.ts";
import { References } from "../../../lib/json_schema/references.ts";
import { fc, runs } from "../../support/runs.ts";
import { sized } from "../../support/sizes.ts";

const ORDER = {
  order_id: "1001",
  total: "250.00",
  count: 2,
  gift: false,
  state: "paid",
  country: "de",
  zip: "10115",
  placed_at: "2026-10-01T09:00:00Z",
  buyer: { tier: "gold", city: "Bonn" },
  items: [{ sku: "a", count: 1 }],
  tags: ["new"],
  labels: { "app.example/name": "shop" },
};
const text = { type: "string" };
const SCHEMA = {
  $defs: { buyer: { type: "object", properties: { tier: text, city: text } } },
  type: "object",
  properties: {
    ...{ order_id: text, total: text, country: text, zip: text, placed_at: text },
    count: { type: "integer" },
    gift: { type: "boolean" },
    state: { enum: ["draft", "paid"] },
    buyer: { anyOf: [{ $ref: "#/$defs/buyer" }, { type: "null" }] },
    items: { type: "array", items: { properties: { sku: text, count: { type: "integer" } } } },
    tags: { type: "array", items: text },
    labels: { type: "object", additionalProperties: text },
  },
};

const review = (filter: unknown, schemas: unknown[], samples: unknown[], complete = true) =>
  reviewFilter(filterText(filter)!, {
    schemas: schemas.map((schema) => ({ schema, references: new References(schema) })),
    samples,
    complete,
  });
const passes = (filter: unknown, data: unknown) =>
  new Judge().verdict(compileFilter(filterText(filter)!), data) === null;

/** The least that shows the mistake. */
type Needs = "nothing" | "either" | "schema" | "events";
const EVIDENCE: Record<Needs, [schemas: unknown[], samples: unknown[]][]> = {
  nothing: [[[], []], [[{}], []], [[{ type: "object", additionalProperties: true }], []], [[SCHEMA], []], [
    [],
    [ORDER],
  ]],
  either: [[[SCHEMA], []], [[], [ORDER]]],
  schema: [[[SCHEMA], []]],
  events: [[[], [ORDER]], [[SCHEMA], [ORDER]]],
};

const FIXED: [Needs, given: unknown, says: RegExp, meant: unknown][] = [
  ["nothing", { "buyer.tier": "gold" }, /not as a path/, { buyer: { tier: "gold" } }],
  ["nothing", { "buyer.tier": "gold", "buyer.city": "Bonn" }, /path/, {
    buyer: { tier: "gold", city: "Bonn" },
  }],
  ["nothing", { "items[0].sku": "a" }, /path/, { items: { sku: "a" } }],
  ["nothing", { $or: [{ "items.0.sku": "a" }] }, /path/, { $or: [{ items: { sku: "a" } }] }],
  ["nothing", { data: { state: "paid" } }, /starts inside the event's data/, { state: "paid" }],
  ["nothing", { topic: "order.paid", data: { state: "paid" } }, /starts inside/, { state: "paid" }],
  ["schema", { state: "paid,draft" }, /one string/, { state: { $in: ["paid", "draft"] } }],
  ["nothing", { "data.state": "paid" }, /path/, { state: "paid" }],
  ["nothing", { total: { $gte: 100 } }, /number/, { total: { $number: { $gte: 100 } } }],
  ["either", { total: { $gt: 9, $lt: 300 } }, /holds a string/, { total: { $number: { $gt: 9, $lt: 300 } } }],
  ["either", { order_id: 1001 }, /never matches a number/, { order_id: { $number: 1001 } }],
  ["either", { count: { $in: ["1", "2"] } }, /holds a number/, { count: { $in: [1, 2] } }],
  ["either", { gift: "false" }, /holds a boolean/, { gift: false }],
  ["either", { count: { gte: 1 } }, /The operator is \$gte/, { count: { $gte: 1 } }],
  ["either", { count: "2", gift: 0 }, /holds a number/, { count: 2, gift: false }],
  ["either", { country: ["de", "fr"] }, /asks for a list/, { country: { $in: ["de", "fr"] } }],
  ["either", { orderId: "1001" }, /but "order_id" is/, { order_id: "1001" }],
  ["either", { buyer: { teir: "gold" } }, /but "tier" is/, { buyer: { tier: "gold" } }],
  ["either", { tier: "gold" }, /only inside "buyer"/, { buyer: { tier: "gold" } }],
  ["either", { payload: { state: "paid" } }, /starts inside/, { state: "paid" }],
  ["schema", { state: "payed" }, /not known to hold "payed"/, { state: "paid" }],
  ["events", { country: "DE" }, /not known to hold "DE"/, { country: "de" }],
  ["events", { total: { $gte: "99" } }, /compared as text/, { total: { $number: { $gte: 99 } } }],
];

Deno.test("filter review: names the mistake, and suggests a filter that passes the event", () => {
  for (const [needs, given, says, meant] of FIXED) {
    const name = JSON.stringify(given);
    assert.equal(passes(given, ORDER), false, name);
    for (const [schemas, samples] of EVIDENCE[needs]) {
      const [first] = review(given, schemas, samples);
      assert.match(first?.message ?? "", says, name);
      assert.deepEqual(first!.suggestion, meant, name);
      assert.equal(passes(first!.suggestion, ORDER), true, name);
      assert.deepEqual(review(first!.suggestion, schemas, samples), [], name);
    }
  }
});

Deno.test("filter review: warns without a guess where it has none", () => {
  const cases: [given: unknown, path: string, says: RegExp][] = [
    [{ weight: 1 }, "filter.weight", /in no schema or recent event/],
    [{ type: "order.paid" }, "filter.type", /does not see the envelope/],
    [{ state: { name: "paid" } }, "filter.state", /holds a string, which has no fields/],
    [{ buyer: "gold" }, "filter.buyer", /holds an object/],
    [{ placed_at: { $gte: 1_790_000_000 } }, "filter.placed_at", /never matches a number/],
    [{ count: { $gte: 100, $lt: 10 } }, "filter.count", /both above 100 and below 10/],
    [{ count: { $in: [] } }, "filter.count", /empty/],
  ];
  for (const [given, path, says] of cases) {
    const found = review(given, [SCHEMA], [ORDER]);
    assert.deepEqual(found.map((one) => [one.path, one.suggestion]), [[path, undefined]]);
    assert.match(found[0]!.message, says);
  }
});

Deno.test("filter review: suggests nothing that changes what was asked, or cannot match either", () => {
  const cases: [given: unknown, schema: unknown, samples: unknown[]][] = [
    [{ state: "refunded" }, SCHEMA, []],
    [{ at: { $gte: 1_790_000_000 } }, { properties: { at: { ...text, format: "date-time" } } }, []],
    [{ line2: "a" }, {}, [{ line1: "a" }]],
  ];
  for (const [given, schema, samples] of cases) {
    assert.deepEqual(review(given, [schema], samples).map(({ suggestion }) => suggestion), [undefined]);
  }
});

Deno.test("filter review: money in a field that only another type's schema lacks still gets its suggestion", () => {
  const found = review({ amount: { $gte: 100 } }, [SCHEMA, {}], []);
  assert.deepEqual(found.at(-1)!.suggestion, { amount: { $number: { $gte: 100 } } });
});

Deno.test("filter review: a sound filter gets no warning", () => {
  const sound = [
    { count: { $gte: 100 }, country: { $in: ["fr", "it"] }, state: { $neq: "draft" } },
    { buyer: { tier: "silver" }, items: { sku: "b", count: 2 }, tags: ["old", "gift"] },
    { buyer: null, placed_at: { $gte: "2026-01-01" }, zip: { $lt: "20000" } },
    { labels: { "app.example/name": "shop" }, cancelled_at: { $exists: false } },
    { tier: { $exists: false }, counts: { $exists: false } },
    { $not: { total: { $number: { $lt: 10 } } }, order_id: { $startsWith: ["1", "2"] } },
  ];
  for (const filter of sound) {
    for (const [schemas, samples] of [...EVIDENCE.either, ...EVIDENCE.events]) {
      assert.deepEqual(review(filter, schemas, samples), [], JSON.stringify(filter));
    }
  }
  assert.deepEqual(review({ data: { "a.b": 1 } }, [], [{ data: { "a.b": 2 } }]), [], "such fields exist");
  assert.deepEqual(review({ type: "card", buyer: { tier: "gold" } }, [{}], []), [], "nothing is known");
  const freeForm = { properties: { labels: { type: "object" } } };
  assert.deepEqual(review({ labels: { "org.example.name": "a" } }, [freeForm], []), [], "keys of any form");
  assert.deepEqual(review({ weight: 1 }, [SCHEMA], [], false), [], "an unread type may have the field");
});

Deno.test("L1: a review ends within its steps, and says nothing that it did not find out", () => {
  const wide = Object.fromEntries(Array.from({ length: 50_000 }, (_, i) => [`field${i}`, { inner: i }]));
  assert.deepEqual(review({ inner: 1 }, [], [wide]), []);
  assert.deepEqual(review({ a: 1 }, [{ $ref: "#", allOf: [{ $ref: "#" }] }], []), []);
});

Deno.test("filter review: whatever the filter, a suggestion is a valid filter", async () => {
  const names = fc.constantFrom(
    ...["data", "buyer", "buyer.tier", "tier", "total", "count", "gte", "in", "__proto__", "a.$gt", ".", ""],
    ...["$gte", "$in", "$eq", "$not", "$or", "$number", "$startsWith"],
  );
  const values = fc.constantFrom(1, "1", "gold", true, null, [1, "a"], [{ tier: 1 }]);
  const filters = fc.object({ key: names, values: [values], maxDepth: 2, maxKeys: 2 });
  await fc.assert(
    fc.property(filters, (filter) => {
      let isValid = false;
      try {
        isValid = filterText(filter) !== null;
      } catch { /* not a filter */ }
      fc.pre(isValid);
      for (const { suggestion } of review(filter, [SCHEMA], [ORDER])) {
        if (suggestion !== undefined) assert.notEqual(filterText(suggestion), filterText(filter));
      }
    }),
    runs(sized(100, 1_000)),
  );
});

Deno.test("filter: $number compares decimal strings and numbers alike, and nothing else", () => {
  const large = { total: { $number: { $gte: 100 } } };
  for (const total of ["250.00", "100", "+1000.5", 100, ["1", "200"]]) assert.ok(passes(large, { total }));
  for (const total of ["99.99", "-250", "", " 250", "1,250.00", "0x100", "Infinity", true, null, undefined]) {
    assert.ok(!passes(large, { total }), String(total));
  }
  for (const operand of ["100", { $gte: "100" }, { a: 1 }, null]) {
    assert.throws(() => filterText({ total: { $number: operand } }), /must compare with numbers/);
  }
});
