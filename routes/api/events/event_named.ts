/** Finds the event that a path names: by its id on the wire, or by the one its producer gave it. */
import { ApiError, notFound } from "../../../lib/errors.ts";
import { type EventKey, type GivenId, idOfKey, SOURCE_NAMES } from "../../../lib/ids.ts";
import { withoutDeletedTenants } from "../../../lib/store/events/deleted_tenants.ts";
import { type GivenIds, givenIdsOf, keysOfIds } from "../../../lib/store/events/event_ids.ts";
import type { StoredRow } from "../../../lib/store/events/event_row.ts";
import { loadEvent, readRows, type StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { reachesEvent, scopeOf } from "../../../actors/accounts/model/reach.ts";
import { PRIORITIES, priorityOf } from "../../../lib/events/priority.ts";
import * as z from "zod";
import { instantShown, iso } from "../../server/schemas.ts";
import { idOf } from "../../server/table.ts";
import { damagedRow } from "../../../lib/store/damage/damaged_row.ts";

/** As answers show it. Wherever an event is named, `id` and `event_id` mean the same. */
export const bothIds = {
  id: idOf("event").meta({ description: "The event's id, which receivers get as `webhook-id`." }),
  event_id: z.string().nullable().meta({
    description: "The id that its producer gave it, for deduplication. Null: none.",
  }),
};

export const eventShown = z.object({
  ...bothIds,
  type: z.string(),
  tenant_id: idOf("tenant").nullable(),
  identity_id: idOf("identity").nullable(),
  owner_kind: z.enum(SOURCE_NAMES),
  owner_id: z.string().nullable().meta({ description: "Null: the event has no owner, and so no order." }),
  sequence: z.int().nullable(),
  channels: z.array(z.string()).nullable(),
  priority: z.enum(PRIORITIES),
  occurred_at: instantShown,
  erased: z.boolean().meta({
    description: "The payload is gone; the event can no longer be read or replayed.",
  }),
});

export const showEventRow = (key: EventKey, row: StoredRow, given: GivenIds) => ({
  id: row.id ?? idOfKey(key),
  event_id: given.get(key) ?? null,
  type: row.type,
  tenant_id: row.tenant,
  identity_id: row.identity,
  owner_kind: row.kind,
  owner_id: row.owner || null,
  sequence: row.seq,
  channels: row.channels ?? null,
  priority: priorityOf(row),
  occurred_at: iso(row.at),
  erased: row.erased,
});

/** So many events of one `event_id` are listed when it does not say which is meant. */
const MAX_NAMED = 20;

/**
 * The event of an id, within the key's reach.
 * @throws ApiError 404; 409 `several_events` for a producer's id that several owners use. It lists the events.
 */
export async function eventNamed(
  kv: Kv,
  id: string,
  key: KeyRow,
): Promise<{ event: StoredEvent; event_id: GivenId | null }> {
  const sees = (row: StoredRow) => reachesEvent(key, row);
  const wanted = await keysOfIds(kv, [id], scopeOf(key), sees);
  const found = new Map<EventKey, StoredRow>();
  for (let i = 0; i < wanted.length && found.size < MAX_NAMED; i += MAX_NAMED) {
    for (const [at, row] of await readRows(kv, wanted.slice(i, i + MAX_NAMED))) {
      if (sees(row)) found.set(at, row);
    }
    await withoutDeletedTenants(kv, found);
  }
  const given = await givenIdsOf(kv, found);
  // An early event may have gone out under its producer's id.
  const onWire = [...found].find(([at, row]) => (row.id ?? idOfKey(at)) === id);
  const [at] = onWire ?? [...found.keys()];
  if (at === undefined) throw notFound("event");
  if (onWire === undefined && found.size > 1) {
    throw new ApiError(
      "several_events",
      "Cannot tell which event is meant: several owners have an event with this event_id.",
      "Name it by the id that receivers see. The details list the events.",
      { events: Array.from(found, ([at, row]) => showEventRow(at, row, given)) },
    );
  }
  const event = await loadEvent(kv, at);
  if (event === null) throw (await readRows(kv, [at])).has(at) ? damagedRow() : notFound("event");
  return { event, event_id: given.get(at) ?? null };
}
