/** The sandbox's thread. It answers each order. A fault ends the thread, and the next order gets a new one. */
import { parentPort, workerData } from "node:worker_threads";
import type { CodeOrder } from "../../../lib/runtime/ports.ts";
import { openEngine } from "../../../lib/runtime/sandbox/engine.ts";
import { CODE_IN_THREAD } from "../../../lib/runtime/sandbox/limits.ts";
import { processorTime } from "../../shared/cpu_guard.ts";
import { JobClock } from "./job_clock.ts";

const clock = new JobClock(workerData);

/** Sets no timeout: `SupervisedWorker` reads the clock, and terminates this thread. */
function runWithin<T>(_ms: number, work: () => T): T {
  clock.begin(processorTime());
  try {
    return work();
  } finally {
    clock.end();
  }
}

const engine = openEngine(CODE_IN_THREAD, { processorTime, runWithin });
parentPort!.on("message", async (order: CodeOrder) => parentPort!.postMessage(await (await engine)(order)));
