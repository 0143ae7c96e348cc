/** Node's cron, on a manual clock. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { makeLog } from "../../../lib/runtime/log.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import { makeCron } from "../../../runtimes/shared/cron.ts";
import { ManualTime } from "../../support/manual_time.ts";
import { turn } from "../../support/within.ts";

/** Starts at second 20 of minute 0. @param lagMs how far the wall clock falls behind the timers after the start */
function setup(lagMs = 0) {
  const time = new ManualTime(), { timers } = time.group(), zero = time.now - 20_000, lines: string[] = [];
  const now = () => time.now - zero - (time.now - zero > 20_000 ? lagMs : 0);
  const cron = makeCron({ timers, now }, makeLog("error", now, (line) => void lines.push(line)));
  const runUntil = async (minute: number) => {
    while (time.step(zero + minute * MINUTE_MS)) await turn();
  };
  return { cron, timers, lines, runUntil, minute: () => now() / MINUTE_MS };
}

Deno.test("cron: it runs once at the start of each minute, also when a timer fires early", async () => {
  for (const lagMs of [0, 1]) {
    const { cron, minute, runUntil } = setup(lagMs), runs: number[] = [];
    cron("sweep", "* * * * *", async () => void runs.push(minute()));
    await runUntil(3.5);
    assert.deepEqual(runs, [1, 2, 3]);
  }
});

Deno.test("cron: runs never overlap", async () => {
  const { cron, timers, minute, runUntil } = setup(), runs: number[] = [];
  cron("sweep", "* * * * *", () => (runs.push(minute()), pause(1.5 * MINUTE_MS, timers)));
  await runUntil(5.5);
  assert.deepEqual(runs, [1, 3, 5]);
});

Deno.test("cron: a run that fails is logged without its message (P1), and the next one comes", async () => {
  const { cron, lines, runUntil } = setup();
  cron("sweep", "* * * * *", () => Promise.reject(new TypeError("CANARY")));
  await runUntil(2.5);
  assert.equal(lines.length, 2);
  assert.match(lines[0]!, /"event":"cron_failed","reason":"sweep","error":"TypeError"\}$/);
});

Deno.test("cron: a schedule that it does not know is refused", () => {
  assert.throws(() => setup().cron("sweep", "0 * * * *", async () => {}), /Cannot schedule sweep/);
});
