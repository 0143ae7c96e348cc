/** The states of the adaptive rate and its parts, by example. `tests/sim/checks/` runs it against whole receivers. */
import assert from "node:assert/strict";
import { AdaptiveRate } from "../../../../../actors/delivery/scheduling/adaptive_rate/adaptive_rate.ts";
import { FollowUps } from "../../../../../actors/delivery/scheduling/adaptive_rate/follow_ups.ts";
import { Proof } from "../../../../../actors/delivery/scheduling/adaptive_rate/proof.ts";
import { StartOrder } from "../../../../../actors/delivery/scheduling/adaptive_rate/start_order.ts";
import { yieldsToLeader } from "../../../../../actors/delivery/scheduling/lane.ts";
import { MINUTE_MS } from "../../../../../lib/limits.ts";

const FIRST = { kind: "first", standing: "backlog", seemsPoison: false, refusedAt: -Infinity, ageMs: 1_000 };

/** Sends each request as soon as the rate allows. */
function sender() {
  const rate = new AdaptiveRate(0, 1), s = { rate, at: 0 };
  const send = (verdict, facts = {}) => {
    const waitMs = rate.waitMs(s.at, facts.standing),
      request = rate.started(s.at += waitMs, { ...FIRST, ...facts });
    if (verdict === "accepted") rate.succeeded(request);
    rate.ended(request, s.at, verdict);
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

Deno.test("rate: the first retry after the first pause waits as long as that has lasted, up to 1.5 s", () => {
  const waitAfter = (refusals) => {
    const s = sender();
    s.refuse(refusals);
    s.send("accepted");
    return Math.round(s.rate.waitMs(s.at));
  };
  assert.deepEqual([waitAfter(8), waitAfter(12)], [750, 1_500]);
});

Deno.test("rate: a throttle is a pause, which a request from before it does not end", () => {
  const rate = new AdaptiveRate(0, 1), earlier = rate.started(0, FIRST);
  rate.throttled(10, MINUTE_MS);
  rate.ended(earlier, 15, "accepted");
  assert.equal(rate.state, "paused");
  rate.ended(rate.started(MINUTE_MS + 10, FIRST), MINUTE_MS + 15, "accepted");
  assert.equal(rate.state, "paced");
});

Deno.test("rate: after a throttle only the leading instance sends the backlog, or all would send at its end", () => {
  const rate = new AdaptiveRate(0, 1), lane = { refusals: { rate }, concurrency: { knowsWorkers: false } };
  rate.throttled(0, 1_000);
  const yields = (leads) => yieldsToLeader(lane, { clock: () => 500, leads: () => leads });
  assert.deepEqual([yields(false), yields(true)], [true, false]);
});

Deno.test("rate: a late refusal does not end a long pause", () => {
  const s = sender();
  s.refuse(55);
  const late = s.rate.started(s.at += s.rate.waitMs(s.at), FIRST);
  s.rate.waitMs(s.at += 5_000);
  s.rate.ended(late, s.at, "refused");
  assert.equal(s.rate.state, "paused");
});

Deno.test("rate: a slow refusal drops the pace after one long pause, but not the ceiling after two", () => {
  const gapAfter = (pauses) => {
    const s = sender();
    for (let i = 0; i < pauses; i++) {
      s.refuse(55);
      s.send("accepted", { ageMs: MINUTE_MS });
    }
    const slow = s.rate.started(s.at += s.rate.waitMs(s.at), FIRST);
    s.rate.waitMs(s.at += 700);
    s.rate.ended(slow, s.at, "refused");
    return s.rate.gapMs;
  };
  assert.deepEqual([gapAfter(1) > 0, gapAfter(2) > 0], [false, true]);
});

Deno.test("rate: timeouts after a refusal are a ban, although they had counted as accepted", () => {
  const s = sender();
  s.send("refused");
  const hanging = Array.from({ length: 5 }, (_, i) => s.rate.started(100 * (i + 1), FIRST));
  assert.deepEqual([s.rate.waitMs(1_000), s.rate.refusalsInRow, s.rate.mayBeBanned], [0, 0, true]);
  for (const request of hanging) s.rate.timedOut(request, request.at + 15_000);
  assert.equal(s.rate.state, "paused");
});

Deno.test("rate: a success after the last refusal rules out a ban", () => {
  const s = sender();
  s.send("refused");
  s.at += 10;
  s.send("accepted");
  assert.equal(s.rate.mayBeBanned, false);
});

Deno.test("F4, rate: retries that are refused beside accepted events end the pace, until one of them succeeds", () => {
  const s = sender(), retry = { kind: "second", refusedAt: 0 }, states = [];
  s.refuse(9);
  s.send("accepted");
  for (let i = 0; i < 12; i++) {
    s.send("refused", retry);
    s.send("accepted");
    states.push(s.rate.state);
  }
  assert.deepEqual(states, [...Array(11).fill("paced"), "open"]);
  s.send("refused", retry);
  const slow = s.rate.started(s.at, { ...FIRST, ...retry });
  s.rate.waitMs(s.at += 1_000);
  assert.equal(s.rate.isRefuted, false, "it may yet succeed");
  s.rate.ended(slow, s.at, "refused");
  assert.equal(s.rate.isRefuted, true);
  s.send("accepted", retry);
  assert.equal(s.rate.isRefuted, false);
});

Deno.test("F4, rate: only an event that has waited through a long pause proves a limit", () => {
  const isProven = (ageMs) => {
    const s = sender();
    s.refuse(20);
    s.send("accepted", { ageMs });
    return s.rate.isProven;
  };
  assert.deepEqual([isProven(0), isProven(MINUTE_MS)], [false, true]);
});

Deno.test("F4, rate: a refused retry takes that proof back with its pace, and no later pause replaces it", () => {
  const s = sender(), retry = { kind: "second", refusedAt: 0 };
  s.refuse(30);
  s.send("accepted", { ageMs: MINUTE_MS });
  assert.ok(s.rate.isProven && s.rate.lacksProof && s.rate.gapMs > 250);
  s.send("refused", retry);
  assert.deepEqual([s.rate.isProven, s.rate.gapMs], [false, 250]);
  s.refuse(30);
  s.send("accepted", { ageMs: MINUTE_MS });
  assert.equal(s.rate.isProven, false);
});

Deno.test("rate: any refused event that succeeds confirms a block, also one from long before it", () => {
  const s = sender(), retry = { kind: "second", refusedAt: -60 * MINUTE_MS };
  s.refuse(9);
  s.send("accepted");
  s.refuse(30);
  s.send("accepted", { ...retry, standing: "scheduled", ageMs: 70 * MINUTE_MS });
  s.send("accepted", retry);
  s.send("refused", retry);
  assert.equal(s.rate.isProven, true);
});

Deno.test("F4, rate: after three retries were refused beside accepted events, new events lengthen a pause slowly", () => {
  const growthAfter = (retries) => {
    const s = sender();
    for (let i = 0; i < retries; i++) {
      s.at += 1_000;
      s.send("accepted");
      s.send("refused", { kind: "second", refusedAt: 0 });
    }
    const [before, after] = s.refuse(20).filter((ms) => ms > 0);
    return (after / before).toFixed(2);
  };
  assert.deepEqual([growthAfter(2), growthAfter(3)], ["2.00", "1.05"]);
});

Deno.test("F2, rate: a control request follows a short run, and a second refusal of one doubles the rate", () => {
  const s = sender();
  s.refuse(9);
  s.send("accepted", { kind: "second", refusedAt: 0 });
  s.send("refused");
  s.send("accepted");
  const { gapMs } = s.rate;
  assert.ok(s.send("refused") > gapMs);
  s.send("accepted");
  assert.equal(s.rate.gapMs, gapMs);
  s.send("refused");
  s.send("accepted");
  assert.equal(s.rate.gapMs, gapMs / 2);
});

Deno.test("F2, rate: an accepted control request raises the rate, as every other request may be a refusal or its follow-up", () => {
  const s = sender();
  s.refuse(9);
  s.send("accepted", { kind: "second", refusedAt: 0 });
  const { gapMs } = s.rate;
  const gaps = ["refused", "accepted", "accepted"].map((verdict) => (s.send(verdict), s.rate.gapMs));
  assert.deepEqual(gaps.map((ms) => ms < gapMs), [false, false, true]);
});

Deno.test("rate: no control request waits for over a minute", () => {
  const extraWaitAt = (gapMs) => new FollowUps().accepted({ at: 0, waitedMs: gapMs }, true, gapMs);
  assert.deepEqual([extraWaitAt(40_000), extraWaitAt(50_000)], [20_000, 0]);
});

Deno.test("rate: an ordered owner has waited for the receiver only since its event's refusal", () => {
  const s = sender();
  s.send("accepted");
  const retry = { ...FIRST, blocksOthers: true, refusedAt: MINUTE_MS - 100 };
  assert.equal(s.rate.started(MINUTE_MS, retry).waitedMs, 100);
});

Deno.test("F4, rate: in a pause, a new event does not wait for a slow refusal of an old one", () => {
  const s = sender();
  s.refuse(5);
  s.rate.ended(s.rate.started(s.at, FIRST), s.at += 1_500, "refused");
  s.rate.started(s.at, FIRST);
  assert.ok(s.rate.waitMs(s.at, "fresh") <= 50 && s.rate.waitMs(s.at) > 1_000);
});

Deno.test("F4, rate: events that keep failing begin no pause", () => {
  const { rate, refuse } = sender();
  refuse(100, { seemsPoison: true });
  assert.equal(rate.state, "open");
});

Deno.test("F4, rate: they pass the limiter, and so raise the rate as accepted requests do", () => {
  const { rate, refuse, send } = sender();
  refuse(9);
  send("accepted");
  const { gapMs } = rate;
  refuse(5, { seemsPoison: true });
  assert.ok(rate.gapMs > 0 && rate.gapMs < gapMs);
});

Deno.test("F4, rate: between 10 s and a minute, each turn of a pause asks with four untried events", () => {
  const waitsOf = (facts) => sender().refuse(70, facts).map(Math.round);
  const waits = waitsOf({}), first = waits.findIndex((ms) => ms > 9_000);
  assert.deepEqual(waits.slice(first, first + 5), [9_766, 50, 50, 50, 12_057]);
  assert.ok(waits.slice(-5).every((ms) => ms > MINUTE_MS));
  assert.ok(
    waitsOf({ refusedAt: 0 }).slice(first).every((ms) => ms > 9_000),
    "retries do not follow each other",
  );
});

Deno.test("F4, rate: a long pause holds a new event only once new ones are refused too", () => {
  const s = sender();
  s.refuse(55);
  assert.ok(s.rate.waitMs(s.at) > MINUTE_MS);
  assert.deepEqual(s.refuse(4, { standing: "fresh" }), [50, 100, 200, 400]);
});

Deno.test("F4, rate: overdue retries follow the backlog's request closely, and do not move its next one", () => {
  const s = sender();
  s.refuse(55);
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

Deno.test("proof: a refused event that succeeds proves the pause in which it was refused, and the next one", () => {
  const proof = new Proof(), recent = [];
  assert.equal(proof.isRecent, false);
  proof.add(MINUTE_MS + 50, 0);
  for (const at of [MINUTE_MS, 2 * MINUTE_MS, 3 * MINUTE_MS]) {
    proof.pauseEnded(at, at + 100);
    recent.push([proof.coversLastPause, proof.isRecent]);
  }
  assert.deepEqual([recent, proof.hasSeenLimit], [[[true, true], [false, true], [false, false]], true]);
});

Deno.test("proof: the events of an outage show no limit, and prove nothing about later pauses", () => {
  const proof = new Proof();
  proof.pauseEnded(5 * MINUTE_MS, 10 * MINUTE_MS);
  for (const at of [11 * MINUTE_MS, 12 * MINUTE_MS]) proof.pauseEnded(at, at + 1_000);
  proof.add(8 * MINUTE_MS, 0);
  assert.deepEqual([proof.isRecent, proof.hasSeenLimit], [false, false]);
});

Deno.test("proof: a refutation yields to a few accepted requests, and to a long pause", () => {
  const proof = new Proof(), refuted = [];
  for (let i = 0; i < 100; i++) proof.addDoubt();
  for (let i = 0; i < 5; i++) refuted.push((proof.accepted(), proof.isRefuted));
  assert.deepEqual(refuted, [true, true, true, true, false]);
  proof.addDoubt();
  assert.equal(proof.isRefuted, true);
  proof.pauseEnded(0, MINUTE_MS);
  assert.equal(proof.isRefuted, false);
});

Deno.test("start order: a quick refusal waits for an older request, which counts as accepted after a while", () => {
  const order = new StartOrder(), slow = { at: 0 }, refused = { at: 1, verdict: "refused" };
  order.add(slow);
  order.add(refused);
  order.sawRefusal(10);
  assert.equal(order.next(39), undefined);
  assert.deepEqual([order.next(40), order.next(40)], [{ at: 0, verdict: "accepted" }, refused]);
});

Deno.test("start order: one late refusal is remembered beyond the next quick ones", () => {
  const order = new StartOrder();
  for (const ms of [800, ...Array(20).fill(10)]) order.sawRefusal(ms);
  assert.ok(order.presumedAt({ at: 0 }) > 700);
});
