/** The arithmetic of a scope's daily counts, and of the lists of top tenants. Pure. */
import type { TenantId } from "../../../../lib/ids.ts";
import { HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import {
  type Counts,
  type CountSlots,
  type DayCounts,
  MAX_TOP_TENANTS,
  type TopList,
} from "../../../../lib/store/rows/counts.ts";

/** With names of the greatest length, a day with so many types still fits into one value. */
export const MAX_TYPES_PER_DAY = 60;

export const parseDay = (text: string | null): DayCounts =>
  text === null ? { minutes: {}, types: [] } : JSON.parse(text);

export const parseTop = (text: string | null): TopList => JSON.parse(text ?? "[]");

export function addCounts(into: Counts, from: Readonly<Counts>): Counts {
  into[0] += from[0];
  into[1] += from[1];
  into[2] += from[2];
  return into;
}

/** V8 keeps the elements of an object that has had so high an index in a hash table. */
const SPARSE_INDEX = 2 ** 30;

/** In a plain `{}`, V8 would allocate an array of up to 12 KB for a single minute. */
export function emptySlots(): CountSlots {
  const slots: CountSlots = { [SPARSE_INDEX]: [0, 0, 0] };
  delete slots[SPARSE_INDEX];
  return slots;
}

export function addToSlot(slots: CountSlots, minute: number, counts: Counts): void {
  addCounts(slots[minute] ??= [0, 0, 0], counts);
}

/** The sum of the slots that begin between two minutes of the day. */
export function sumSlots(slots: CountSlots, from: number = 0, until: number = Infinity): Counts {
  const sum: Counts = [0, 0, 0];
  for (const minute in slots) if (+minute >= from && +minute < until) addCounts(sum, slots[minute]!);
  return sum;
}

/** @param elapsedMs since the day began. Minutes that have left the last hour are merged into quarters. */
export function addToDay(
  day: DayCounts,
  byType: ReadonlyMap<string, CountSlots>,
  elapsedMs: number,
): void {
  const minutes = emptySlots(), firstKept = (elapsedMs - HOUR_MS) / MINUTE_MS - 1;
  for (const slots of [day.minutes, ...byType.values()]) {
    for (const at in slots) addToSlot(minutes, +at < firstKept ? +at - +at % 15 : +at, slots[at]!);
  }
  day.minutes = minutes;
  for (const [type, slots] of byType) {
    let entry = day.types.find(([name]) => name === type || name === null);
    if (entry === undefined) {
      day.types.push(entry = [day.types.length < MAX_TYPES_PER_DAY ? type : null, emptySlots()]);
    }
    for (const at in slots) addToSlot(entry[1], +at - +at % 60, slots[at]!);
  }
}

/** No tenant that the list leaves out has more events than this. */
export const floorOf = (list: TopList): number => list[MAX_TOP_TENANTS - 1]?.[1] ?? 0;

/** Enters a tenant's new total. Totals only grow, so the list stays exact. @returns whether it has changed */
export function rank(list: TopList, tenant: TenantId, events: number): boolean {
  if (events <= floorOf(list)) return false;
  const old = list.findIndex(([id]) => id === tenant);
  if (old >= 0) list.splice(old, 1);
  list.splice(list.findLastIndex(([, others]) => others >= events) + 1, 0, [tenant, events]);
  list.splice(MAX_TOP_TENANTS);
  return true;
}

export interface Volume {
  events: number;
  deliveries: number;
  delivered: number;
}

/** A delivery may arrive without having been counted: after a crash, or by a resend after a change of subscriptions. */
export const volumeOf = ([events, deliveries, delivered]: Counts): Volume => ({
  events,
  deliveries: Math.max(deliveries, delivered),
  delivered,
});
