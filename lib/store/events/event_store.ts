/**
 * The event store. An event is one row under a time-ordered key: outbox, payload and time index at once.
 *
 * `eventWrites` makes the rows, which go into the commit of the owner's state (O1). `loadEvents` reads them
 * back, with the same bytes (O3). The index by tenant and partner is in `event_index.ts`.
 */
import { invariant } from "../../errors.ts";
import { encodeEventRow, eventRowOf, type StoredRow } from "./event_row.ts";
import {
  type EndpointId,
  type EventId,
  type EventKey,
  followsFromKey,
  type GivenId,
  idOfKey,
} from "../../ids.ts";
import { after } from "../key.ts";
import { getAll, type Kv, setRow, type Write } from "../kv.ts";
import { type EventIndexRow, eventKeys, type EventRow } from "../rows/events.ts";
import { MAX_CHUNK_BYTES, MAX_GET_MANY_KEYS } from "../../limits.ts";
import { ENDPOINT_EVENTS, type MatchEvent } from "../../match.ts";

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
  body: Uint8Array<ArrayBuffer> | null;
}

/** What the rows of an event tell beside the event itself. */
export interface EventAbout {
  /** The id that its producer gave it. */
  given?: GivenId | undefined;
  /** The message it carries. */
  message?: string | undefined;
}

/**
 * The rows of a new event, without those of the index: `indexWrites` makes them for all events of a commit.
 * An id that was given or computed also gets an alias row. The caller checks that it was absent.
 */
export function eventWrites(event: StoredEvent, { given, message }: EventAbout = {}): Write[] {
  const { key, body } = event;
  invariant(body !== null, "O3");
  const chunks = body.length > MAX_CHUNK_BYTES ? Math.ceil(body.length / MAX_CHUNK_BYTES) : 0;
  const row: EventRow = {
    type: event.type,
    tenant: event.tenant,
    identity: event.identity,
    partner: event.partner,
    kind: event.kind,
    owner: event.owner,
    seq: event.seq,
    at: event.at,
    body: chunks === 0 ? body : chunks,
  };
  if (event.id.slice(4) !== key) row.id = event.id;
  if (given !== undefined) row.given = true;
  if (event.channels !== undefined) row.channels = event.channels;
  if (event.raw_type !== undefined) row.raw_type = event.raw_type;
  const writes: Write[] = [setRow(eventKeys.event(key), encodeEventRow(key, row), { fresh: true })];
  for (let i = 0; i < chunks; i++) {
    const part = body.slice(i * MAX_CHUNK_BYTES, (i + 1) * MAX_CHUNK_BYTES);
    writes.push(setRow(eventKeys.eventChunk(key, i), part, { fresh: true }));
  }
  if (event.tenant === null) {
    const index: EventIndexRow = { type: event.type, identity: event.identity, owner: event.owner };
    writes.push(setRow(eventKeys.platformEvent(key), index));
  }
  if (message !== undefined) writes.push(setRow(eventKeys.eventOfMessage(message, key), true));
  if (given !== undefined) {
    writes.push(setRow(eventKeys.eventGiven(key), given, { fresh: true }));
  }
  const alias = given ?? (row.id === undefined || followsFromKey(row.id, key) ? undefined : row.id);
  if (alias !== undefined && event.tenant !== null) {
    const producer = { kind: event.kind, tenant: event.tenant, id: event.owner };
    writes.push(setRow(eventKeys.eventAlias(alias, producer), { key }));
  }
  return writes;
}

/**
 * The events that are still stored, by key. Those that retention removed are missing.
 * @param keep which rows the caller may see. Chunks of others are not read, so the time it takes tells
 * nothing of them.
 */
export async function loadEvents(
  kv: Kv,
  wanted: readonly EventKey[],
  keep: (row: StoredRow) => boolean = () => true,
): Promise<Map<EventKey, StoredEvent>> {
  const found = new Map<EventKey, StoredEvent>();
  const missing = new Set(wanted);
  if (wanted.length > MAX_GET_MANY_KEYS) {
    // Events of one commit lie side by side, so one range read finds them. It gives up when too many others
    // lie between.
    const sorted = [...missing].sort();
    const start = eventKeys.event(sorted[0]!), end = after(eventKeys.event(sorted.at(-1)!));
    for await (const entry of kv.list({ start, end }, { limit: missing.size * 2, batchSize: 500 })) {
      const key = entry.key[1] as EventKey;
      if (missing.delete(key)) await take(key, entry.value);
    }
  }
  for (const { key, value } of await getAll(kv, [...missing].map(eventKeys.event))) {
    await take(key[1] as EventKey, value);
  }
  return found;

  async function take(key: EventKey, value: unknown): Promise<void> {
    const row = eventRowOf(key, value);
    if (row !== null && keep(row)) found.set(key, await unpack(kv, key, row));
  }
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
  const body = !withBody
    ? null
    : typeof row.body === "number"
    ? await joinChunks(kv, key, row.body)
    : row.body;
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
    about: ENDPOINT_EVENTS.has(row.type) && body !== null ? aboutOf(body) : null,
    body,
  };
  if (row.channels !== undefined) event.channels = row.channels;
  if (row.raw_type !== undefined) event.raw_type = row.raw_type;
  return event;
}

async function joinChunks(kv: Kv, key: EventKey, count: number): Promise<Uint8Array<ArrayBuffer> | null> {
  const wanted = Array.from({ length: count }, (_, i) => eventKeys.eventChunk(key, i));
  const parts = (await getAll(kv, wanted)).map((entry) => entry.value);
  if (parts.some((part) => part === null)) return null; // erased between the two reads
  const body = new Uint8Array(parts.reduce((sum, part) => sum + part!.length, 0));
  let at = 0;
  for (const part of parts) body.set(part!, at), at += part!.length;
  return body;
}

/** Null for a type that an application had registered under such a name. */
function aboutOf(body: Uint8Array): EndpointId | null {
  return JSON.parse(new TextDecoder().decode(body)).data?.webhook_id ?? null;
}
