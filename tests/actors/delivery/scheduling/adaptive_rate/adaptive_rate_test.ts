/** The states of the adaptive rate and its parts, by example. `tests/sim/checks/` runs it against whole receivers. */
import assert from "node:assert/strict";
import { AdaptiveRate } from "../../../../../actors/delivery/scheduling/adaptive_rate/adaptive_rate.ts";
import { Proof } from "../../../../../actors/delivery/scheduling/adaptive_rate/proof.ts";
import { questionOf } from "../../../../../actors/delivery/scheduling/adaptive_rate/question.ts";
import { StartOrder } from "../../../../../actors/delivery/scheduling/adaptive_rate/start_order.ts";
import { MINUTE_MS } from "../../../../../lib/limits.ts";

const FIRST = { kind: "first", standing: "backlog", seemsPoison: false, refusedAt: -Infinity, isLate: true };

/** Sends each request as soon as the rate allows. */
function sender() {
  const rate = new AdaptiveRate(0, 1), s = { rate, at: 0 };
  const send = (verdict, facts = {}, retryAfterMs = 0) => {
    const waitMs = rate.waitMs(s.at, facts.standing),
      request = rate.started(s.at += waitMs, { ...FIRST, ...facts });
    if (verdict === "accepted") rate.succeeded(request);
    rate.ended(request, s.at, verdict, retryAfterMs);
    return waitMs;
  };
  const refuse = (times, facts = {}) => Array.from({ length: times }, () => send("refused", facts));
  return Object.assign(s, { send, refuse });
}

Deno.test("rate: a run of refusals pauses, any success ends the pause, and the gap then shrinks to nothing", () => {
  const { rate, send, refuse } = sender();
  assert.deepEqual(refuse(9), [0, 0, 0, 0, 0, 62.5, 125, 250, 500].map((ms) => ms && ms * 0.8));
  assert.equal(rate.state, "paused");
  send("accepted");
  assert.equal(rate.state, "paced");
  for (let i = 0; i < 200; i++) send("accepted");
  assert.equal(rate.state, "open");
});

Deno.test("rate: one Retry-After is enough for a pause", () => {
  const { rate, send } = sender();
  send("refused", {}, 1_000);
  assert.equal(rate.state, "paused");
});

Deno.test("F4, rate: events that keep failing begin no pause", () => {
  const { rate, refuse } = sender();
  refuse(100, { seemsPoison: true });
  assert.equal(rate.state, "open");
});

Deno.test("F4, rate: a long pause holds a new event only once new ones are refused too", () => {
  const s = sender();
  s.refuse(30);
  assert.ok(s.rate.waitMs(s.at) > MINUTE_MS);
  assert.deepEqual(s.refuse(4, { standing: "fresh" }), [50, 100, 200, 400]);
});

Deno.test("F4, rate: overdue retries follow the backlog's request closely, and do not move its next one", () => {
  const s = sender();
  s.refuse(30);
  const nextAt = s.at + s.rate.waitMs(s.at);
  assert.deepEqual(s.refuse(20, { standing: "overdue" }).map(Math.round), Array(20).fill(50));
  assert.equal(Math.round(s.at + s.rate.waitMs(s.at)), Math.round(nextAt));
});

Deno.test("rate: a single refusal returns most of its gap", () => {
  const s = sender();
  s.refuse(12);
  s.send("accepted");
  s.send("refused");
  assert.ok(s.rate.state === "paced" && s.rate.waitMs(s.at) <= s.rate.gapMs / 4);
});

Deno.test("proof: a refused event that succeeds proves a limit for two rounds", () => {
  const proof = new Proof(), recent = [];
  assert.equal(proof.isRecent, false);
  proof.add(0, 0);
  for (let round = 0; round < 3; round++) {
    recent.push(proof.isRecent);
    proof.beginRound(round, 100);
  }
  assert.deepEqual([recent, proof.hasSeenLimit], [[true, true, false], true]);
});

Deno.test("proof: the events of an outage prove nothing about the pauses after it", () => {
  const proof = new Proof();
  proof.beginRound(10 * MINUTE_MS, 5 * MINUTE_MS);
  proof.beginRound(11 * MINUTE_MS, 1_000);
  proof.add(8 * MINUTE_MS, 0);
  assert.deepEqual([proof.isRecent, proof.hasSeenLimit], [false, false]);
});

Deno.test("start order: a quick refusal waits for an older request, which counts as accepted after a while", () => {
  const order = new StartOrder(), slow = { at: 0 }, refused = { at: 1, verdict: "refused" };
  order.add(slow);
  order.add(refused);
  order.sawRefusal(10);
  assert.equal(order.next(39), undefined);
  assert.deepEqual([order.next(40), order.next(40)], [{ at: 0, verdict: "accepted" }, refused]);
});

Deno.test("questions: the newest event comes first, and later ones spread over the backlog", () => {
  const questions = Array.from({ length: 20 }, (_, asked) => questionOf(asked));
  assert.deepEqual([questions[0], questions[1], questions[3], questions[4]], [1, "repeat", "retry", 1]);
  const fifths = questions.filter((one) => one < 1).map((position) => Math.floor(5 * position));
  assert.deepEqual(fifths.sort(), [0, 1, 2, 3, 4]);
});
