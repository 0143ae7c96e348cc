/**
 * Notices are the events about an endpoint: it is failing, it has recovered, deliveries to it are dead, it was
 * disabled. The endpoint's row records which were sent. Pure.
 *
 * Delivering a notice never causes another, so endpoints that fail together do not notify each other in a loop.
 */
import { rfc3339 } from "../../../lib/events/envelope.ts";
import { HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { ENDPOINT_EVENTS } from "../../../lib/events/match.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import type { EndpointRow, EndpointTold, HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { isPartial } from "./outage.ts";

/** An event about an endpoint, without what all of them say. */
export interface Notice {
  /** Null: there is no event, and only `told` changes. */
  type: string | null;
  data: Record<string, unknown>;
  /** What has been told once the event is written. */
  told: EndpointTold;
}

/** Others are told of a streak of so many failures, or of one that lasts so long. */
export const FAILURES_TO_TELL = 10;
const FAILING_TO_TELL_MS = HOUR_MS;
/** How often at most others are told that an endpoint fails, or that deliveries to it died. */
export const TELL_FAILING_EVERY_MS = 10 * MINUTE_MS;
const TELL_DEAD_EVERY_MS = HOUR_MS;
const NOTHING: readonly Notice[] = [];

/** What an attempt makes worth telling. @param health the endpoint's after the attempt. */
export function noticesOf(
  row: Pick<EndpointRow, "told" | "degraded" | "delayed">,
  health: HealthRow,
  attempt: AttemptRow,
  now: number,
): readonly Notice[] {
  const { told } = row, known = told?.failing_since, succeeded = attempt.status === "succeeded";
  if (succeeded && known === undefined && told?.alerted_since === undefined) return NOTHING;
  if (ENDPOINT_EVENTS.has(attempt.event_type)) return NOTHING;
  if (succeeded) {
    const { failing_since: _, alerted_since: __, ...rest } = told!;
    // A degraded endpoint recovers when its incident ends.
    if (known === undefined || staysDegraded(row)) return [{ type: null, data: {}, told: rest }];
    return [{ type: "endpoint.recovered", data: { failing_since: rfc3339(known) }, told: rest }];
  }
  const notices: Notice[] = [], { error, http_status, event_id, event_type } = attempt;
  const { failing_since: since, consecutive_failures: failures } = health;
  if (
    since !== null && since !== known && isFailing(row, health, now) &&
    isOver(told?.failing_at, TELL_FAILING_EVERY_MS, now)
  ) {
    const { alerted_since: _, ...rest } = told ?? {};
    const data = { failing_since: rfc3339(since), failures, error, http_status, event_id, event_type };
    notices.push({
      type: "endpoint.failing",
      data,
      told: { ...rest, failing_since: since, failing_at: now },
    });
  }
  if (attempt.status === "dead" && isOver(told?.dead_at, TELL_DEAD_EVERY_MS, now)) {
    const before = notices.at(-1)?.told ?? told;
    const data = { event_id, error, http_status, event_type };
    notices.push({ type: "endpoint.deliveries_dead", data, told: { ...before, dead_at: now } });
  }
  return notices;
}

/** Whether the all-clear is left to an incident that outlasts the failures in a row. */
export const staysDegraded = ({ degraded, delayed }: Pick<EndpointRow, "degraded" | "delayed">): boolean =>
  degraded !== undefined || delayed?.announced === true;

/** Whether its failures in a row are enough to report. */
export function isFailing(row: Pick<EndpointRow, "degraded">, health: HealthRow, now: number): boolean {
  const { failing_since: since, consecutive_failures } = health;
  if (since === null || isPartial(row, health)) return false;
  return consecutive_failures >= FAILURES_TO_TELL || now - since >= FAILING_TO_TELL_MS;
}

const isOver = (last = -Infinity, pause: number, now: number): boolean => now - last >= pause;

/** What every event about an endpoint says of it. */
export const endpointData = ({ id, url }: Pick<EndpointRow, "id" | "url">) => ({
  webhook_id: id,
  host: new URL(url).host,
});
