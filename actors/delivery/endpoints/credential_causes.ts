/** What an endpoint's own credentials and authorities add to the cause of a failure. Pure. */
import type { AttemptCause } from "../../../lib/failures/attempt_causes.ts";
import type { Outcome } from "../../../lib/http/outcome.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";

/** Which of them is reported depends on the runtime, and on whether the server sends its root. */
const UNKNOWN_ISSUER = new Set<AttemptCause | undefined>([
  "certificate_chain_incomplete",
  "certificate_self_signed",
  "certificate_untrusted",
]);

/** The general texts advise adding what this endpoint already has. */
export function withCredentialCause(outcome: Outcome, { auth, tls }: EndpointRow): Outcome {
  if (outcome.kind !== "failed") return outcome;
  if (tls?.ca && UNKNOWN_ISSUER.has(outcome.cause)) {
    return { ...outcome, cause: "certificate_other_authority" };
  }
  if (auth?.type === "oauth2" && outcome.httpStatus === 403) {
    return { ...outcome, cause: outcome.cause ?? "oauth2_token_forbidden" };
  }
  if (auth === undefined || outcome.httpStatus !== 401) return outcome;
  return { ...outcome, cause: auth.type === "oauth2" ? "oauth2_token_rejected" : "credentials_rejected" };
}
