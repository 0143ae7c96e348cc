/**
 * A thread that does one job after the other. Who waits is served stranger by stranger.
 *
 * - idle, without a worker: the first job starts one.
 * - working: it has one job. Its answer starts the next.
 * - After a job that was ended, or that broke the worker, the next job gets a new worker.
 */
import { ApiError, type ApiErrorCode } from "../../errors.ts";
import { SECOND_MS, SIDE_WORK_MS } from "../../limits.ts";
import { Turns } from "../fair/turns.ts";
import { pauseProof } from "../pause_proof_timers.ts";
import type { TimerId, Timers } from "../ports.ts";
import type { SideJob } from "./side_work.ts";
import type { StartThread, Thread } from "./thread.ts";

/** Who waits longer for that thread is told to come again. */
const SIDE_WORK_WAIT_MS = 15 * SECOND_MS;
/** The host ends a late job. If no answer comes so much later, as on a busy machine, the job counts as late too. */
const GIVE_UP_MS = 5 * SECOND_MS;

export interface SideOrder {
  job: string;
  input: unknown;
  /** The deadline of the job itself. */
  ms: number;
}

export type SideAnswer =
  | { kind: "began" }
  | { kind: "done"; value: unknown }
  | {
    kind: "refused";
    code: ApiErrorCode;
    message: string;
    fix: string;
    details: Record<string, unknown> | undefined;
  }
  /** It ran past its deadline and was ended. */
  | { kind: "late" }
  /** A fault of ours. `error` is its class: its message may quote the input (P1). */
  | { kind: "broken"; error: string };

/** A thread that has not begun its job by then is replaced. */
const THREAD_START_MS = 60 * SECOND_MS;

interface Waiting {
  order: SideOrder;
  resolve(value: unknown): void;
  reject(error: unknown): void;
  timer: TimerId;
}

export class SideThread {
  /** By stranger. */
  #waiting = new Turns<Waiting>();
  #current: Waiting | null = null;
  #worker: Thread<SideOrder> | null = null;
  readonly #timers: Timers;

  /** @param start the host's. @param jobMs the deadline of a job */
  constructor(
    readonly start: StartThread<SideOrder, SideAnswer>,
    timers: Timers,
    readonly jobMs = SIDE_WORK_MS,
  ) {
    this.#timers = pauseProof(timers);
  }

  run<In, Out>(job: SideJob<In, Out>, input: In, stranger: string): Promise<Out> {
    const { promise, resolve, reject } = Promise.withResolvers<unknown>();
    const waiting: Waiting = {
      order: { job: job.name, input, ms: this.jobMs },
      resolve,
      reject,
      timer: this.#timers.after(SIDE_WORK_WAIT_MS, () => {
        this.#waiting.remove(stranger, waiting);
        reject(busy());
      }),
    };
    this.#waiting.add(stranger, waiting);
    if (this.#current === null) this.#next();
    return promise as Promise<Out>;
  }

  close(): void {
    this.#worker?.terminate();
    this.#worker = null;
    this.#settle((job) => job.reject(busy()));
  }

  #next(): void {
    const next = this.#waiting.next();
    if (next === undefined) return;
    this.#timers.cancel(next.timer);
    this.#current = next;
    next.timer = this.#timers.after(THREAD_START_MS, () => this.#broke());
    try {
      this.#worker ??= this.start({
        message: (answer) => this.#answered(answer),
        failed: () => this.#broke(),
      });
      this.#worker.post(next.order);
    } catch (error) {
      this.#drop();
      this.#settle((job) => job.reject(error));
    }
  }

  #answered(answer: SideAnswer): void {
    // A new worker needs a while to load, so the job's deadline starts here.
    if (answer.kind === "began") {
      if (this.#current !== null) {
        this.#timers.cancel(this.#current.timer);
        this.#current.timer = this.#timers.after(
          this.jobMs + GIVE_UP_MS,
          () => this.#answered({ kind: "late" }),
        );
      }
      return;
    }
    if (answer.kind === "late") this.#drop(); // what was ended in the middle leaves nothing to rely on
    this.#settle((job) => answer.kind === "done" ? job.resolve(answer.value) : job.reject(errorOf(answer)));
  }

  #broke(): void {
    this.#drop();
    this.#settle((job) => job.reject(busy()));
  }

  #drop(): void {
    this.#worker?.terminate();
    this.#worker = null;
  }

  #settle(settle: (job: Waiting) => void): void {
    const job = this.#current;
    this.#current = null;
    if (job === null) return;
    this.#timers.cancel(job.timer);
    settle(job);
    this.#next();
  }
}

function errorOf(answer: Exclude<SideAnswer, { kind: "began" | "done" }>): Error {
  if (answer.kind === "refused") {
    return new ApiError(answer.code, answer.message, answer.fix, answer.details);
  }
  if (answer.kind === "broken") return new Error(`a job in the side thread threw ${answer.error}`);
  return new ApiError(
    "invalid_request",
    "Cannot accept the request: it takes too long to read.",
    "Send a smaller request, or a simpler one.",
  );
}

const busy = () =>
  new ApiError(
    "unavailable",
    "Cannot read the request now: others are being read.",
    "Send it again in a few seconds.",
  );
