/**
 * Many deadlines on ONE timer. It is armed for the earliest. All deadlines lie equally far ahead, so it fires
 * once in many requests. A timer and an AbortController for each POST would cost more than the POST's own
 * code.
 */
import type { TimerId, Timers } from "./ports.ts";

export interface Deadlined {
  /** On the same clock as `Deadlines`. */
  readonly deadline: number;
  expire(): void;
}

/**
 * Once a set's table is in V8's old generation, so are its successors, and each outdated table keeps its items until a
 * full collection. A copy starts young again. The set is copied when its deletions exceed its size by this many.
 */
const DELETIONS_PER_COPY = 64;

export class Deadlines {
  #open = new Set<Deadlined>();
  #deletions = 0;
  #timer: TimerId | null = null;
  #armedFor = Infinity;

  /** @param clock monotonic ms */
  constructor(readonly timers: Timers, readonly clock: () => number) {}

  add(item: Deadlined): void {
    this.#open.add(item);
    if (item.deadline < this.#armedFor) this.#arm(item.deadline);
  }

  /** Removes an item. The timer stays armed: the next request wants it, and firing for nothing is cheap. */
  delete(item: Deadlined): void {
    this.#open.delete(item);
    if (++this.#deletions < this.#open.size + DELETIONS_PER_COPY) return;
    this.#open = new Set(this.#open);
    this.#deletions = 0;
  }

  /** Everything that is still open, for a stop. */
  get open(): Iterable<Deadlined> {
    return [...this.#open];
  }

  close(): void {
    if (this.#timer !== null) this.timers.cancel(this.#timer);
    this.#timer = null;
    this.#armedFor = Infinity;
    this.#open.clear();
  }

  #arm(at: number): void {
    if (this.#timer !== null) this.timers.cancel(this.#timer);
    this.#armedFor = at;
    this.#timer = this.timers.after(Math.max(0, Math.ceil(at - this.clock())), () => this.#fire());
  }

  #fire(): void {
    this.#timer = null;
    this.#armedFor = Infinity;
    const now = this.clock();
    let next = Infinity;
    for (const item of [...this.#open]) {
      if (item.deadline > now) next = Math.min(next, item.deadline);
      else {
        this.#open.delete(item);
        item.expire();
      }
    }
    // An item that expired may have added another one and armed the timer already.
    if (next < this.#armedFor) this.#arm(next);
  }
}
