/** Side work and the sandbox on `node:worker_threads`. */
import { CODE_IN_THREAD } from "../../../lib/runtime/sandbox/limits.ts";
import { ranTooLong } from "../../../lib/runtime/sandbox/sandbox.ts";
import type { Threads } from "../../../service/host.ts";
import { SupervisedWorker } from "./supervised_worker.ts";

/** The JavaScript heap of each thread. The sandbox's WebAssembly memory is not part of it. */
const SIDE_WORK_HEAP_MB = 1_024, SANDBOX_HEAP_MB = 128;

/** @param module a worker that calls `serveSideWork` */
export const sideWorkIn = (module: URL): Threads["sideWork"] => (listener) =>
  new SupervisedWorker({
    module,
    heapMb: SIDE_WORK_HEAP_MB,
    deadline: ({ ms }) => ({ clockMs: ms, processorMs: ms }),
    late: () => ({ kind: "late" }),
  }, listener);

export const sandboxIn = (module: URL): Threads["sandbox"] => (listener) =>
  new SupervisedWorker({
    module,
    heapMb: SANDBOX_HEAP_MB,
    deadline: () => CODE_IN_THREAD,
    late: (tookMs) => ({ result: ranTooLong(CODE_IN_THREAD), tookMs }),
  }, listener);

export const threads: Threads = {
  sideWork: sideWorkIn(new URL("./side_worker.ts", import.meta.url)),
  sandbox: sandboxIn(new URL("./sandbox_worker.ts", import.meta.url)),
};
