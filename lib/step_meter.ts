/**
 * What a piece of work costs where no clock can tell (`STILL_CLOCK`). Work that gets a meter will not be ended from
 * outside, so it must bound itself. Work whose size does not tell its cost reports its steps here.
 */
import { ROUND_MS } from "./limits.ts";

/** Steps of a schema or a filter that count as a millisecond where the clock stands still (`STILL_CLOCK`). */
export const STEPS_PER_MS = 10_000;
/** Real input takes a fraction of the worst case, and an estimate that is too high wastes rounds of the event loop. */
const SHARE_OF_WORST = 0.5;

export class StepMeter {
  /** Null: the work has reported none. */
  #steps: number | null = null;

  /** @param worstMs how long the work takes at the worst, as far as its size tells */
  constructor(readonly worstMs: number) {}

  count(steps: number): void {
    this.#steps = (this.#steps ?? 0) + steps;
  }

  /** What the reported steps come to. Only this may refuse a request, or make it rest. */
  get countedMs(): number {
    return (this.#steps ?? 0) / STEPS_PER_MS;
  }

  /** Stands in for the work's duration. Without steps it is an estimate, which ends a round but causes no rest. */
  get ms(): number {
    return this.#steps === null ? Math.min(this.worstMs * SHARE_OF_WORST, ROUND_MS) : this.countedMs;
  }
}

/** Synchronous work. It gets a meter only where the clock stands still. */
export type Work<T> = (meter?: StepMeter) => T;
