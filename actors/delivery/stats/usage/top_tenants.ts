/**
 * The tenants with the most events in a range, by the threshold algorithm. The lists of the range's hours or days give
 * each tenant an upper bound. The rows of the tenants with the highest bounds then give their exact counts.
 */
import type { TenantId } from "../../../../lib/ids.ts";
import { DAY_MS, HOUR_MS } from "../../../../lib/limits.ts";
import { getValues, type Kv } from "../../../../lib/store/kv.ts";
import { countKeys } from "../../../../lib/store/rows/counts.ts";
import type { ScopeName } from "../../../../lib/store/rows/tenants.ts";
import { floorOf, parseTop, type Volume } from "./counts.ts";
import { readVolume, startsOf } from "./read.ts";

/** The first round usually decides. The second one reads as much as one PostgreSQL statement takes. */
const MAX_ROWS = 500, MAX_CANDIDATES = 200;

export interface TopTenants {
  tenants: (Volume & { tenant: TenantId })[];
  /** False: a tenant that is left out may have more events than the last one. The counts are always exact. */
  isExact: boolean;
}

export async function readTopTenants(
  kv: Kv,
  scope: ScopeName,
  { from, now, count }: { from: number; now: number; count: number },
): Promise<TopTenants> {
  const spanMs = now - from > DAY_MS ? DAY_MS : HOUR_MS;
  const rows = await getValues(kv, startsOf(spanMs, from, now).map((at) => countKeys.top(scope, spanMs, at)));
  const aboveFloors = new Map<TenantId, number>();
  let floors = 0;
  for (const list of rows.map(parseTop)) {
    floors += floorOf(list);
    for (const [id, events] of list) aboveFloors.set(id, (aboveFloors.get(id) ?? 0) + events - floorOf(list));
  }
  const candidates = [...aboveFloors].sort(([, a], [, b]) => b - a);
  let tenants: TopTenants["tenants"] = [];
  for (const size of [count, Math.min(MAX_CANDIDATES, MAX_ROWS / startsOf(DAY_MS, from, now).length)]) {
    const read = await Promise.all(
      candidates.splice(0, size).map(async ([tenant]) => ({
        tenant,
        ...await readVolume(kv, tenant, from, now),
      })),
    );
    tenants = [...tenants, ...read].filter(({ events }) => events > 0).sort((a, b) => b.events - a.events)
      .slice(0, count);
    if ((tenants[count - 1]?.events ?? 0) >= floors + (candidates[0]?.[1] ?? 0)) {
      return { tenants, isExact: true };
    }
  }
  return { tenants, isExact: false };
}
