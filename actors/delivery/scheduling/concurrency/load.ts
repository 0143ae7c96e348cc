/**
 * Counts what uses an endpoint's concurrency limit. Every attempt counts for about one usual response time, however it
 * fails. Pure. Times are monotonic ms.
 *
 * - A quick failure counts until a success would have ended. Otherwise one attempt too many would send the whole backlog
 *   into a receiver's 503.
 * - A straggler stops counting once a much later attempt has succeeded. Otherwise a small share of requests that hang would
 *   fill any limit.
 */

/** An attempt is a straggler if a success started this many response times after it, plus the slack. */
const OVERTAKEN_FACTOR = 2, OVERTAKEN_SLACK_MS = 50;

interface Attempt {
  sequence: number;
  startedAt: number;
  inFlight: number;
}

export class Load {
  stragglers = 0;
  /** The other attempts in flight, oldest first. */
  readonly #open = new Set<Attempt>();
  /** When the quick failures stop counting, earliest first. */
  readonly #holds: number[] = [];

  get open(): number {
    return this.#open.size;
  }

  /** When the load next falls by itself. */
  get fallsAt(): number | undefined {
    return this.#holds[0];
  }

  at(now: number): number {
    while (this.#holds.length > 0 && this.#holds[0]! <= now) this.#holds.shift();
    return this.#open.size + this.#holds.length;
  }

  /** The attempts in flight that started before this one. */
  olderThan({ sequence }: Attempt): number {
    return this.stragglers + [...this.#open].filter((other) => other.sequence < sequence).length;
  }

  started(attempt: Attempt): void {
    this.#open.add(attempt);
  }

  ended(attempt: Attempt): void {
    if (!this.#open.delete(attempt)) this.stragglers--;
  }

  /** The later attempts have not met this one at the receiver. */
  refused({ sequence }: Attempt): void {
    for (const other of this.#open) other.inFlight -= Number(other.sequence > sequence);
  }

  succeeded({ startedAt }: Attempt, latencyMs: number): void {
    for (const attempt of this.#open) {
      if (startedAt - attempt.startedAt <= OVERTAKEN_FACTOR * latencyMs + OVERTAKEN_SLACK_MS) return;
      this.#open.delete(attempt);
      this.stragglers++;
    }
  }

  failed({ startedAt }: Attempt, latencyMs: number): void {
    this.#holds.push(Math.max(startedAt + latencyMs, this.#holds.at(-1) ?? 0));
  }
}
