/** Reports degraded endpoints: some event types, or a large share of requests, fail while others succeed. */
import type { Kv } from "../../lib/store/kv.ts";
import type { IncidentRow, LastFailure } from "../../lib/store/rows/incidents.ts";
import { listIncidents } from "../delivery/degradation/read.ts";
import { DOCTOR_LIMITS, type Finding, warning } from "./finding.ts";

export async function checkDegraded(kv: Kv): Promise<Finding[]> {
  const incidents = [...await listIncidents(kv)],
    more = incidents.splice(DOCTOR_LIMITS.findingsPerCheck).length;
  const findings = incidents.map(([id, incident]) =>
    warning(
      "degraded",
      `${id}: ${causeOf(incident)}`,
      `See the responses, and fix the receiver: GET /v1/webhooks/${id}/deliveries.`,
    )
  );
  if (more > 0) findings.push(warning("degraded", `and ${more} more`, "The console's dashboard lists them."));
  return findings;
}

const responseOf = ({ http_status, error }: LastFailure): string => String(http_status ?? error);

const causeOf = ({ types, share }: IncidentRow): string =>
  share === null
    ? types.map((one) => `${one.type} fails with ${responseOf(one)} (${one.events} events)`).join(", ")
    : `${share.failed} of its latest ${share.total} events failed, the last with ${responseOf(share)}`;
