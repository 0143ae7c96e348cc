/**
 * When the deliveries are due that found their lane full. They are spread at the lane's pace for a minute, and beyond that as
 * thinly as their number needs, so that a backlog is looked at again the later the larger it is. Pure. Times are Unix ms.
 */
import { MINUTE_MS } from "../../../lib/limits.ts";
import { MAX_ITEMS_PER_JOB } from "../../../lib/store/rows/jobs.ts";

/** A delivery that found no room is due again this much later at the least. */
export const MIN_LATER_MS = 500;
/** Deliveries are spread at their lane's pace no further ahead than this, because the pace may change. */
const PACED_MS = MINUTE_MS;
/** Beyond that they come one row after the other: a lane that stands still costs the store 500 moves a second at the most. */
const OVERFLOW_STEP_MS = 2;

export class Deferrals {
  /** Until when deliveries are already spread at the lane's pace, and beyond it. */
  #pacedUntil = 0;
  #overflowUntil = 0;
  /** When the latest row at the lane's pace is due. */
  #rowDue = 0;
  #deferredAt = 0;

  /** When the last of them is due. */
  get lastDue(): number {
    return Math.max(this.#pacedUntil, this.#overflowUntil);
  }

  /**
   * When a row with `count` more deliveries is likely to find room.
   * @param intervalMs from one start of the lane to the next
   * @param groupMs the deliveries of this time are due together, because a row for each would cost the store much more
   */
  next(count: number, intervalMs: number, groupMs: number, now: number): number {
    const hasClockGoneBack = now < this.#deferredAt;
    if (hasClockGoneBack) this.#pacedUntil = this.#rowDue = this.#overflowUntil = 0;
    this.#deferredAt = now;
    const until = Math.max(this.#pacedUntil, now + MIN_LATER_MS) + intervalMs * count;
    if (until > now + PACED_MS) {
      return this.#overflowUntil = Math.ceil(Math.max(this.#overflowUntil, now + PACED_MS)) +
        OVERFLOW_STEP_MS;
    }
    this.#pacedUntil = until;
    const restOfRowMs = Math.min(MAX_ITEMS_PER_JOB * intervalMs, groupMs) - intervalMs * count;
    if (until > this.#rowDue) this.#rowDue = Math.ceil(until + Math.max(0, restOfRowMs));
    return this.#rowDue;
  }
}
