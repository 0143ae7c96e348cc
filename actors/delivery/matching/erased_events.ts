/**
 * What was erased is not sent any more, however far an erasure has come. Two rows say so:
 *
 *   ["ev_deleted", "mailbox", "ten_1", "idn_1"]   true    all events of the owner, from the moment its deletion is accepted
 *   ["ev", "01K6…E"]                              bytes   the event's own row, without its payload
 *
 * The commit that deletes an owner or ends an erasure also writes the directory's revision. So a delivery that waits in memory is looked up
 * only after something has changed: in the instance that erased it at once, in another one within 50 ms. An application's event is
 * looked up only if it is no newer than the newest one that was erased:
 *
 *   ["ev_erased"]                                 "01K6…E"
 */
import type { EventKey, Ids } from "../../../lib/ids.ts";
import { VISIBILITY_MS } from "../../../lib/limits.ts";
import type { Unit } from "../../../lib/store/commit/committer.ts";
import { eventRowOf } from "../../../lib/store/events/event_row.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { getAll, type Kv, setRow } from "../../../lib/store/kv.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import type { OwnerRef } from "../../../lib/store/rows/owners.ts";
import type { Tx } from "../../outbox/owner.ts";
import type { Delivery } from "../model/delivery.ts";
import type { Target } from "../model/target.ts";
import { isExternal } from "../../../lib/events/match.ts";

/** Part of the command that deletes an owner. */
export function deleteEvents(tx: Tx, owner = tx.owner): void {
  tx.set(eventKeys.eventsDeleted(owner), true);
  eventsAreErased(tx);
}

/** Part of the command that goes on with the erasure of an owner: an earlier release may have deleted it without this row. */
export async function keepDeleted(tx: Tx, owner: OwnerRef): Promise<void> {
  if (await tx.get(eventKeys.eventsDeleted(owner)) === null) deleteEvents(tx, owner);
}

/** Part of the command that ends an erasure of single events. */
export const eventsAreErased = (tx: Tx): void => tx.set(endpointKeys.endpointsRevision(), tx.ids.ulid());

/** Part of the command that ends the erasure of an owner. What was read before it is sent within its claim, or not at all. */
export const ownerIsErased = (tx: Tx, owner: OwnerRef): void =>
  tx.set(eventKeys.eventsDeleted(owner), true, VISIBILITY_MS);

/** Part of the commit that erases one event of an application. */
export async function announceErasure(d: { kv: Kv; ids: Ids }, event: EventKey): Promise<Unit> {
  const { value, versionstamp } = await d.kv.get(eventKeys.newestErased());
  const writes = [setRow(endpointKeys.endpointsRevision(), d.ids.ulid())];
  if (value !== null && value >= event) return { checks: [], writes };
  const key = eventKeys.newestErased();
  return { checks: [{ key, versionstamp }], writes: [...writes, setRow(key, event)] };
}

/** `ev_erased` as it was after a target was read. "" stands for no row. */
const newestErased = new WeakMap<Target, string>();

/** False if the row is already known, and rules it out. */
const mayBeAnnounced = ({ kind, key }: StoredEvent, target: Target): boolean =>
  isExternal({ kind }) && key <= (newestErased.get(target) ?? key);

const mayBeErased = ({ kind }: StoredEvent): boolean => kind === "mailbox";

const deletionOf = ({ tenant, owner }: StoredEvent) =>
  eventKeys.eventsDeleted({ kind: "mailbox", tenant, id: owner } as OwnerRef);

/** Those of the events whose owner is deleted. */
export async function ofDeletedOwners(kv: Kv, events: Iterable<StoredEvent>): Promise<Set<EventKey>> {
  const byOwner = Map.groupBy(Iterator.from(events).filter(mayBeErased), ({ owner }) => owner);
  const rows = await getAll(kv, Array.from(byOwner.values(), ([event]) => deletionOf(event!)));
  return new Set(
    [...byOwner.values()].flatMap((of, i) => rows[i]!.value === null ? [] : of.map((e) => e.key)),
  );
}

/** Takes the payload off deliveries that were just read, if their event's owner is deleted. */
export async function leaveOutDeleted(kv: Kv, deliveries: readonly Delivery[]): Promise<void> {
  const deleted = await ofDeletedOwners(kv, deliveries.flatMap(({ event }) => event ?? []));
  for (const delivery of deliveries) if (deleted.has(delivery.item.event)) delivery.event = null;
}

/** Whether the event of a delivery may have been erased since it was read. @param target as it is now */
export const isOutdated = ({ event, generation }: Delivery, target: Target): boolean =>
  generation !== target.generation && event !== null &&
  (mayBeErased(event) || mayBeAnnounced(event, target));

/** Looks it up. */
export async function isErased(delivery: Delivery, target: Target, kv: Kv): Promise<boolean> {
  const event = delivery.event!;
  if (!mayBeErased(event) && !newestErased.has(target)) {
    newestErased.set(target, (await kv.get(eventKeys.newestErased())).value ?? "");
    if (!mayBeAnnounced(event, target)) return false;
  }
  const [stored, deletion] = await kv.getMany([eventKeys.event(event.key), deletionOf(event)]);
  if (deletion!.value !== null || (eventRowOf(event.key, stored!.value)?.erased ?? true)) return true;
  delivery.generation = target.generation;
  return false;
}
