/** When a benchmark raises the alarm. Nothing is measured here. */
import assert from "node:assert/strict";
import { regressionsAmong, repeatedRegressions } from "../../bench/hostile/ratio.ts";
import { atMost, type Limit, NO_WORSE, type Verdict, verdictOnRatios } from "../../bench/limits.ts";
import { judge, type Measure, of, relative } from "../../bench/measures.ts";
import { seeded } from "../support/manual_time.ts";

Deno.test("limits: a ratio raises the alarm only when at least three rounds agree", () => {
  const cases: [reason: string, Limit, ratios: number[], Verdict][] = [
    ["at the bound", NO_WORSE.rate, [0.8, 0.8, 0.8], "yes"],
    ["all rounds are slower", NO_WORSE.rate, [0.79, 0.5, 0.7], "NO"],
    ["all rounds cost more", NO_WORSE.cpu, [1.2, 1.16, 2], "NO"],
    ["one round disagrees", NO_WORSE.cpu, [3, 3, 1.1], "unsure"],
    ["one of eight disagrees", NO_WORSE.cpu, [3, 3, 3, 3, 3, 3, 3, 1], "NO"],
    ["one of five is disturbed", NO_WORSE.p99, [1, 1, 9, 1, 1], "yes"],
    ["two rounds say nothing about the noise", NO_WORSE.size, [5, 5], "unsure"],
    ["the events never arrived", NO_WORSE.p99, [Infinity, Infinity, Infinity], "NO"],
    ["both builds failed", NO_WORSE.rate, [NaN, NaN, NaN], "unsure"],
  ];
  for (const [reason, limit, ratios, verdict] of cases) {
    assert.equal(verdictOnRatios(limit, ratios), verdict, reason);
  }
});

Deno.test("limits: noise of a quarter seldom raises the alarm, and a halved rate nearly always does", () => {
  const random = seeded(1), rate = (): number => 0.75 + random() / 2;
  const alarmsIn1000 = (share: number): number =>
    Array.from({ length: 1_000 }, () => [1, 2, 3].map(() => share * rate() / rate()))
      .filter((ratios) => verdictOnRatios(NO_WORSE.rate, ratios) === "NO").length;
  assert.ok(alarmsIn1000(1) < 10);
  assert.ok(alarmsIn1000(0.5) > 950);
});

Deno.test("limits: an absolute limit holds for the median, and a ratio without its base has no verdict", () => {
  const verdict = (measure: Measure, ...counts: number[]): Verdict | null =>
    judge([measure], counts.map((count) => ({ now: { count } })))[0]!.met;
  const timeouts = { name: "timeouts", unit: "", value: of("now", "count"), limit: atMost(0) };
  assert.deepEqual([verdict(timeouts, 1), verdict(timeouts, 1, 0, 1), verdict(timeouts, 0, 9, 0)], [
    "NO",
    "NO",
    "yes",
  ]);
  assert.equal(verdict(relative("", "", timeouts.value, of("before", "count"), atMost(1)), 5, 5, 5), null);
});

Deno.test("limits: two hostile inputs may be slightly over their bound, and a third may not", () => {
  const count = (isClockStill: boolean, name: string, ...ratios: number[]): number =>
    regressionsAmong(ratios.map((ratio) => ({ name, ratio, of: "100 ms", most: 1 })), isClockStill).length;
  assert.deepEqual(
    [[1, 1.2, 1.5], [1.1, 1.1, 1.1], [1.2, 1.6]].map((all) => count(false, "body: a", ...all)),
    [0, 3, 1],
  );
  assert.deepEqual([
    count(true, "template: a", 4, 4, 4),
    count(true, "template: a", 6),
    count(false, "template: a", 4),
  ], [0, 1, 1]);
});

Deno.test("bench hostile: a stall is a regression only if its input causes it in every try", async () => {
  const stalls = { calm: [0.1], once: [3, 0.1], twice: [3, 3, 0.1], always: [3, 3, 3] };
  async function* measure(isChosen) {
    for (const [door, ratios] of Object.entries(stalls)) {
      if (isChosen(door)) yield { name: `${door}, text 1`, ratio: ratios.shift(), of: "100 ms", most: 1 };
    }
  }
  assert.deepEqual((await repeatedRegressions(measure, 3, false)).map(({ name }) => name), [
    "always, text 1",
  ]);
  assert.deepEqual(Object.values(stalls).flat(), []);
});
