/**
 * Threads as Web Workers without permissions. No import leads to their files, so the task `compile` names each.
 */
import type { StartThread } from "../../../lib/runtime/workers/thread.ts";
import type { Threads } from "../../../service/host.ts";

/** @param module the worker's file */
export function workerOf<Order, Answer>(module: URL): StartThread<Order, Answer> {
  return (listener) => {
    const worker = new Worker(module, { type: "module", deno: { permissions: "none" } });
    worker.onmessage = ({ data }: MessageEvent<Answer>) => listener.message(data);
    worker.onerror = (event) => {
      event.preventDefault(); // else it would end this process, too
      listener.failed();
    };
    return { post: (order) => worker.postMessage(order), terminate: () => worker.terminate() };
  };
}

export const threads: Threads = {
  sideWork: workerOf(new URL("./side_worker.ts", import.meta.url)),
  sandbox: workerOf(new URL("./sandbox_worker.ts", import.meta.url)),
};
