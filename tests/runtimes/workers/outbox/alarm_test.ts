/** The outbox and the application share the object's one alarm, and neither loses the other's time. */
import assert from "node:assert/strict";
import { type Json, START } from "../../../routes/api/support.ts";
import { turn } from "../../../support/within.ts";
import { range, type Rig, withRig } from "./support/rig.ts";

/** Gives the rig a handler. @returns the times of its runs, in ms since the start */
function recordRuns(rig: Rig, work: (retryCount: number) => unknown = () => {}): number[] {
  const runs: number[] = [];
  rig.handler = ({ retryCount }) => (runs.push(rig.api.now - START), work(retryCount));
  return runs;
}

Deno.test(
  "outbox: the application's alarm runs once at its time, between the retries of an outage",
  withRig(async (rig) => {
    const runs = recordRuns(rig, () => assert.equal(rig.outbox.getAlarm(), null));
    rig.network = () => new Response(null, { status: 503 });
    rig.outbox.setAlarm(new Date(START + 30_000));
    rig.emit("a", 0);
    await rig.advance(10_000);
    assert.equal(rig.restart().getAlarm(), START + 30_000);
    await rig.advance(30_000);
    rig.network = null;
    await rig.advance(30_000);
    assert.deepEqual([runs, rig.accepted, rig.storage.alarm], [[30_000], [0], null]);
  }),
);

Deno.test(
  "outbox: setting or deleting the application's alarm delays no event",
  withRig(async (rig) => {
    const runs = recordRuns(rig);
    rig.emit("a", 0);
    rig.outbox.setAlarm(START + 5_000);
    await rig.advance(1);
    assert.deepEqual([rig.accepted, rig.storage.alarm], [[0], START + 5_000]);
    rig.emit("a", 1);
    rig.outbox.deleteAlarm();
    await rig.advance(1);
    assert.deepEqual([rig.accepted, rig.storage.alarm, runs], [[0, 1], null, []]);
    for (const time of [NaN, Infinity, 0, "5", new Date(NaN), undefined]) {
      assert.throws(() => rig.outbox.setAlarm(time as Json), /Cannot set the alarm/);
    }
  }),
);

Deno.test(
  "outbox: a handler that throws is retried beyond six times, and holds up no event",
  withRig(async (rig) => {
    const runs = recordRuns(rig, (retryCount) => {
      rig.emit("a", retryCount);
      if (retryCount < 8) throw new Error("not yet");
    });
    rig.outbox.setAlarm(START + 2_000);
    await rig.advance(2_001);
    assert.deepEqual([rig.accepted, rig.outbox.getAlarm()], [[0], START + 4_000]);
    await rig.advance(3_600_000);
    assert.deepEqual(runs, range(9).map((n) => 2_000 * 2 ** n));
    assert.deepEqual([rig.accepted, rig.storage.alarm], [range(9), null]);
    assert.match(rig.logged[0]!, /handler failed.*not yet/);
  }),
);

Deno.test(
  "outbox: an alarm that the handler sets replaces the running one",
  withRig(async (rig) => {
    const runs = recordRuns(rig, () => {
      if (runs.length < 3) rig.outbox.setAlarm(rig.api.now + 10_000);
      if (runs.length === 2) throw new Error("after setAlarm");
    });
    rig.outbox.setAlarm(START + 10_000);
    await rig.advance(60_000);
    assert.deepEqual(runs, [10_000, 20_000, 30_000]);
  }),
);

Deno.test(
  "outbox: an alarm without a handler is kept, and the log says what to do",
  withRig(async (rig) => {
    rig.outbox.setAlarm(START + 1_000);
    await rig.advance(1_000);
    assert.match(rig.logged.join(), /Call outbox\.alarm\(handler\)/);
    const runs = recordRuns(rig);
    await rig.advance(2_000);
    assert.deepEqual(runs, [3_000]);
  }),
);

Deno.test(
  "outbox: a backlog yields to the application's alarm",
  withRig(async (rig) => {
    let requestsBefore = 0;
    rig.handler = () => requestsBefore = rig.requests.length;
    rig.network = (_, forward) => forward().finally(() => rig.api.now += 1_000);
    for (const _ of range(4)) rig.emit("a", "x".repeat(510_000));
    rig.outbox.setAlarm(START + 500);
    await rig.advance(10_000);
    assert.deepEqual([requestsBefore, rig.requests.length], [2, 4], "the second starts with the handler");
  }),
);

Deno.test(
  "outbox: a new instance sets an alarm again that the platform gave up",
  withRig(async (rig) => {
    rig.emit("a", 0);
    await rig.storage.deleteAlarm();
    rig.restart();
    await turn();
    await rig.advance(1);
    assert.deepEqual(rig.accepted, [0]);
  }),
);

Deno.test(
  "outbox: an alarm from before the application had an outbox is kept, whatever wakes the object",
  withRig(async (rig) => {
    const runs = recordRuns(rig);
    await rig.storage.setAlarm(START + 5_000);
    rig.restart();
    rig.emit("a", 0);
    await turn();
    await rig.advance(5_000);
    await rig.outbox.deleteAll();
    await rig.storage.setAlarm(START + 9_000);
    await rig.advance(5_000);
    assert.deepEqual([runs, rig.accepted], [[5_000, 9_000], [0]]);
  }),
);
