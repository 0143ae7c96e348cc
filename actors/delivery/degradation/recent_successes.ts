/**
 * When an endpoint's latest successful requests began. A timeout is known long after its neighbours' results, and
 * this puts it back among them. No I/O.
 */
import { MAX_DEADLINE_MS, SECOND_MS } from "../../../lib/limits.ts";

/** Successes within this time share an entry. */
const SPAN_MS = SECOND_MS;

export class RecentSuccesses {
  readonly #spans: { first: number; last: number }[] = [];

  add(at: number): void {
    const latest = this.#spans.at(-1);
    if (latest !== undefined && at - latest.first < SPAN_MS) latest.last = Math.max(latest.last, at);
    else this.#spans.push({ first: at, last: at });
    // The last one from before the longest timeout stays, for a request that began after it.
    while (this.#spans.length > 1 && this.#spans[1]!.last < at - MAX_DEADLINE_MS) this.#spans.shift();
  }

  hasBetween(after: number, until: number): boolean {
    return this.#spans.some(({ first, last }) => last > after && first <= until);
  }
}
