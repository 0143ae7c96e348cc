/**
 * The longest stall of the event loop while something runs: how long this thread had the processor between two
 * ticks of a timer beside it. On a busy machine an idle process stalls as well. That time is not counted.
 */
import { processorTime, realClock, realTimers } from "../../lib/runtime/ports.ts";
import { pause } from "./within.ts";

/** More than this is a fault (L1). */
export const MAX_STALL_MS = 100;
/** A stall that has its reason in the work comes again each time. One that other processes caused does not. */
const TRIES = 3;
/** A shared machine has slow spells. Tries that follow each other at once would all fall into the same one. */
const BETWEEN_TRIES_MS = 3_000;

/** @returns ms, to the next 10: of the best run, when the first one stalls for more than `allowedMs` */
export async function longestStall(run: () => Promise<unknown>, allowedMs = MAX_STALL_MS): Promise<number> {
  let best = await stallOf(run);
  for (let i = 1; i < TRIES && best > allowedMs; i++) {
    await pause(BETWEEN_TRIES_MS);
    best = Math.min(best, await stallOf(run));
  }
  return best;
}

async function stallOf(run: () => Promise<unknown>): Promise<number> {
  let at = realClock(), used = processorTime(), longest = 0, on = true;
  const tick = (): void => {
    const stall = Math.min(realClock() - at, processorTime() - used);
    longest = Math.max(longest, stall);
    [at, used] = [realClock(), processorTime()];
    if (on) realTimers.after(1, tick);
  };
  tick();
  await run();
  on = false;
  tick();
  return longest;
}
