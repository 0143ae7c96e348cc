/**
 * Supervisor of a thread that holds one SQLite connection.
 *
 * If the thread dies, a new one gets every call that had no response. A commit among them is not applied twice
 * (W1, `thread/writer.ts`). The thread keeps the process alive only while a call is pending.
 */
import { Worker } from "node:worker_threads";
import { BadResource, StoreError } from "../../../lib/store/faults/store_fault.ts";
import { type Call, type Calls, type FromThread, IN_MEMORY, type ThreadData } from "./protocol.ts";

/** A thread holds one message at a time, so a small heap is enough, and keeps the process small. */
const RESOURCE_LIMITS = { maxYoungGenerationSizeMb: 2, maxOldGenerationSizeMb: 64 };
/** After so many deaths without a response between them, the pending calls fail. The next call tries again. */
const MAX_DEATHS = 3;
/** Closing the last connection merges the log into the file. The event loop waits this long for that, at most. */
const CLOSE_WAIT_MS = 1_000;

interface Pending {
  call: Call;
  resolve(result: unknown): void;
  reject(error: unknown): void;
}

export class StoreThread {
  readonly #data: Omit<ThreadData, "listening">;
  #worker: Worker | null = null;
  /** Oldest first, which is the order of the responses. */
  readonly #pending: Pending[] = [];
  #lastId = 0;
  #deaths = 0;
  #closed = false;
  /** Set when a database in memory has died with its thread. */
  #lost: StoreError | null = null;
  #onMessages: ((messages: Uint8Array[]) => void) | null = null;

  constructor(data: Omit<ThreadData, "closed" | "listening">) {
    this.#data = { ...data, closed: new Int32Array(new SharedArrayBuffer(4)) };
    this.#start();
  }

  /** @throws TypeError in SQLite's words, as Deno KV does; StoreError `broken` if a thread's death leaves the result unknown. */
  call<Kind extends keyof Calls>(
    kind: Kind,
    request: Calls[Kind]["request"],
  ): Promise<Calls[Kind]["result"]> {
    return new Promise((resolve, reject) => {
      if (this.#closed) throw new BadResource();
      if (this.#lost !== null) throw this.#lost;
      const worker = this.#worker ?? this.#start();
      const call = { kind, id: ++this.#lastId, request, resent: false } as Call;
      worker.postMessage(call);
      if (this.#pending.push({ call, resolve, reject } as Pending) === 1) worker.ref();
    });
  }

  /** Receives the queue's messages from now on, also from later threads. */
  async listen(onMessages: (messages: Uint8Array[]) => void): Promise<void> {
    this.#onMessages = onMessages;
    await this.call("listen", null);
  }

  /** Pending calls still get their responses. Without any, the file is closed when this returns. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    if (this.#pending.length === 0) this.#stop();
  }

  #stop(): void {
    if (this.#worker === null) return;
    this.#worker.postMessage({ kind: "close" });
    this.#worker = null;
    Atomics.wait(this.#data.closed, 0, 0, CLOSE_WAIT_MS);
  }

  #start(): Worker {
    const worker = new Worker(new URL("./thread/sqlite_worker.ts", import.meta.url), {
      name: this.#data.readOnly ? "store reader" : "store writer",
      workerData: { ...this.#data, listening: this.#onMessages !== null },
      resourceLimits: RESOURCE_LIMITS,
      // What the process preloads, such as a tracing agent, has no work to do here.
      execArgv: [],
      env: {},
    });
    let cause: unknown;
    worker.on("message", (message: FromThread) => this.#receive(worker, message));
    worker.on("error", (error) => cause = error);
    // Node delivers all that a thread posted before it reports the exit.
    worker.on("exit", () => void (this.#worker === worker && this.#restart(cause)));
    worker.unref();
    return this.#worker = worker;
  }

  #receive(worker: Worker, message: FromThread): void {
    if ("messages" in message) return this.#closed ? undefined : this.#onMessages?.(message.messages);
    const { resolve, reject } = this.#pending.shift()!;
    this.#deaths = 0;
    if ("error" in message) {
      const cause = new TypeError(message.error);
      reject(message.resultUnknown ? new StoreError("broken", { cause }) : cause);
    } else resolve(message.result);
    if (this.#pending.length > 0) return;
    worker.unref();
    if (this.#closed) this.#stop();
  }

  #restart(cause: unknown): void {
    this.#worker = null;
    if (this.#data.path === IN_MEMORY) this.#lost = new StoreError("broken", { cause });
    if (this.#lost !== null || ++this.#deaths >= MAX_DEATHS) {
      this.#deaths = 0;
      for (const { reject } of this.#pending.splice(0)) reject(new StoreError("broken", { cause }));
      return;
    }
    const worker = this.#start();
    for (const { call } of this.#pending) worker.postMessage({ ...call, resent: true });
    if (this.#pending.length > 0) worker.ref();
  }
}
