/** `deno task bench --against`: what it calls worse. Nothing is measured here. */
import assert from "node:assert/strict";
import { type Change, change, compare, worsePhases } from "../../bench/http/changes.ts";
import { type Round, slot } from "../../bench/measures.ts";
import { interleave } from "../../bench/http/bursts.ts";

const SIDE = "node/file";

/** Rounds of one phase, from what each side found of one thing. */
const rounds = (phase: string, name: string, pairs: [now: number, before: number][]): Round[] =>
  pairs.map(([now, before]) => ({
    [slot(phase, SIDE)]: { [name]: now },
    [slot(phase, `baseline/${SIDE}`)]: { [name]: before },
  }));

function only(changes: Change[]): Change {
  assert.equal(changes.length, 1);
  return changes[0]!;
}

const times = <T>(n: number, value: T): T[] => Array.from({ length: n }, () => value);

Deno.test("against: a rate that falls and a time that grows are both worse, beyond 5 %", () => {
  const slower = only(compare(SIDE, rounds("http", "perSecond", times(8, [1_000, 1_100]))));
  assert.deepEqual([slower.held, change(slower.cost.median)], ["NO", "worse by 10 %"]);
  const dearer = only(compare(SIDE, rounds("http", "allCpuUs", times(8, [110, 100]))));
  assert.deepEqual([dearer.held, change(dearer.cost.median)], ["NO", "worse by 10 %"]);
  const faster = only(compare(SIDE, rounds("http", "perSecond", times(8, [1_000, 900]))));
  assert.deepEqual([faster.held, change(faster.cost.median)], ["yes", "better by 10 %"]);
  assert.equal(only(compare(SIDE, rounds("http", "perSecond", times(8, [1_000, 1_040])))).held, "yes");
});

Deno.test("against: rounds are compared in pairs, so a machine that slows down makes nothing worse", () => {
  const slowing = [8, 7, 6, 5, 4, 3, 2, 1].map((speed): [number, number] => [speed * 100, speed * 101]);
  assert.equal(only(compare(SIDE, rounds("http", "perSecond", slowing))).held, "yes");
});

Deno.test("against: what looks worse is not called so while the rounds disagree", () => {
  const disagreeing: [number, number][] = [
    ...times<[number, number]>(5, [100, 130]),
    ...times<[number, number]>(3, [100, 80]),
  ];
  assert.equal(only(compare(SIDE, rounds("http", "perSecond", disagreeing))).held, "unsure");
  const allButOne: [number, number][] = [...times<[number, number]>(7, [100, 130]), [100, 80]];
  assert.equal(only(compare(SIDE, rounds("http", "perSecond", allButOne))).held, "NO");
  const anything = [50, 80, 120, 200].map((now): [number, number] => [now, 100]);
  assert.equal(only(compare(SIDE, rounds("http", "perSecond", anything))).held, "unsure");
});

Deno.test("against: a latency does not fail for a tenth of a millisecond", () => {
  assert.equal(only(compare(SIDE, rounds("http_100", "p50Ms", times(8, [1.1, 1])))).held, "yes");
  assert.equal(only(compare(SIDE, rounds("http_100", "p50Ms", times(8, [2, 1])))).held, "NO");
});

Deno.test("against: a side is compared with its own baseline, and only a worse phase is measured again", () => {
  const found = {
    "http deno/file": 1,
    "http baseline/deno/file": 2,
    "http_key node/file": 8,
    "http_key baseline/node/file": 4,
  };
  const round = Object.fromEntries(Object.entries(found).map(([at, allCpuUs]) => [at, { allCpuUs }]));
  assert.equal(only(compare("deno/file", [round])).cost.median, 0.5);
  assert.deepEqual(worsePhases(times(3, round)), ["http_key"]);
});

Deno.test("bursts: the services take turns, a rate is events over total time, and a failure stops them all", async () => {
  const log = [];
  async function* service(name, rates) {
    try {
      for (const perSecond of rates) {
        if (perSecond === 0) throw new Error("exited");
        log.push(name);
        yield ["http_key", { perSecond, allCpuUs: 300_000 / perSecond }];
      }
    } finally {
      log.push(`${name} stopped`);
    }
  }
  const results = await interleave([service("a", [1_000, 3_000]), service("b", [2_000, 2_000])]);
  assert.deepEqual(results.map((phases) => phases.get("http_key")), [{ perSecond: 1_500, allCpuUs: 200 }, {
    perSecond: 2_000,
    allCpuUs: 150,
  }]);
  assert.deepEqual(log.slice(0, 2).sort(), ["a", "b"]);
  await assert.rejects(interleave([service("c", [1, 0]), service("d", [1, 1, 1])]), /exited/);
  assert.ok(log.includes("d stopped"));
});
