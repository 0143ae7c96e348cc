/** Finds one event of a tenant by either of its ids (`event_ids.ts`). */
import { type EventKey, type GivenId, idOfKey, type TenantId } from "../../ids.ts";
import type { Kv } from "../kv.ts";
import { isNobody } from "../rows/owners.ts";
import { givenIdsOf, keysOfIds } from "./event_ids.ts";
import type { StoredRow } from "./event_row.ts";
import { loadEvent, readRows, type StoredEvent } from "./event_store.ts";

/**
 * The event that has the id on the wire, else the one that was given it without an owner. Null: there is none, or
 * several owners gave it and none of their events is meant more than another.
 */
export async function findTenantEvent(
  kv: Kv,
  tenant: TenantId,
  id: string,
): Promise<{ event: StoredEvent; given: GivenId | null } | null> {
  const isOwn = (row: StoredRow): boolean => row.tenant === tenant;
  const keys = await keysOfIds(kv, [id], { level: "tenant", tenant }, isOwn);
  const rows = [...await readRows(kv, keys)].filter(([, row]) => isOwn(row));
  const found: [EventKey, StoredRow] | undefined = rows.length === 1
    ? rows[0]
    : rows.find(([key, row]) => (row.id ?? idOfKey(key)) === id) ??
      rows.find(([, { kind, owner }]) => kind === "custom" && isNobody({ kind, tenant, id: owner }));
  if (found === undefined) return null;
  const [event, given] = await Promise.all([loadEvent(kv, found[0]), givenIdsOf(kv, [found])]);
  return event && { event, given: given.get(event.key) ?? null };
}
