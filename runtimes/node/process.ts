/** Signals and the end of a Node process. An unhandled error or rejection ends it with code 1, as on Deno. */
import process from "node:process";
import { realTimers } from "../../lib/runtime/ports.ts";
import type { Process } from "../../lib/runtime/process_end.ts";
import { extendStop, startWatchdog } from "./threads/watchdog.ts";
import { endProcess } from "./end_process.ts";

export const nodeProcess: Process = {
  onStopSignal(stop) {
    for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => stop());
  },
  end: endProcess,
  endWithin: (ms, code) => void realTimers.after(ms, () => process.exit(code)).unref(),
  startWatchdog,
  extendStop,
};
