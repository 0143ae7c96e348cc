/**
 * Early retries: attempts that are made before their scheduled time, by a catch-up, by a probe, or after a refusal. Keeps C1:
 * they use none of the scheduled attempts, and one that fails leaves the scheduled attempt due when it was.
 * `early_budget.ts` limits them, and `returns.ts` decides which failure is followed by one at once. Pure.
 *
 *   { attempt: 3, backoff: { attempt: 3, due: 12:10, … } }                     waits for its third scheduled attempt
 *   { attempt: 3, backoff: { attempt: 3, due: 12:10, … }, forward: 12:04 }     brought forward
 *   { attempt: 4, backoff: { attempt: 4, due: 12:10, … }, early_attempts: 1 }  that failed: it waits as before
 */
import { ulidTime } from "../../../lib/ids.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { dueOf } from "../../../lib/store/jobs/jobs.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import type { CatchUpRow } from "../../../lib/store/rows/catch_up.ts";
import type { Backoff, DeliverItem, DeliverJob } from "../../../lib/store/rows/jobs.ts";
import { hasEarlyAttemptsLeft, MAX_ATTEMPTS_OF_DELIVERY, withRepeatCharged } from "./early_budget.ts";
import type { Failed } from "../model/delivery.ts";
import { failureKindOf, isRefusal, isStale, precedesWork } from "../model/failure_kind.ts";

/** An event that was refused so often lets others go first, until its scheduled attempt is this late. */
const POISON_REFUSALS = 2, YIELD_MS = 120 * SECOND_MS;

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

/** What an item of the job row under `key` waits for. Null: it waits for no retry time. */
export function backoffOf(item: DeliverItem, job: DeliverJob, key: KvKey, now: number): Backoff | null {
  if (job.by !== undefined || job.cancelled || job.early || dueOf(key) <= now) return null;
  if (item.attempt === item.first) return null;
  // A `backoff` may be absent or outdated. The row was then written at the failure.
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
  backoff: Backoff,
  now: number,
): boolean {
  const { failed_at, not_before = 0 } = backoff;
  if (failed_at < since || failed_at > until || item.attempt >= MAX_ATTEMPTS_OF_DELIVERY) return false;
  if (except?.includes(item.type)) return false;
  if (change && failed_at <= change.at && (change.new_url || not_before <= now)) return true;
  return cause === "manual" || not_before <= now && hasEarlyAttemptsLeft(item, backoff);
}

/** The item as the catch-up brings it forward. */
export function withForward(
  { cause, until }: Pick<CatchUpRow, "cause" | "until">,
  item: DeliverItem,
  { is_probe: _, is_manual: __, ...backoff }: Backoff,
): DeliverItem {
  if (cause !== "manual") return { ...item, backoff, forward: until };
  const { singled_out: ___, ...forgiven } = item;
  return { ...forgiven, backoff: { ...backoff, is_manual: true }, forward: until, resent: true };
}

/** The item as a probe or its return after a refusal brings it forward. No catch-up can stop that attempt. */
export const asProbe = (item: DeliverItem, backoff: Backoff, at: number): DeliverItem => ({
  ...item,
  backoff: { ...backoff, is_probe: true },
  forward: at,
});

/** Whether the attempt only asks if the receiver takes events again. Its failure does not count against the endpoint. */
export const isProbe = (item: DeliverItem, at: number): boolean =>
  isEarly(item, at) && item.backoff!.is_probe === true;

/** Whether the event keeps being refused while others are accepted. Its refusals then say nothing about the receiver. */
export const seemsPoison = ({ singled_out = 0 }: DeliverItem): boolean => singled_out >= POISON_REFUSALS;

/**
 * Counts a repeated failure, if the receiver has accepted another event since the failure before.
 * @param succeededAt the endpoint's latest success, Unix ms
 */
export function withSingledOutCounted(result: Failed, succeededAt: number | null): Failed {
  const { item } = result.delivery, { backoff, singled_out = 0 } = item;
  if (backoff === undefined || backoff.stale || isStale(result) || result.partial) return result;
  const isRepeat = isEarly(item, result.at) || backoff.kind === failureKindOf(result) ||
    isRefusal(backoff.kind) && isRefusal(failureKindOf(result));
  const isSingledOut = isRepeat && (succeededAt ?? 0) > backoff.failed_at;
  return isSingledOut ? withItem(result, { singled_out: singled_out + 1 }) : result;
}

export const withItem = (result: Failed, fields: Partial<DeliverItem>): Failed => ({
  ...result,
  delivery: { ...result.delivery, item: { ...result.delivery.item, ...fields } },
});

/** Whether the delivery lets others use a scarce turn, because it was refused repeatedly. Its scheduled attempt yields for `YIELD_MS`. */
export const yieldsAfterRefusals = ({ attempt, first, line, backoff }: DeliverItem, now: number): boolean =>
  attempt - first >= POISON_REFUSALS && !line && isRefusal(backoff?.kind) && now < backoff!.due + YIELD_MS;

/** A delivery's next attempt, and when its job row is due, Unix ms. */
export interface Retry {
  item: DeliverItem;
  due: number;
}

/** What follows a scheduled attempt that failed. @param due by the schedule */
export function retryAt(result: Failed, due: number, now: number): Retry {
  const { delivery, at, retryAfterMs } = result, item = withoutForward(delivery.item);
  const attempt = item.attempt + 1, notBefore = retryAfterMs ? { not_before: now + retryAfterMs } : {};
  const backoff: Backoff = { attempt, failed_at: at, due, kind: failureKindOf(result), ...notBefore };
  if (precedesWork(result)) backoff.before_work = true;
  if (isStale(result)) backoff.stale = true;
  return { item: { ...item, attempt, backoff }, due };
}

/** What follows an early attempt that failed: the scheduled one, at its time. */
export function retryAfterEarly(result: Failed, now: number): Retry {
  const { delivery: { item: tried }, retryAfterMs = 0 } = result, before = tried.backoff!;
  // After the catch-up's `until`, whatever this instance's clock says: it does not cover the delivery again.
  const failed = { ...result, at: Math.max(result.at, tried.forward! + 1) };
  const { item, due } = retryAt(failed, Math.max(before.due, now + Math.ceil(retryAfterMs)), now);
  item.backoff!.early_failures = before.early_failures ?? 0;
  item.early_attempts = (tried.early_attempts ?? 0) + 1;
  return { item: before.before_work || before.is_manual ? item : withRepeatCharged(item, before), due };
}
