/** Reacts to steps of the clock. After the service's time has gone back, a pass corrects the rows that hold later times (K1). */
import { VISIBILITY_MS } from "../../lib/limits.ts";
import type { Run, Task } from "../../lib/runtime/background/task.ts";
import type { Unit } from "../../lib/store/commit/committer.ts";
import { pacedScan } from "../../lib/store/paced_scan.ts";
import type { Pipeline } from "../delivery/wire_pipeline.ts";
import { hasFutureJobs, rewindJobs } from "./rewind_jobs.ts";
import { rewindRows } from "./rewind_rows.ts";

const UNITS_AT_ONCE = 100;

/**
 * @param rewound called after each pass
 * @returns the function that wakes the task. With `look` it also asks the store for jobs from the future.
 */
export function registerClockTask(d: Pipeline, rewound: () => Promise<void>): (look: boolean) => void {
  const time = d.guardedClock;
  if (time === undefined) return () => {};
  let looks = false, steps = 0;
  const task: Task = d.background.task("clock", async (run) => {
    if (looks && await hasFutureJobs(d)) time.rewound = true;
    looks = false;
    // An instance whose clock is still ahead would take each rescheduled retry at once.
    if (!time.rewound || d.heartbeat.isOtherAhead) return;
    const handled = steps, sinceStepMs = time.status().step?.agoMs ?? Infinity;
    const isComplete = await pass(d, run);
    await rewound();
    // An attempt that was in flight at the step is recorded later, with the time at which it began.
    if (isComplete && handled === steps && sinceStepMs >= VISIBILITY_MS) time.rewound = false;
    else task.wakeAfter(VISIBILITY_MS);
  }, { detached: true });
  time.onStep(() => {
    steps++;
    d.observer.clockStepped?.(time.status());
    d.flow.pump.resetTimer();
    void task.wake();
  });
  return (look) => {
    looks ||= look;
    if (looks || time.rewound) void task.wake();
  };
}

/** @returns false if a stop or a conflict has left some row as it was */
async function pass(d: Pipeline, run: Run): Promise<boolean> {
  const paced = { ...d, kv: pacedScan(d) }, units: Unit[] = [];
  let isComplete = true;
  const commit = async (): Promise<void> => {
    const settled = await Promise.all(units.splice(0).map((unit) => d.watched.commit(unit)));
    isComplete &&= settled.every(({ ok }) => ok);
    d.poke();
  };
  for (const changes of [rewindRows(paced), rewindJobs(paced)]) {
    for await (const unit of changes) {
      if (run.checkpoint()) return false;
      if (unit !== null && units.push(unit) === UNITS_AT_ONCE) await commit();
    }
    await commit();
  }
  return isComplete;
}
