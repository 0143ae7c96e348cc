/**
 * The index of events by tenant and by partner. One row names the events of a tenant that one commit wrote
 * within 32 ms (a block, see blocks.ts):
 *
 *   ["ev_tenant",  "ten_1", "01K6…A"]   '{"keys":"…","types":["order.paid"],"owners":["order-7","order-8"],…'
 *   ["ev_partner", "ptn_1", "01K6…A"]   the same text
 *
 * Both keys end alike, so retention that finds one row can name the other. A row may also be an object
 * that names one event.
 */
import { channelChars } from "../../events/channels.ts";
import type { EventKey, TenantId } from "../../ids.ts";
import type { Prefix } from "../key.ts";
import { type Kv, setRow, type Write } from "../kv.ts";
import { type EventBlock, type EventIndex, type EventIndexRow, eventKeys } from "../rows/events.ts";
import type { Scope } from "../rows/tenants.ts";
import type { Room } from "../commit/commit_batch.ts";
import {
  type Blocks,
  BUCKET_CHARS,
  column,
  entriesIn,
  inBlocks,
  inColumn,
  joined,
  parts,
  type Range,
  rowsIn,
  TAIL_CHARS,
  WIDE_BYTES,
} from "./blocks.ts";
import type { StoredEvent } from "./event_store.ts";
import { payloadBytes } from "./payload/extras.ts";

/** What an event takes in the store beside its envelope: keys, fields, its place in the index. Roughly. */
export const EVENT_OVERHEAD_BYTES = 300;

// --- Writing -----------------------------------------------------------------------------------------

/** The index rows of events that one commit writes. */
export function indexWrites(events: readonly StoredEvent[]): Write[] {
  const groups = new Map<string, StoredEvent[]>();
  let group: StoredEvent[] = [];
  for (const event of events) {
    if (event.tenant === null && event.partner === null) continue;
    if (!sharesBlock(event, group[0])) {
      const name = event.tenant === null ? event.key : bucketOf(event.key) + event.tenant + event.partner;
      group = groups.get(name) ?? [];
      if (group.length === 0) groups.set(name, group);
    }
    group.push(event);
  }
  const writes: Write[] = [];
  for (const group of groups.values()) pushBlocks(writes, group.sort((a, b) => a.key < b.key ? -1 : 1));
  return writes;
}

/**
 * An event without a tenant has a block of its own: retention finds it by its own row and takes the partner's
 * row with it.
 */
const sharesBlock = (event: StoredEvent, other: StoredEvent | undefined): boolean =>
  other !== undefined && event.tenant !== null && event.tenant === other.tenant &&
  event.partner === other.partner && bucketOf(event.key) === bucketOf(other.key);

function pushBlocks(writes: Write[], events: readonly StoredEvent[]): void {
  for (const { first: { key, tenant, partner }, text } of inBlocks(events, textOf)) {
    if (tenant !== null) writes.push(setRow(eventKeys.eventOfTenant(tenant, key), text));
    if (partner !== null) writes.push(setRow(eventKeys.eventOfPartner(partner, key), text));
  }
}

function textOf(events: readonly StoredEvent[]): string {
  const block: EventBlock = {
    keys: joined(events, (event) => event.key.slice(BUCKET_CHARS)),
    types: column(events, (event) => event.type),
    identities: column(events, (event) => event.identity),
    owners: column(events, (event) => event.owner),
    bytes: events.reduce((sum, event) => sum + bytesOf(event), 0),
  };
  if (events.some((event) => event.channels !== undefined)) {
    block.channels = column(events, (event) => event.channels?.join() ?? "");
  }
  if (events.some((event) => event.item_types !== undefined)) {
    block.item_types = column(events, (event) => event.item_types?.join() ?? "");
  }
  return JSON.stringify(block);
}

/** What an event takes in the store, roughly: its envelope and channels, and as much for its rows as for any other's. */
export const bytesOf = (event: Pick<StoredEvent, "body" | "extras" | "channels">): number =>
  EVENT_OVERHEAD_BYTES + payloadBytes(event) + 2 * channelChars(event.channels); // in its row and in the index

/** What `measure` counts for a block without entries, and for its key, at most. */
const BLOCK_BYTES = 160, KEY_BYTES = 80;
/** Quotes and comma of a text in a column. */
const MARKS = 3;
/** The name and brackets of the column, and the marks of one entry. */
const CHANNELS_COLUMN_CHARS = 14 + MARKS, ITEM_TYPES_COLUMN_CHARS = 16 + MARKS;

/**
 * The most that the index may add to a commit for one event: rows of its own, when no other event is of its
 * tenant and bucket.
 */
export function indexRoom(
  { tenant, partner, type, owner, identity, channels, item_types }: StoredEvent,
): Room {
  const rows = (tenant === null ? 0 : 1) + (partner === null ? 0 : 1);
  // Only an owner's key may need escapes.
  const texts = type.length + JSON.stringify(owner).length + (identity ?? "null").length + 3 * MARKS +
    (channels === undefined ? 0 : CHANNELS_COLUMN_CHARS + channelChars(channels)) +
    (item_types === undefined ? 0 : ITEM_TYPES_COLUMN_CHARS + item_types.join().length);
  const bytes = KEY_BYTES + BLOCK_BYTES + WIDE_BYTES * (TAIL_CHARS + texts);
  return { mutations: rows, bytes: rows * bytes, keyBytes: rows * KEY_BYTES };
}

// --- Reading -----------------------------------------------------------------------------------------

/** One event as the index has it: what lists filter by. */
export interface IndexEntry extends EventIndexRow {
  key: EventKey;
  channels?: string[] | undefined;
  item_types?: string[] | undefined;
}

/** The events of an index in the order of their keys. It reads only as far as the caller asks. */
export function eventsIn(kv: Kv, family: Prefix<EventIndex>, range: Range = {}): AsyncGenerator<IndexEntry> {
  const blocks: Blocks<EventIndex, IndexEntry> = {
    family,
    prefix: 0,
    entries: (position, value) => entriesOf(position as EventKey, value),
    at: (entry) => entry.key,
  };
  return entriesIn(kv, blocks, range);
}

/**
 * The keys of a scope's events, in order. To the platform's scope all events belong. Positions are as for
 * `eventsIn`.
 */
export async function* keysOfScope(kv: Kv, scope: Scope, range: Range): AsyncGenerator<EventKey> {
  for await (const { key } of entriesOfScope(kv, scope, range)) yield key;
}

/** The same, with each event's types where the scope has an index. */
export async function* entriesOfScope(
  kv: Kv,
  scope: Scope,
  range: Range,
): AsyncGenerator<Pick<IndexEntry, "key"> & Partial<IndexEntry>> {
  if (scope.level === "platform") {
    for await (const { position } of rowsIn(kv, eventKeys.events(), range)) {
      yield { key: position as EventKey };
    }
    return;
  }
  const family = scope.level === "tenant"
    ? eventKeys.eventsOfTenant(scope.tenant)
    : eventKeys.eventsOfPartner(scope.partner);
  yield* eventsIn(kv, family, range);
}

/** The source of a list of a tenant's events, newest first (`routes/server/cursor.ts`). */
export async function* newestOf(kv: Kv, tenant: TenantId, bounds: Range) {
  const range = { ...bounds, reverse: true };
  for await (const value of eventsIn(kv, eventKeys.eventsOfTenant(tenant), range)) {
    yield { id: value.key, value };
  }
}

/** The position right behind a key. A scan that has seen the key goes on there. */
export const behind = (key: string): string => key + "0";

/**
 * The events that an index row names, in the order of their keys. @param position the last part of the row's
 * key.
 */
export function entriesOf(position: EventKey, value: EventIndex): IndexEntry[] {
  if (typeof value !== "string") return [{ key: position, ...value }];
  const { keys: tails, types, identities, owners, channels, item_types } = JSON.parse(value) as EventBlock;
  const bucket = bucketOf(position);
  return parts(tails, TAIL_CHARS).map((tail, i) => {
    const entry: IndexEntry = {
      key: bucket + tail as EventKey,
      type: inColumn(types, i),
      identity: inColumn(identities, i),
      owner: inColumn(owners, i),
    };
    const names = channels && inColumn(channels, i);
    if (names) entry.channels = names.split(",");
    const itemTypes = item_types && inColumn(item_types, i);
    if (itemTypes) entry.item_types = itemTypes.split(",");
    return entry;
  });
}

const bucketOf = (position: string): string => position.slice(0, BUCKET_CHARS);
