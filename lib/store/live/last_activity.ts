/** Finds the time up to which a copy has the data of its store. */
import { ulidTime } from "../../ids.ts";
import type { Prefix } from "../key.ts";
import type { Kv } from "../kv.ts";
import { controlKeys } from "../rows/control.ts";
import { eventKeys } from "../rows/events.ts";
import { instanceHeartbeats } from "../versions/live_instances.ts";

/** Of the instances that were delivering, Unix ms. Null: there were none. */
export async function lastHeartbeatOf(kv: Kv): Promise<number | null> {
  const times = (await instanceHeartbeats(kv)).flatMap(({ value }) => value.deliveries_off ? [] : value.at);
  return times.length === 0 ? null : Math.max(...times);
}

/** The time of the newest heartbeat, event or audit entry, Unix ms. Null: the store has none of them. */
export async function lastActivityOf(kv: Kv): Promise<number | null> {
  const newest = async <T>(prefix: Prefix<T>) =>
    (await Array.fromAsync(kv.list({ prefix }, { reverse: true, limit: 1 })))[0];
  const [heartbeat, event, entry] = await Promise.all([
    lastHeartbeatOf(kv),
    newest(eventKeys.events()),
    newest(controlKeys.auditOf({ level: "platform" })),
  ]);
  return Math.max(heartbeat ?? 0, event ? ulidTime(event.key[1] as string) : 0, entry?.value.at ?? 0) || null;
}
