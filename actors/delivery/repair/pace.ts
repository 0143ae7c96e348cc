/** Measures the work of a check or of retention, rests between its steps, and interrupts it at a stop. */
import type { Run } from "../../../lib/runtime/background/task.ts";

export interface PaceDeps {
  /** Monotonic ms. */
  clock(): number;
  /** The clock stands still while code runs, as on Workers. Work is then estimated from the rows that were read. */
  isClockStill?: boolean | undefined;
}

/** Ends a check at a stop. Nothing is lost, because its cursor has not moved. */
export class CheckInterrupted extends Error {}

const ESTIMATED_ROW_MS = 0.05;
/** The check yields to the event loop after this much work (L1). */
const SLICE_MS = 10;
/** The share of time that a background check may take beside deliveries, and without any. */
const BUSY_SHARE = 0.01, IDLE_SHARE = 0.1;
/** Beside deliveries, slices lie this far apart. The total is limited, because Deno Deploy ends a sweep within a minute. */
const BUSY_PAUSE_MS = 500, MAX_BUSY_PAUSES = 40;
/** A longer slice waited for a store that was away. */
const MAX_REST_MS = 10_000;

export class Pace {
  /** The time worked so far, without pauses, and in the background divided by the share that it may take. */
  spentMs = 0;
  #sliceMs = 0;
  #busyPauses = 0;
  #measuredAt: number;

  /**
   * @param isBusy whether this instance has deliveries in progress. Null: the pace does not depend on them.
   * @param restFactor the rest after a slice is so many times as long as the slice
   */
  constructor(
    readonly d: PaceDeps,
    readonly run: Pick<Run, "checkpoint" | "sleep">,
    readonly isBusy: (() => boolean) | null = null,
    readonly restFactor: number = 0,
  ) {
    this.#measuredAt = d.clock();
  }

  /** Ends a step that has read so many rows. @throws CheckInterrupted */
  async step(rows: number): Promise<void> {
    const now = this.d.clock(), ms = this.d.isClockStill ? rows * ESTIMATED_ROW_MS : now - this.#measuredAt;
    this.#measuredAt = now;
    const isBusy = this.isBusy?.();
    this.spentMs += isBusy === undefined ? ms : ms / (isBusy ? BUSY_SHARE : IDLE_SHARE);
    this.#sliceMs += ms;
    if (this.#sliceMs >= SLICE_MS) {
      const restMs = Math.min(Math.max(1, this.restFactor * this.#sliceMs), MAX_REST_MS);
      await this.pause(isBusy && this.#busyPauses++ < MAX_BUSY_PAUSES ? BUSY_PAUSE_MS : restMs);
    }
    if (this.run.checkpoint()) throw new CheckInterrupted();
  }

  async pause(ms: number): Promise<void> {
    await this.run.sleep(Math.ceil(ms));
    this.#measuredAt = this.d.clock();
    this.#sliceMs = 0;
  }
}
