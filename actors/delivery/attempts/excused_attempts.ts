/**
 * Scheduled attempts that fail through no fault of the event are made again, and are counted as early attempts (C1). Pure.
 *
 * - A wrong clock may have spoilt the attempt (K1, D4). A step forward makes every retry due at once, and a receiver rejects a
 *   signature with a wrong time.
 * - The attempt has lost a reused connection, which the receiver may have closed before the request arrived (D4).
 * - The receiver's limit has refused the attempt. The delivery gets it back at the end of its schedule (F3).
 */
import { HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { PROBATION_MS } from "../../../lib/store/clock/clock_state.ts";
import { hashOf } from "../../../lib/store/jobs/jobs.ts";
import type { DeliverItem } from "../../../lib/store/rows/jobs.ts";
import type { Failed } from "../model/delivery.ts";
import {
  MAX_AFTER_WORK,
  MAX_AUTOMATIC_ATTEMPTS,
  MAX_EARLY_FAILURES,
  repeatsLeft,
  withRepeatCharged,
} from "./early_budget.ts";
import { type Retry, retryAt, withItem } from "./early_retries.ts";

/** A receiver that has accepted an event within this time may only be at its limit, because a quota can last for a day. */
const LIMITED_MS = 25 * HOUR_MS;
/** A delivery gets back so many attempts at the most, so an event that is refused for its own sake still ends. */
const MAX_MADE_UP = 20;
/** An attempt that is made up is due after this time, and up to half of it later so that a burst is spread. It may return earlier, and it waits for its turn like any other. */
const MAKE_UP_MS = MINUTE_MS;

export interface ClockDoubt {
  /** The service's time without its recent steps forward, Unix ms. */
  confirmed: number;
}

/**
 * Repeats a scheduled attempt that failed while the clock is in doubt, if it came too early or was the last.
 * @returns null if the attempt counts
 */
export function retryIfClockInDoubt(
  result: Failed,
  { confirmed }: ClockDoubt,
  isLast: boolean,
  now: number,
): Retry | null {
  const { backoff } = result.delivery.item, excused = (backoff?.excused ?? 0) + 1;
  const skippedMs = backoff !== undefined && backoff.failed_at <= confirmed ? backoff.due - confirmed : 0;
  if (excused > MAX_EARLY_FAILURES || skippedMs <= 0 && !isLast) return null;
  const waitMs = Math.max(skippedMs, isLast ? PROBATION_MS : 0, result.retryAfterMs ?? 0);
  return excuse(result, now + Math.ceil(waitMs), now, excused);
}

/** Whether the budget allows the repeat that follows a lost connection. Otherwise the attempt opens a new connection. */
export const mayReuseConnection = (item: DeliverItem): boolean =>
  item.backoff === undefined ||
  !item.backoff.stale && item.backoff.kind !== "reset" &&
    repeatsLeft(item, item.backoff) > Number(!!item.forward);

/** Repeats a scheduled attempt that has lost a reused connection, at once. */
export function retryAfterStale(result: Failed, now: number): Retry {
  const { item, due } = excuse(result, now, now);
  return { item: withRepeatCharged(item, result.delivery.item.backoff), due };
}

/** Counts a scheduled attempt that only the receiver's limit has refused. @param succeededAt the endpoint's latest success, Unix ms */
export function withLimitCounted(result: Failed, succeededAt: number | null, now: number): Failed {
  const { delivery } = result,
    { item } = delivery,
    acceptsOthers = now - (succeededAt ?? -Infinity) < LIMITED_MS;
  const mayBeLimit = result.httpStatus === 429 || result.limit === "suspected" ||
    result.limit === undefined && result.returns !== undefined && result.followsSuccess;
  const isLimit = mayBeLimit ? acceptsOthers || result.followsSuccess : result.limit !== undefined;
  return isLimit ? withItem(result, { limited: (item.limited ?? 0) + 1 }) : result;
}

/**
 * Repeats the last scheduled attempt in place of one that the limit has refused. After a 503 or a reset that uses the budget
 * of early attempts. A proven limit may use all of it, because the schedule releases no more.
 * @returns null if none is owed
 */
export function retryIfLimited(result: Failed, now: number): Retry | null {
  const { item } = result.delivery, { limited = 0, made_up = 0, after_work = 0 } = item;
  if (made_up >= Math.min(limited, MAX_MADE_UP) || item.attempt >= MAX_AUTOMATIC_ATTEMPTS) return null;
  const waitMs = Math.max(MAKE_UP_MS + hashOf(item.event) % (MAKE_UP_MS / 2), result.retryAfterMs ?? 0);
  const retry = excuse(result, now + Math.ceil(waitMs), now);
  retry.item.made_up = made_up + 1;
  if (retry.item.backoff!.before_work) return retry;
  const isProven = result.limit === "proven" || result.limit === "workers";
  const left = isProven ? MAX_AFTER_WORK - after_work : repeatsLeft(item, undefined);
  return left > 0 ? { ...retry, item: withRepeatCharged(retry.item, undefined) } : null;
}

function excuse(result: Failed, dueAt: number, now: number, excused: number = 1): Retry {
  const { item, due } = retryAt(result, dueAt, now), early_attempts = (item.early_attempts ?? 0) + 1;
  return { item: { ...item, backoff: { ...item.backoff!, excused }, early_attempts }, due };
}
