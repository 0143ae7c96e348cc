/**
 * Figures in slots of equal length, the raw material of a chart. Hourly rows give minutes, and daily summaries quarters
 * of an hour, which every time zone's days consist of. Pure.
 */
import { addHistogram } from "../../../../lib/histogram.ts";
import { DAY_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { QUARTER_MS, type SlotFigures } from "../../../../lib/store/rows/console.ts";
import { type Hour, LATENCY_SLOT_MINUTES } from "../stats.ts";

export interface Slot extends SlotFigures {
  /** Its start, Unix ms. */
  at: number;
}

export const emptySlot = (at: number): Slot => ({ at, succeeded: 0, failed: 0, latency: [], backlog: null });

/** Adds a later or earlier slot of the same endpoints: counts add up, and the backlog is the highest. */
export function addSlot(into: SlotFigures, from: SlotFigures): void {
  into.succeeded += from.succeeded;
  into.failed += from.failed;
  addHistogram(into.latency, from.latency);
  if (from.backlog !== null) into.backlog = Math.max(into.backlog ?? 0, from.backlog);
}

/**
 * An hour's minutes or quarters. Latency is in the first of its five minutes. What an earlier release counted by the
 * hour alone is in the first quarter, and in no minute.
 */
export function slotsOf(hour: Hour, slotMs: typeof MINUTE_MS | typeof QUARTER_MS): Slot[] {
  const minutesEach = slotMs / MINUTE_MS;
  const slots = Array.from({ length: 60 / minutesEach }, (_, i) => emptySlot(hour.hour + i * slotMs));
  const rest = { succeeded: hour.succeeded, failed: hour.failed, latency: [...hour.latency], backlog: null };
  for (let minute = 0; minute < 60; minute++) {
    const figures: SlotFigures = {
      succeeded: hour.minutes?.[2 * minute] ?? 0,
      failed: hour.minutes?.[2 * minute + 1] ?? 0,
      latency: minute % LATENCY_SLOT_MINUTES === 0 && hour.latencies?.[minute / LATENCY_SLOT_MINUTES] || [],
      backlog: hour.backlog?.[minute] ?? null,
    };
    addSlot(slots[Math.floor(minute / minutesEach)]!, figures);
    rest.succeeded -= figures.succeeded;
    rest.failed -= figures.failed;
    figures.latency.forEach((count, bucket) => rest.latency[bucket]! -= count);
  }
  if (slotMs === QUARTER_MS) addSlot(slots[0]!, rest);
  return slots;
}

export const isEmpty = ({ succeeded, failed, backlog }: SlotFigures): boolean =>
  succeeded + failed === 0 && backlog === null;

/** The start of the UTC day that a time lies in. */
export const dayOf = (time: number): number => Math.floor(time / DAY_MS) * DAY_MS;
