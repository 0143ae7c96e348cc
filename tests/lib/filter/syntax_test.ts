/** What filters mean, and which are refused. */
import assert from "node:assert/strict";
import { ApiError } from "../../../lib/errors.ts";
import { compileFilter, filterText } from "../../../lib/filter/compile.ts";
import { Judge } from "../../../lib/filter/judge.ts";
import { OPERATORS } from "../../../lib/filter/operators.ts";
import { fc } from "../../support/runs.ts";
import { sized } from "../../support/sizes.ts";

const verdict = (filter: unknown, data: unknown) =>
  new Judge().verdict(compileFilter(filterText(filter)!), data);
const MISSING = undefined;

const MEANINGS: [clause: unknown, pass: unknown[], fail: unknown[]][] = [
  [1, [1, [2, 1]], ["1", true, [], {}, MISSING]],
  [null, [null], [0, "", MISSING]],
  [["a", "b"], [["b", "c", "a"]], [["a"], "a"]],
  [{ x: 1, y: 2 }, [{ x: 1, y: 2, z: 3 }, [{}, { x: 1, y: 2 }]], [{ x: 1 }, [{ x: 1 }, { y: 2 }], null]],
  [{ $eq: { x: [1], y: 2 } }, [{ y: 2, x: [1] }], [{ x: [1], y: 2, z: 3 }, { x: [1, 2], y: 2 }, {
    x: 1,
    y: 2,
  }]],
  [{ $neq: 1 }, [2, null], [1, MISSING]],
  [{ $gte: 1, $lt: 3 }, [1, 2.5, [0, 2]], [0, 3, "2", true, null, MISSING, [0, 5], [[0], [5]]]],
  [{ $and: [{ $gte: 1 }, { $lt: 3 }] }, [2, [0, 5]], [5, [5]]],
  [{ $startsWith: "a", $endsWith: "z", $neq: ["az"] }, ["az", ["b", "az"]], [["ab", "yz"], ["az"]]],
  [{ $in: [1, 5], $gt: 2, $nin: [9] }, [5, [1, 5]], [[1, 3], [5, 9]]],
  [{ $number: { $gt: 2 }, $startsWith: "1" }, [["10"]], [["1", "3"]]],
  [{ $gt: "2026-01", $lte: "2026-03" }, ["2026-01-01", "2026-03"], ["2026-01", "2026-04", 2026]],
  [{ $in: ["de", 1, null] }, ["de", 1, null, ["x", "de"]], ["DE", "1", [], MISSING]],
  [{ $in: "ell" }, ["hello", ["ell"]], ["el", ["hello"], 1]],
  [{ $nin: ["de"] }, ["fr", ["fr"]], ["de", ["fr", "de"], MISSING]],
  [{ $startsWith: ["a", "1"] }, ["ab", "12"], ["ba", 12]],
  [{ $endsWith: "a" }, ["ba"], ["ab"]],
  [{ $exists: true }, [null, 0, []], [MISSING]],
  [{ $exist: false }, [MISSING], [null]],
  [{ $or: [1, { $exists: false }] }, [1, MISSING], [2]],
  [{ $and: [{ $in: "a" }, { $in: "b" }] }, ["ba"], ["a", "b"]],
  [{ $not: { $in: [1] } }, [2, MISSING], [1]],
  [{ constructor: { $exists: true } }, [{ constructor: 1 }], [{}, "a"]],
  [{ length: 1 }, [{ length: 1 }], ["a", [0]]],
];

Deno.test("filter: what each operator lets pass", () => {
  for (const [a, pass, fail] of MEANINGS) {
    const passed = [...pass, ...fail].filter((value) =>
      verdict({ a }, value === MISSING ? {} : { a: value }) === null
    );
    assert.deepEqual(passed, pass, JSON.stringify(a));
  }
});

Deno.test("filter: the clause that says no is the smallest one that does so alone", () => {
  const data = { a: { b: 5 }, list: [{ x: 1 }, { y: 2 }] };
  for (
    const [filter, clause = filter] of [
      [{ list: { x: 1 }, a: { b: { $gt: 1, $lt: 3 } } }, { a: { b: { $lt: 3 } } }],
      [{ $and: [{ a: { b: 5 } }, { c: 1 }] }, { $and: [{ c: 1 }] }],
      [{ $or: [{ c: 1 }, { d: 1 }] }],
      [{ list: { x: 1, y: 2 } }],
    ] as unknown[][]
  ) assert.deepEqual(verdict(filter, data), { rule: "filter", clause: JSON.stringify(clause) });
});

Deno.test("filter: any JSON is refused or judges any data, and $not says the opposite", async () => {
  const { json } = fc.letrec((tie) => ({
    json: fc.oneof(
      { maxDepth: 4 },
      fc.constantFrom(1, 2, "a", "ab", true, null),
      fc.array(tie("json"), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom("a", "b", "__proto__"), tie("json"), { maxKeys: 2 }),
      fc.dictionary(fc.constantFrom("$or", "$and", "$not", ...OPERATORS.keys()), tie("json"), { maxKeys: 2 }),
    ),
  }));
  await fc.assert(
    fc.property(json, json, (a, value) => {
      const filter = { a }, data = { a: value };
      try {
        filterText(filter);
      } catch (error) {
        return assert.ok(error instanceof ApiError);
      }
      const no = verdict(filter, data);
      assert.equal(verdict({ $not: filter }, data) === null, no !== null);
      if (no?.rule === "filter") assert.notEqual(new Judge().verdict(compileFilter(no.clause), data), null);
    }),
    { numRuns: sized(300, 3_000) },
  );
});

Deno.test("filter: a list of 10,000 objects is no trouble, and no operator works without end (L1)", () => {
  const items = Array.from({ length: 10_000 }, (_, n) => ({ sku: "a", n }));
  assert.equal(verdict({ items: { sku: { $startsWith: "a" }, n: { $gte: 9_999 } } }, { items }), null);
  for (
    const [clause, data] of [
      [1, items],
      [[1], items],
      [{ n: -1 }, items],
      [{ $in: 1 }, items],
      [{ $in: "b" }, "a".repeat(100_000)],
      [{ $eq: {} }, { ...items }],
    ]
  ) assert.deepEqual(verdict({ $or: Array(100).fill(clause) }, data), { rule: "filter_too_costly" });
});
