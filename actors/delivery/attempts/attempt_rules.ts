/** What an endpoint's own settings mean for one attempt: how long it may take, and which response is a success. Pure. */
import type { Sent } from "../../../lib/http/guard/guarded_http.ts";
import { DEADLINE_MS, MAX_DEADLINE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { EffectiveEndpoint } from "../model/endpoint_policy.ts";

type Timed = Pick<EffectiveEndpoint, "timeout_seconds" | "rules">;

/** The time that the receiver has to respond. */
export const timeoutMsOf = ({ timeout_seconds, rules }: Timed): number =>
  timeout_seconds ? timeout_seconds * SECOND_MS : rules === "svix" ? MAX_DEADLINE_MS : DEADLINE_MS;

/**
 * The most that the whole attempt takes. A short timeout does not shorten it: the DNS lookup needs its time to tell a fault of
 * our resolver from one of the endpoint (D4).
 */
export const deadlineMsOf = (row: Timed): number => Math.max(DEADLINE_MS, timeoutMsOf(row));

/** How long an attempt that is under way may last. It may have begun with a timeout that was changed since. */
export const longestAttemptMs = ({ timeout_seconds, rules }: Timed): number =>
  timeout_seconds === undefined && rules === undefined ? DEADLINE_MS : MAX_DEADLINE_MS;

/**
 * A response with one of the endpoint's `success_statuses` becomes a success. Everything later goes by the outcome,
 * never by the status.
 * @param inspect keep what was seen of a success, as for a test delivery
 */
export function applySuccessStatuses(
  sent: Sent,
  { success_statuses }: Pick<EndpointRow, "success_statuses">,
  inspect: boolean,
): Sent {
  const { outcome } = sent;
  if (outcome.kind !== "failed" || outcome.httpStatus === null) return sent;
  if (!success_statuses?.includes(outcome.httpStatus)) return sent;
  const { seen: _, ...unseen } = sent;
  return { ...inspect ? sent : unseen, outcome: { kind: "succeeded", httpStatus: outcome.httpStatus } };
}
