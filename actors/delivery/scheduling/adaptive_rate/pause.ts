/**
 * The exponential backoff of a receiver that refuses every request. Pure. Times are monotonic ms.
 *
 *   50 ms, 100 ms, 200 ms … 4 s, 5 s, 6.3 s, 7.8 s … 15 minutes
 *
 * The pause doubles with each refusal while it is short, and then with every third one. It is then a quarter of the time for
 * which the refusals have lasted, so an event waits at most a quarter longer than the receiver has made it wait (F4).
 */
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";

/** A shorter pause would only repeat the same moment's refusal. */
const MIN_PAUSE_MS = 50;
/** Nobody minds so short a wait. */
export const SHORT_PAUSE_MS = 4 * SECOND_MS;
/** Limiters block for at least this long. Chance seldom makes a run of refusals that lasts as long. */
export const SHORTEST_BLOCK_MS = 10 * SECOND_MS;
/** A receiver that was away for days is still found soon after its return. */
export const MAX_PAUSE_MS = 15 * MINUTE_MS;
/** No event should wait longer by more than this part because of what the service has learned (F4). */
const TOLERATED_PART = 1 / 4;
/**
 * With one question in each turn, a pause would outgrow its chance of finding a good event, if fewer than a fifth are good.
 * So it asks several in a row while it has these lengths. Later ones would keep a limiter closed that counts its refusals.
 */
const SEARCH = { questions: 4, fromMs: SHORTEST_BLOCK_MS, untilMs: MINUTE_MS };

/**
 * Which pause an event waits for. The refusals so far may have been about a run of bad events, and those must not hold up others.
 *
 * - `backlog`: it was there when the pause began, or has been refused since.
 * - `fresh`: it has come since. Only refusals of other fresh events lengthen its pause.
 * - `scheduled`: its retry is due, and its last failure was before the pause. Only such retries lengthen its pause.
 * - `overdue`: it was fresh, or its retry was due, when the backlog last asked. It follows that request closely, so no number
 *   of bad events can keep it waiting, and the rest of the pause is still a silence.
 */
export type Standing = "backlog" | "fresh" | "scheduled" | "overdue";

export class Pause {
  readonly #lengthMs: Record<Standing, number>;
  /** How many more questions follow the backlog's latest one closely. */
  #questionsLeft = 0;

  /**
   * @param askedAt when the backlog last asked. Its pause counts from then, so that others cannot take all turns.
   * @param firstMs the first pause
   */
  constructor(readonly since: number, public askedAt: number, firstMs: number) {
    const ms = Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, firstMs));
    this.#lengthMs = { backlog: ms, fresh: ms, scheduled: ms, overdue: MIN_PAUSE_MS };
  }

  /** The time between two such requests. */
  lengthMs(standing: Standing): number {
    return this.#lengthMs[standing];
  }

  /** When such a request may start. @param startedAt the start of the latest request of any standing */
  endsAt(standing: Standing, startedAt: number): number {
    const backlogAt = this.askedAt + this.#lengthMs.backlog;
    if (standing !== "backlog") return Math.min(backlogAt, startedAt + this.#lengthMs[standing]);
    return this.#questionsLeft > 0 ? startedAt + MIN_PAUSE_MS : backlogAt;
  }

  /**
   * A request that started at this time was refused.
   * @param usualShare as for `nextPauseMs`
   * @param searches it had an untried event, and others may follow it in search of a good one
   */
  refused(standing: Standing, at: number, usualShare: number, searches: boolean): void {
    const lengthMs = this.#lengthMs;
    if (standing === "backlog") this.#questionsLeft = searches ? this.#questionsLeft - 1 : 0;
    if (standing === "fresh" || standing === "scheduled") {
      lengthMs[standing] = nextPauseMs(lengthMs[standing], usualShare);
    }
    // A request that was already in flight, or had a shorter pause, has not waited for the backlog's pause.
    if (at < this.askedAt + lengthMs.backlog) return;
    lengthMs.backlog = nextPauseMs(lengthMs.backlog, usualShare);
    this.askedAt = at;
    const isInSearch = lengthMs.backlog >= SEARCH.fromMs && lengthMs.backlog < SEARCH.untilMs;
    if (searches && isInSearch && standing === "backlog") this.#questionsLeft = SEARCH.questions - 1;
  }
}

/** @param usualShare of the requests that are refused at any pace. Where most are, a refusal says less, and the pause grows less. */
export function nextPauseMs(ms: number, usualShare: number): number {
  const grownMs = Math.max(Math.min(2 * ms, SHORT_PAUSE_MS), (1 + TOLERATED_PART) * ms);
  return Math.min(grownMs, ms / usualShare, MAX_PAUSE_MS);
}
