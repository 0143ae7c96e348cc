/** Reads the counts: which time they cover, a scope's volume, and usage by tenant and day. */
import { type PartnerId, type TenantId, ulidTime } from "../../../../lib/ids.ts";
import { DAY_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { after, type Bound, within } from "../../../../lib/store/key.ts";
import { getAll, getValues, type Kv, type KvEntryMaybe } from "../../../../lib/store/kv.ts";
import { type Listing, listScanned } from "../../../../lib/store/listing.ts";
import { countKeys, type Counts } from "../../../../lib/store/rows/counts.ts";
import type { ScopeName } from "../../../../lib/store/rows/tenants.ts";
import { hourOf, STATS_FLUSH_MS } from "../stats.ts";
import { addCounts, parseDay, sumSlots, type Volume, volumeOf } from "./counts.ts";

export interface Coverage {
  /** As in `RollupRow`. */
  since: number | null;
  /** What was counted after it may still be in memory or in the journal. */
  until: number;
  /** The journal waits although the rollup is due, as after the stop of the instance that wrote it. */
  isOverdue: boolean;
}

export async function readCoverage(kv: Kv, now: number): Promise<Coverage> {
  const [{ value: state }, [oldest]] = await Promise.all([
    kv.get(countKeys.rollup()),
    Array.fromAsync(kv.list({ prefix: countKeys.journals() }, { limit: 1 })),
  ]);
  return {
    since: state?.since ?? null,
    until: Math.min(now, oldest ? ulidTime(oldest.key[1] as string) : now) - STATS_FLUSH_MS,
    isOverdue: oldest !== undefined && (state?.not_before ?? 0) <= now,
  };
}

/** The starts of the UTC hours or days from the one of `from` to the one of `to`. */
export function startsOf(spanMs: number, from: number, to: number): number[] {
  const first = Math.floor(from / spanMs);
  return Array.from({ length: Math.floor(to / spanMs) - first + 1 }, (_, i) => (first + i) * spanMs);
}

export interface ScopeVolume extends Volume {
  /** From the start of the hour in which the range begins. Null: all further types. */
  types: (Volume & { type: string | null })[];
}

/** @param from a minute within the last hour, or a quarter of an hour */
export async function readVolume(kv: Kv, scope: ScopeName, from: number, now: number): Promise<ScopeVolume> {
  const days = startsOf(DAY_MS, from, now),
    total: Counts = [0, 0, 0],
    types = new Map<string | null, Counts>();
  const rows = await getValues(kv, days.map((day) => countKeys.day(scope, day)));
  for (const [i, day] of days.entries()) {
    const counted = parseDay(rows[i]!);
    addCounts(total, sumSlots(counted.minutes, (from - day) / MINUTE_MS));
    for (const [type, hours] of counted.types) {
      types.set(
        type,
        addCounts(types.get(type) ?? [0, 0, 0], sumSlots(hours, (hourOf(from) - day) / MINUTE_MS)),
      );
    }
  }
  return {
    ...volumeOf(total),
    types: Array.from(types, ([type, counts]) => ({ type, ...volumeOf(counts) })),
  };
}

export interface DayUsage extends Volume {
  day: number;
  tenant: TenantId;
  partner: PartnerId | null;
}

/** Whose usage is listed: a tenant with its partner, a partner alone, or with neither the platform. */
export interface UsageOwner {
  tenant: TenantId | null;
  partner: PartnerId | null;
}

/** The days from `since` and before `until`, newest first. A position is `day partner tenant`. */
export function listUsage(kv: Kv, owner: UsageOwner, since: number, until: number): Listing<DayUsage> {
  return listScanned(async function* ({ to }) {
    const [day, ...rest] = to?.split(" ") ?? [];
    const end = rest.reduce<Bound<Counts>>(within, countKeys.usageOn(Number(day ?? until)));
    for await (const { key: [, ...position], value } of usageRows(kv, owner, since, end)) {
      if (value === null) continue;
      const [day, partner, tenant] = position as [number, PartnerId | "", TenantId];
      yield { id: position.join(" "), value: { day, tenant, partner: partner || null, ...volumeOf(value) } };
    }
  });
}

async function* usageRows(
  kv: Kv,
  { tenant, partner }: UsageOwner,
  since: number,
  end: Bound<Counts>,
): AsyncGenerator<KvEntryMaybe<Counts>> {
  const options = { reverse: true, batchSize: 200 }, endDay = end[1] as number;
  if (endDay < since) return;
  const days = startsOf(DAY_MS, since, endDay - 1).reverse();
  if (tenant !== null) {
    return yield* await getAll(
      kv,
      days.map((day) => countKeys.usage(day, partner, tenant)),
    );
  }
  if (partner === null) return yield* kv.list({ start: countKeys.usageOn(since), end }, options);
  for (const day of end.length > 2 ? [endDay, ...days] : days) {
    const start = within(countKeys.usageOn(day), partner);
    yield* kv.list({ start, end: day === endDay ? end : after(start) }, options);
  }
}
