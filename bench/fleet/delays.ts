/** Statistics of the delay from an event's request to its first attempt. An event that never arrived is infinitely late. */
import { spread } from "../payload.ts";

export interface SentEvent {
  tenant: number;
  sentAtMs: number;
  /** `Infinity` until the host has received the event. */
  delayMs: number;
  /** The service responded with 429 or 503. */
  refused: boolean;
}

export type Delays = Record<"samples" | "missing" | "p50Ms" | "p99Ms" | "maxMs", number>;

export function delaysOf(events: readonly SentEvent[]): Delays {
  const delays = events.map(({ delayMs }) => delayMs), { count, p50, p99, max } = spread(delays);
  const missing = delays.filter((ms) => ms === Infinity).length;
  return { samples: count, missing, p50Ms: p50, p99Ms: p99, maxMs: max };
}

export const percentWithin = (events: readonly SentEvent[], limitMs: number): number =>
  100 * events.filter(({ delayMs }) => delayMs <= limitMs).length / events.length;

/** Counts the events that are already known to be later than `limitMs`, while others are still on their way. */
export const countLate = (events: readonly SentEvent[], limitMs: number, nowMs: number): number =>
  events.filter(({ sentAtMs, delayMs }) => Math.min(delayMs, nowMs - sentAtMs) > limitMs).length;

/** Events a second, from the first request to the last arrival. It is 0 if an event is missing. */
export function rateOf(events: readonly SentEvent[]): number {
  const lastMs = Math.max(...events.map(({ sentAtMs, delayMs }) => sentAtMs + delayMs));
  return 1_000 * events.length / (lastMs - events[0]!.sentAtMs);
}
