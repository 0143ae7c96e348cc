/**
 * Chooses the event with which a lane asks a receiver that has refused several requests in a row. Bad events come in runs, so
 * the next one in line would say little (F4).
 */
import type { DeliverItem } from "../../../../lib/store/rows/jobs.ts";
import type { Delivery } from "../../model/delivery.ts";
import type { LaneQueues } from "../lane_queues.ts";
import type { AdaptiveRate } from "./adaptive_rate.ts";
import { TRY_PER_SUCCESS } from "./proof.ts";

/**
 * - `retry`: an event that was refused before, but seldom. Its success proves a limit.
 * - `repeat`: the event that was refused most often. Some receivers accept every event only at its third or fourth try.
 * - A number: the untried event at this position of the backlog, from 0 for the oldest to `NEWEST`.
 */
export type Question = "retry" | "repeat" | number;

export const NEWEST = 1;
/** Its multiples spread evenly between 0 and 1, however many there are. */
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;
/** Every so many questions ask with the newest event again, because the first one may not have found it in the lane. */
const NEWEST_EVERY = 8;
/** From so many refusals in a row on, the next event in line is suspect too. */
const SEVERAL_REFUSALS = 3;
/** After a question has succeeded, so many more events come from the same place. Then the oldest go first again. */
const FOLLOWERS = 16;
/** After a pause, so many refused events go ahead of the backlog until one succeeds. A limit may refuse the first ones again. */
const PROOF_TRIES = 3;

export class Questions {
  /** How many questions the current pause has had. */
  #asked = 0;
  /** The position of the latest question, and how many more events come from there if it has succeeded. */
  #following = { position: NEWEST, left: 0 };
  #proofTriesLeft = PROOF_TRIES;

  /** The event that the next request should carry. Null: the next one in line. */
  next(rate: AdaptiveRate): Question | null {
    if (rate.state === "paused") {
      return rate.refusalsInRow >= SEVERAL_REFUSALS ? questionOf(this.#asked) : null;
    }
    // A limit may refuse the request right after an accepted one in any case, so every other follow-up asks for a proof too.
    const wantsProof = rate.refusalsInRow === 0
      ? this.#proofTriesLeft >= 1
      : rate.refusalsInRow % 2 === 0 && !rate.isProven;
    return wantsProof && rate.lacksProof ? "retry" : this.#positionOutsidePause(rate);
  }

  /** Until a limit has been seen, the oldest events are likely to be the bad ones. */
  #positionOutsidePause(rate: AdaptiveRate): number | null {
    if (this.#following.left > 0) return this.#following.position;
    return rate.state === "paced" && !rate.hasSeenLimit ? NEWEST : null;
  }

  /** Chooses the delivery for the next question. Undefined: the next one in line goes. */
  choose(waiting: LaneQueues, rate: AdaptiveRate): Delivery | undefined {
    const question = this.next(rate), isPaused = rate.state === "paused";
    if (question === null) return undefined;
    if (isPaused) this.#asked++;
    // Without untried events, a question for one would take the next retry in line, which says the least.
    const wantsRetry = typeof question !== "number" || isPaused && waiting.newest === null;
    const retry = wantsRetry ? waiting.bestRetry(retryRankOf(question, rate)) : undefined;
    if (retry !== undefined) {
      this.#proofTriesLeft = Math.max(0, this.#proofTriesLeft - 1);
      return retry;
    }
    if (typeof question === "number") return this.takeAt(question, waiting, rate);
    const position = isPaused ? NEWEST : this.#positionOutsidePause(rate);
    return position === null ? undefined : this.takeAt(position, waiting, rate);
  }

  /** Asks with the untried event at this position, if there is one. */
  takeAt(position: number, waiting: LaneQueues, rate: AdaptiveRate): Delivery | undefined {
    const left = rate.state === "paused" ? FOLLOWERS : Math.max(0, this.#following.left - 1);
    this.#following = { position, left };
    return position === NEWEST ? waiting.newest ?? undefined : atPosition(waiting.untried(), position);
  }

  /** A new run of refusals has begun. */
  restart(): void {
    this.#asked = 0;
  }

  refusedInPause(): void {
    this.#following.left = 0;
    this.#proofTriesLeft = PROOF_TRIES;
  }

  succeeded(): void {
    this.#proofTriesLeft = Math.min(PROOF_TRIES, this.#proofTriesLeft + TRY_PER_SUCCESS);
  }
}

/**
 * How well a retry suits the question, or -Infinity. After a pause, only one that was refused in it can prove its limit. One that
 * had a `Retry-After` does not go ahead, because its refusal would stop all others again.
 */
export function retryRankOf(question: Question, { state }: AdaptiveRate): (item: DeliverItem) => number {
  if (state !== "paused") return ({ backoff }) => backoff?.not_before ? -Infinity : backoff?.failed_at ?? 0;
  return question === "retry" ? ({ attempt }) => -attempt : ({ attempt }) => attempt;
}

/**
 * A long pause asks with untried events alone, because it has few turns, and its due retries go in any case (`pause.ts`).
 * @param asked how many questions this pause has had
 */
export function questionOf(asked: number): Question {
  const position = asked * GOLDEN_RATIO % 1;
  const turns: Question[] = [NEWEST, "repeat", position, "retry", position, "repeat"];
  return turns[asked] ?? (asked % NEWEST_EVERY === 0 ? NEWEST : position);
}

/** The element at a position from 0 to 1. */
export const atPosition = <T>(sorted: readonly T[], position: number): T | undefined =>
  sorted[Math.round(position * (sorted.length - 1))];
