/**
 * The one budget of a delivery's automatic early attempts (C3), and how they are spread over the time until its next
 * scheduled one. Probes, returns, catch-ups and the repeat after a lost connection all go by it. Pure.
 *
 *   last failure                  early attempts
 *   no connection, or a 429       any number
 *   any other, so maybe after     three between two scheduled ones, and 20 in all
 *   the handler's work
 *
 * They end altogether once the event is singled out: it keeps failing although the receiver accepts others between its tries.
 */
import type { Backoff, DeliverItem } from "../../../lib/store/rows/jobs.ts";
import { isOfReceiver } from "../model/failure_kind.ts";

/** A state row lists its attempts and is one value: past so many the delivery is not replayed or tried early. */
export const MAX_ATTEMPTS_OF_DELIVERY = 500;
/** Automatic early attempts leave the rest to the schedule and to people. */
export const MAX_AUTOMATIC_ATTEMPTS = 400;
/** The early attempts that may repeat the handler's work: between two scheduled attempts, and in a whole run. */
export const MAX_EARLY_FAILURES = 3, MAX_AFTER_WORK = 20;
/** Each scheduled attempt after the first releases so many of those 20. By default that makes ten runs in five minutes. */
const RELEASED_PER_ATTEMPT = 2;
/** An event that fails this often while others are accepted is probably bad. A limit singles out good events too, but seldom five times. */
const MAX_SINGLED_OUT = { byHandler: 2, byReceiver: 5 };

/** Which attempt of the schedule the item waits for: 1 is the first of its run. */
export const scheduledAttemptOfItem = ({ attempt, first, early_attempts = 0 }: DeliverItem): number =>
  attempt - first + 1 - early_attempts;

/** How many more early attempts may repeat the handler's work before the next scheduled one. */
export function repeatsLeft(item: DeliverItem, backoff: Backoff | undefined): number {
  const laterScheduled = Math.max(0, scheduledAttemptOfItem(item) - 2);
  const released = Math.min(MAX_AFTER_WORK, MAX_EARLY_FAILURES + RELEASED_PER_ATTEMPT * laterScheduled);
  return Math.min(MAX_EARLY_FAILURES - (backoff?.early_failures ?? 0), released - (item.after_work ?? 0));
}

/** Whether the delivery may get another early attempt without a person's request. */
export function hasEarlyAttemptsLeft(item: DeliverItem, backoff: Backoff): boolean {
  const maxSingledOut = MAX_SINGLED_OUT[isOfReceiver(backoff.kind) ? "byReceiver" : "byHandler"];
  if (item.attempt >= MAX_AUTOMATIC_ATTEMPTS || (item.singled_out ?? 0) >= maxSingledOut) return false;
  return backoff.before_work === true || repeatsLeft(item, backoff) > 0;
}

/** The item after one more attempt that may have repeated the handler's work. @param before its backoff at that attempt */
export function withRepeatCharged(item: DeliverItem, before: Backoff | undefined): DeliverItem {
  const backoff = { ...item.backoff!, early_failures: (before?.early_failures ?? 0) + 1 };
  return { ...item, backoff, after_work: (item.after_work ?? 0) + 1 };
}

/**
 * The delay of the next of `attempts` early ones. They divide the time until the scheduled attempt so that the trouble's age
 * grows by the same factor from each to the next. A recovery at any time is then noticed equally soon for its age.
 */
export function spreadDelayMs(ageMs: number, untilDueMs: number, attempts: number): number {
  const fromMs = Math.max(1, ageMs);
  return fromMs * ((1 + Math.max(0, untilDueMs) / fromMs) ** (1 / (attempts + 1)) - 1);
}
