/** What an event's extras make of its request to one endpoint: the form of its data, and further headers. */
import { fitAttributes } from "../../../lib/destinations/message_limits.ts";
import { type EventHeaders, withoutNames } from "../../../lib/http/event_headers.ts";
import {
  inVersion,
  rankAt,
  UNPINNED,
  VERSION_HEADER,
  versionSent,
} from "../../../lib/events/payload_versions.ts";
import { settingNames } from "../../../lib/http/endpoint_headers.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { VersionList } from "../../../lib/store/events/version_list.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";

export interface EventForEndpoint extends StoredEvent {
  /** The version that its request names. Undefined: the endpoint had no pin. */
  version?: string | undefined;
}

/** The event in the version of this rank. Default: the one that the endpoint had when the event occurred (O3). */
export async function eventFor(
  d: { versionList: VersionList },
  row: EndpointRow,
  event: StoredEvent,
  rank: number = rankAt(row, event.at),
): Promise<EventForEndpoint> {
  if (rank === UNPINNED) return inVersion(event, rank);
  // Only the name comes from the list, so a damaged list need not stop deliveries (K3).
  const listed = await d.versionList.withRank(rank).catch(skipDamaged) ??
    row.payload_pins?.filter((pin) => pin.rank === rank) ?? [];
  return { ...inVersion(event, rank), version: versionSent(listed, event, rank) };
}

/** The event's own headers and its version, under the names that are sent. */
export const ownHeadersOf = (
  { extras, version }: Pick<EventForEndpoint, "extras" | "version">,
): EventHeaders => ({
  ...version && { [VERSION_HEADER]: version },
  ...extras?.headers,
});

/** The same for an endpoint, whose settings and code come first. @param ofCode the headers of its transformation */
export function eventHeadersFor(
  row: EndpointRow,
  event: Pick<EventForEndpoint, "type" | "extras" | "version">,
  ofCode: Record<string, string> = {},
): EventHeaders {
  const names = Object.keys(ofCode),
    headers = withoutNames(ownHeadersOf(event), [...settingNames(row), ...names]);
  return fitAttributes(row, headers, names, event.type === "webhook.test");
}
