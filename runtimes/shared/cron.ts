/** The cron of a process: a timer that fires at the start of each minute, also after a step of the clock. */
import { MINUTE_MS } from "../../lib/limits.ts";
import type { Log } from "../../lib/runtime/log.ts";
import type { Ports } from "../../lib/runtime/ports.ts";
import type { ProcessHost } from "../../service/host.ts";

const EVERY_MINUTE = "* * * * *";

/** A run that is still under way makes the next ones be skipped. One that fails is logged, and the schedule continues. */
export function makeCron({ timers, now }: Pick<Ports, "timers" | "now">, log: Log): ProcessHost["cron"] {
  return (name, schedule, run) => {
    if (schedule !== EVERY_MINUTE) {
      throw new Error(`Cannot schedule ${name} at "${schedule}": only "${EVERY_MINUTE}" is supported.`);
    }
    const waitForNextMinute = (): void => {
      const minute = Math.floor(now() / MINUTE_MS);
      timers.after((minute + 1) * MINUTE_MS - now(), async () => {
        try {
          // A timer may fire a millisecond early by the wall clock. It would then fire again at once.
          if (Math.floor(now() / MINUTE_MS) !== minute) await run();
        } catch (error) {
          log.error("cron_failed", { reason: name, error: (error as Error | null)?.name });
        }
        waitForNextMinute();
      });
    };
    waitForNextMinute();
  };
}
