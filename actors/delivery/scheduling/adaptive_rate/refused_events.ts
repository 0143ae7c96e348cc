/**
 * Tells the refusals of one event from those of several. Only the latter let a 503's `Retry-After` hold the whole endpoint, and
 * only then does a refused event return early (C3, F4). Pure. Times are monotonic ms.
 */
import type { EventKey } from "../../../../lib/ids.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import type { AdaptiveRate } from "./adaptive_rate.ts";
import { SEVERAL_REFUSALS } from "./questions.ts";

/** An event that was refused within the default schedule's first delay is taken to wait still. Under a limit, any is. */
const STILL_WAITS_MS = 30 * SECOND_MS;
/** The `Retry-After` of a 503 holds the endpoint once its refusals have lasted this long, so other events had their chance. */
const HOLD_AFTER_MS = 2 * SECOND_MS;
/** Where such a header has proven to be about single requests, it also takes so many refusals in a row. */
const DOUBTED_REFUSALS = 12;

type Rate = Pick<AdaptiveRate, "state" | "refusalsInRow" | "refusingMs">;

export class RefusedEvents {
  #latest: { event: EventKey; at: number; retryAfterMs: number } | null = null;
  /** When an event other than the latest was refused. */
  #otherRefusedAt = -Infinity;
  #doubtsRetryAfter = false;

  refused(event: EventKey, at: number, retryAfterMs: number): void {
    if (this.#latest !== null && this.#latest.event !== event) this.#otherRefusedAt = this.#latest.at;
    this.#latest = { event, at, retryAfterMs };
  }

  /** A success during the wait that a `Retry-After` has asked for shows that the header was about one request. */
  succeeded(startedAt: number): void {
    if (this.#latest === null) return;
    const { at, retryAfterMs } = this.#latest;
    this.#doubtsRetryAfter ||= startedAt > at && startedAt < at + retryAfterMs;
  }

  /** Whether other requests fail too, so that one more 503 with `Retry-After` for this event is about the whole endpoint. */
  refusesOthers(event: EventKey, at: number, rate: Rate): boolean {
    const refusingMs = rate.refusingMs(at);
    const hasOthers = this.#latest?.event !== event || at - this.#otherRefusedAt <= refusingMs;
    const needed = this.#doubtsRetryAfter ? DOUBTED_REFUSALS : SEVERAL_REFUSALS;
    return hasOthers && refusingMs >= HOLD_AFTER_MS && rate.refusalsInRow + 1 >= needed;
  }

  /** Whether the event that was refused last is the only refused one that waits. */
  isAlone(at: number, { state }: Rate): boolean {
    return at - this.#otherRefusedAt >= (state === "open" ? STILL_WAITS_MS : Infinity);
  }
}
