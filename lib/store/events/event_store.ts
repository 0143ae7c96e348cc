/**
 * The event store. An event is one row under a time-ordered key: outbox, payload and time index at once.
 *
 * `eventWrites` makes the rows, which go into the commit of the owner's state (O1). `loadEvents` reads them
 * back, with the same bytes (O3). The index by tenant and partner is in `event_index.ts`.
 */
import { crc32 } from "node:zlib";
import { invariant } from "../../errors.ts";
import { encodeEvent, eventRowOf, type StoredRow } from "./event_row.ts";
import {
  type EndpointId,
  type EventId,
  type EventKey,
  followsFromKey,
  type GivenId,
  idOfKey,
} from "../../ids.ts";
import { MAX_ENVELOPE_BYTES } from "../../limits.ts";
import { after } from "../key.ts";
import { BULK_ROWS, getAll, type Kv, MAX_GET_MANY_KEYS, setRow, type Write } from "../kv.ts";
import { type EventAlias, type EventIndexRow, eventKeys, type EventRow } from "../rows/events.ts";
import { bareBody } from "../../events/bare_body.ts";
import { ENDPOINT_EVENTS, type MatchEvent } from "../../events/match.ts";
import type { PayloadLayout } from "./payload/layout.ts";
import { type Body, prefetchBodies, readBody } from "./payload/read_bodies.ts";
import { DamagedRowError } from "../damage/damaged_row.ts";
import type { Extras } from "./payload/extras.ts";

/** An event as the pipeline carries it. `body` is the envelope bytes, null when the payload was erased. */
export interface StoredEvent extends MatchEvent {
  key: EventKey;
  id: EventId;
  kind: EventRow["kind"];
  owner: string;
  seq: number | null;
  /** `occurred_at`, Unix ms. */
  at: number;
  channels?: string[] | undefined;
  /** See `EventRow`. */
  raw_type?: string | undefined;
  item_types?: string[] | undefined;
  low?: true | undefined;
  body: Uint8Array<ArrayBuffer> | null;
  /** Its headers and the older forms of its data. They are erased with `body`. */
  extras?: Extras | undefined;
}

/** What the rows of an event tell beside the event itself. */
export interface EventAbout {
  /** The id that its producer gave it. */
  given?: GivenId | undefined;
  /** The message it carries. */
  message?: string | undefined;
  /** See `EventAlias`. */
  fingerprint?: string | undefined;
}

/**
 * The rows of a new event, without those of the index: `indexWrites` makes them for all events of a commit.
 * An id that was given or computed also gets an alias row. The caller checks that it was absent.
 * @param omitsHead see `encodeEvent`. It needs store format 11.
 */
export function eventWrites(
  event: StoredEvent,
  { given, message, fingerprint }: EventAbout = {},
  layout: PayloadLayout = "plain",
  omitsHead: boolean = false,
): Write[] {
  const { key } = event, body = event.extras?.payload ?? event.body;
  invariant(body !== null, "O3");
  const row: EventRow & { body: Uint8Array } = {
    type: event.type,
    tenant: event.tenant,
    identity: event.identity,
    partner: event.partner,
    kind: event.kind,
    owner: event.owner,
    seq: event.seq,
    at: event.at,
    body,
  };
  if (event.id.slice(4) !== key) row.id = event.id;
  if (given !== undefined) row.given = true;
  if (event.channels !== undefined) row.channels = event.channels;
  if (event.raw_type !== undefined) row.raw_type = event.raw_type;
  if (event.item_types !== undefined) row.item_types = event.item_types;
  if (event.low) row.low = true;
  const { value, chunks } = encodeEvent(key, row, layout, omitsHead);
  const writes: Write[] = [setRow(eventKeys.event(key), value, { fresh: true })];
  chunks.forEach((chunk, i) => writes.push(setRow(eventKeys.eventChunk(key, i), chunk, { fresh: true })));
  if (event.tenant === null) {
    const index: EventIndexRow = { type: event.type, identity: event.identity, owner: event.owner };
    writes.push(setRow(eventKeys.platformEvent(key), index));
  }
  if (message !== undefined) writes.push(setRow(eventKeys.eventOfMessage(message, key), true));
  if (given !== undefined) {
    writes.push(setRow(eventKeys.eventGiven(key), given, { fresh: true }));
    if (!followsFromKey(event.id, key)) writes.push(setRow(eventKeys.eventOfId(event.id), key));
  }
  const alias = given ?? (row.id === undefined || followsFromKey(row.id, key) ? undefined : row.id);
  if (alias !== undefined && event.tenant !== null) {
    const producer = { kind: event.kind, tenant: event.tenant, id: event.owner };
    const value: EventAlias = { key };
    if (fingerprint) value.fingerprint = fingerprint;
    else if (given !== undefined) value.checksum = dataChecksum(bareBody(event.body!));
    writes.push(setRow(eventKeys.eventAlias(alias, producer), value));
  }
  return writes;
}

/** See `EventAlias`. */
export const dataChecksum = (data: string | Uint8Array): number => crc32(data);

export type RowFilter = (row: StoredRow, key: EventKey) => boolean;

/**
 * The events that are still stored, by key. Those that retention removed are missing, and so are damaged ones.
 * @param keep which rows the caller may see. Chunks of others are not read, so the time it takes tells
 * nothing of them.
 */
export async function loadEvents(
  kv: Kv,
  wanted: readonly EventKey[],
  keep: RowFilter = () => true,
): Promise<Map<EventKey, StoredEvent>> {
  return await eventsOfRows(kv, await findRows(kv, wanted, keep));
}

/**
 * `loadEvents` for the first of `wanted`, up to the second large payload among them, so that a page takes little memory.
 * `taken` says how many of `wanted` that covers. It is at least one, if any is wanted.
 */
export async function loadLeadingEvents(
  kv: Kv,
  wanted: readonly EventKey[],
  keep: RowFilter = () => true,
): Promise<{ events: Map<EventKey, StoredEvent>; taken: number }> {
  const rows = await findRows(kv, wanted, keep);
  const [, second] = wanted.filter((key) => rows.has(key) && isLarge(rows.get(key)!));
  const taken = second === undefined ? wanted.length : Math.max(1, wanted.indexOf(second));
  for (const key of wanted.slice(taken)) rows.delete(key);
  return { events: await eventsOfRows(kv, rows), taken };
}

/** Whether its payload is more than one commit holds. Only a source's event can be. */
export const isLarge = (row: StoredRow): boolean =>
  row.kind === "source" && row.bodyBytes > MAX_ENVELOPE_BYTES;

const FEW_EVENTS = 2 * MAX_GET_MANY_KEYS;

async function findRows(
  kv: Kv,
  wanted: readonly EventKey[],
  keep: RowFilter,
): Promise<Map<EventKey, StoredRow>> {
  const rows = new Map<EventKey, StoredRow>();
  const missing = new Set(wanted);
  if (wanted.length > MAX_GET_MANY_KEYS) {
    // Events of one commit lie side by side, so one range read finds them. It gives up when too many others
    // lie between.
    const sorted = [...missing].sort();
    const start = eventKeys.event(sorted[0]!), end = after(eventKeys.event(sorted.at(-1)!));
    // What it misses of a few events takes one more call, so those leave no room for others.
    const limit = sorted.length <= FEW_EVENTS ? sorted.length : 2 * sorted.length;
    for await (const entry of kv.list({ start, end }, { limit, batchSize: BULK_ROWS })) {
      const key = entry.key[1] as EventKey;
      if (missing.delete(key)) take(key, entry.value);
      if (missing.size === 0) break;
    }
  }
  for (const { key, value } of await getAll(kv, [...missing].map(eventKeys.event))) {
    take(key[1] as EventKey, value);
  }
  return rows;

  function take(key: EventKey, value: unknown): void {
    const row = eventRowOf(key, value);
    if (row !== null && keep(row, key)) rows.set(key, row);
  }
}

async function eventsOfRows(
  kv: Kv,
  rows: ReadonlyMap<EventKey, StoredRow>,
): Promise<Map<EventKey, StoredEvent>> {
  const found = new Map<EventKey, StoredEvent>(), bodyOf = await prefetchBodies(kv, rows);
  for (const [key, row] of rows) {
    try {
      const body = await bodyOf(key, row);
      const lacksChunk = body === null && !row.erased && !(await readRows(kv, [key])).get(key)?.erased;
      if (!lacksChunk) found.set(key, eventOf(key, row, body));
    } catch (error) {
      if (!(error instanceof DamagedRowError) || error.isPage || kv.reportDamage === undefined) throw error;
      await kv.reportDamage(error.key);
    }
  }
  return found;
}

/** The rows of the events that are still stored, without the chunks of large ones. */
export async function readRows(kv: Kv, wanted: readonly EventKey[]): Promise<Map<EventKey, StoredRow>> {
  const found = new Map<EventKey, StoredRow>();
  for (const { key: [, key], value } of await getAll(kv, wanted.map(eventKeys.event))) {
    const row = eventRowOf(key as EventKey, value);
    if (row !== null) found.set(key as EventKey, row);
  }
  return found;
}

export async function loadEvent(kv: Kv, key: EventKey): Promise<StoredEvent | null> {
  return (await loadEvents(kv, [key])).get(key) ?? null;
}

/** @param withBody false: the payload is left out, as if it were erased */
export async function unpack(
  kv: Kv,
  key: EventKey,
  row: StoredRow,
  withBody: boolean = true,
): Promise<StoredEvent> {
  return eventOf(key, row, withBody ? await readBody(kv, key, row) : null);
}

function eventOf(key: EventKey, row: StoredRow, payload: Body): StoredEvent {
  const body = payload?.body ?? null;
  const event: StoredEvent = {
    key,
    id: row.id ?? idOfKey(key),
    type: row.type,
    tenant: row.tenant,
    partner: row.partner,
    identity: row.identity,
    kind: row.kind,
    owner: row.owner,
    seq: row.seq,
    at: row.at,
    about: row.kind === "platform" && ENDPOINT_EVENTS.has(row.type) && body !== null ? aboutOf(body) : null,
    body,
  };
  if (row.channels !== undefined) event.channels = row.channels;
  if (row.raw_type !== undefined) event.raw_type = row.raw_type;
  if (row.item_types !== undefined) event.item_types = row.item_types;
  if (row.low) event.low = true;
  if (payload?.extras !== undefined) event.extras = payload.extras;
  return event;
}

function aboutOf(body: Uint8Array): EndpointId | null {
  return JSON.parse(new TextDecoder().decode(body)).data?.webhook_id ?? null;
}
