/** Stores the result of a challenge. A pass resumes an unverified endpoint; a failure never pauses a verified one. */
import { change } from "../../../../lib/store/commit/change.ts";
import { endpointKeys, type EndpointRow, isUnverified } from "../../../../lib/store/rows/endpoints.ts";
import { type Challenged, changedMeanwhile } from "../../../delivery/trials/challenge.ts";
import { isSameReceiver } from "../../../delivery/pipeline/request.ts";
import { type By, changed, type EndpointDeps, live } from "../endpoints.ts";

/** @throws ApiError 404; 409 if the endpoint no longer has the URL and keys that were challenged */
export function recordChallenge(
  d: EndpointDeps,
  { endpoint, failure }: Challenged,
  by: By,
): Promise<EndpointRow> {
  const key = endpointKeys.endpoint(endpoint.id);
  return change(d.committer, endpoint.id, async () => {
    const { value, versionstamp } = await d.kv.get(key), old = live(value), row = { ...old };
    if (!isSameReceiver(old, endpoint)) throw changedMeanwhile();
    if (old.verification !== undefined) {
      row.verification = failure === null ? { verified_at: d.now() } : { ...old.verification, failure };
      if (failure === null && isUnverified(old) && !old.verification.stays_paused) row.paused_at = null;
    }
    const action = failure === null ? "webhook.verified" : "webhook.verification_failed";
    const writes = await changed(d, old, row, { action, by });
    return { unit: { checks: [{ key, versionstamp }], writes }, result: row };
  });
}
