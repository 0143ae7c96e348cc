/** Starts and feeds the thread that ends the process when the process cannot: `watchdog_worker.ts`. */
import inspector from "node:inspector";
import process from "node:process";
import { STOP_KILL_MS } from "../../../lib/limits.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { BEAT_MS, startBeats, type WatchdogMessage } from "../../shared/threads/beats.ts";
import { errorLog } from "../../shared/error_log.ts";
import { startWorker } from "./start_worker.ts";

const WATCHDOG_HEAP_MB = 32;

let stopExtensionMs = 0;

export function extendStop(ms: number): void {
  stopExtensionMs = ms;
}

/** Watches the event loop and the stop from now on. Not under a debugger, whose breakpoints stop the event loop. */
export function startWatchdog(): void {
  if (isDebugged()) return;
  const worker = startWorker(new URL("./watchdog_worker.ts", import.meta.url), { heapMb: WATCHDOG_HEAP_MB });
  const tell = (message: WatchdogMessage): void => worker.postMessage(message);
  worker.on("error", ({ name }: Error) => errorLog.error("watchdog_failed", { error: name })).unref();
  tell({ beats: startBeats(realTimers) });
  // Workers receive no signals. An event loop that is too stuck to pass one on misses its beats.
  for (const signal of ["SIGINT", "SIGTERM"]) {
    process.on(signal, () => tell({ killInMs: STOP_KILL_MS + stopExtensionMs }));
  }
  // SIGUSR1 opens the inspector of a running process.
  const stopIfDebugged = (): void => {
    if (isDebugged()) void worker.terminate();
    else realTimers.after(BEAT_MS, stopIfDebugged).unref();
  };
  stopIfDebugged();
}

const isDebugged = (): boolean => inspector.url() !== undefined;
