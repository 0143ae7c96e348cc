/**
 * Whether a receiver's refusals are known to come from a limit (F4). Pure. Times are monotonic ms.
 *
 * A run of bad events looks just like a limit, until one of the refused events is accepted. That never happens to a bad event.
 * Without this proof, the service pauses but does not slow down for long. Once retries have refuted the limit, it does not slow
 * down at all, and leaves refused events to their schedule.
 *
 * A proof is about the time of the event's refusal. So the events of an outage prove nothing about runs of bad events after it.
 */
import { AWAY_AFTER_MS } from "../../attempts/returns.ts";
import { SHORTEST_BLOCK_MS } from "./pause.ts";

/** A limit treats all attempts alike, so it seldom refuses this many retries, each right after an accepted request, and accepts none. */
const REFUTING_RETRIES = 12;

/** One accepted request in so many is followed by a retry that asks for a proof. */
export const TRY_PER_SUCCESS = 1 / 4;

export class Proof {
  /** Whether there has ever been a proof that no outage explains. */
  hasSeenLimit = false;
  /** The latest refusal of an event that was accepted later. */
  #provenAt = -Infinity;
  /** When the run of refusals began that has led to the last pause, and from when on a proof counts as recent. */
  #lastRunAt = -Number.MAX_VALUE;
  #recentFrom = -Number.MAX_VALUE;
  #outageEndedAt = -Infinity;
  #refusedRetries = 0;

  /** The pause before the last one counts too, and any within a few seconds, because a refused event needs time to return. */
  get isRecent(): boolean {
    return this.#provenAt >= this.#recentFrom;
  }

  /** Whether no retry has shown anything yet. */
  get isUntested(): boolean {
    return this.#provenAt === -Infinity && this.#refusedRetries === 0;
  }

  /** Whether the latest retries were refused, and none has lately succeeded. */
  get isDoubtful(): boolean {
    return this.#refusedRetries > 0 && !this.isRecent;
  }

  get coversLastPause(): boolean {
    return this.#provenAt >= this.#lastRunAt;
  }

  /** Whether the refused events have turned out to be bad ones. The next proof ends that. */
  get isRefuted(): boolean {
    return this.#refusedRetries >= REFUTING_RETRIES;
  }

  /**
   * An event has succeeded that was refused at this time.
   * @param refusingMs for how long the receiver has refused everything, if this success ends that
   */
  add(refusedAt: number, refusingMs: number): void {
    this.#provenAt = Math.max(this.#provenAt, refusedAt);
    this.#refusedRetries = 0;
    this.hasSeenLimit ||= refusedAt >= this.#outageEndedAt && refusingMs <= AWAY_AFTER_MS;
  }

  /** An event was refused again, right after another one was accepted. */
  addDoubt(): void {
    this.#refusedRetries = Math.min(REFUTING_RETRIES, this.#refusedRetries) + 1;
  }

  /** Any accepted request earns a part of one more try, because no retry could succeed without one. */
  accepted(): void {
    if (this.isRefuted) this.#refusedRetries -= TRY_PER_SUCCESS;
  }

  /** An event has waited through a long pause, and has been accepted at this time. */
  addBlock(at: number): void {
    this.#provenAt = at;
  }

  /** A pause has ended. After a long one the retries get a new chance, because good events may be among them now. */
  pauseEnded(runStartedAt: number, at: number): void {
    this.#recentFrom = Math.min(this.#lastRunAt, runStartedAt - SHORTEST_BLOCK_MS);
    this.#lastRunAt = runStartedAt;
    if (at - runStartedAt >= SHORTEST_BLOCK_MS) this.#refusedRetries = 0;
    if (at - runStartedAt > AWAY_AFTER_MS) this.#outageEndedAt = at;
  }
}
