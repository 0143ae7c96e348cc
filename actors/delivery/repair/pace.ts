/** Measures the work of a check, and interrupts the check between two steps. */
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

export class Pace {
  /** The time worked so far, without pauses, and with each step multiplied by its weight. */
  spentMs = 0;
  #sliceMs = 0;
  #measuredAt: number;

  constructor(
    readonly d: PaceDeps,
    readonly run: Pick<Run, "checkpoint" | "sleep">,
    readonly weight: () => number = () => 1,
  ) {
    this.#measuredAt = d.clock();
  }

  /** Ends a step that has read so many rows. @throws CheckInterrupted */
  async step(rows: number): Promise<void> {
    const now = this.d.clock(), ms = this.d.isClockStill ? rows * ESTIMATED_ROW_MS : now - this.#measuredAt;
    this.#measuredAt = now;
    this.spentMs += ms * this.weight();
    this.#sliceMs += ms;
    if (this.#sliceMs >= SLICE_MS) await this.pause(1);
    if (this.run.checkpoint()) throw new CheckInterrupted();
  }

  async pause(ms: number): Promise<void> {
    await this.run.sleep(ms);
    this.#measuredAt = this.d.clock();
    this.#sliceMs = 0;
  }
}
