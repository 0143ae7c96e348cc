/** Which refusals show a busy receiver, by example. */
import assert from "node:assert/strict";
import { RefusalRun } from "../../../../../actors/delivery/scheduling/adaptive_rate/refusal_run.ts";

function refusalsUntilBusy(run, kind) {
  while (!run.showsBusy && run.length < 500) run.add(kind);
  return run.length;
}

function measured(refusals, acceptances) {
  const run = new RefusalRun(true);
  for (let i = 0; i < Math.max(refusals, acceptances); i++) {
    if (i < refusals) run.measure("first", true);
    if (i < acceptances) run.measure("first", false);
  }
  return run;
}

Deno.test("refusals: an event that has failed before says less about the receiver", () => {
  const lengths = ["first", "second", "later"].map((kind) => refusalsUntilBusy(new RefusalRun(true), kind));
  assert.deepEqual(lengths, [5, 11, 16]);
});

Deno.test("refusals: any accepted request ends a run", () => {
  const run = new RefusalRun(true);
  for (let i = 0; i < 4; i++) run.add("first");
  run.end("first");
  assert.equal(refusalsUntilBusy(run, "first"), 5);
});

Deno.test("refusals: one is enough where slow requests are never refused, and it takes many where half are", () => {
  assert.equal(refusalsUntilBusy(measured(0, 30), "first"), 1);
  assert.equal(refusalsUntilBusy(measured(30, 30), "first"), 12);
  assert.deepEqual([measured(30, 30).refusesMost, measured(30, 5).refusesMost], [false, true]);
});

Deno.test("F4, refusals: after a run of bad events, it takes a longer run to show a busy receiver", () => {
  const run = new RefusalRun(true);
  for (let i = 0; i < 7; i++) run.add("first");
  run.wasOfBadEvents();
  run.paused();
  run.end("first");
  assert.ok(refusalsUntilBusy(run, "first") > 14);
});

Deno.test("refusals: short runs add up at a fast limit", () => {
  const run = new RefusalRun(true);
  let runs = 0;
  for (; refusalsUntilBusy(run, "first") === 5 && runs < 100; runs++) run.end("first");
  assert.equal(runs, 4);
});

Deno.test("refusals: first attempts say nothing once retries have ended three runs of them, until one succeeds", () => {
  const run = new RefusalRun(true), verdicts = [];
  for (let i = 0; i < 3; i++) {
    run.add("first");
    verdicts.push(run.end("second"));
  }
  assert.deepEqual([verdicts, refusalsUntilBusy(run, "first")], [[false, false, true], 500]);
  run.succeeded("first");
  assert.equal(run.isAlwaysRefused("first"), false);
});
