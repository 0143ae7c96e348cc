/** What an attempt sent of its event's extras. An exchange does not keep them, so that they are erased with the payload. */
import { holds, reachesEvent } from "../../../actors/accounts/model/reach.ts";
import { eventFor, eventHeadersFor } from "../../../actors/delivery/model/event_request.ts";
import { getsTenantHeader, withTenantHeader } from "../../../actors/delivery/model/tenant_header.ts";
import { rankAt } from "../../../lib/events/payload_versions.ts";
import { normalHeaders, spellingsOf } from "../../../lib/http/endpoint_headers.ts";
import { loadEvents } from "../../../lib/store/events/event_store.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Uses } from "../../server/table.ts";
import { originalOf } from "../../../actors/delivery/model/forwarded_request.ts";
import { type MissingForm, missingFormAt } from "../../../lib/events/missing_forms.ts";

export interface SentEvent {
  /** Undefined: the installation has no versions. */
  version: string | undefined;
  missingForm: MissingForm | undefined;
  /** Lower-case names, and those that were sent in another spelling. */
  headers: Record<string, string>;
  spellings: string[];
  /** The id of a Standard Webhooks provider, which replaced ours. */
  providerId: string | undefined;
}

/**
 * @param ofCode the headers of the endpoint's transformation
 * @returns null for a test, whose exchange has its headers, and for an event that is gone or that the key may not read
 */
export async function readSentEvent(
  d: Uses<"kv" | "versionList" | "owners">,
  row: EndpointRow,
  attempt: Pick<AttemptRow, "event" | "event_type">,
  key: KeyRow,
  ofCode?: Record<string, string>,
): Promise<SentEvent | null> {
  if (attempt.event_type === "webhook.test" || !holds(key, "events:read")) return null;
  const [event] = (await loadEvents(d.kv, [attempt.event], (found) => reachesEvent(key, found))).values();
  if (event === undefined) return null;
  const named = getsTenantHeader(row) ? await withTenantHeader(event, d.owners.tenantOf) : event;
  const sent = await eventFor(d, row, named), headers = eventHeadersFor(row, sent, ofCode);
  return {
    version: sent.version,
    missingForm: missingFormAt(event, rankAt(row, event.at)),
    providerId: originalOf(event, row.source)?.id,
    headers: normalHeaders(headers),
    spellings: spellingsOf(Object.keys(headers)),
  };
}
