/** Finds the running instances of a store. An instance removes its heartbeat after its last write. That of a killed one expires. */
import type { Kv, KvEntry } from "../kv.ts";
import { deadAfterOf, type Heartbeat, jobKeys } from "../rows/jobs.ts";

/** The last heartbeat of each running instance. @param now Unix ms */
export async function liveHeartbeats(kv: Kv, now: () => number): Promise<KvEntry<Heartbeat>[]> {
  const rows = await Array.fromAsync(kv.list({ prefix: jobKeys.heartbeats() }));
  return rows.filter(({ value }) => now() - value.at <= deadAfterOf(value));
}

export const countActiveInstances = async (d: { kv: Kv; now(): number }): Promise<number> =>
  (await liveHeartbeats(d.kv, d.now)).length;

/**
 * The heartbeats of instances, expired ones included. An application with `mod.ts` is no instance: it writes a row with
 * the time 0, only to make a service look for its jobs.
 */
export async function instanceHeartbeats(kv: Kv): Promise<KvEntry<Heartbeat>[]> {
  const rows = await Array.fromAsync(kv.list({ prefix: jobKeys.heartbeats() }));
  return rows.filter(({ value }) => value.at !== 0);
}
