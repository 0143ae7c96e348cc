/**
 * Signals, the cron and the end of a Deno process.
 *
 * `Deno.exit` is the way, but not while OpenTelemetry exports metrics. Then it blocks this thread until the
 * exporter is done, and the exporter may be waiting for this thread to tell the metrics of the runtime. Both would
 * wait for ever. So then whoever holds the event loop lets go, and the loop runs empty. If it does not, `Deno.exit` is called after
 * all. If that hangs, a thread of its own kills the process.
 *
 * That way has a gap: a signal that comes after the loop has run empty finds no listener any more, and the exit
 * code is the signal's. Ctrl-C may come twice, once from the terminal and once from `deno task`.
 */
import { SECOND_MS } from "../../lib/limits.ts";
import { realNow, realTimers } from "../../lib/runtime/ports.ts";
import type { Process } from "../../lib/runtime/process_end.ts";
import { exporting } from "../../lib/runtime/spans.ts";
import { extendStop, killIn, startWatchdog, stopWatchdog } from "./threads/watchdog.ts";
import { makeCron } from "../shared/cron.ts";
import { errorLog } from "../shared/error_log.ts";
import type { ProcessHost } from "../../service/host.ts";

/** How long the loop may take to run empty once everything is closed. */
const EMPTY_WITHIN_MS = SECOND_MS;
/** How long `Deno.exit` may take to export what is left. */
const EXIT_WITHIN_MS = 2 * SECOND_MS;

/** Aborted when the process ends, for what holds the loop until it is told: the schedule of `Deno.cron`. */
const ended = new AbortController();

/** Not `Deno.cron`: after the clock was a year ahead, that waits a year for its next run. */
export const cron: ProcessHost["cron"] = makeCron({
  now: realNow,
  timers: {
    ...realTimers,
    after(ms, run) {
      const timer = realTimers.after(ms, () => ended.signal.aborted || run());
      Deno.unrefTimer(timer);
      return timer;
    },
  },
}, errorLog);

export function platformCron(name: string, schedule: string, run: () => Promise<void>): void {
  Deno.cron(name, schedule, { signal: ended.signal }, run);
}

/** Ends the process with `code`, as soon as nothing holds its loop where metrics are exported, and soon in any case. */
export function endProcess(code: number): void {
  if (!exporting()) Deno.exit(code);
  Deno.exitCode = code;
  ended.abort();
  stopWatchdog();
  endWithin(EMPTY_WITHIN_MS, code);
}

function endWithin(ms: number, code: number): void {
  Deno.unrefTimer(realTimers.after(ms, () => {
    killIn(EXIT_WITHIN_MS);
    Deno.exit(code);
  }));
}

export const denoProcess: Process = {
  onStopSignal(stop) {
    for (const signal of ["SIGINT", "SIGTERM"] as const) Deno.addSignalListener(signal, stop);
  },
  end: endProcess,
  endWithin,
  startWatchdog,
  extendStop,
};
