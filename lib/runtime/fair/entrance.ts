/**
 * Few begin in one round of the event loop; the rest wait, and take turns (F1). So between two looks at the sockets there
 * is little to do, and `/health` is answered soon, however much comes at once (L1).
 */
import type { Timers } from "../ports.ts";
import { Turns } from "./turns.ts";

export class Entrance {
  #begun = 0;
  #nextPlanned = false;
  #waiting = new Turns<() => void>();

  /** @param room how many begin in a round */
  constructor(readonly timers: Timers, readonly room: number) {}

  /** Resolves when one may begin. @param whose anything that tells apart who causes the work */
  pass(whose: string): Promise<void> {
    // A timer for each arrival would wake an otherwise idle process twice as often.
    if (this.#begun + 1 >= this.room / 4) this.#planNext();
    if (this.#begun >= this.room) return new Promise((begin) => this.#waiting.add(whose, begin));
    this.#begun++;
    return Promise.resolve();
  }

  #planNext(): void {
    if (this.#nextPlanned) return;
    this.#nextPlanned = true;
    this.timers.after(0, () => this.#next());
  }

  #next(): void {
    this.#nextPlanned = false;
    this.#begun = 0;
    while (this.#begun < this.room && this.#waiting.size > 0) {
      this.#begun++;
      this.#waiting.next()!();
    }
    if (this.#begun > 0) this.#planNext();
  }
}
