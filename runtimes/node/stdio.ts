/**
 * Standard output for the log, and the flush of what commands print.
 *
 * `process.stdout` writes to files and terminals on the event loop, and to a pipe too if it is in blocking mode. So the
 * log is written by `fs.write` in the thread pool.
 */
import { write } from "node:fs";
import process from "node:process";
import { promisify } from "node:util";
import type { LogOutputDeps } from "../../lib/runtime/log_output.ts";
import { realTimers } from "../../lib/runtime/ports.ts";
import { pause } from "../../lib/runtime/waits.ts";

/** The backoff while a pipe is full. */
const FIRST_RETRY_MS = 1, LAST_RETRY_MS = 100;

const writeTo = promisify(write);

export const stdout: LogOutputDeps["to"] = {
  async write(bytes) {
    for (let retryMs = FIRST_RETRY_MS;; retryMs = Math.min(2 * retryMs, LAST_RETRY_MS)) {
      unblockPipe();
      try {
        return (await writeTo(1, bytes)).bytesWritten;
      } catch (error) {
        if ((error as { code?: unknown }).code !== "EAGAIN") throw error;
      }
      await pause(retryMs, realTimers);
    }
  },
};

/**
 * `process.exit` waits for the thread pool, so a write that blocks on an unread pipe would keep the process from ending.
 * The mode is set before each write, because every process that shares the pipe can change it. Node has no public call for it.
 */
function unblockPipe(): void {
  if (process.stdout.isTTY || process.platform === "win32") return;
  (process.stdout as { _handle?: { setBlocking?(blocking: boolean): void } })._handle?.setBlocking?.(false);
}

/** Node throws when a reader has closed the pipe, as `head` does. This calls `onClosed` for standard output instead. */
export function handleClosedPipes(onClosed: () => void): void {
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE") throw error;
    onClosed();
  });
  process.stderr.on("error", () => {}); // there is nowhere to report it
}

/** Resolves when what `console` has queued for a slow pipe is written, or its reader is gone. Null: nothing is queued. */
export function flushConsole(): Promise<unknown> | null {
  const queued = [process.stdout, process.stderr].filter((stream) => stream.writableLength > 0);
  if (queued.length === 0) return null;
  return Promise.all(queued.map((stream) =>
    new Promise((resolve) => {
      stream.on("error", resolve);
      stream.write("", resolve);
    })
  ));
}
