/** D4: a pause of the process does not use up the time that a thread is given. */
import assert from "node:assert/strict";
import { pauseProof } from "../../../lib/runtime/pause_proof_timers.ts";
import { ManualTime } from "../../support/manual_time.ts";

function setup() {
  const time = new ManualTime(), group = time.group(), began = time.now, firedAt: number[] = [];
  const timers = pauseProof(group.timers);
  const id = timers.after(4_500, () => firedAt.push(time.now - began));
  const runUntil = (ms: number) => {
    while (time.step(began + ms));
  };
  return { time, group, began, firedAt, runUntil, cancel: () => timers.cancel(id) };
}

Deno.test("pause-proof timers: without a pause a timer is on time", () => {
  const { firedAt, runUntil } = setup();
  runUntil(60_000);
  assert.deepEqual(firedAt, [4_500]);
});

Deno.test("D4: a pause of a minute costs a pause-proof timer one second", () => {
  const { time, began, firedAt, runUntil } = setup();
  time.now = began + 60_000;
  runUntil(120_000);
  assert.deepEqual(firedAt, [63_500]);
});

Deno.test("pause-proof timers: one can be cancelled in any of its steps", () => {
  for (const ms of [0, 2_500]) {
    const { group, firedAt, runUntil, cancel } = setup();
    runUntil(ms);
    cancel();
    assert.deepEqual([group.pending(), firedAt], [0, []]);
  }
});
