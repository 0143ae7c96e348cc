/** The ranges of a chart, and where its bars begin on the viewer's clock. Pure. */
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { instantOf, type Zone } from "../time/zone.ts";

export interface ChartRange {
  label: string;
  /** What one bar is. */
  unit: string;
  stepMs: number;
  bars: number;
  /** The axis names each so many ms of the wall clock. */
  tickMs: number;
}

export const RANGES = {
  hour: { label: "Last hour", unit: "minute", stepMs: MINUTE_MS, bars: 60, tickMs: 10 * MINUTE_MS },
  day: { label: "Last 24 hours", unit: "hour", stepMs: HOUR_MS, bars: 24, tickMs: 4 * HOUR_MS },
  week: { label: "Last 7 days", unit: "6 hours", stepMs: 6 * HOUR_MS, bars: 28, tickMs: DAY_MS },
  month: { label: "Last 30 days", unit: "day", stepMs: DAY_MS, bars: 30, tickMs: 5 * DAY_MS },
} as const satisfies Record<string, ChartRange>;
export type RangeName = keyof typeof RANGES;

export const rangeNamed = (name: string | null, usual: RangeName): RangeName =>
  name !== null && Object.hasOwn(RANGES, name) ? name as RangeName : usual;

/**
 * The edges of the bars, ascending. The last bar has `now`. Minutes and hours are of equal length, and longer bars
 * follow the wall clock: a day may have 23 or 25 hours.
 */
export function edgesOf({ stepMs, bars }: ChartRange, now: number, zone: Zone): number[] {
  const offset = zone.offsetAt(now), last = Math.floor((now + offset) / stepMs) * stepMs;
  const edges = Array.from({ length: bars + 1 }, (_, i) => {
    const wall = last + (i + 1 - bars) * stepMs;
    return stepMs <= HOUR_MS ? wall - offset : instantOf(wall, zone);
  });
  if (stepMs !== HOUR_MS) return edges;
  // The totals beside the chart are of whole UTC hours. In a half-hour zone a shorter first bar makes both agree.
  const start = (Math.floor(now / HOUR_MS) + 1 - bars) * HOUR_MS;
  return [start, ...edges.filter((edge) => edge > start)];
}
