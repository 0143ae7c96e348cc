/**
 * Early retries: attempts that a catch-up makes before their scheduled time. Keeps C1: they use none of the scheduled
 * attempts, and one that fails leaves the delivery due when it was. Pure.
 *
 *   { attempt: 3, backoff: { attempt: 3, due: 12:10, … } }                     waits for its third scheduled attempt
 *   { attempt: 3, backoff: { attempt: 3, due: 12:10, … }, forward: 12:04 }     brought forward
 *   { attempt: 4, backoff: { attempt: 4, due: 12:10, … }, early_attempts: 1 }  that failed: it waits as before
 */
import { ulidTime } from "../../../lib/ids.ts";
import { dueOf } from "../../../lib/store/jobs/jobs.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import type { CatchUpRow } from "../../../lib/store/rows/catch_up.ts";
import type { Backoff, DeliverItem, DeliverJob } from "../../../lib/store/rows/jobs.ts";
import type { Failed } from "../model/delivery.ts";

/** A state row lists its attempts and is one value: past so many the delivery is not replayed or tried early. */
export const MAX_ATTEMPTS_OF_DELIVERY = 500;
/** After so many failed early attempts a delivery waits for its scheduled one, unless somebody asks to retry now. */
export const MAX_EARLY_FAILURES = 3;

/** Which attempt of the schedule the item waits for: 1 is the first of its run. */
export const scheduledAttemptOfItem = ({ attempt, first, early_attempts = 0 }: DeliverItem): number =>
  attempt - first + 1 - early_attempts;

/** How many scheduled attempts of its run were made, this one included: the n of "attempt n of 13". */
export const scheduledAttemptOf = (
  { attempt, first_attempt, early_attempts = 0 }: Pick<
    AttemptRow,
    "attempt" | "first_attempt" | "early_attempts"
  >,
): number => attempt - first_attempt + 1 - early_attempts;

/** Whether an attempt that begins at `at` is an early one. From its due time on it is the scheduled one. */
export const isEarly = (item: DeliverItem, at: number): boolean =>
  item.forward !== undefined && at < item.backoff!.due;

/** The item as it was before it was brought forward. */
export const withoutForward = ({ forward: _, ...item }: DeliverItem): DeliverItem => item;

/** What an item of the job row under `key` waits for. Null: for no scheduled retry, or it is brought forward. */
export function backoffOf(item: DeliverItem, job: DeliverJob, key: KvKey, now: number): Backoff | null {
  if (job.by !== undefined || job.cancelled || job.early || dueOf(key) <= now) return null;
  if (item.attempt === item.first || item.forward !== undefined) return null;
  // Releases before 0.9.0 write no `backoff`, and keep an outdated one. Their row was written at the failure.
  const backoff = item.backoff?.attempt === item.attempt
    ? item.backoff
    : { attempt: item.attempt, failed_at: ulidTime(key[3] as string), due: dueOf(key) };
  return backoff.due > now ? backoff : null;
}

export type Coverage = Pick<CatchUpRow, "cause" | "since" | "until" | "except" | "change">;

/** Whether the catch-up brings forward an item that waits with this backoff. */
export function covers(
  { cause, since, until, except, change }: Coverage,
  item: DeliverItem,
  { failed_at, not_before = 0, early_failures = 0 }: Backoff,
  now: number,
): boolean {
  if (failed_at < since || failed_at > until || item.attempt >= MAX_ATTEMPTS_OF_DELIVERY) return false;
  if (except?.includes(item.type)) return false;
  if (change && failed_at <= change.at && (change.new_url || not_before <= now)) return true;
  return cause === "manual" || not_before <= now && early_failures < MAX_EARLY_FAILURES;
}

/** The item as the catch-up brings it forward. */
export const withForward = (
  { cause, until }: Pick<CatchUpRow, "cause" | "until">,
  item: DeliverItem,
  backoff: Backoff,
): DeliverItem => ({
  ...item,
  backoff: cause === "manual" ? { ...backoff, early_failures: 0 } : backoff,
  forward: until,
  ...cause === "manual" && { resent: true },
});

/** A delivery's next attempt, and when its job row is due, Unix ms. */
export interface Retry {
  item: DeliverItem;
  due: number;
}

/** What follows a scheduled attempt that failed. @param due by the schedule */
export function retryAt({ delivery, at, retryAfterMs }: Failed, due: number, now: number): Retry {
  const item = withoutForward(delivery.item), attempt = item.attempt + 1;
  const backoff = { attempt, failed_at: at, due, ...retryAfterMs && { not_before: now + retryAfterMs } };
  return { item: { ...item, attempt, backoff }, due };
}

/**
 * What follows an early attempt that failed: the scheduled one, at its time. A 429 with `Retry-After` only says that the
 * catch-up was too fast, so that delivery stays brought forward.
 */
export function retryAfterEarly(result: Failed, now: number): Retry {
  const { delivery: { item: tried }, httpStatus, retryAfterMs = 0 } = result, forward = tried.forward!;
  const asked = now + Math.ceil(retryAfterMs), due = Math.max(tried.backoff!.due, asked);
  // After the catch-up's `until`, whatever this instance's clock says: it does not cover the delivery again.
  const failed = { ...result, at: Math.max(result.at, forward + 1) };
  const next = retryAt(failed, due, now).item, early_failures = (tried.backoff!.early_failures ?? 0) + 1;
  const early_attempts = (tried.early_attempts ?? 0) + 1;
  const item = { ...next, backoff: { ...next.backoff!, early_failures }, early_attempts };
  const isTooFast = httpStatus === 429 && retryAfterMs > 0 && asked < due;
  return isTooFast && early_failures < MAX_EARLY_FAILURES
    ? { item: { ...item, forward }, due: asked }
    : { item, due };
}
