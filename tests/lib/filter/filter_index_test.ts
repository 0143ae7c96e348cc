/** The index over filters changes no verdict, and spares most of them. */
import assert from "node:assert/strict";
import { Matcher } from "../../../actors/delivery/matching/matcher.ts";
import { compileFilter } from "../../../lib/filter/compile.ts";
import { FilterIndex } from "../../../lib/filter/filter_index.ts";
import { Judge, MAX_FILTER_STEPS } from "../../../lib/filter/judge.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { cpuGuard } from "../../../runtimes/shared/cpu_guard.ts";
import { seeded } from "../../support/manual_time.ts";
import { sized } from "../../support/sizes.ts";

const NAMES = ["a", "b", "__proto__", "length", "0"];
/** As JSON, so that one number has several spellings. */
const PLAIN = [
  "0",
  "-0",
  "1",
  "1.0",
  "1e0",
  "0.1",
  "9007199254740991",
  '"1"',
  '""',
  '"null"',
  "null",
  "true",
];
const ONLY_IN_DATA = ["1e999", "9007199254740993", "0.10000000000000001", "{}", "[]"];

/** Generators of JSON texts, from so few names and values that filters often pass. */
function generators(seed: number): { filter(): string; data(): string } {
  const random = seeded(seed);
  const pick = <T>(all: readonly T[]): T => all[Math.floor(random() ** 2 * all.length)]!;
  const some = (one: () => string): string[] => Array.from({ length: pick([1, 2, 3]) }, one);
  const plain = (): string => PLAIN[Math.floor(random() * PLAIN.length)]!;
  const objectOf = (names: string[], value: () => string): string =>
    `{${[...new Set(names)].map((name) => `"${name}":${value()}`)}}`;
  const fields = (value: () => string): string => objectOf(some(() => pick(NAMES)), value);
  const clause = (depth: number): string => {
    const inner = (): string => clause(depth - 1);
    return depth === 0 ? plain() : pick([
      plain,
      () => `{"$in":[${some(plain)}]}`,
      () => fields(inner),
      () => `{"$eq":${pick([plain, () => `[${plain()}]`, () => fields(plain)])()}}`,
      () => `{"${pick(["$and", "$or"])}":[${some(inner)}]}`,
      () => `{"${pick(["$neq", "$nin", "$in"])}":${plain()}}`,
      () => `{"$not":${inner()}}`,
      () => `[${some(inner)}]`,
      () => pick(['{"$exists":false}', '{"$gte":1}', '{"$number":1}', '{"$in":[]}']),
    ])();
  };
  const value = (depth: number): string => {
    const inner = (): string => value(depth - 1);
    if (depth === 0) return plain();
    return pick([plain, () => fields(inner), () => `[${some(inner)}]`, () => pick(ONLY_IN_DATA)])();
  };
  return {
    filter: () => random() < 0.9 ? fields(() => clause(2)) : clause(3),
    data: () => random() < 0.9 ? fields(() => value(2)) : value(3),
  };
}

function indexOf(filters: readonly string[]): FilterIndex<string> {
  const index = new FilterIndex<string>();
  for (const filter of filters) index.add(filter, compileFilter(filter));
  return index;
}

const ruleOf = (filter: string, data: unknown): string | undefined =>
  new Judge().verdict(compileFilter(filter), data)?.rule;

Deno.test("filter index: it leaves out only filters that refuse the data, and names none twice", () => {
  const seeds = sized(20, 100);
  let leftOut = 0, passed = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const generate = generators(seed);
    const filters = [...new Set(Array.from({ length: 40 }, generate.filter))], index = indexOf(filters);
    for (const text of Array.from({ length: 40 }, generate.data)) {
      const data = JSON.parse(text), candidates = index.candidates(data);
      assert.equal(new Set(candidates).size, candidates.length);
      for (const filter of filters) {
        const rule = ruleOf(filter, data);
        if (rule === undefined) passed++;
        if (candidates.includes(filter)) continue;
        leftOut++;
        assert.equal(rule, "filter", `seed ${seed}: ${filter} on ${text}`);
      }
    }
  }
  assert.ok(leftOut > 100 * seeds && passed > 30 * seeds, `${leftOut} were left out, and ${passed} passed`);
});

Deno.test("filter index: a filter that runs out of steps is not left out", () => {
  const list = Array(MAX_FILTER_STEPS).fill(0);
  const COSTLY: [filter: string, data: unknown, why: string][] = [
    ['{"a":1,"b":2}', { a: list, b: 3 }, "a list at a condition"],
    ['{"a":{"b":1}}', { a: list }, "a list on the path"],
    ['{"a":{"$gte":1},"b":{"$eq":2}}', { a: list, b: 3 }, "a costly clause before the condition"],
    ['{"a":{"$in":["x"]}}', { a: "y".repeat(32 * MAX_FILTER_STEPS) }, "a very long string"],
  ];
  for (const [filter, data, why] of COSTLY) {
    assert.equal(ruleOf(filter, data), "filter_too_costly", why);
    assert.deepEqual(indexOf([filter]).candidates(data), [filter], why);
  }
});

Deno.test("filter index: of 1,000 endpoints the matcher judges those that may match, and ordered ones", async () => {
  const matcher = new Matcher({ timers: realTimers, clock: () => 0, cpu: cpuGuard });
  const all = Array.from({ length: 1_000 }, (_, shop) => {
    const filter = shop === 900 ? null : JSON.stringify({ amount: { $gte: 100 }, kind: "order", shop });
    const rules = { tenant_id: null, partner_id: null, events: ["*"], identity_ids: null };
    const row = { ...rules, id: `whk_${shop}`, filter, ordering: shop === 500 ? "owner" : null };
    return { shop, row: row as unknown as EndpointRow };
  });
  async function judged(data: unknown): Promise<[number, string | undefined][]> {
    const body = new TextEncoder().encode(JSON.stringify({ data }));
    const event = { type: "order.paid", tenant: null, partner: null, about: null, body } as StoredEvent;
    const { targets, verdicts } = await matcher.shortlist(event, all);
    return targets.map(({ shop }, i) => [shop, verdicts[i]?.rule]);
  }
  const order = { amount: 100, kind: "order", shop: 7 };
  assert.equal((await judged(order)).length, 1_000, "a list is not indexed for its first event");
  assert.deepEqual(await judged(order), [[7, undefined], [500, "filter"], [900, undefined]]);
  assert.deepEqual(await judged({ ...order, amount: 99 }), [[7, "filter"], [500, "filter"], [
    900,
    undefined,
  ]]);
});
