/** Finds the time up to which a copy has the data of its store. */
import { type Id, PREFIX, ulidFloor, ulidTime } from "../../ids.ts";
import type { Kv, KvEntry, KvListSelector } from "../kv.ts";
import { controlKeys } from "../rows/control.ts";
import { eventKeys } from "../rows/events.ts";
import { instanceHeartbeats } from "../versions/live_instances.ts";

/** Of the instances that were delivering, Unix ms. Null: there were none. */
export async function lastHeartbeatOf(kv: Kv): Promise<number | null> {
  const times = (await instanceHeartbeats(kv)).flatMap(({ value }) => value.deliveries_off ? [] : value.at);
  return times.length === 0 ? null : Math.max(...times);
}

const newestOf = async <T>(kv: Kv, selector: KvListSelector<T>): Promise<KvEntry<T> | undefined> =>
  (await Array.fromAsync(kv.list(selector, { reverse: true, limit: 1 })))[0];

/** The time of the newest audit entry, or of the newest up to `until`. Unix ms. */
export async function lastEntryOf(kv: Kv, until: number | null = null): Promise<number | null> {
  const scope = { level: "platform" } as const, prefix = controlKeys.auditOf(scope);
  const end = until === null
    ? null
    : controlKeys.audit(scope, `${PREFIX.audit}_${ulidFloor(until + 1)}` as Id<"audit">);
  return (await newestOf(kv, end === null ? { prefix } : { prefix, end }))?.value.at ?? null;
}

/** The time of the newest heartbeat, event or audit entry, Unix ms. Null: the store has none of them. */
export async function lastActivityOf(kv: Kv): Promise<number | null> {
  const [heartbeat, event, entry] = await Promise.all([
    lastHeartbeatOf(kv),
    newestOf(kv, { prefix: eventKeys.events() }),
    lastEntryOf(kv),
  ]);
  return Math.max(heartbeat ?? 0, event ? ulidTime(event.key[1] as string) : 0, entry ?? 0) || null;
}
