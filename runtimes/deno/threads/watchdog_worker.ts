/**
 * The thread that ends a process which cannot end itself. It has no permissions, and needs none to kill its own process.
 *
 * It kills the process when
 * - the event loop has stood still for `STUCK_MS`;
 * - SIGTERM or SIGINT came `STOP_KILL_MS` ago, and any extension is over. A stuck event loop does not hear them, this thread does;
 * - it was told to, and the time is over.
 *
 * It imports little, for it takes memory from every process. So it has the clock and timers from the platform itself.
 */
import { STOP_KILL_MS } from "../../../lib/limits.ts";
import { makeLog } from "../../../lib/runtime/log.ts";
import {
  type StopExtension,
  STUCK_MS,
  watchBeats,
  type WatchdogMessage,
} from "../../shared/threads/beats.ts";

const log = makeLog("error", Date.now, console.error);
let stopExtensionMs = 0;

globalThis.addEventListener("message", (event) => {
  const message: WatchdogMessage | StopExtension = (event as MessageEvent).data;
  if ("killInMs" in message) return killLater(message.killInMs);
  if ("stopExtensionMs" in message) return void (stopExtensionMs = message.stopExtensionMs);
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    Deno.addSignalListener(signal, () => killLater(STOP_KILL_MS + stopExtensionMs));
  }
  watchBeats(message.beats, (ms, run) => setTimeout(run, ms), () => kill("event_loop_stuck", STUCK_MS));
});

const killLater = (ms: number): void => void setTimeout(kill, ms, "end_overdue", ms);

function kill(why: string, ms: number): void {
  log.error(why, { ms });
  Deno.kill(Deno.pid, "SIGKILL");
  // The first process of a container cannot be killed from inside. V8 ends it when an array grows too large.
  const crash: number[] = [];
  for (;;) {
    crash.length = crash.length * 2 + 1_000;
    crash.fill(0);
  }
}
