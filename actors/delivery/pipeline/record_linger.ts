/**
 * Lets first attempts share a commit (linger). At an ordinary rate each would otherwise have its own, which
 * costs as much as accepting the event. The first result after a pause is recorded at once.
 *
 * The job row covers a result that lingers (J1), so a crash only repeats the request.
 */
import type { TimerId, Timers } from "../../../lib/runtime/ports.ts";
import { type DeliverItem, isRetry, isUrgent } from "../../../lib/store/rows/jobs.ts";
import { isGone } from "../endpoints/health.ts";
import type { Result } from "../model/delivery.ts";
import { asksToDisable } from "../model/delivery_control.ts";

/** A first attempt is recorded at most this much later. A crash repeats the requests of that time. */
export const RECORD_LINGER_MS = 100;
/** So many results are worth a commit. The limit also bounds the payloads that they keep in memory. */
export const MAX_LINGERING = 64;
/** So many small results of a resend count as one. Nobody waits for them, and they come by the thousand. */
export const RESENT_PER_RESULT = 2.5;
const MAX_SMALL_BYTES = 64_000;
/** The limit once a failure is among them, because its retry is scheduled only when it is recorded. */
export const MAX_LINGERING_WITH_FAILURE = 4;

export interface LingerDeps {
  timers: Timers;
  /** Monotonic ms. */
  clock(): number;
  /** `PipelineSettings.recordLingerMs` */
  recordLingerMs: number;
}

/** A failure that throttles or disables its endpoint is recorded at once. */
const isOrdinary = (result: Result): boolean =>
  result.kind === "succeeded" || result.kind === "failed" && !result.retryAfterMs && !isGone(result);

/** The first attempt of a resend of several events. Its recovery looks at many results at once. */
const isOfBulkResend = (item: DeliverItem): boolean => item.replay && !isRetry(item) && !isUrgent(item);

/** The next event of an ordered owner and a catch-up both wait for the record of the result before them. */
function isAwaited(result: Result): boolean {
  const { line, state, item } = result.delivery;
  return !isOrdinary(result) || line !== undefined || state !== null && !isOfBulkResend(item);
}

function weightOf({ kind, delivery: { item } }: Result): number {
  const isSmall = item.bytes !== undefined && item.bytes <= MAX_SMALL_BYTES;
  return kind === "succeeded" && isOfBulkResend(item) && isSmall ? 1 / RESENT_PER_RESULT : 1;
}

export class RecordLinger {
  #until = -Infinity;
  #results = 0;
  #limit = MAX_LINGERING;
  #timer: TimerId | null = null;

  /** @param expired called when results have waited long enough */
  constructor(readonly d: LingerDeps, readonly expired: () => void) {}

  /** Whether the result waits for a later commit. */
  holds(result: Result): boolean {
    const { clock, recordLingerMs } = this.d, weight = weightOf(result);
    if (weight < 1 && this.#results === 0) this.#until = clock() + recordLingerMs; // also after a pause
    const leftMs = this.#until - clock();
    if (result.kind === "failed") this.#limit = MAX_LINGERING_WITH_FAILURE;
    this.#results += weight;
    if (leftMs <= 0 || isAwaited(result) || asksToDisable(result) || this.#results >= this.#limit) {
      return false;
    }
    this.#timer ??= this.d.timers.after(leftMs, this.expired);
    return true;
  }

  /** A commit takes the results that have waited so far. */
  restart(): void {
    if (this.#timer !== null) this.d.timers.cancel(this.#timer);
    this.#timer = null;
    this.#results = 0;
    this.#limit = MAX_LINGERING;
    this.#until = this.d.clock() + this.d.recordLingerMs;
  }
}
