/** How many probes it takes to decide that a receiver's errors do not come from our load. */
import assert from "node:assert/strict";
import { OverloadDetector } from "../../../../../actors/delivery/scheduling/concurrency/overload_detector.ts";
import { Round, ROUND_SIZE } from "../../../../../actors/delivery/scheduling/concurrency/rounds.ts";
import { DEADLINE_MS } from "../../../../../lib/limits.ts";

function roundOf(load, failedShare) {
  const round = Object.assign(new Round(0), { load, saturated: true });
  for (let i = 0; i < ROUND_SIZE; i++) round.failures.add(load, i < failedShare * ROUND_SIZE ? 1 : 0);
  return round;
}

/** @returns a function that makes the receiver worse until it is probed, and gives the verdict on that probe */
function prober(isShared) {
  const detector = new OverloadDetector();
  const judge = (load, failedShare) => detector.judge(roundOf(load, failedShare), DEADLINE_MS, isShared).kind;
  assert.equal(judge(4, 0), "normal");
  return (failedBefore, failedInProbe) => {
    assert.deepEqual([judge(8, failedBefore), judge(8, failedBefore)], ["suspicious", "probe"]);
    return judge(4, failedInProbe);
  };
}

Deno.test("overload: beside other instances, only a second probe rules out that a receiver still sheds load", () => {
  const probe = prober(true);
  assert.equal(probe(0.5, 0), "overloaded");
  assert.deepEqual([probe(0.5, 0.5), probe(0.5, 0.5)], ["overloaded", "not_overloaded"]);
  assert.equal(probe(0.9, 0.9), "not_overloaded", "the shedding is forgotten");
});

Deno.test("F2: rounds in which every request fails are an outage, and start no probe", () => {
  const detector = new OverloadDetector();
  const judge = (load, failedShare) => detector.judge(roundOf(load, failedShare), DEADLINE_MS, false).kind;
  assert.deepEqual([judge(4, 0), judge(8, 1), judge(8, 1)], ["normal", "normal", "normal"]);
});

Deno.test("F2: one probe is enough for a single instance, and for a receiver that has never shed load", () => {
  const alone = prober(false);
  assert.deepEqual([alone(0.5, 0), alone(0.5, 0.5)], ["overloaded", "not_overloaded"]);
  assert.equal(prober(true)(0.5, 0.5), "not_overloaded");
});

/** The verdicts on rounds without failures, each given by its response time. Null: none of its requests succeeds. */
function verdictsOn(latencies, saturated) {
  const detector = new OverloadDetector();
  return latencies.map((ms) => {
    const round = Object.assign(roundOf(8, 0), { saturated });
    for (let i = 0; i < ROUND_SIZE && ms !== null; i++) round.latency.add(8, ms);
    return detector.judge(round, DEADLINE_MS, false).kind;
  });
}

Deno.test("F2: slow responses start no probe while nothing waits and no queue has shown", () => {
  const lastOf = (saturated) => verdictsOn([10, 10, 7_000], saturated).at(-1);
  assert.deepEqual([lastOf(false), lastOf(true)], ["normal", "suspicious"]);
});

Deno.test("T2: a probe without a success does not show that the latency has fallen", () => {
  const afterProbe = (ms) => verdictsOn([10, 7_000, 7_000, ms], true).at(-1);
  assert.deepEqual([afterProbe(null), afterProbe(10)], ["not_overloaded", "overloaded"]);
});
