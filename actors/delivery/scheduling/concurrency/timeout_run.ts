/**
 * Counts an endpoint's timeouts in a row, to tell a queue that has outgrown the timeout from requests that hang (F2). A
 * queue serves in order, so none of its timeouts is overtaken by a later attempt's success. Pure. Times are monotonic ms.
 */
import type { CircuitBreaker } from "./circuit_breaker.ts";
import type { Permit } from "./rounds.ts";

/** A slow receiver with spare capacity has shorter runs by chance. */
const OVERFLOW_RUN = 3;
/** A success that took this part of the timeout may have waited in such a queue. */
const LATE_PART = 0.75;

export class TimeoutRun {
  /** The timeouts since the last success, without those that were overtaken. */
  length = 0;
  #latestMs = 0;
  /** When a timeout was last found overtaken. */
  #overtakenAt = -Infinity;

  constructor(readonly breaker: Pick<CircuitBreaker, "isOvertaken">) {}

  succeeded(ms: number): void {
    this.#latestMs = ms;
    this.length = 0;
  }

  /**
   * @param hasQueue the receiver is known to queue requests
   * @returns whether this timeout shows that its queue has overflowed. That is true once in a run.
   */
  timedOut(at: number, { sequence, startedAt }: Permit, timeoutMs: number, hasQueue: boolean): boolean {
    if (this.breaker.isOvertaken(sequence)) {
      this.#overtakenAt = at;
      return false;
    }
    const seemsQueued = this.#latestMs >= LATE_PART * timeoutMs && this.#overtakenAt < startedAt;
    return ++this.length === OVERFLOW_RUN && (hasQueue || seemsQueued);
  }
}
