/**
 * Which first attempts of the hot path may be under way. Such an attempt has a claimed Fanout row until it is recorded, and its record checks
 * that row. So where there is no row, no such record is to come (J2, D1).
 */
import type { EventKey } from "../../../../lib/ids.ts";
import type { StoredEvent } from "../../../../lib/store/events/event_store.ts";
import { getAll } from "../../../../lib/store/kv.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import { fanoutJobsSince, type PendingDeps } from "../../../../lib/store/jobs/pending_jobs.ts";

/** Job rows looked through before it is left at "may be". */
const MAX_JOBS = 2_000;

/** Those of the events whose first attempt may be under way: all of them when there are too many rows to tell. */
export async function underWay(
  d: PendingDeps,
  events: readonly StoredEvent[],
): Promise<ReadonlySet<EventKey>> {
  const found = new Set<EventKey>();
  // A platform event says when its cause was, which may be long before its commit; what is pending of it says more.
  const platform = events.filter((event) => event.kind === "platform");
  const pending = await getAll(d.kv, platform.map((event) => eventKeys.platformPending(event.key)));
  platform.forEach((event, i) => pending[i]!.value !== null && found.add(event.key));
  events = events.filter((event) => event.kind !== "platform");
  const asked = new Set(events.map((event) => event.key));
  if (asked.size === 0) return found;
  const since = Math.min(...events.map((event) => event.at));
  // A claim is due after the event it was written with, unless the clock went back under way.
  if (Math.max(...events.map((event) => event.at)) > d.now()) return found.union(asked);
  let left = MAX_JOBS;
  for await (const { value: job } of fanoutJobsSince(d, since)) {
    if (job.kind === "fanout") { for (const key of job.events) if (asked.has(key)) found.add(key); }
    if (--left === 0) return found.union(asked);
  }
  return found;
}
