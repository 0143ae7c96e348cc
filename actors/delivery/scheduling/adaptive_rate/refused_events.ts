/**
 * Tells the refusals of one event from those of several. Only the latter let a 503's `Retry-After` hold the whole endpoint, and
 * only then does a refused event return early (C3, F4). Pure. Times are monotonic ms.
 */
import type { EventKey } from "../../../../lib/ids.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import type { AdaptiveRate } from "./adaptive_rate.ts";
import { SHORT_PAUSE_MS } from "./pause.ts";
import { BUSY_RUN } from "./refusal_run.ts";

/** An event that was refused within the default schedule's first delay is taken to wait still. Under a limit, any is. */
const STILL_WAITS_MS = 30 * SECOND_MS;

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

  /**
   * Whether other requests fail too, so that one more 503 with `Retry-After` for this event is about the whole endpoint. They
   * must have had some seconds to succeed. Where the header has been about single requests, the pause alone backs off.
   */
  refusesOthers(event: EventKey, at: number, rate: Rate): boolean {
    const refusingMs = rate.refusingMs(at);
    const hasOthers = this.#latest?.event !== event || at - this.#otherRefusedAt <= refusingMs;
    const isLasting = refusingMs >= SHORT_PAUSE_MS && rate.refusalsInRow + 1 >= BUSY_RUN;
    return hasOthers && isLasting && !this.#doubtsRetryAfter;
  }

  /** Whether the event that was refused last is the only refused one that waits. */
  isAlone(at: number, { state }: Rate): boolean {
    return at - this.#otherRefusedAt >= (state === "open" ? STILL_WAITS_MS : Infinity);
  }
}
