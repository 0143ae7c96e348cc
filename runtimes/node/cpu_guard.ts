/**
 * The `CpuGuard` for the event loop, on the timeout of `node:vm`. Threads do not use it: they are terminated.
 *
 * Node's timeout cannot hit the caller, as Deno's can. Node joins the timer's thread and cancels a pending termination
 * before `runInThisContext` returns (`EvalMachine` in its `node_contextify.cc`). So a process that is paused at a
 * deadline continues. That thread is also the cost of a call, which is why budgets watch only work above `QUICK_MS`.
 */
import vm from "node:vm";
import { type CpuGuard, LATE } from "../../lib/runtime/cpu_guard.ts";
import { isTimeout, processorTime } from "../shared/cpu_guard.ts";

const WORK = "pylota.timed_work";
const script = new vm.Script(`globalThis[Symbol.for("${WORK}")]()`);
const globals = globalThis as Record<symbol, unknown>;

function runWithin<T>(ms: number, work: () => T): T {
  let done = null as { value: T } | null;
  globals[Symbol.for(WORK)] = () => void (done = { value: work() });
  try {
    // `displayErrors` would put a line of source code in front of the stack of what `work` throws.
    script.runInThisContext({ timeout: Math.ceil(ms), displayErrors: false });
  } catch (error) {
    if (!isTimeout(error)) throw error;
  } finally {
    globals[Symbol.for(WORK)] = null;
  }
  if (done === null) throw LATE;
  return done.value; // also if the timeout came after the work had finished
}

export const cpuGuard: CpuGuard = { processorTime, runWithin };
