/** Time that moves when a test says so: one clock for all isolates of a world, and timers in order. */
import { setImmediate } from "node:timers";
import type { TimerId, Timers } from "../../lib/runtime/ports.ts";

export const START = Date.UTC(2026, 9, 1);

interface Due {
  id: number;
  at: number;
  run(): void;
  group: object;
}

export class ManualTime {
  now = START;
  /** Timers that wait for the next round of the event loop. */
  rounds = 0;
  #next = 1;
  /** Earliest first. Timers of one instant are in the order in which they were set. */
  readonly #due: Due[] = [];
  readonly #frozen = new Set<object>();

  /** The timers of one isolate: dropped together when it crashes. */
  group(): { timers: Timers; drop(): void; freeze(): () => void; pending(): number } {
    const group = {};
    const mine = () => this.#due.filter((due) => due.group === group);
    const timers: Timers = {
      after: (ms, run) => {
        const id = this.#next++, at = this.now + Math.max(0, ms);
        this.#due.splice(this.#due.findLastIndex((due) => due.at <= at) + 1, 0, { id, at, run, group });
        // A round of the event loop takes no time.
        if (ms === 0) {
          this.rounds++;
          setImmediate(() => {
            this.rounds--;
            if (this.#remove(id)) run();
          });
        }
        return id as unknown as TimerId;
      },
      cancel: (id) => void this.#remove(id as unknown as number),
    };
    return {
      timers,
      drop: () => mine().forEach((due) => this.#remove(due.id)),
      freeze: () => (this.#frozen.add(group), () => void this.#frozen.delete(group)),
      pending: () => mine().length,
    };
  }

  /** Runs the earliest timer due by `end`, at its time; false when there is none. */
  step(end: number): boolean {
    const first = this.#due.find((due) => due.at <= end && !this.#frozen.has(due.group));
    if (first === undefined) return false;
    this.#remove(first.id);
    this.now = Math.max(this.now, first.at);
    first.run();
    return true;
  }

  /** Leaps to `end` as a suspended machine does: what is due by then runs once, late. */
  jump(end: number): void {
    this.now = Math.max(this.now, end);
    const late = this.#due.filter((due) => due.at <= end);
    for (const due of late) if (this.#remove(due.id)) due.run();
  }

  /** Returns whether the timer was still waiting. */
  #remove(id: number): boolean {
    const index = this.#due.findIndex((due) => due.id === id);
    if (index >= 0) this.#due.splice(index, 1);
    return index >= 0;
  }
}

/** A small seeded generator (mulberry32), uniform in [0, 1). */
export function seeded(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let x = Math.imul(state ^ (state >>> 15), state | 1);
    x ^= x + Math.imul(x ^ (x >>> 7), x | 61);
    return ((x ^ (x >>> 14)) >>> 0) / 2 ** 32;
  };
}
