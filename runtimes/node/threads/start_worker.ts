/** Starts a worker thread with as few rights as Node allows. */
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";

export interface WorkerOptions {
  /** The limit of its JavaScript heap. A worker that exceeds it fails, and the process continues. */
  heapMb: number;
  workerData?: unknown;
}

/**
 * The worker has no environment, and may read only the folder of its own code. It cannot use the network, write
 * files, or start processes, workers or addons.
 */
export function startWorker(module: URL, { heapMb, workerData }: WorkerOptions): Worker {
  return new Worker(module, {
    workerData,
    env: {},
    // `--interactive` starts no REPL in a worker. Without it Node also lets the worker read the "entry script", which
    // is the empty path there: the whole working directory, with the store and `.env`.
    execArgv: ["--permission", `--allow-fs-read=${fileURLToPath(new URL(".", module))}`, "--interactive"],
    resourceLimits: { maxOldGenerationSizeMb: heapMb },
    // Not forwarded to the process's own: what a library prints may quote its input (P1).
    stdout: true,
    stderr: true,
  });
}
