/** A receiver's workers behind one FIFO queue. As in most servers, they also process requests whose client has left. */
export class WorkerPool {
  /** When each worker finishes the last request that was assigned to it. */
  readonly #freeAt: number[];
  #assignedMs = 0;

  constructor(workers: number) {
    this.#freeAt = Array(workers).fill(0);
  }

  /** Queues a request. @returns the ms until its response */
  enqueue(now: number, workMs: number): number {
    const earliest = Math.min(...this.#freeAt), doneAt = Math.max(now, earliest) + workMs;
    this.#freeAt[this.#freeAt.indexOf(earliest)] = doneAt;
    this.#assignedMs += workMs;
    return doneAt - now;
  }

  /** The time that all workers together have worked so far. */
  busyMs(now: number): number {
    return this.#freeAt.reduce((busy, freeAt) => busy - Math.max(0, freeAt - now), this.#assignedMs);
  }
}
