/** Starts and feeds the thread that ends the process when the process cannot: `watchdog_worker.ts`. */
import inspector from "node:inspector";
import { BEAT_MS } from "../../../lib/limits.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";

/** What the thread is told: a counter that grows as long as the event loop goes round, or to kill the process after so many ms. */
export type WatchdogMessage = { beats: Int32Array } | { killInMs: number };

let thread: Worker | null = null;

/** Watches over the event loop and over signals from now on. Not under a debugger, which makes the event loop stand still. */
export function startWatchdog(): void {
  if (debugged()) return;
  const beats = new Int32Array(new SharedArrayBuffer(4));
  tell({ beats });
  const beat = () => {
    Atomics.add(beats, 0, 1);
    Deno.unrefTimer(realTimers.after(BEAT_MS, beat));
  };
  beat();
}

/** Ends the process after `ms`, whatever it does then. */
export function killIn(ms: number): void {
  tell({ killInMs: ms });
}

/** Lets the event loop run empty: the thread would hold it. */
export function stopWatchdog(): void {
  thread?.terminate();
  thread = null;
}

function tell(message: WatchdogMessage): void {
  thread ??= start();
  thread.postMessage(message);
}

function start(): Worker {
  const options = { type: "module", deno: { permissions: "none" } } as const;
  const worker = new Worker(new URL("./watchdog_worker.ts", import.meta.url), options);
  worker.onerror = (event) => event.preventDefault(); // Deno has said it. The process goes on without a watchdog
  return worker;
}

/** Who may not ask is not debugged: a debugger wants `--allow-sys=inspector` or `--allow-all`. */
function debugged(): boolean {
  const asking = { name: "sys", kind: "inspector" } as unknown as Deno.SysPermissionDescriptor;
  return Deno.permissions.querySync(asking).state === "granted" && inspector.url() !== undefined;
}
