/**
 * A worker that runs one job at a time, and is terminated when a job overruns (L1). The deadline is in the worker's
 * CPU time, so neither a paused process nor a busy machine can make a harmless job late (D4).
 *
 * - stopped: no worker. The next order starts one.
 * - idle: a worker, and no timer.
 * - supervising: from an order until a message finds the `JobClock` idle, a timer checks the job's CPU time.
 */
import type { Worker } from "node:worker_threads";
import { realTimers, type TimerId } from "../../../lib/runtime/ports.ts";
import type { CodeTime } from "../../../lib/runtime/sandbox/limits.ts";
import type { Thread, ThreadListener } from "../../../lib/runtime/workers/thread.ts";
import { JobClock } from "./job_clock.ts";
import { startWorker } from "./start_worker.ts";

/** The shortest time between two checks of a job. */
const RECHECK_MS = 10;

export interface WorkerKind<Order, Answer> {
  module: URL;
  heapMb: number;
  /** A job is late when `clockMs` have passed and it has used `processorMs` of CPU time. */
  deadline(order: Order): CodeTime;
  /** The answer in place of that of a terminated job. */
  late(cpuMs: number): Answer;
}

interface Running {
  worker: Worker;
  clock: JobClock;
}

export class SupervisedWorker<Order, Answer> implements Thread<Order> {
  #running: Running | null = null;
  #timer: TimerId | null = null;

  constructor(readonly kind: WorkerKind<Order, Answer>, readonly listener: ThreadListener<Answer>) {}

  post(order: Order): void {
    try {
      this.#running ??= this.#start();
    } catch {
      // Out of threads or file descriptors. The caller expects to hear of it after `post` has returned.
      this.#timer = realTimers.after(0, () => this.listener.failed());
      return;
    }
    this.#running.worker.postMessage(order);
    const { clockMs, processorMs } = this.kind.deadline(order);
    this.#checkIn(clockMs, this.#running, processorMs);
  }

  terminate(): void {
    this.#stopChecking();
    void this.#running?.worker.terminate();
    this.#running = null;
  }

  #start(): Running {
    const clock = new JobClock(), { module, heapMb } = this.kind;
    const worker = startWorker(module, { heapMb, workerData: clock.memory });
    // A terminated worker's last events must not be taken for those of its successor.
    const isCurrent = (): boolean => this.#running?.worker === worker;
    const fail = (): void => {
      if (!isCurrent()) return;
      this.terminate();
      this.listener.failed();
    };
    worker.on("error", fail).on("messageerror", fail).on("exit", fail).on("message", (answer: Answer) => {
      if (!isCurrent()) return;
      if (clock.beganAtMs === null) this.#stopChecking();
      this.listener.message(answer);
    });
    return { worker, clock };
  }

  #checkIn(ms: number, running: Running, limitMs: number): void {
    this.#stopChecking();
    const timer = this.#timer = realTimers.after(ms, async () => {
      const usedMs = await cpuTimeOfJob(running);
      if (this.#timer !== timer) return; // it has answered meanwhile
      if (usedMs < limitMs) return this.#checkIn(Math.max(RECHECK_MS, limitMs - usedMs), running, limitMs);
      this.terminate();
      this.listener.message(this.kind.late(usedMs));
    });
  }

  #stopChecking(): void {
    if (this.#timer !== null) realTimers.cancel(this.#timer);
    this.#timer = null;
  }
}

/** Deno's types lack this method. It interrupts the worker, so it also resolves during a loop. */
interface Measurable {
  cpuUsage(): Promise<{ user: number; system: number }>;
}

/** In ms. 0 if no job is running: the worker is still loading, has finished, or has exited. */
async function cpuTimeOfJob({ worker, clock }: Running): Promise<number> {
  if (clock.beganAtMs === null) return 0;
  const usage = await (worker as Worker & Measurable).cpuUsage().catch(() => null),
    beganAtMs = clock.beganAtMs;
  return usage === null || beganAtMs === null ? 0 : (usage.user + usage.system) / 1_000 - beganAtMs;
}
