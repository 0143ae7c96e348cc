/**
 * Lets a pass skip the tenants and endpoints that have nothing old. Each has a low watermark, a time before which it
 * has no row, and one read returns a page of these.
 *
 * A watermark never causes a deletion, and it holds whatever the retention period is and whichever release deletes
 * (U1). It is never later than the time of its check. So even a row that is written with an earlier date stays at
 * most one retention period from then.
 */
import { type EndpointId, type EventKey, type TenantId, ulidFloor, ulidTime } from "../../../lib/ids.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import { rowsIn } from "../../../lib/store/events/blocks.ts";
import { eventRowOf } from "../../../lib/store/events/event_row.ts";
import { after, type KvKey, within } from "../../../lib/store/key.ts";
import { getValues, type Kv, type KvEntry, setRow, type Write } from "../../../lib/store/kv.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { retentionKeys, type SubjectKind } from "../../../lib/store/rows/retention.ts";
import { horizonOf, type RangeDeps } from "./range.ts";

export type Subject = { id: TenantId | EndpointId };

/** A row may be committed later than its key says. */
const LATE_ROW_MS = HOUR_MS;
const EVENTS_PER_READ = 100;
/** With more new events than this, a visit to every tenant adds little to what the events have cost. */
export const MAX_NEW_EVENTS: number = 5_000;

export const watermarkWrite = (
  d: RangeDeps,
  kind: SubjectKind,
  subject: KvEntry<Subject>,
  oldest: number,
): Write =>
  setRow(retentionKeys.watermark(kind, subject.value.id), {
    oldest: Math.min(oldest, horizonOf(d) - LATE_ROW_MS),
    version: subject.versionstamp,
  });

/**
 * The watermarks of a page that still hold, by id, and the keys of those whose tenant or endpoint is gone.
 * @param previous the id before the page
 */
export async function readWatermarks(
  d: RangeDeps,
  kind: SubjectKind,
  previous: string | null,
  page: readonly KvEntry<Subject>[],
): Promise<{ times: Map<string, number>; orphans: KvKey[] }> {
  const versions = new Map<string, string>(page.map(({ value, versionstamp }) => [value.id, versionstamp]));
  const family = retentionKeys.watermarks(kind), times = new Map<string, number>(), orphans: KvKey[] = [];
  const range = {
    start: after(within(family, previous ?? "")),
    end: after(within(family, page.at(-1)!.value.id)),
  };
  for await (const { key, value } of d.kv.list(range, { batchSize: 2 * page.length })) {
    const id = key.at(-1) as string;
    if (!versions.has(id)) orphans.push(key);
    // A time beyond the horizon was written while the clock was ahead (K1).
    else if (value.version === versions.get(id) && value.oldest <= horizonOf(d)) times.set(id, value.oldest);
  }
  return { times, orphans };
}

/** Whether one of the store's oldest events lies below its tenant's watermark, as when its writer's clock was behind. */
export async function hasBackdatedEvents(kv: Kv): Promise<boolean> {
  const oldest = [...(await firstEventsByTenant(kv, 0, EVENTS_PER_READ)).times];
  const watermarks = await getValues(
    kv,
    oldest.map(([tenant]) => retentionKeys.watermark("tenants", tenant)),
  );
  return oldest.some(([, at], i) => at < (watermarks[i]?.oldest ?? 0));
}

/** The tenants that have had events since a time, Unix ms. Undefined: there are too many events to tell. */
export async function activeTenants(kv: Kv, since: number): Promise<Set<string> | undefined> {
  const { times, isComplete } = await firstEventsByTenant(kv, since, MAX_NEW_EVENTS);
  return isComplete ? new Set(times.keys()) : undefined;
}

async function firstEventsByTenant(
  kv: Kv,
  since: number,
  limit: number,
): Promise<{ times: Map<TenantId, number>; isComplete: boolean }> {
  const times = new Map<TenantId, number>(), range = { from: ulidFloor(since), maxRead: EVENTS_PER_READ };
  for await (const { position, value } of rowsIn(kv, eventKeys.events(), range)) {
    if (limit-- === 0) return { times, isComplete: false };
    const { tenant } = eventRowOf(position as EventKey, value)!;
    if (tenant !== null && !times.has(tenant)) times.set(tenant, ulidTime(position));
  }
  return { times, isComplete: true };
}
