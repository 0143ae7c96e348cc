/**
 * Paces the costly steps of new connections: few begin in one round of the event loop (L1). So that a healthy receiver does
 * not wait behind thousands that hang (F1), three orders of the same waiters are served in rotation:
 *
 * - round robin over the receivers that responded to their last request
 * - the newest receiver first (LIFO), unless its last request failed. This helps before anything is known of the receivers.
 * - round robin over all receivers, so that none starves
 */
import { Turns } from "../../../lib/runtime/fair/turns.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";

/** What became of the last request to a receiver's host. */
export type HostState = "unknown" | "responding" | "failing";

/** One receiver's burst must not make the rounds long for the others. */
const MAX_STEPS_PER_RECEIVER = 8;

interface Waiter {
  receiver: string;
  /** Null once it was served in one of the orders. */
  begin: (() => void) | null;
}

export class ConnectQueue {
  readonly #responding = new Turns<Waiter>();
  readonly #newest: Waiter[] = [];
  readonly #all = new Turns<Waiter>();
  /** The steps of each receiver in this round. */
  readonly #steps = new Map<string, number>();
  readonly #hasRoom = (receiver: string): boolean =>
    (this.#steps.get(receiver) ?? 0) < MAX_STEPS_PER_RECEIVER;
  readonly #orders = [
    () => this.#responding.next(this.#hasRoom),
    () => this.#newest.pop(),
    () => this.#all.next(this.#hasRoom),
  ];
  /** The number of waiters of each receiver that has any. */
  readonly #waiting = new Map<string, number>();
  #nextOrder = 0;
  #begun = 0;
  #isRoundPlanned = false;

  constructor(readonly timers: Timers, readonly stepsPerRound: number) {}

  /** Resolves when the step may begin. */
  pass(receiver: string, state: HostState): Promise<void> {
    // A timer for each arrival would wake an otherwise idle process twice as often.
    if (this.#begun + 1 >= Math.min(this.stepsPerRound, MAX_STEPS_PER_RECEIVER)) this.#planRound();
    if (this.#begun < this.stepsPerRound && this.#hasRoom(receiver)) {
      this.#count(receiver);
      return Promise.resolve();
    }
    return new Promise((begin) => {
      const waiter: Waiter = { receiver, begin }, earlier = this.#waiting.get(receiver) ?? 0;
      this.#waiting.set(receiver, earlier + 1);
      this.#all.add(receiver, waiter);
      if (state === "responding") this.#responding.add(receiver, waiter);
      if (state !== "failing" && earlier === 0) this.#newest.push(waiter);
    });
  }

  #planRound(): void {
    if (this.#isRoundPlanned) return;
    this.#isRoundPlanned = true;
    this.timers.after(0, () => {
      // After many steps this timer is due at once, and Deno reads few sockets while a timer is due.
      if (this.#begun >= MAX_STEPS_PER_RECEIVER) this.timers.after(0, () => this.#runRound());
      else this.#runRound();
    });
  }

  #runRound(): void {
    this.#isRoundPlanned = false;
    this.#begun = 0;
    this.#steps.clear();
    for (let misses = 0; this.#begun < this.stepsPerRound && misses < this.#orders.length;) {
      misses = this.#serveNext() ? 0 : misses + 1;
    }
    if (this.#begun > 0) this.#planRound();
  }

  #count(receiver: string): void {
    this.#begun++;
    this.#steps.set(receiver, (this.#steps.get(receiver) ?? 0) + 1);
  }

  /** False: the order whose turn it is has nobody to serve. */
  #serveNext(): boolean {
    const take = this.#orders[this.#nextOrder++ % this.#orders.length]!;
    let waiter = take();
    while (waiter?.begin === null) waiter = take();
    if (waiter === undefined) return false;
    const left = this.#waiting.get(waiter.receiver)! - 1;
    if (left === 0) this.#waiting.delete(waiter.receiver);
    else this.#waiting.set(waiter.receiver, left);
    this.#count(waiter.receiver);
    waiter.begin();
    waiter.begin = null;
    return true;
  }
}
