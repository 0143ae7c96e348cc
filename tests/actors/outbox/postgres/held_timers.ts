/** Real timers, of which the long ones never fire. What happens all the same has waited for none of those. */
import { realTimers, type TimerId, type Timers } from "../../../../lib/runtime/ports.ts";

export class HeldTimers implements Timers {
  readonly #held = new Map<TimerId, number>();

  /** @param fromMs a timer of at least this length is held */
  constructor(readonly fromMs: number) {}

  /** The lengths of the held timers that nobody has cancelled. */
  get pending(): number[] {
    return [...this.#held.values()];
  }

  after(ms: number, run: () => void): TimerId {
    if (ms < this.fromMs) return realTimers.after(ms, run);
    const id = realTimers.after(0, () => {});
    this.#held.set(id, ms);
    return id;
  }

  cancel(id: TimerId): void {
    this.#held.delete(id);
    realTimers.cancel(id);
  }
}
