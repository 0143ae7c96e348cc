/** The rows of e-mail alerts that share a commit with a change of their endpoint. `actors/alerts/` sends them. */
import { ENDPOINT_EVENTS } from "../../../lib/events/match.ts";
import { ALERT_EXPIRY_MS } from "../../../lib/store/ends.ts";
import { type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { alertKeys, type AlertNotice } from "../../../lib/store/rows/alerts.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import { type EndpointRow, type HealthRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { scopeName } from "../../../lib/store/rows/tenants.ts";
import { FAILURES_TO_TELL, isFailing, staysDegraded } from "./notices.ts";

/** An attempt, and its endpoint's health after it. */
interface Attempted {
  attempt: AttemptRow;
  health: HealthRow;
}

/** When the incident began that recipients are to know of. Undefined: there is none. */
export const incidentOf = ({ told }: Pick<EndpointRow, "told">): number | undefined =>
  told?.alerted_since ?? told?.failing_since;

/**
 * Whether an attempt opens an incident. The rate limits of `endpoint.failing` and `endpoint.deliveries_dead` do not
 * apply: `actors/alerts/plan.ts` alone damps e-mails.
 *
 * With few events and a short schedule, deliveries die before their endpoint counts as failing. That opens an
 * incident too, unless the endpoint has taken another event since the delivery began.
 */
function opensIncident(
  row: Pick<EndpointRow, "told" | "degraded">,
  { attempt, health }: Attempted,
  now: number,
): boolean {
  if (health.failing_since === null || health.failing_since === incidentOf(row)) return false;
  if (attempt.status === "succeeded" || ENDPOINT_EVENTS.has(attempt.event_type)) return false;
  return isFailing(row, health, now) ||
    !row.degraded && attempt.status === "dead" && health.consecutive_failures >= attempt.attempt;
}

/**
 * Whether to look for recipients although the attempt causes no event. Without recipients no incident is stored, so
 * an endpoint that never had an alert is looked up only early in a streak, and not at each of its failures.
 */
export const mayAlert = (
  row: Pick<EndpointRow, "told" | "degraded">,
  cause: Attempted,
  now: number,
): boolean =>
  opensIncident(row, cause, now) &&
  (row.told?.alerts !== undefined || cause.health.consecutive_failures <= FAILURES_TO_TELL);

/**
 * The notice for a change of an endpoint, if the change deserves one and anybody may receive it.
 * @returns `after` with the notice counted. The commit must check the endpoint's row.
 */
export async function withAlertNotice(
  d: { kv: Kv; now(): number },
  before: EndpointRow,
  after: EndpointRow,
  cause: Attempted | null,
): Promise<{ row: EndpointRow; writes: Write[] }> {
  const row = cause !== null && after.enabled && opensIncident(after, cause, d.now())
    ? { ...after, told: { ...after.told, alerted_since: cause.health.failing_since! } }
    : after;
  const was = incidentOf(before), is = incidentOf(row);
  const isDisabled = before.enabled && !after.enabled, unchanged = { row: after, writes: [] };
  if (!isDisabled && (was === is || is === undefined && staysDegraded(after))) return unchanged;
  const notice: AlertNotice = {
    kind: isDisabled ? "disabled" : is === undefined ? "recovered" : "failing",
    at: d.now(),
    since: is ?? was ?? null,
    attempt: cause === null || cause.attempt.status === "succeeded" ? null : cause.attempt.id,
    reason: after.disabled_reason,
    continues: was !== undefined,
  };
  const noticed = await withNotice(d, row, notice);
  return noticed.row === row ? unchanged : noticed;
}

/** The row with a notice counted, and the notice's write. Without recipients nothing changes. */
export async function withNotice(
  d: { kv: Kv },
  row: EndpointRow,
  notice: AlertNotice,
): Promise<{ row: EndpointRow; writes: Write[] }> {
  const scope = scopeName(scopeOfEndpoint(row));
  const lists = await d.kv.getMany([
    alertKeys.recipients(scope, row.id),
    alertKeys.recipients(scope, scope),
  ]);
  if (lists.every(({ value }) => value === null)) return { row, writes: [] };
  const alerts = (row.told?.alerts ?? 0) + 1;
  return {
    row: { ...row, told: { ...row.told, alerts } },
    writes: [setRow(alertKeys.notice(scope, row.id, alerts), notice, { expireIn: ALERT_EXPIRY_MS })],
  };
}

/** For the commit that deletes an endpoint. The sender drops its notices, or they expire. */
export function alertDeletions(row: EndpointRow): Write[] {
  const scope = scopeName(scopeOfEndpoint(row));
  return [alertKeys.recipients, alertKeys.queue, alertKeys.history]
    .map((keyOf) => ({ op: "delete", key: keyOf(scope, row.id) }));
}
