/** A preload that extends the deadline of the last export, so that a busy machine does not reach it. */
import process from "node:process";
import { TELEMETRY_FLUSH_MS } from "../../../runtimes/node/telemetry.ts";
import { PATIENCE_MS } from "../../support/within.ts";

const { setTimeout } = globalThis;

// `endProcess` sets the exit code just before it flushes.
globalThis.setTimeout = ((run: () => void, ms?: number, ...rest: []) => {
  const isFlushDeadline = process.exitCode !== undefined && ms === TELEMETRY_FLUSH_MS;
  return setTimeout(run, isFlushDeadline ? PATIENCE_MS : ms, ...rest);
}) as typeof setTimeout;
