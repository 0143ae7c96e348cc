/** Ends a Node process without losing its output. */
import process from "node:process";
import { flushConsole } from "./stdio.ts";

/** Returns null when nothing is pending. */
type Flush = () => Promise<unknown> | null;

let flushTelemetry: Flush = () => null;

/** Telemetry registers itself, so that a command without it loads none of its code. */
export function setTelemetryFlush(flush: Flush): void {
  flushTelemetry = flush;
}

/**
 * Ends the process with `code`: at once, or when telemetry is exported and a slow pipe has taken what was printed.
 * `process.exit` alone would drop both. A pipe is given as long as it needs, unless `endWithin` has set a deadline.
 */
export function endProcess(code: number): void {
  process.exitCode = code;
  const pending = flushTelemetry() ?? flushConsole();
  if (pending === null) process.exit(code);
  void pending.then(flushConsole).finally(() => process.exit(code));
}
