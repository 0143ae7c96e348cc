/**
 * The sweep, every minute: whatever the faster ways missed. Due rows, claims of dead instances, platform events that nobody fanned out, and
 * parked deliveries that may go on or have left their replay window.
 */
import { type EndpointId, type EventKey, ulidTime } from "../../../lib/ids.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import type { FanoutJob } from "../../../lib/store/rows/jobs.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import type { Sandbox } from "../../../lib/runtime/ports.ts";
import type { Directory } from "../endpoints/directory.ts";
import { loadEvent, type StoredEvent } from "../../../lib/store/events/event_store.ts";
import { allParked } from "../../../lib/store/jobs/pending_jobs.ts";
import { heldBy } from "../model/target.ts";
import { hasStaleError, waitsForCode } from "../transform/waiting_for_code.ts";
import { makeDue, type WaitingDeps } from "./make_due.ts";

export interface SweepDeps extends WaitingDeps {
  horizon(): number;
  directory: Directory;
  sandbox: Sandbox;
  windowOf(event: StoredEvent): Promise<number>;
  /** Frees the claims of instances that died. */
  recover(): Promise<void>;
  /** Looks for due rows, unless that was done a moment ago. */
  glance(): void;
  /** Something is parked. Called once in a sweep. */
  sawParked?(): void;
  /** Called for each parked row. */
  progress?(): void;
}

const MAX_PENDING = 100;

export async function sweep(d: SweepDeps): Promise<void> {
  await d.recover();
  await refanPlatformEvents(d);
  let refreshed: Promise<void> | null = null; // there is hardly ever anything parked
  /** By the first row of each endpoint. */
  const isStale = new Map<EndpointId, boolean>();
  const staying = new Set<EndpointId>();
  await makeDue([allParked(d.kv, staying)], d, async ({ endpoint, items }, parked) => {
    d.progress?.();
    if (refreshed === null) d.sawParked?.();
    await (refreshed ??= d.directory.refresh());
    const target = await d.directory.endpoint(endpoint);
    if (target === null || target.row.deleted_at !== null) return items;
    const key = items[0]!.event;
    if (heldBy(target) === null) {
      if (!waitsForCode(parked, target.row)) return items;
      if (!isStale.has(endpoint)) isStale.set(endpoint, await hasStaleError(d, target.row, key));
      if (isStale.get(endpoint)) return items;
    }
    const isRecent = d.horizon() - ulidTime(key) < DAY_MS; // no retention is shorter: nothing to read
    if (!isRecent) {
      const event = await loadEvent(d.kv, key);
      if (event === null || event.body === null || d.horizon() > event.at + await d.windowOf(event)) {
        return items;
      }
    }
    // A held endpoint's later rows have later events. They stay too, unless another tenant's window is shorter.
    const isHeld = heldBy(target) !== null && parked[1] === endpoint;
    if (isHeld && (isRecent || target.row.tenant_id !== null)) staying.add(endpoint);
    return [];
  });
  d.glance();
}

/** Platform events of the last hour that nobody fanned out get a Fanout job; a repeat is absorbed by the deliveries' states. */
async function refanPlatformEvents(d: SweepDeps): Promise<void> {
  const stuck: EventKey[] = [];
  for await (const row of d.kv.list({ prefix: eventKeys.platformPendings() }, { limit: MAX_PENDING })) {
    const key = row.key[1] as EventKey;
    const age = d.now() - ulidTime(key);
    if (age > MINUTE_MS && age < HOUR_MS) stuck.push(key);
    if (d.horizon() - ulidTime(key) >= HOUR_MS) {
      const checks = [{ key: row.key, versionstamp: row.versionstamp }];
      await d.committer.commit({ checks, writes: [{ op: "delete", key: row.key }] });
    }
  }
  if (stuck.length === 0) return;
  const job: FanoutJob = { v: 1, kind: "fanout", events: stuck, repeated: true };
  await d.committer.commit({ checks: [], writes: d.jobs.write(job, d.now()).writes });
  d.poke();
}
