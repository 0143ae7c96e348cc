/**
 * Hands out the results of requests in the order of their starts. In the order of their ends, quick refusals would come before
 * the successes around them, and look like a run. Pure. Times are monotonic ms.
 *
 * A limiter refuses before any work. So a request that is open for much longer than a refusal takes has passed it, and counts
 * as accepted, whatever its result will be.
 */
import { SECOND_MS } from "../../../../lib/limits.ts";

/** `void`: no request was sent, or its result says nothing about the receiver. */
export type Verdict = "accepted" | "refused" | "void";

export interface Started {
  at: number;
  verdict?: Verdict;
}

/** A limiter has responded within this time, also over a new connection to another continent. */
export const SLOWEST_REFUSAL_MS = 2 * SECOND_MS;
/** A busy process sees a response this much later. */
const SLACK_MS = 20;
/** A late refusal is remembered for about a hundred others. */
const SLOWEST_DECAY = 0.995;
/** Chance seldom makes a longer run, so waiting for its verdict costs other receivers little. */
const UNDECIDED_RUN = 8;

export class StartOrder<T extends Started> {
  /** The smoothed duration of refusals. */
  refusalMs = 0;
  /** Off while requests time out, because an open request then proves nothing. */
  presumesAccepted = true;
  /** No request counts as accepted before this time is over. */
  patienceMs = 0;
  /** The longest of the recent refusals. A network delays a few responses by much more than their mean. */
  #slowestMs = 0;
  readonly #open: T[] = [];
  /** The requests that count as accepted, and have no result yet. */
  readonly #presumed = new Set<T>();

  get newest(): T | undefined {
    return this.#open.at(-1);
  }

  add(request: T): void {
    this.#open.push(request);
  }

  /** A request that already counts as accepted stays so. */
  ended(request: T, verdict: Verdict): void {
    request.verdict ??= verdict;
    this.#presumed.delete(request);
  }

  /** Whether such a request counts as accepted, and has no result yet. */
  awaitsResult(matches: (request: T) => boolean): boolean {
    return this.#presumed.values().some(matches);
  }

  sawRefusal(ms: number): void {
    this.refusalMs = this.refusalMs === 0 ? ms : (3 * this.refusalMs + ms) / 4;
    this.#slowestMs = Math.max(ms, SLOWEST_DECAY * this.#slowestMs);
  }

  /** When the request counts as accepted unless it has ended. */
  presumedAt({ at }: T): number {
    const usualMs = Math.max(2 * this.refusalMs, this.#slowestMs) + SLACK_MS;
    return at + Math.max(this.patienceMs, Math.min(SLOWEST_REFUSAL_MS, usualMs));
  }

  /** How long a run of refusals still waits for the verdict on an older request. Nothing should be sent into it meanwhile. */
  undecidedMs(at: number): number {
    const latest = this.#open.filter(({ verdict }) => verdict !== undefined).slice(-UNDECIDED_RUN);
    const isRun = latest.length === UNDECIDED_RUN && latest.every(({ verdict }) => verdict === "refused");
    return isRun ? this.presumedAt(this.#open[0]!) - at : 0;
  }

  /** Removes the oldest request if its verdict is known. */
  next(at: number): T | undefined {
    const [oldest] = this.#open;
    if (oldest === undefined) return undefined;
    if (oldest.verdict === undefined && this.presumesAccepted && at >= this.presumedAt(oldest)) {
      oldest.verdict = "accepted";
      this.#presumed.add(oldest);
    }
    return oldest.verdict === undefined ? undefined : this.#open.shift();
  }
}
