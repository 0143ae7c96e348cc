/** What an event's extras make of its request to one endpoint: the form of its data, and further headers. */
import { fitAttributes } from "../../../lib/destinations/message_limits.ts";
import { type EventHeaders, withoutNames } from "../../../lib/http/event_headers.ts";
import {
  inVersion,
  type PayloadVersion,
  rankAt,
  UNPINNED,
  VERSION_HEADER,
  versionSent,
} from "../../../lib/events/payload_versions.ts";
import { settingNames } from "../../../lib/http/endpoint_headers.ts";
import { STANDARD_HEADER } from "../../../lib/http/provider_headers.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { VersionList } from "../../../lib/store/events/version_list.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";
import { type MissingForm, missingFormAt } from "../../../lib/events/missing_forms.ts";
import type { Delivery } from "./delivery.ts";

const TENANT_HEADER = "webhook-tenant";

export interface EventForEndpoint extends StoredEvent {
  /** The version that its request names. Undefined: the installation has no versions, or the request is a source's. */
  version?: string | undefined;
  /** Its tenant's `external_id`, percent-encoded (`tenant_header.ts`). */
  tenantHeader?: string | undefined;
}

export interface VersionedDeps {
  versionList: VersionList;
  /** Absent outside the pipeline. */
  directory?: { readonly generation: number };
}

/** The event in the version of this rank. Default: the one that the endpoint had when the event occurred (O3). */
export async function eventFor(
  d: VersionedDeps,
  row: EndpointRow,
  event: StoredEvent,
  rank: number = rankAt(row, event.at),
): Promise<EventForEndpoint> {
  if (!hasVersion(row, event)) return event;
  return { ...inVersion(event, rank), version: versionSent(await listFor(d, row, rank), event, rank) };
}

/** The form that the delivery needs and its event lacks. */
export const missingFormOf = ({ event, item, target }: Delivery): MissingForm | undefined =>
  event?.extras?.missing && missingFormAt(event, item.rank ?? rankAt(target.row, event.at));

/** A source forwards a provider's payloads, which the installation's versions do not describe. */
export const hasVersion = (row: Pick<EndpointRow, "source">, event: Pick<StoredEvent, "kind">): boolean =>
  row.source === undefined && event.kind !== "source";

/** The list that names the version of this rank. */
export async function listFor(d: VersionedDeps, row: EndpointRow, rank: number): Promise<PayloadVersion[]> {
  if (rank === UNPINNED && d.directory) {
    return (await d.versionList.inGeneration(d.directory.generation)).versions;
  }
  // Only the name comes from the list, so a damaged list need not stop deliveries (K3).
  return await d.versionList.withRank(rank).catch(skipDamaged) ??
    row.payload_pins?.filter((pin) => pin.rank === rank) ?? [];
}

/**
 * The event's own headers and its version, under the names that are sent.
 * @param isForwarded the request is the provider's. In a request of ours, its `webhook-*` headers would pass for ours
 */
export function ownHeadersOf(
  { extras, version, tenantHeader }: Pick<EventForEndpoint, "extras" | "version" | "tenantHeader">,
  isForwarded: boolean = false,
): EventHeaders {
  const headers = extras?.headers ?? {};
  const reserved = extras?.original && !isForwarded
    ? Object.keys(headers).filter((name) => STANDARD_HEADER.test(name))
    : [];
  return {
    ...version && { [VERSION_HEADER]: version },
    ...tenantHeader && { [TENANT_HEADER]: tenantHeader },
    ...reserved.length > 0 ? withoutNames(headers, reserved) : headers,
  };
}

/** The same for an endpoint, whose settings and code come first. @param ofCode the headers of its transformation */
export function eventHeadersFor(
  row: EndpointRow,
  event: Pick<EventForEndpoint, "type" | "extras" | "version" | "tenantHeader">,
  ofCode: Record<string, string> = {},
): EventHeaders {
  const names = Object.keys(ofCode),
    headers = withoutNames(ownHeadersOf(event, row.source !== undefined), [...settingNames(row), ...names]);
  const fitted = fitAttributes(row, headers, names, event.type === "webhook.test");
  // A queue from before the list must not lose an attribute of the event to a version that it never asked for.
  const isCrowded = fitted !== headers && event.version !== undefined && row.payload_pins === undefined;
  return isCrowded ? eventHeadersFor(row, { ...event, version: undefined }, ofCode) : fitted;
}
