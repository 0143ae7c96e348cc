/**
 * A circuit breaker for one endpoint. It opens after a run of failures, and the next success closes it. While it is open,
 * the endpoint gets one attempt at a time, with a pause after each. Pure. Times are monotonic ms.
 *
 * A receiver that fails most of its requests has long runs by chance (F2). So the run that opens the breaker is a multiple
 * of the longest run that a success has lately ended.
 */

const MIN_RUN = 10, MAX_RUN = 300, RUN_FACTOR = 3;
/** Each success takes this much off the run that opens the breaker. */
const RUN_DECAY = 0.01;
/** Of the attempts that started during a run, this part must have failed. */
const MIN_DENSITY = 0.8;
/** The pause doubles from the first value to the last. */
const FIRST_PAUSE_MS = 25, LAST_PAUSE_MS = 200;

export class CircuitBreaker {
  /** Null while it is closed. */
  openedAt: number | null = null;
  pausedUntil = -Infinity;
  pauseMs = 0;
  /** The failures since the last success, and the lowest and highest of their numbers. */
  #run = 0;
  #first = Infinity;
  #last = 0;
  #latestSuccess = 0;
  #openingRun = MIN_RUN;

  get isOpen(): boolean {
    return this.openedAt !== null;
  }

  /** Whether an attempt that started later has succeeded. */
  isOvertaken(sequence: number): boolean {
    return sequence < this.#latestSuccess;
  }

  /**
   * Whether a failure of this attempt only seems to be part of a run. The failures of a burst often end together, before or
   * after its successes, although they did not start in a row.
   * @param sequence the attempt's number, in the order of their starts
   */
  isScattered(sequence: number, inFlight: number): boolean {
    if (this.isOvertaken(sequence)) return true;
    const run = this.#run + 1, span = Math.max(this.#last, sequence) - Math.min(this.#first, sequence) + 1;
    return !this.isOpen && run < inFlight && run < MIN_DENSITY * span;
  }

  failed(at: number, sequence: number, inFlight: number): void {
    if (this.isOvertaken(sequence)) return;
    if (!this.isOpen) {
      const isScattered = this.isScattered(sequence, inFlight);
      this.#first = Math.min(this.#first, sequence);
      this.#last = Math.max(this.#last, sequence);
      if (++this.#run < this.#openingRun || isScattered) return;
    }
    this.openedAt ??= at;
    this.pauseMs = Math.min(LAST_PAUSE_MS, Math.max(FIRST_PAUSE_MS, 2 * this.pauseMs));
    this.pausedUntil = at + this.pauseMs;
  }

  succeeded(sequence: number): void {
    this.#latestSuccess = Math.max(this.#latestSuccess, sequence);
    const expected = Math.max(RUN_FACTOR * this.#run, this.#openingRun * (1 - RUN_DECAY));
    this.#openingRun = Math.min(MAX_RUN, Math.max(MIN_RUN, expected));
    this.close();
  }

  close(): void {
    this.#run = this.#last = this.pauseMs = 0;
    this.#first = Infinity;
    this.openedAt = null;
    this.pausedUntil = -Infinity;
  }
}
