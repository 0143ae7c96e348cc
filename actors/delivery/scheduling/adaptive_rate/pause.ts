/**
 * The exponential backoff of a receiver that refuses every request. Pure.
 *
 *   50 ms, 100 ms, 200 ms … 4 s, 5 s, 6.3 s, 7.8 s … 15 minutes
 *
 * The pause doubles with each refusal while it is short, and then with every third one. It is then a quarter of the time for
 * which the refusals have lasted, so an event waits at most a quarter longer than the receiver has made it wait (F4).
 */
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";

/** Nobody minds so short a wait. */
export const SHORT_PAUSE_MS = 4 * SECOND_MS;
/** Limiters block for at least this long. Chance seldom makes a run of refusals that lasts as long. */
export const SHORTEST_BLOCK_MS = 10 * SECOND_MS;
const SHORT_FACTOR = 2, LONG_FACTOR = 1.25;
/** A receiver that was away for days is still found soon after its return. */
export const MAX_PAUSE_MS = 15 * MINUTE_MS;

/** @param usualShare of the requests that are refused at any pace. Where most are, a refusal says less, and the pause grows less. */
export function nextPauseMs(ms: number, usualShare: number): number {
  const grownMs = Math.max(Math.min(SHORT_FACTOR * ms, SHORT_PAUSE_MS), LONG_FACTOR * ms);
  return Math.min(grownMs, ms / usualShare, MAX_PAUSE_MS);
}
