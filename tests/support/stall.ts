/**
 * The longest stall of the event loop while something runs: how long this thread had the processor between two
 * ticks of a timer beside it. On a busy machine an idle process stalls as well. That time is not counted.
 */
import { realClock, realTimers } from "../../lib/runtime/ports.ts";
import { processorTime } from "../../runtimes/shared/cpu_guard.ts";
import { bestOf } from "./best_of.ts";

/** More than this is a fault (L1). */
export const MAX_STALL_MS = 100;

/** @returns ms, to the next 10: of the best run, when the first one stalls for more than `allowedMs` */
export const longestStall = (run: () => Promise<unknown>, allowedMs = MAX_STALL_MS): Promise<number> =>
  bestOf(() => stallOf(run), allowedMs);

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
