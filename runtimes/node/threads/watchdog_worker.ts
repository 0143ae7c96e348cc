/**
 * The thread that kills a process whose event loop has been stuck for `STUCK_MS`, or whose stop is overdue. It imports
 * little, because every process pays for its memory.
 */
import { write } from "node:fs";
import process from "node:process";
import { setFlagsFromString } from "node:v8";
import { runInThisContext } from "node:vm";
import { parentPort } from "node:worker_threads";
import { makeLog } from "../../../lib/runtime/log.ts";
import { STUCK_MS, watchBeats, type WatchdogMessage } from "../../shared/threads/beats.ts";

/** How long standard error may take to accept the last line. */
const LAST_LINE_MS = 250;

/** Each line is the last. A worker's `console` writes through the main thread, which may be stuck. */
const lastWords = makeLog("error", Date.now, (line) => {
  write(2, `${line}\n`, kill);
  setTimeout(kill, LAST_LINE_MS);
});

parentPort!.on("message", (message: WatchdogMessage) => {
  if ("beats" in message) {
    watchBeats(
      message.beats,
      (ms, run) => setTimeout(run, ms),
      () => lastWords.error("event_loop_stuck", { ms: STUCK_MS }),
    );
  } else setTimeout(() => lastWords.error("end_overdue", { ms: message.killInMs }), message.killInMs);
});

function kill(): void {
  process.kill(process.pid, "SIGKILL");
  // PID 1 of a container cannot be killed from inside, and a worker has no `process.abort`. V8's own abort ends it.
  setFlagsFromString("--allow-natives-syntax");
  runInThisContext('%AbortJS("ended by the watchdog")');
}
