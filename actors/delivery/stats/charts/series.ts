/** The figures of a chart: attempts, latency and backlog between given edges. */
import { HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import { consoleKeys, QUARTER_MS } from "../../../../lib/store/rows/console.ts";
import { ALL_ENDPOINTS, type Hour, hourOf, readHoursOfAll } from "../stats.ts";
import { firstOpenDay, readDays, type Source, type SummaryDeps } from "./day_summaries.ts";
import { addSlot, dayOf, emptySlot, type Slot, slotsOf } from "./slots.ts";

export interface Interval extends Slot {
  until: number;
}

/** Up to this length a range is read from the hourly rows alone. */
const MAX_UNSUMMARIZED_MS = 26 * HOUR_MS;

/**
 * One interval between each two edges. Its backlog is the highest sample, and null without any.
 * @param edges ascending whole minutes. Those of a range over 26 hours must be quarters of an hour.
 * @param recent the source's latest hours, if the caller has read them
 */
export async function readSeries(
  d: SummaryDeps,
  source: Source,
  edges: readonly number[],
  now: number,
  recent: readonly Hour[] = [],
): Promise<Interval[]> {
  const from = edges[0]!, until = edges.at(-1)!;
  const hoursFrom = until - from > MAX_UNSUMMARIZED_MS ? firstOpenDay(now) : hourOf(from);
  const hoursUntil = recent[0]?.hour ?? hourOf(Math.min(now, until - 1)) + HOUR_MS;
  const [days, hours] = await Promise.all([
    hoursFrom > from ? readDays(d, source, dayOf(from), now) : [],
    readHoursOfAll(d.kv, source.subjects, hoursFrom, hoursUntil),
  ]);
  const slotMs = edges.every((edge) => edge % QUARTER_MS === 0) ? QUARTER_MS : MINUTE_MS;
  const open = [...hours, ...recent].filter(({ hour }) => hour >= hoursFrom).flatMap((hour) =>
    slotsOf(hour, slotMs)
  );
  const intervals = edges.slice(1).map((end, i): Interval => ({ ...emptySlot(edges[i]!), until: end }));
  for (const slot of [...days, ...open]) {
    if (slot.at >= from && slot.at < until) addSlot(intervals.find((one) => slot.at < one.until)!, slot);
  }
  return intervals;
}

/** A sample has rows only for those with a backlog. So where the service took one, the others had none. */
export async function withKnownZeros(
  d: SummaryDeps,
  intervals: readonly Interval[],
  now: number,
): Promise<Interval[]> {
  const edges = [intervals[0]!.at, ...intervals.map(({ until }) => until)];
  const samples = await readSeries(d, { name: SAMPLED, subjects: [SAMPLED] }, edges, now);
  return intervals.map((one, i) => ({ ...one, backlog: one.backlog ?? samples[i]!.backlog }));
}

/** The subject whose backlog is 0 in each minute with a sample. */
export const SAMPLED = "sampled";

/** The first hour of which the service still has figures. Nothing is known of the time before. Null: there is none. */
export async function firstCountedHour(kv: Kv): Promise<number | null> {
  const family = consoleKeys.hoursOf(ALL_ENDPOINTS);
  for await (const { key } of kv.list({ prefix: family }, { limit: 1 })) return key[2] as number;
  return null;
}
