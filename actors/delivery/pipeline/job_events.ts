/** Reads the events of a claimed job, with only as many large payloads as there is memory for. */
import type { EventKey, TenantId } from "../../../lib/ids.ts";
import { isLarge, loadEvents, type StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { OpenClaim } from "../model/delivery.ts";
import { missingEvents } from "./record_losses.ts";

/** Whether there is room for a large payload (`MemoryBudget.promiseLarge`). It is the job's until its deliveries are made. */
export type TakeRoom = (whose: string, bytes: number) => boolean;

export interface JobEventsDeps {
  kv: Kv;
  now(): number;
  takeRoom: TakeRoom;
}

/** @returns the events that were read, and the tenants of those that must wait in the store */
export async function loadJobEvents(
  claim: OpenClaim,
  keys: readonly EventKey[],
  d: JobEventsDeps,
): Promise<{ events: Map<EventKey, StoredEvent>; left: Map<EventKey, TenantId> }> {
  const left = new Map<EventKey, TenantId>();
  const events = await loadEvents(d.kv, keys, (row, key) => {
    if (isLarge(row) && !d.takeRoom(row.tenant!, row.bodyBytes)) left.set(key, row.tenant!);
    return !left.has(key);
  });
  claim.missing = await missingEvents(
    left.size === 0 ? keys : keys.filter((key) => !left.has(key)),
    events,
    d,
  );
  return { events, left };
}
