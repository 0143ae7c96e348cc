/**
 * What a failed attempt says about its receiver. The adaptive rate, the probes, the catch-up and an endpoint's health all go by
 * this one classification. `docs/decisions/scheduling.md` draws the states that follow from it. Pure.
 */
import type { AttemptCause } from "../../../lib/failures/attempt_causes.ts";
import type { AttemptError } from "../../../lib/failures/attempt_errors.ts";
import type { Streak } from "../../../lib/store/rows/endpoints.ts";
import type { FailureKind } from "../../../lib/store/rows/jobs.ts";
import type { Failed } from "./delivery.ts";

type Failure = Pick<Failed, "error" | "cause" | "httpStatus">;

/** Responses of a login or a missing route, which are seldom about the event. */
const ROUTE_STATUSES = new Set([401, 403, 404, 405, 407]);
/** Errors and causes with which the receiver never saw the event. Any other broken connection may be the event's doing. */
const BEFORE_REQUEST = new Set<AttemptError | AttemptCause | undefined>([
  "dns",
  "tls",
  "ssrf_blocked",
  "invalid_url",
  "secret_unavailable",
  "connection_refused",
  "host_unreachable",
  "no_route",
  "connect_timeout",
  "tls_handshake_timeout",
  "proxy_cannot_connect",
  "closed_before_request",
]);

export function failureKindOf({ error, cause, httpStatus: status }: Failure): FailureKind {
  if (status === null) {
    if (BEFORE_REQUEST.has(error) || BEFORE_REQUEST.has(cause)) return "unreachable";
    return error === "connect" ? "reset" : "unavailable";
  }
  if (status === 429 || status === 503) return "refused";
  // Cloudflare responds with 520 to 530 about the server behind it.
  if (status === 502 || status === 504 || status >= 520 && status <= 530) return "gateway";
  if (ROUTE_STATUSES.has(status) || error === "redirect") return "unavailable";
  return status >= 500 ? "error" : "rejected";
}

/** Whether receivers use this failure to turn away what exceeds their capacity. */
export const isRefusal = (kind: FailureKind | undefined): boolean => kind === "refused" || kind === "reset";

/** Whether the handler cannot have run. Any other failure may follow its work, also a 503 or a reset. */
export const precedesWork = (failure: Failure): boolean =>
  failure.httpStatus === 429 || failureKindOf(failure) === "unreachable";

/** Whether a reused connection was lost, which is no fault of the receiver if it had closed that connection (D4). */
export const isStale = ({ cause }: Failure): boolean => cause === "stale_connection";

/** Whether the failure points at the receiver, and not at the event. */
export const isOfReceiver = (kind: FailureKind | undefined): boolean =>
  isRefusal(kind) || kind === "unreachable" || kind === "gateway";

export function blameOf(failure: Failure): Streak["blame"] {
  const kind = failureKindOf(failure);
  if (kind === "unreachable") return "connection";
  return kind === "error" || kind === "rejected" ? "unknown" : "receiver";
}
