/**
 * Brings a retry forward at its failure, where waiting for the schedule would leave a willing receiver idle (F3). Pure.
 *
 *   failure                                   the delivery returns
 *   a reused connection was lost              at once, on a new connection
 *   a 429                                     when its lane expects room, and twice as late each time that others get it
 *   a 503 or a reset                          the same at first, and then at times that spread its budget
 *   an error of another kind after an outage  after 30 s and after 2 minutes, because the schedule has reached long delays
 */
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { DeliverItem } from "../../../lib/store/rows/jobs.ts";
import type { Failed, Return } from "../model/delivery.ts";
import { isOfReceiver, isRefusal } from "../model/failure_kind.ts";
import { hasEarlyAttemptsLeft, repeatsLeft, spreadDelayMs } from "./early_budget.ts";
import { asProbe, isEarly, type Retry } from "./early_retries.ts";

/** An endpoint that has failed for this long is away. Its probes then choose the events that ask (`catch_up/outage_probe.ts`). */
export const AWAY_AFTER_MS = 2 * MINUTE_MS;
/** These are the first two delays of the default schedule. */
const FIRST_REPEAT_MS = 30 * SECOND_MS, REPEAT_FACTOR = 4;

/** @param now Unix ms */
export function withReturn(retry: Retry, result: Failed, now: number): Retry {
  const { item, due } = retry, backoff = item.backoff!, { delivery: { item: tried, target }, at } = result;
  const isAllowed = target.row.catch_up !== false || isEarly(tried, at);
  if (!isAllowed || !hasEarlyAttemptsLeft(item, backoff)) return retry;
  const sooner = (delayMs: number, forwarded: DeliverItem): Retry => {
    const returnsAt = Math.ceil(now + Math.max(delayMs, result.retryAfterMs ?? 0));
    return returnsAt < due ? { item: forwarded, due: returnsAt } : retry;
  };
  if (backoff.stale) return sooner(0, asProbe(item, backoff, at));
  if (result.returns) {
    return sooner(returnDelayMs(retry, result, result.returns, now), asProbe(item, backoff, at));
  }
  if (!followsOutage(item, result)) return retry;
  const repeats = tried.backoff?.repeats ?? 0;
  const repeat: DeliverItem = { ...item, backoff: { ...backoff, repeats: repeats + 1 }, forward: at };
  return sooner(FIRST_REPEAT_MS * REPEAT_FACTOR ** repeats, repeat);
}

function returnDelayMs(
  { item, due }: Retry,
  result: Failed,
  { afterMs, refusingMs }: Return,
  now: number,
): number {
  const backoff = item.backoff!, { delivery: { item: tried }, at } = result;
  if (backoff.before_work) return afterMs * 2 ** (item.singled_out ?? 0);
  const ownMs = isEarly(tried, at) ? at - tried.backoff!.failed_at : 0;
  return Math.max(afterMs, spreadDelayMs(Math.max(ownMs, refusingMs), due - now, repeatsLeft(item, backoff)));
}

/** Whether the failure has another cause than the outage before it, or repeats such a failure. */
function followsOutage(
  { backoff, early_attempts }: DeliverItem,
  { delivery: { item: tried }, at }: Failed,
): boolean {
  const { kind } = backoff!, { kind: before = kind, repeats = 0, stale } = tried.backoff ?? {};
  if (!early_attempts || tried.resent || stale || isRefusal(kind) || kind === "unreachable") return false;
  return isEarly(tried, at) ? before !== kind || repeats > 0 : before !== kind && isOfReceiver(before);
}
