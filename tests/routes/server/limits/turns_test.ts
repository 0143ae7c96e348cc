/** F1 in the API, by itself: who begins when, and what is at work at once. */
import assert from "node:assert/strict";
import type { TimerId, Timers } from "../../../../lib/runtime/ports.ts";
import { Entrance } from "../../../../lib/runtime/fair/entrance.ts";
import { FairSemaphore } from "../../../../actors/ingest/fair_semaphore.ts";
import { turn } from "../../../support/within.ts";

/** Each round of the event loop is one call of `round`. */
function rounds() {
  let planned: (() => void)[] = [];
  const timers: Timers = { after: (_, run) => planned.push(run) as unknown as TimerId, cancel() {} };
  const round = async () => {
    const due = planned;
    planned = [];
    due.forEach((run) => run());
    await turn();
    return due.length > 0;
  };
  return { timers, round };
}

Deno.test("F1: few requests begin in a round, and who sends hundreds lets another begin in the next", async () => {
  const { timers, round } = rounds(), entrance = new Entrance(timers, 16), begun: string[] = [];
  const send = (sender: string) => void entrance.pass(sender).then(() => begun.push(sender));
  for (let i = 0; i < 320; i++) send("flood");
  send("other");
  await turn();
  const atOnce = begun.length;
  assert.ok(atOnce >= 8 && atOnce <= 32, `${atOnce} begin at once`);
  await round();
  assert.ok(begun.includes("other"));
  assert.equal(begun.length, 2 * atOnce);
  let more = 0;
  while (await round()) more++;
  assert.equal(begun.length, 321);
  assert.ok(more <= 321 / atOnce + 1, "no round is wasted");
  send("late");
  await turn();
  assert.equal(begun.at(-1), "late", "alone, nobody waits");
});

Deno.test("F1: a tenant's large requests are at work one at a time; another tenant's begins at once; those that wait take turns", async () => {
  const { timers, round } = rounds(), semaphore = new FairSemaphore(timers);
  const begun: string[] = [], leave: (() => void)[] = [];
  const send = (tenant: string, events: number) =>
    void semaphore.acquire(tenant, events, events * 100).then((
      left,
    ) => (begun.push(tenant), leave.push(left)));
  for (let i = 0; i < 10; i++) send("a", 100);
  await round();
  assert.deepEqual(begun, ["a"]);
  assert.ok(semaphore.hasWaiters);
  for (let i = 0; i < 3; i++) send("b", 100);
  await round();
  assert.deepEqual(begun, ["a", "b"]);
  while (leave.length > 0) {
    leave.shift()!();
    await round();
  }
  assert.deepEqual(begun.slice(2, 6).toSorted(), ["a", "a", "b", "b"]);
  assert.equal(begun.length, 13);
  assert.ok(!semaphore.hasWaiters);
  for (let i = 0; i < 32; i++) send("c", 1);
  await round();
  assert.equal(begun.length, 13 + 32, "32 callers with an event each do not wait");
});
