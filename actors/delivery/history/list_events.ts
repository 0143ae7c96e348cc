/** Pages of the events that an application sent for a tenant. The service's own events are left out. */
import { type EventKey, type TenantId, ulidFloor } from "../../../lib/ids.ts";
import { eventsIn, type IndexEntry } from "../../../lib/store/events/event_index.ts";
import type { StoredRow } from "../../../lib/store/events/event_row.ts";
import type { Range } from "../../../lib/store/events/blocks.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import { prefetchBodies } from "../../../lib/store/events/payload/read_bodies.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { fitted, type MemoryDeps } from "../../../lib/memory.ts";
import { type Page, type PageRequest, rangeOf, readPage, type TimeWindow } from "./page.ts";
import { payloadBytes } from "../../../lib/store/events/payload/extras.ts";

/** A page of events with their payloads ends once it has this much. */
export const MAX_PAGE_PAYLOAD_BYTES = 8 * 2 ** 20;

/** Whether an event with these channels is listed. */
export type ChannelFilter = (channels: readonly string[]) => boolean;

export interface EventFilter extends TimeWindow {
  /** Exact names. */
  types?: ReadonlySet<string> | undefined;
  channel?: ChannelFilter | undefined;
}

export interface ListedEvent {
  key: EventKey;
  row: StoredRow;
}

export const fitsEvent = (
  { types, channel }: EventFilter,
  event: Pick<StoredRow, "type"> & { channels?: readonly string[] | undefined },
): boolean =>
  (types === undefined || types.has(event.type)) &&
  (channel === undefined || channel(event.channels ?? []));

/** The entries of a tenant's index. */
export const eventsOfTenant = (kv: Kv, tenant: TenantId) => (range: Range): AsyncIterable<IndexEntry> =>
  eventsIn(kv, eventKeys.eventsOfTenant(tenant), range);

/** Events of one tenant, each by its key alone or with its index entry. */
export type TenantEvents = (range: Range) => AsyncIterable<IndexEntry | { key: EventKey }>;

/** @param select filters a batch further, and may add to its items */
export function listEvents<T extends ListedEvent>(
  kv: Kv,
  source: TenantEvents,
  filter: EventFilter,
  request: PageRequest,
  select: (events: ListedEvent[]) => Promise<T[]> | T[],
): Promise<Page<T>> {
  // An event's key holds its time, so these bounds are exact.
  const [from, to] = [filter.since, filter.until].map((at) => at === undefined ? at : ulidFloor(at));
  return readPage<IndexEntry | { key: EventKey }, T>({
    candidates: source(rangeOf(request, { from, to })),
    positionOf: ({ key }) => key,
    fits: (entry) => !("type" in entry) || fitsEvent(filter, entry),
    async load(entries) {
      const rows = await readRows(kv, entries.map(({ key }) => key));
      return await select(
        [...rows].flatMap(([key, row]) =>
          row.kind === "custom" && fitsEvent(filter, row) ? { key, row } : []
        ),
      );
    },
  }, request.limit);
}

/**
 * The envelopes of the first events, in order; null for an erased one. It stops after `MAX_PAGE_PAYLOAD_BYTES`, and
 * the page has to end there.
 */
export async function* envelopesOf(
  d: MemoryDeps & { kv: Kv },
  events: readonly ListedEvent[],
): AsyncGenerator<Uint8Array<ArrayBuffer> | null> {
  const bodyOf = await prefetchBodies(d.kv, new Map(events.map(({ key, row }) => [key, row])));
  let bytes = 0;
  for (const { key, row } of events) {
    if (bytes >= fitted(MAX_PAGE_PAYLOAD_BYTES, d)) return;
    const payload = await bodyOf(key, row);
    bytes += payloadBytes(payload);
    yield payload?.body ?? null;
  }
}
