/**
 * Early retries: attempts that are made before their scheduled time, by a catch-up, by a probe, or after a refusal. Keeps C1:
 * they use none of the scheduled attempts, and one that fails leaves the scheduled attempt due when it was. Pure.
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
import type { Failed } from "../model/delivery.ts";
import { failureKindOf, isOfReceiver, isRefusal, isTurnedAway } from "../model/failure_kind.ts";

/** A state row lists its attempts and is one value: past so many the delivery is not replayed or tried early. */
export const MAX_ATTEMPTS_OF_DELIVERY = 500;
/** Automatic early attempts leave the rest to the schedule and to people. */
const MAX_AUTOMATIC_ATTEMPTS = 400;
/** After so many failed early attempts a delivery waits for its scheduled one, unless somebody asks to retry now. */
export const MAX_EARLY_FAILURES = 3;
/** The same for early attempts that were turned away while the receiver accepted other events. */
const MAX_EARLY_REFUSALS = 5, POISON_REFUSALS = 2, YIELD_MS = 120 * SECOND_MS;
/** The early attempts of a run that may follow a gateway's error or a reset, because the handler may have run before either. */
const MAX_AFTER_GATEWAY = 30;
/** An early attempt that fails for another reason than the outage is repeated after this time, and then after multiples of it. */
const FIRST_REPEAT_MS = 30 * SECOND_MS, REPEAT_FACTOR = 4;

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

/** What an item of the job row under `key` waits for. Null: it waits for no retry time. */
export function backoffOf(item: DeliverItem, job: DeliverJob, key: KvKey, now: number): Backoff | null {
  if (job.by !== undefined || job.cancelled || job.early || dueOf(key) <= now) return null;
  if (item.attempt === item.first) return null;
  // Releases before 0.9.0 write no `backoff`, and keep an outdated one. Their row was written at the failure.
  const backoff = item.backoff?.attempt === item.attempt
    ? item.backoff
    : { attempt: item.attempt, failed_at: ulidTime(key[3] as string), due: dueOf(key) };
  return backoff.due > now ? backoff : null;
}

export type Coverage = Pick<CatchUpRow, "cause" | "since" | "until" | "except" | "change">;

const followsGateway = ({ kind }: Backoff): boolean => kind === "gateway" || kind === "reset";
export const runsShort = ({ after_gateway = 0 }: DeliverItem, backoff: Backoff): boolean =>
  followsGateway(backoff) && after_gateway >= 2 / 3 * MAX_AFTER_GATEWAY;

/** Whether the delivery may get another early attempt without a person's request. */
export function hasEarlyAttemptsLeft({ attempt, after_gateway = 0 }: DeliverItem, backoff: Backoff): boolean {
  const { early_failures = 0, early_refusals = 0 } = backoff;
  return attempt < MAX_AUTOMATIC_ATTEMPTS && early_failures < MAX_EARLY_FAILURES &&
    early_refusals < MAX_EARLY_REFUSALS && !(followsGateway(backoff) && after_gateway >= MAX_AFTER_GATEWAY);
}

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
export const withForward = (
  { cause, until }: Pick<CatchUpRow, "cause" | "until">,
  item: DeliverItem,
  { is_probe: _, ...backoff }: Backoff,
): DeliverItem => ({
  ...item,
  backoff: cause === "manual" ? { ...backoff, early_failures: 0, early_refusals: 0 } : backoff,
  forward: until,
  ...cause === "manual" && { resent: true },
});

/** The item as a probe or its return after a refusal brings it forward. No catch-up can stop that attempt. */
export const asProbe = (item: DeliverItem, backoff: Backoff, at: number): DeliverItem => ({
  ...item,
  backoff: { ...backoff, is_probe: true },
  forward: at,
});

/** Whether the attempt only asks if the receiver takes events again. Its failure does not count against the endpoint. */
export const isProbe = (item: DeliverItem, at: number): boolean =>
  isEarly(item, at) && item.backoff!.is_probe === true;

/** Whether the event keeps being refused while others are accepted. Its refusals then say nothing about the receiver's limit. */
export const seemsPoison = ({ backoff }: DeliverItem): boolean =>
  (backoff?.early_refusals ?? 0) >= POISON_REFUSALS;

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
  const backoff = { attempt, failed_at: at, due, kind: failureKindOf(result), ...notBefore };
  return { item: { ...item, attempt, backoff }, due };
}

/**
 * What follows an early attempt that failed: the scheduled one, at its time. A receiver that is away may be asked any number
 * of times, so its failures count against the delivery only if it has accepted another event meanwhile.
 * @param succeededAt the endpoint's latest success, Unix ms
 */
export function retryAfterEarly(result: Failed, succeededAt: number | null, now: number): Retry {
  const { delivery: { item: tried }, retryAfterMs = 0 } = result, before = tried.backoff!;
  // After the catch-up's `until`, whatever this instance's clock says: it does not cover the delivery again.
  const failed = { ...result, at: Math.max(result.at, tried.forward! + 1) };
  const { item, due } = retryAt(failed, Math.max(before.due, now + Math.ceil(retryAfterMs)), now);
  const { kind } = item.backoff!, { early_failures = 0, early_refusals = 0 } = before;
  const counts = !isOfReceiver(kind) || !before.is_probe || (succeededAt ?? 0) > before.failed_at;
  const isRefused = isTurnedAway(kind);
  item.backoff!.early_failures = early_failures + Number(counts && !isRefused);
  item.backoff!.early_refusals = early_refusals + Number(counts && isRefused);
  item.early_attempts = (tried.early_attempts ?? 0) + 1;
  if (followsGateway(before)) item.after_gateway = (tried.after_gateway ?? 0) + 1;
  return { item, due };
}

/**
 * Brings a retry forward at once, where waiting for the schedule would leave a willing receiver idle (F3):
 *
 * - A refused delivery returns when its lane expects capacity, and later with each further refusal.
 * - After an outage the schedule has reached long delays. An error of another kind then gets the short first ones again.
 */
export function withReturn(retry: Retry, result: Failed, now: number): Retry {
  const { item, due } = retry, backoff = item.backoff!, { delivery: { item: tried, target }, at } = result;
  const wasEarly = isEarly(tried, at), { returnInMs } = result, { early_refusals = 0 } = backoff;
  if (!hasEarlyAttemptsLeft(item, backoff) || target.row.catch_up === false && !wasEarly) return retry;
  const sooner = (delayMs: number, forwarded: DeliverItem): Retry => {
    const returnsAt = Math.ceil(now + Math.max(delayMs, result.retryAfterMs ?? 0));
    return returnsAt < due ? { item: forwarded, due: returnsAt } : retry;
  };
  if (returnInMs !== undefined) return sooner(returnInMs * 2 ** early_refusals, asProbe(item, backoff, at));
  const { kind = backoff.kind, repeats = 0 } = tried.backoff ?? {}, hasOtherCause = kind !== backoff.kind;
  const followsOutage = wasEarly ? hasOtherCause || repeats > 0 : isOfReceiver(kind) && hasOtherCause;
  if (!followsOutage || isTurnedAway(backoff.kind) || !item.early_attempts || tried.resent) return retry;
  const repeat: DeliverItem = { ...item, backoff: { ...backoff, repeats: repeats + 1 }, forward: at };
  return sooner(FIRST_REPEAT_MS * REPEAT_FACTOR ** repeats, repeat);
}
