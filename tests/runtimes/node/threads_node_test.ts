/** What only Node's threads and CPU guard do. The tests that both runtimes share are one folder up. */
import assert from "node:assert/strict";
import process from "node:process";
import { test } from "node:test";
import { LATE } from "../../../lib/runtime/cpu_guard.ts";
import { realClock, realTimers } from "../../../lib/runtime/ports.ts";
import { SideThread } from "../../../lib/runtime/workers/side_thread.ts";
import { cpuGuard } from "../../../runtimes/node/cpu_guard.ts";
import { PATIENCE_MS, pause, within } from "../../support/within.ts";
import * as jobs from "../../lib/runtime/side_jobs/jobs.ts";
import { startJobsThread } from "../../lib/runtime/side_jobs/thread.ts";

function threadOf(jobMs: number) {
  const thread = new SideThread(startJobsThread, realTimers, jobMs);
  return Object.assign(thread, { [Symbol.dispose]: () => thread.close() });
}

test("a thread sees no variable of the environment", async () => {
  process.env.PM_MASTER_KEY = "CANARY";
  using thread = threadOf(PATIENCE_MS);
  assert.deepEqual(await within("the job", thread.run(jobs.environment, null, "a")), []);
});

test("D4: time in which a thread does not run is not charged to its job", async () => {
  using thread = threadOf(200);
  assert.equal(await within("the job", thread.run(jobs.sleeps, 600, "a")), "done");
});

test("L1: a timeout that comes when the work cannot be interrupted never hits the caller", async () => {
  // V8 does not interrupt a sort of numbers, so the timeout is still pending when the work returns.
  const numbers = Float64Array.from({ length: 500_000 }, (_, i) => Math.sin(i));
  for (let i = 0; i < 3; i++) {
    const copy = numbers.slice();
    try {
      assert.equal(cpuGuard.runWithin(1, () => copy.sort(), realClock), copy);
    } catch (error) {
      assert.equal(error, LATE);
    }
    await pause(0);
  }
  assert.equal(cpuGuard.runWithin(PATIENCE_MS, () => "next", realClock), "next");
});
