/** Measures the work of a check, chooses its share of the read budget, and interrupts it at a stop. */
import type { Run } from "../../../lib/runtime/background/task.ts";

/** Ends a check at a stop. Nothing is lost, because its cursor has not moved. */
export class CheckInterrupted extends Error {}

/** The share of time that background checks may take on average beside deliveries, and without any. */
const BUSY_SHARE = 0.01, IDLE_SHARE = 0.1;
/** Beside deliveries, so much work of a run is spread thinly. It is limited, because Deno Deploy ends a sweep within a minute. */
const SPREAD_MS = 400, SPREAD_SHARE = 0.02;
/** The share of all other work. A later start of the next run restores the average. */
const BURST_SHARE = 0.5;

export class Pace {
  /** The time worked so far, without pauses, and in the background divided by the share that it may take. */
  spentMs = 0;
  #busyMs = 0;

  /** @param isBusy whether this instance has deliveries in progress. Absent: a caller waits, and the check only yields. */
  constructor(readonly run: Pick<Run, "checkpoint" | "sleep" | "pace">, readonly isBusy?: () => boolean) {}

  /** Ends a step that has read so many rows. @throws CheckInterrupted */
  async step(rows: number): Promise<void> {
    const isBusy = this.isBusy?.();
    if (isBusy === undefined) this.spentMs += await this.run.pace(rows, 1);
    else {
      const ms = await this.run.pace(rows, isBusy && this.#busyMs < SPREAD_MS ? SPREAD_SHARE : BURST_SHARE);
      this.spentMs += ms / (isBusy ? BUSY_SHARE : IDLE_SHARE);
      if (isBusy) this.#busyMs += ms;
    }
    if (this.run.checkpoint()) throw new CheckInterrupted();
  }
}
