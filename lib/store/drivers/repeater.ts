/** Repeats background work of the driver until the store closes. Drivers lie below the system's background runner. */
import type { TimerId, Timers } from "../../runtime/ports.ts";

export interface RepeaterPorts {
  timers: Timers;
  /** Monotonic ms. */
  clock(): number;
}

export class Repeater {
  #timer: TimerId | null = null;
  #isClosed = false;

  /**
   * @param firstMs the pause before the first step
   * @param retryMs the pause after a step that threw
   * @param step returns the pause before the next step, in ms
   */
  constructor(
    readonly ports: RepeaterPorts,
    firstMs: number,
    readonly retryMs: number,
    readonly step: () => Promise<number>,
  ) {
    this.#runAfter(firstMs);
  }

  close(): void {
    this.#isClosed = true;
    if (this.#timer !== null) this.ports.timers.cancel(this.#timer);
  }

  #runAfter(ms: number): void {
    if (this.#isClosed) return;
    const run = (): void => void this.step().catch(() => this.retryMs).then((next) => this.#runAfter(next));
    if (ms === 0) run();
    else this.#timer = this.ports.timers.after(Math.ceil(ms), run);
  }
}
