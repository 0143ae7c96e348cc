/** The port that L1 rests on: synchronous work is measured, and ended at a deadline. */

export interface CpuGuard {
  /** Work can be neither measured nor ended, so it is bounded by its size and its steps. Absent: it can. */
  isClockStill?: true;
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

/** For a host whose clock advances only with I/O and timers, and which cannot end running code. */
export const STILL_CLOCK: CpuGuard = {
  isClockStill: true,
  processorTime: () => 0,
  runWithin: (_ms, work) => work(),
};
