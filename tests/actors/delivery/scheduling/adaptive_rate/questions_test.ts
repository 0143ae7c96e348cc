/** With which event a lane asks a receiver that refuses, and when a 503's `Retry-After` is about all events, by example. */
import assert from "node:assert/strict";
import { questionOf, Questions } from "../../../../../actors/delivery/scheduling/adaptive_rate/questions.ts";
import { RefusedEvents } from "../../../../../actors/delivery/scheduling/adaptive_rate/refused_events.ts";
import { LaneQueues } from "../../../../../actors/delivery/scheduling/lane_queues.ts";

const PAUSED = { state: "paused", refusalsInRow: 5 };
const PACED = { state: "paced", refusalsInRow: 0, hasSeenLimit: true, lacksProof: false };

/** Events "a" to "e" are untried, and "x" and "y" wait for their second and fourth attempts. "x" has failed last. */
function backlog() {
  const waiting = new LaneQueues(), questions = new Questions();
  for (const [event, attempt] of Object.entries({ x: 2, y: 4, a: 1, b: 1, c: 1, d: 1, e: 1 })) {
    waiting.add({ item: { event, attempt, first: 1, backoff: { failed_at: -attempt } }, event: null }, 0);
  }
  const ask = (rate, times) =>
    Array.from({ length: times }, () => questions.choose(waiting, rate)?.item.event);
  return { questions, ask };
}

Deno.test("questions: a pause asks with the newest event, the most tried, one from the middle, and the least tried", () => {
  assert.deepEqual(backlog().ask(PAUSED, 7), ["e", "y", "b", "x", "c", "y", "d"]);
  assert.deepEqual(backlog().ask({ ...PAUSED, refusalsInRow: 2 }, 1), [undefined]);
});

Deno.test("questions: all later ones are untried events, which spread over the backlog and include the newest", () => {
  const positions = Array.from({ length: 11 }, (_, i) => questionOf(6 + i));
  assert.equal(positions.pop(), 1);
  assert.deepEqual(
    new Set(positions.map((position) => Math.floor(4.99 * position))),
    new Set([0, 1, 2, 3, 4]),
  );
});

Deno.test("questions: sixteen events follow the one that ended the pause, and then the oldest go first", () => {
  const { ask } = backlog();
  ask(PAUSED, 3);
  assert.deepEqual(ask(PACED, 17), [...Array(16).fill("b"), undefined]);
});

Deno.test("questions: three retries go ahead for a proof, and four successes earn another", () => {
  const { ask, questions } = backlog(), unproven = { ...PACED, lacksProof: true };
  assert.deepEqual(ask(unproven, 4), ["x", "x", "x", undefined]);
  for (let i = 0; i < 4; i++) questions.succeeded();
  assert.deepEqual(ask(unproven, 2), ["x", undefined]);
});

Deno.test("questions: without a recent proof, every other follow-up of a refusal is a retry", () => {
  const unproven = { ...PACED, hasSeenLimit: false, lacksProof: true };
  const asked = [1, 2, 3, 4].flatMap((refusalsInRow) => backlog().ask({ ...unproven, refusalsInRow }, 1));
  assert.deepEqual(asked, ["e", "x", "e", "x"]);
});

const refusing = (refusalsInRow, ms) => ({ state: "paused", refusalsInRow, refusingMs: () => ms });

Deno.test("F4: a 503's Retry-After holds the endpoint only after five refusals of several events in four seconds", () => {
  const events = new RefusedEvents();
  events.refused("a", 0, 30_000);
  const holds = (event, rate) => events.refusesOthers(event, 4_000, rate);
  assert.deepEqual(
    [refusing(4, 4_000), refusing(3, 4_000), refusing(4, 3_000)].map((rate) => holds("b", rate)),
    [true, false, false],
  );
  assert.equal(holds("a", refusing(4, 4_000)), false);
});

Deno.test("F4: it holds nothing once a request has succeeded during such a wait", () => {
  const events = new RefusedEvents();
  events.refused("a", 0, 30_000);
  events.succeeded(1_000);
  assert.equal(events.refusesOthers("b", 60_000, refusing(100, 50_000)), false);
});
