/**
 * Attempts that a wrong clock may have spoilt use none of the scheduled ones (K1, D4). A step forward makes every retry
 * due at once, and a receiver rejects a signature with a wrong time. They are counted as early attempts (C1). Pure.
 */
import { PROBATION_MS } from "../../../lib/store/clock/clock_state.ts";
import type { Failed } from "../model/delivery.ts";
import { MAX_EARLY_FAILURES, type Retry, retryAt } from "./early_retries.ts";

export interface ClockDoubt {
  /** The service's time without its recent steps forward, Unix ms. */
  confirmed: number;
}

/**
 * Repeats a scheduled attempt that failed while the clock is in doubt, if it came too early or was the last.
 * @returns null if the attempt counts
 */
export function retryIfExcused(
  result: Failed,
  { confirmed }: ClockDoubt,
  isLast: boolean,
  now: number,
): Retry | null {
  const { backoff, early_attempts = 0 } = result.delivery.item, excused = (backoff?.excused ?? 0) + 1;
  const skippedMs = backoff !== undefined && backoff.failed_at <= confirmed ? backoff.due - confirmed : 0;
  if (excused > MAX_EARLY_FAILURES || skippedMs <= 0 && !isLast) return null;
  const waitMs = Math.max(skippedMs, isLast ? PROBATION_MS : 0, result.retryAfterMs ?? 0);
  const { item, due } = retryAt(result, now + Math.ceil(waitMs), now);
  return {
    item: { ...item, backoff: { ...item.backoff!, excused }, early_attempts: early_attempts + 1 },
    due,
  };
}
