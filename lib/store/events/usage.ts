/**
 * How much a tenant stores: the bytes of its events, added up from its index, where each row says what its events take.
 *
 *   ["usage", "ten_1"]   { upto: "01K6…", parts: [[1790000000000, 52428800], [1790020000000, 1048576]] }
 *
 * The row says how far the index was added up, and `addUp` goes on from there. So nothing is lost by a crash, and events of another
 * release, of an application that appends by itself, and of a store that was never counted are all counted in the same way.
 *
 * Nobody subtracts what retention deletes. The sum is kept in parts, by time, and a part counts until its last event is gone. It is a
 * hundredth of the time that the tenant keeps its events, so the figure is that much too high at the most.
 */
import { type EventKey, type TenantId, ulidFloor, ulidTime } from "../../ids.ts";
import { MINUTE_MS } from "../../limits.ts";
import { type Kv, MAX_GET_MANY_KEYS } from "../kv.ts";
import { type EventIndex, eventKeys } from "../rows/events.ts";
import type { UsageRow } from "../rows/tenants.ts";
import { rowsIn } from "./blocks.ts";
import { entriesOf, EVENT_OVERHEAD_BYTES } from "./event_index.ts";
import { eventRowOf, type StoredRow } from "./event_row.ts";

/** Younger events are not added up yet: one that another instance is committing may still come before them. */
const SETTLED_MS = MINUTE_MS;
const PARTS = 100;
/** Rows of the index that one call reads. */
const ROWS = 5_000;

export interface AddedUp {
  row: UsageRow;
  /** Nothing is left to add up but the last minutes. */
  complete: boolean;
}

/**
 * Adds up what came since `row`, and leaves out what is gone.
 * @param windowMs for how long the tenant keeps its events
 */
export async function addUp(
  kv: Kv,
  tenant: TenantId,
  row: UsageRow | null,
  windowMs: number,
  now: number,
): Promise<AddedUp> {
  // A row from a clock that was ahead would hide all new events, so the count begins again.
  if (row !== null && ulidTime(row.upto) > now) row = null;
  const family = eventKeys.eventsOfTenant(tenant), from = row?.upto ?? "";
  const settled = ulidFloor(Math.floor((now - SETTLED_MS) / MINUTE_MS) * MINUTE_MS);
  let oldest = Infinity;
  for await (const { key } of kv.list({ prefix: family }, { limit: 1 })) {
    oldest = ulidTime(key.at(-1) as string);
  }
  const parts = (row?.parts ?? []).filter((_, i, all) => (all[i + 1]?.[0] ?? Infinity) > oldest)
    .map(([start, bytes]): [number, number] => [start, bytes]);
  const partMs = Math.max(windowMs, now - (parts[0]?.[0] ?? now)) / PARTS;
  let read = 0;
  for await (const { position, value } of rowsIn(kv, family, { from, to: settled })) {
    if (read++ === ROWS) return { row: { upto: position, parts }, complete: false };
    const at = ulidTime(position),
      bytes = await bytesIn(kv, position as EventKey, value),
      part = parts.at(-1);
    if (part === undefined || at >= part[0] + partMs) parts.push([at, bytes]);
    else part[1] += bytes;
  }
  return { row: { upto: from > settled ? from : settled, parts }, complete: true };
}

/** A row's total and all that came since, for a reader that stores nothing. Incomplete: it is a lower bound. */
export async function currentTotal(
  kv: Kv,
  tenant: TenantId,
  row: UsageRow | null,
  rows = ROWS,
): Promise<{ bytes: number; complete: boolean }> {
  let bytes = totalOf(row), read = 0;
  for await (
    const { position, value } of rowsIn(kv, eventKeys.eventsOfTenant(tenant), { from: row?.upto ?? "" })
  ) {
    if (read++ === rows) return { bytes, complete: false };
    bytes += await bytesIn(kv, position as EventKey, value);
  }
  return { bytes, complete: true };
}

/** All that a row has added up: events and event types. */
export const totalOf = (row: UsageRow | null): number =>
  Math.max(0, row?.parts.reduce((sum, [, bytes]) => sum + bytes, 0) ?? 0) + (row?.types?.bytes ?? 0);

/** The row without the payload of an event that was erased. Null when the event was not added up yet. */
export function without(row: UsageRow, event: EventKey, bytes: number): UsageRow | null {
  const at = ulidTime(event), index = row.parts.findLastIndex(([start]) => start <= at);
  if (event >= row.upto || index < 0) return null;
  return { ...row, parts: row.parts.map(([start, sum], i) => [start, i === index ? sum - bytes : sum]) };
}

/** What the events of an index row take. Where the row does not say it, up to ten of its events are looked at. */
async function bytesIn(kv: Kv, position: EventKey, value: EventIndex): Promise<number> {
  const said = typeof value === "string" ? (JSON.parse(value) as { bytes?: number }).bytes : undefined;
  if (said !== undefined) return said;
  const events = entriesOf(position, value), step = Math.ceil(events.length / MAX_GET_MANY_KEYS);
  const some = events.filter((_, i) => i % step === 0);
  const found = await kv.getMany(some.map(({ key }) => eventKeys.event(key)));
  const bytes = found.reduce((sum, { value }, i) => sum + sizeOf(some[i]!.key, value), 0);
  return Math.round(bytes * events.length / some.length);
}

function sizeOf(key: EventKey, value: unknown): number {
  const row = eventRowOf(key, value);
  return row === null ? 0 : EVENT_OVERHEAD_BYTES + bodyBytesOf(row);
}

/** What a payload counts towards a quota: its envelope as it is sent, however well it compresses. */
export const bodyBytesOf = (row: StoredRow): number => row.bodyBytes;
