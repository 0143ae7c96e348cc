/** Retention as a background task: one run follows another until no old row is left, within a share of time. */
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import type { Task } from "../../../lib/runtime/background/task.ts";
import { PassCache } from "./pass.ts";
import { retain, type RetentionDeps } from "./retain.ts";

export interface RetentionTask {
  /**
   * Continues unfinished work, and resolves after one run.
   * @param look whether to ask the store for work that this instance does not know of, which costs a read
   */
  wake(look: boolean): Promise<void>;
}

/** What is old can wait. While there is something to delete, retention goes on every minute. */
export const RETENTION_LOOK_MINUTES = 10;

/** Old rows are looked for only in some minutes, which spares an idle store most of those reads. */
export const isTimeForOldRows = (now: number): boolean =>
  Math.floor(now / MINUTE_MS) % RETENTION_LOOK_MINUTES === 0;

export function registerRetention(
  d: RetentionDeps & { background: BackgroundRunner },
): RetentionTask {
  let mayHaveWork = false;
  const cache = new PassCache();
  const task: Task = d.background.task("retention", async (run) => {
    if (!mayHaveWork) return;
    const { state } = await retain(d, run, cache);
    mayHaveWork = state !== "done";
    // The runner stays busy between the runs, so Workers and Deploy keep the instance running.
    if (state === "unfinished") void task.wake();
  }, { detached: true });
  return {
    wake(look) {
      mayHaveWork ||= look;
      return task.wake();
    },
  };
}
