/** What pages say about an endpoint's backlog: when it is attempted, how long it takes, how old its count is. Pure. */
import { throttledUntil } from "../../../actors/delivery/endpoints/throttle.ts";
import type { Backlog } from "../../../actors/delivery/operator/backlog.ts";
import type { Waiting } from "../../../actors/incidents/waiting.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { type HealthRow, isUnverified } from "../../../lib/store/rows/endpoints.ts";
import { count, moment, plural, relative, span } from "../format.ts";
import { outlookTexts, runningText } from "./catch_up_words.ts";

/** A count from this age on is shown with its age. */
const AGED_MS = 2 * SECOND_MS;
/** An estimate below this is not exact enough for a number. */
const SHORT_MS = 5 * SECOND_MS;

export const isAged = (countedAt: number, now: number): boolean => now - countedAt >= AGED_MS;

/** `Counted 40 s ago.` Empty for a current count. */
export const countAge = (countedAt: number, now: number): string =>
  isAged(countedAt, now) ? `Counted ${relative(countedAt, now)}.` : "";

/** Whether the count has nothing of an endpoint only because it is older than the endpoint's failures. */
export const isUncounted = (
  { at, endpoints }: Pick<Backlog, "at" | "endpoints">,
  { row, health }: Pick<Waiting, "row" | "health">,
): boolean => !endpoints.has(row.id) && at < (health?.last_failure_at ?? 0);

/** Whether "Retry now" applies: requests are sent to the endpoint, and some event waits for a time. */
export const canRetry = ({ row, suspended, next_attempt_at }: Waiting): boolean =>
  row.enabled && !row.paused_at && !suspended && next_attempt_at !== null;

export const eventsWaiting = (events: number): string =>
  `${plural(events, "event is", "events are")} waiting`;

export const sentences = (...parts: (string | false)[]): string => parts.filter(Boolean).join(" ");

/** When the waiting events are sent: `The next attempt is due in 2 min. Retries keep their schedule. …` */
export function scheduleOf(w: Waiting, now: number): string {
  if (w.waiting === 0) return "";
  if (!w.row.enabled) return "Events that become due while the endpoint is disabled count as missed.";
  if (w.suspended) return "Nothing is sent until the partner is reactivated.";
  if (isUnverified(w.row)) return "Nothing is sent until the endpoint is verified.";
  if (w.row.paused_at) return "Nothing is sent until the endpoint is resumed.";
  const queued = w.row.ordering ? w.waiting - w.due - w.in_backoff - (w.for_code ?? 0) : 0;
  return sentences(
    asOfCount(runningText(w), w.outdated ? now : w.countedAt, now),
    !w.outdated && asOfCount(nextAttempt(w, now), w.countedAt, now),
    queued > 0 &&
      `${count(queued)} ${queued === 1 ? "is" : "are"} queued behind an earlier event of the same owner.`,
    w.etaMs !== null && `At the current rate this takes ${estimate(w.etaMs)}.`,
    ...outlookTexts(w),
  );
}

/** A catch-up or "Retry now" may have moved the due times since an old count. */
export const asOfCount = (text: string, countedAt: number, now: number): string =>
  text !== "" && isAged(countedAt, now)
    ? `As of the last count, ${text[0]!.toLowerCase()}${text.slice(1)}`
    : text;

const estimate = (ms: number): string => ms < SHORT_MS ? "a few seconds" : `about ${span(ms)}`;

function nextAttempt(w: Waiting, now: number): string {
  if (w.next_attempt_at === null) return "No attempt is scheduled.";
  const next = Math.max(w.next_attempt_at, throttledUntil(w.row, now) ?? 0), last = w.last_attempt_at ?? next;
  const when = (at: number) => at - now >= SECOND_MS ? relative(at, now) : "now";
  const isSpread = w.catch_up === null && w.in_backoff > 0 && last > next && when(last) !== when(next);
  return sentences(
    `The next attempt is due ${when(next)}.`,
    isSpread &&
      (w.in_backoff === 1
        ? `1 event in backoff is due for its next attempt ${when(last)}.`
        : `All ${count(w.in_backoff)} events in backoff are due for their next attempt within ${
          span(last - now)
        }.`),
  );
}

/** `The last success was at 12:04.` */
export const lastSuccess = (health: HealthRow | null, now: number): string =>
  health?.last_success_at
    ? `The last success was at ${moment(health.last_success_at, now)}.`
    : "No attempt has succeeded yet, not counting tests.";

/**
 * A total of the hourly statistics. They are written every few seconds, so an endpoint's health may know of an attempt that
 * they do not have yet: then the total is a dash, not 0.
 * @param lastAt the endpoint's last such attempt @param from the start of the first hour
 */
export const totalText = (total: number, lastAt: number | null | undefined, from: number): string =>
  total === 0 && (lastAt ?? -Infinity) >= from ? NOT_COUNTED : count(total);

export const NOT_COUNTED = "–";
