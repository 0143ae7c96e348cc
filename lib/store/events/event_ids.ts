/**
 * The two ids of an event. Receivers know it by the one on the wire, which is ours and unique (O4). Its
 * producer may have given it another one, which is unique to its owner alone:
 *
 *   ["ev_alias", "paid-1001", "custom", "ten_1", "order-1001"]   { key: "01K6…E" }
 *   ["ev_given", "01K6…E"]                                       "paid-1001"
 *
 * The id on the wire is `evt_` and the event's key, or `msg_0` and the key for a message of Svix's API. Either shape
 * finds such an event. An event from an outbox has a computed id instead (`emitted_id.ts`), and one more row:
 *
 *   ["ev_id", "evt_01K6…X"]                                      "01K6…E"
 *
 * An early event may have gone out under its producer's id, which looks like `evt_…`. It keeps that id: the event's
 * row holds it, and there is no `ev_given` row.
 */
import { invalidRequest } from "../../errors.ts";
import {
  type EventId,
  type EventKey,
  type EventSource,
  followsFromKey,
  type GivenId,
  idOfKey,
  SOURCE_NAMES,
  type TenantId,
  ulidOfEventId,
} from "../../ids.ts";
import { readRows } from "./event_store.ts";
import { after } from "../key.ts";
import { getAll, type Kv, type KvEntry } from "../kv.ts";
import { type EventAlias, type EventIndexRow, eventKeys } from "../rows/events.ts";
import { type Scope, tenantKeys } from "../rows/tenants.ts";
import { eventRowOf, type StoredRow } from "./event_row.ts";
import type { Range } from "./blocks.ts";

/** Events with one `event_id` that a request may name by it. */
const MAX_EVENTS_OF_ID = 1_000;

/** What the API shows as `event_id` of events: for each that has one, what a repeat of it is known by. */
export type GivenIds = ReadonlyMap<EventKey, GivenId>;

/** @param events `id`: on the wire. `given`: false when there surely is no `ev_given` row. */
export async function givenIds(
  kv: Kv,
  events: Iterable<{ key: EventKey; id: EventId; given: boolean }>,
): Promise<GivenIds> {
  const found = new Map<EventKey, GivenId>(), asked = new Set<EventKey>();
  for (const { key, id, given } of events) {
    if (!followsFromKey(id, key)) found.set(key, id);
    if (given) asked.add(key);
  }
  for (const { key, value } of await getAll(kv, [...asked].map(eventKeys.eventGiven))) {
    if (value !== null) found.set(key[1] as EventKey, value);
  }
  return found;
}

/** The same for events whose rows were read. */
export const givenIdsOf = (kv: Kv, rows: Iterable<[EventKey, StoredRow]>): Promise<GivenIds> =>
  givenIds(
    kv,
    Array.from(rows, ([key, row]) => ({ key, id: row.id ?? idOfKey(key), given: row.given === true })),
  );

/**
 * Where the events are that ids name: each names the one event that has it on the wire, else all to which a
 * producer gave it. So nobody can hide an event by giving its id to others.
 *
 * @param scope whose events are looked at. However many events others have under an id, they are not read.
 * @param sees which of those the caller may see. The answer may still name others.
 * @throws ApiError 400 when an id names too many.
 */
export async function keysOfIds(
  kv: Kv,
  ids: readonly string[],
  scope: Scope,
  sees: (row: StoredRow) => boolean,
): Promise<EventKey[]> {
  return [...new Set((await keysOfEachId(kv, ids, scope, sees)).flat())];
}

/** As `keysOfIds`, with a list for each id. */
export async function keysOfEachId(
  kv: Kv,
  ids: readonly string[],
  scope: Scope,
  sees: (row: StoredRow) => boolean,
): Promise<EventKey[][]> {
  const tenants = await tenantsOf(kv, scope);
  return await Promise.all(ids.map(async (id) => {
    const key = ulidOfEventId(id);
    const [named, given] = await Promise.all([
      key === null ? null : eventOnWire(kv, key),
      keysOfGiven(kv, id as GivenId, tenants),
    ]);
    if (named !== null && sees(named.row)) return [named.key];
    if (given.length <= MAX_EVENTS_OF_ID) return given;
    throw invalidRequest(
      [{ path: "event_id", message: `names more than ${MAX_EVENTS_OF_ID} events` }],
      "Name the events by the ids that receivers see, or ask for those of one tenant.",
    );
  }));
}

/** The reads are the same whether or not the event exists, so that their duration tells a stranger nothing. */
async function eventOnWire(kv: Kv, ulid: EventKey): Promise<{ key: EventKey; row: StoredRow } | null> {
  const { value: emitted } = await kv.get(eventKeys.eventOfId(idOfKey(ulid))), key = emitted ?? ulid;
  const row = eventRowOf(key, (await kv.get(eventKeys.event(key))).value);
  return row !== null && (emitted !== null || row.id === undefined || followsFromKey(row.id, key))
    ? { key, row }
    : null;
}

/** The source of a list of a tenant's events that an id names, newest first (`routes/server/cursor.ts`). */
export async function* newestNamed(
  kv: Kv,
  id: string,
  tenant: TenantId,
  sees: (row: StoredRow) => boolean,
  { from = "", to }: Range,
): AsyncGenerator<{ id: EventKey; value: EventIndexRow }> {
  const found = await keysOfIds(kv, [id], { level: "tenant", tenant }, sees);
  const inRange = found.filter((key) => key >= from && (to === undefined || key < to));
  for (const [key, row] of await readRows(kv, inRange.sort().reverse())) yield { id: key, value: row };
}

/** In order. Null: all. */
async function tenantsOf(kv: Kv, scope: Scope): Promise<TenantId[] | null> {
  if (scope.level === "platform") return null;
  if (scope.level === "tenant") return [scope.tenant];
  const rows = kv.list({ prefix: tenantKeys.tenantsOfPartner(scope.partner) }, { batchSize: 500 });
  return await Array.fromAsync(rows, ({ key }) => key.at(-1) as TenantId);
}

async function keysOfGiven(kv: Kv, id: GivenId, tenants: readonly TenantId[] | null): Promise<EventKey[]> {
  if (tenants === null) return await someOf(kv.list({ prefix: eventKeys.eventAliases(id) }));
  return (await Promise.all(SOURCE_NAMES.map((kind) => someOf(aliasesOf(kv, id, kind, tenants))))).flat();
}

/** One more than an id may name, at most. */
async function someOf(aliases: AsyncIterable<KvEntry<EventAlias>>): Promise<EventKey[]> {
  const found: EventKey[] = [];
  for await (const { value } of aliases) if (found.push(value.key) > MAX_EVENTS_OF_ID) break;
  return found;
}

/** Reads past the rows of others that lie between those of the tenants. */
async function* aliasesOf(kv: Kv, id: GivenId, kind: EventSource, tenants: readonly TenantId[]) {
  const mine = new Set(tenants);
  for (let next = 0; next !== -1 && next < tenants.length;) {
    const start = eventKeys.eventAliasesOf(id, kind, tenants[next]!);
    const end = after(eventKeys.eventAliasesOf(id, kind, tenants.at(-1)!));
    next = -1;
    for await (const entry of kv.list({ start, end })) {
      const tenant = entry.key[3] as TenantId;
      if (mine.has(tenant)) yield entry;
      else {
        next = tenants.findIndex((one) => one > tenant);
        break;
      }
    }
  }
}
