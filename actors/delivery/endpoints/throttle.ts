/**
 * An endpoint is throttled while its receiver's `Retry-After` lasts: only tests and single resends are sent.
 * The endpoint's row holds the latest throttle, so every instance learns of it as of any other change. Pure.
 *
 *   ["endpoint", "whk_1"]   { throttle: { url: "https://…", since: 1790000000000, until: 1790000060000, … } }
 */
import { type EventKey, ulidTime } from "../../../lib/ids.ts";
import { REPLAY_WINDOW_MS } from "../../../lib/limits.ts";
import type { EndpointRow, Throttle } from "../../../lib/store/rows/endpoints.ts";

/** Events that a throttle remembers as causes. */
const MAX_CAUSES = 8;

/** A response with `Retry-After`. Times are Unix ms. */
export interface RetryAfter {
  /** The endpoint as it was when the request started. */
  row: EndpointRow;
  since: number;
  until: number;
  /** The event whose response began the throttle. Null: the endpoint was throttled already. */
  cause: EventKey | null;
}

/** The latest throttle, also one that has ended. Null: there is none that applies to the endpoint as it is. */
export function throttleOf({ throttle, url, enabled, deleted_at }: EndpointRow): Throttle | null {
  return throttle?.url === url && enabled && deleted_at === null ? throttle : null;
}

/** Until when the endpoint is throttled, Unix ms. Null: it is not. */
export function throttledUntil(row: EndpointRow, now: number): number | null {
  const until = throttleOf(row)?.until ?? 0;
  return until > now ? until : null;
}

/** Whether a throttle has kept the event waiting beyond its replay window. It ends then: a receiver may refuse for ever (R1). */
export const hasOutwaited = (row: EndpointRow, event: EventKey, now: number): boolean =>
  Math.min(now, throttleOf(row)?.until ?? 0) > ulidTime(event) + REPLAY_WINDOW_MS;

/** Whether a `Retry-After` that was given to one state of the endpoint applies to the other. */
export const sharesThrottle = (a: EndpointRow, b: EndpointRow): boolean =>
  a.url === b.url && a.url_enc === b.url_enc && a.enabled === b.enabled && a.deleted_at === b.deleted_at &&
  (a.throttle?.lifts ?? 0) === (b.throttle?.lifts ?? 0);

/** The row with the response's throttle. Null: the response changes nothing. */
export function withThrottle(row: EndpointRow, response: RetryAfter): EndpointRow | null {
  const { since, until, cause } = response, old = throttleOf(row);
  if (!sharesThrottle(row, response.row)) return null;
  // A response that began a throttle follows the end of the stored one, even if the clock has gone back since.
  const follows = cause !== null && old !== null && since < old.since - (old.until - old.since);
  if (old !== null && until <= old.until && !follows) return null;
  const others = (old?.causes ?? []).filter((event) => event !== cause);
  const causes = cause === null ? others : [cause, ...others].slice(0, MAX_CAUSES);
  return { ...row, throttle: { url: row.url, since, until, causes, lifts: row.throttle?.lifts ?? 0 } };
}

/** The row after somebody has ended its throttle. */
export function withThrottleLifted(row: EndpointRow): EndpointRow {
  if (row.throttle === undefined) return row;
  return {
    ...row,
    throttle: { url: row.url, since: 0, until: 0, causes: [], lifts: row.throttle.lifts + 1 },
  };
}
