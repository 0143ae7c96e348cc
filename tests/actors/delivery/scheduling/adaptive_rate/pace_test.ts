/** The pause while all requests are refused, and the gap between requests after it, by example. */
import assert from "node:assert/strict";
import { Pace } from "../../../../../actors/delivery/scheduling/adaptive_rate/pace.ts";
import { nextPauseMs } from "../../../../../actors/delivery/scheduling/adaptive_rate/pause.ts";
import { MINUTE_MS, SECOND_MS } from "../../../../../lib/limits.ts";

Deno.test("pause: it doubles while it is short, then grows by a quarter, and ends at 15 minutes", () => {
  const next = [50, 1_600, 3_200, 4_000, MINUTE_MS, 14 * MINUTE_MS].map((ms) => nextPauseMs(ms, 0.1));
  assert.deepEqual(next, [100, 3_200, 4_000, 5_000, 75_000, 15 * MINUTE_MS]);
});

Deno.test("pause: it grows less where most requests are refused at any pace", () => {
  assert.equal(nextPauseMs(400, 0.8), 500);
});

/** Rounds of so many accepted requests in `ms`, each of which ends in a pause. */
function afterRounds(rounds, { accepted = 10, ms, pausedMs, isProven = true }) {
  const pace = new Pace(0, 0);
  for (let round = 1; round <= rounds; round++) {
    for (let i = 0; i < accepted; i++) pace.count(ms / accepted);
    pace.beginRound(round * ms, pausedMs, isProven);
  }
  return pace;
}

const WINDOW = { ms: 20 * SECOND_MS, pausedMs: 5 * SECOND_MS };

Deno.test("pace: a round begins just below the rate of the last one, once two rounds have shown that", () => {
  assert.deepEqual([1, 2].map((rounds) => Math.round(afterRounds(rounds, WINDOW).gapMs)), [275, 2_200]);
});

Deno.test("F4, pace: without a proof of a limit the gap stays short, and is gone within seconds", () => {
  const pace = afterRounds(5, { ...WINDOW, isProven: false });
  let ms = 0;
  for (; pace.gapMs > 0 && ms < MINUTE_MS; pace.speedUp(100_000 + ms, SECOND_MS, 0)) ms += pace.gapMs;
  assert.ok(ms > SECOND_MS && ms < 8 * SECOND_MS, `${ms} ms`);
});

Deno.test("pace: the rate at most doubles in the time that a refusal takes", () => {
  const pace = afterRounds(1, WINDOW);
  while (pace.gapMs > 2) pace.speedUp(MINUTE_MS, SECOND_MS, 100);
  const before = pace.gapMs;
  for (let ms = 0; ms < 100 && pace.gapMs > 0; pace.speedUp(MINUTE_MS, SECOND_MS, 100)) ms += pace.gapMs;
  assert.ok(pace.gapMs > before / 2.1 && pace.gapMs < before / 1.5, `${before}, then ${pace.gapMs} ms`);
});

Deno.test("pace: after a second block the rate stays at half of its cause, until that has had its time", () => {
  const pace = afterRounds(1, { ms: MINUTE_MS, pausedMs: MINUTE_MS });
  while (pace.gapMs > 50) pace.speedUp(MINUTE_MS, SECOND_MS, 0);
  const causedMs = pace.gapMs;
  for (let i = 0; i < 40; i++) pace.count(1_500);
  pace.beginRound(2 * MINUTE_MS, MINUTE_MS, true);
  const gapAt = (at, ageMs) => {
    for (let i = 0; i < 1_000; i++) pace.speedUp(at, ageMs, 0);
    return pace.gapMs;
  };
  assert.ok(gapAt(30 * MINUTE_MS, SECOND_MS) >= 2 * causedMs);
  pace.doubleRate(30 * MINUTE_MS);
  assert.ok(pace.gapMs >= 2 * causedMs, "random refusals do not lift it");
  assert.ok(gapAt(40 * MINUTE_MS, 0) >= 2 * causedMs, "no event needs a higher rate");
  assert.equal(gapAt(40 * MINUTE_MS, SECOND_MS), 0);
});

Deno.test("F4, pace: a gap is at most a minute, and no longer than the last request has needed", () => {
  const daily = { accepted: 1, ms: 24 * 60 * MINUTE_MS, pausedMs: 24 * 60 * MINUTE_MS };
  assert.equal(afterRounds(3, daily).gapMs, MINUTE_MS);
  assert.equal(Math.round(afterRounds(2, { ...WINDOW, pausedMs: 300 }).gapMs), Math.round(1.1 * (275 + 300)));
});

Deno.test("F4, pace: a long pause without a proof does not make the gap long", () => {
  const hours = { ms: 120 * MINUTE_MS, pausedMs: 120 * MINUTE_MS };
  const gaps = [true, false].map((isProven) => Math.round(afterRounds(1, { ...hours, isProven }).gapMs));
  assert.deepEqual(gaps, [19_800, 275]);
});

Deno.test("pace: a safe distance is the longest that the first pause or either round has shown", () => {
  const pace = afterRounds(1, WINDOW);
  assert.equal(pace.safeGapMs, WINDOW.pausedMs);
  pace.count(8 * SECOND_MS);
  assert.deepEqual([pace.safeGapMs, afterRounds(2, WINDOW).safeGapMs], [8 * SECOND_MS, 2 * SECOND_MS]);
});

Deno.test("pace: people are told of a limit only when several rounds agree", () => {
  assert.deepEqual([3, 4].map((rounds) => afterRounds(rounds, WINDOW).isConfirmed), [false, true]);
});

Deno.test("F4, pace: a long gap shrinks with the time that it costs, unless two rounds agree on it", () => {
  const partLeft = (rounds) => {
    const pace = afterRounds(rounds, { ms: 200 * SECOND_MS, pausedMs: 30 * SECOND_MS });
    pace.gapMs = MINUTE_MS / 4;
    pace.speedUp(1_000 * MINUTE_MS, SECOND_MS, 0);
    return (pace.gapMs / (MINUTE_MS / 4)).toFixed(2);
  };
  assert.deepEqual([partLeft(1), partLeft(2)], ["0.80", "1.00"]);
});

Deno.test("F4, pace: when two rounds in a row have each achieved less, slowing down has not helped, and ends", () => {
  const afterFalling = (pausedMs) => {
    const pace = afterRounds(2, WINDOW);
    const gaps = [8, 6].map((accepted, i) => {
      for (let n = 0; n < accepted; n++) pace.count(WINDOW.ms / accepted);
      pace.beginRound((3 + i) * WINDOW.ms, pausedMs, true);
      return Math.round(pace.gapMs);
    });
    return [gaps, pace.ceilingEndsAt];
  };
  assert.deepEqual(afterFalling(15 * SECOND_MS), [[2_750, 275], -Infinity]);
  assert.deepEqual(afterFalling(5 * SECOND_MS), [[2_750, 0], -Infinity]);
});

Deno.test("pace: the pauses before a drop do not make the next one a repeated block", () => {
  const pace = afterRounds(1, { ms: MINUTE_MS, pausedMs: MINUTE_MS });
  pace.drop();
  pace.count(MINUTE_MS);
  pace.beginRound(2 * MINUTE_MS, MINUTE_MS, true);
  assert.deepEqual([pace.gapMs, pace.ceilingEndsAt], [275, 2 * MINUTE_MS]);
});
