/** The port that L1 rests on: synchronous work is measured, and ended at a deadline. */

export interface CpuGuard {
  /** Time that this thread has had the processor, in ms, to the next 10. While others have it, it stands still. */
  processorTime(): number;
  /**
   * What `work` returns within `ms`. It may be ended at any point, and its `finally` blocks do not run then.
   * @param clock monotonic ms
   * @throws LATE, and whatever `work` throws
   */
  runWithin<T>(ms: number, work: () => T, clock: () => number): T;
}

/** What `runWithin` throws when the work was ended. */
export const LATE = new Error("the work was ended");
