/**
 * How long the event loop of this process stood still, as somebody outside notices it: the longest time by which a timer came late. Others
 * on the machine count, so it is compared with an idle process of the same time. `bench/hostile/stall.ts` measures what one function does.
 */
const TICK_MS = 4;

export class LateTimer {
  #longestMs = 0;
  #last: number;

  /** @param clock with `processorTime`, others on the machine do not count */
  constructor(readonly clock = () => performance.now()) {
    this.#last = clock();
    setInterval(() => this.#look(), TICK_MS);
  }

  #look(): void {
    const now = this.clock();
    this.#longestMs = Math.max(this.#longestMs, now - this.#last - TICK_MS);
    this.#last = now;
  }

  /** The longest since it was asked last, ms. */
  take(): number {
    this.#look();
    const longest = this.#longestMs;
    this.#longestMs = 0;
    return Math.max(0, Math.round(longest));
  }
}
