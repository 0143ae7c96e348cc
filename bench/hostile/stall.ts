/**
 * The longest stall of the event loop while something runs: how long this thread had the processor between two
 * ticks of a timer beside it. On a busy machine an idle process stalls as well. That time is not counted.
 */
import { realClock, realTimers } from "../../lib/runtime/ports.ts";
import { processorTime } from "../../runtimes/shared/cpu_guard.ts";

/** @returns ms, to the next 10 */
export async function stallOf(run: () => Promise<unknown>): Promise<number> {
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
