/** A pass over many rows whose result all callers share. A large store is read a twentieth of the time at the most. */
import { SECOND_MS } from "../limits.ts";
import type { Timers } from "./ports.ts";
import { inTime } from "./waits.ts";

export interface SharedPassDeps {
  /** Monotonic ms. */
  clock(): number;
  timers: Timers;
  /** See `CpuGuard`. */
  isClockStill?: true | undefined;
}

/** An answer about the service itself that anybody may ask for is made once for all who ask within this time. */
export const SHARED_ANSWER_MS = SECOND_MS / 4;
/** Passes take this part of the time at the most. */
const PART = 1 / 20;
/** Who asks while a long pass is under way gets the last one's result after this time. */
const PATIENCE_MS = 100, LONG_PATIENCE_MS = 2 * SECOND_MS;
/** What a pass reads in a millisecond, where no clock tells. */
const ITEMS_PER_MS = 100;

/**
 * What `read` answers is at most as old as a pass takes, twenty times over. On a small store that is no time.
 * @param itemsOf how many things a pass has read
 * @param awaitedItems after a pass of at most so many things, callers wait longer for the next one
 */
export function sharedPass<T>(
  work: () => Promise<T>,
  d: SharedPassDeps,
  itemsOf: (result: T) => number = () => 0,
  awaitedItems: number = -1,
): { read(): Promise<T> } {
  let last: { result: T } | null = null, pass: Promise<{ result: T }> | null = null, next = -Infinity;
  return {
    async read() {
      if (last !== null && pass === null && d.clock() < next) return last.result;
      pass ??= begin();
      if (last === null) return (await pass).result;
      const patienceMs = itemsOf(last.result) <= awaitedItems ? LONG_PATIENCE_MS : PATIENCE_MS;
      return (await inTime(pass, patienceMs, last, d.timers)).result;
    },
  };

  async function begin(): Promise<{ result: T }> {
    const began = d.clock();
    try {
      last = { result: await work() };
      const unseenMs = d.isClockStill ? Math.floor(itemsOf(last.result) / ITEMS_PER_MS) : 0;
      next = d.clock() + (d.clock() - began + unseenMs) / PART;
      return last;
    } finally {
      pass = null;
    }
  }
}
