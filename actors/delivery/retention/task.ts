/** Retention as a background task: one run follows another until no old row is left, and works for half of the time at most. */
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import type { Task } from "../../../lib/runtime/background/task.ts";
import { Pace, type PaceDeps } from "../repair/pace.ts";
import { retain, type RetentionDeps } from "./retain.ts";

export interface RetentionTask {
  /**
   * Continues unfinished work, and resolves after one run.
   * @param look whether to ask the store for work that this instance does not know of, which costs a read
   */
  wake(look: boolean): Promise<void>;
}

/** A rest is as long as the work before it. */
const REST_FACTOR = 1;

export function registerRetention(
  d: RetentionDeps & PaceDeps & { background: BackgroundRunner },
): RetentionTask {
  let mayHaveWork = false;
  const task: Task = d.background.task("retention", async (run) => {
    if (!mayHaveWork) return;
    const { state } = await retain(d, new Pace(d, run, null, REST_FACTOR));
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
