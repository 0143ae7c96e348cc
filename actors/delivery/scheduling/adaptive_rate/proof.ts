/**
 * Whether a receiver's refusals are known to come from a limit (F4). Pure. Times are monotonic ms.
 *
 * A run of bad events looks just like a limit, until one of the refused events is accepted. That never happens to a bad event.
 * Without this proof, the service pauses but does not slow down for long. Once retries have refuted the limit, it does not slow
 * down at all, and leaves refused events to their schedule.
 *
 * A proof is about the time of the event's refusal. So the events of an outage prove nothing about runs of bad events after it.
 */
import { SECOND_MS } from "../../../../lib/limits.ts";
import { AWAY_AFTER_MS } from "../../attempts/returns.ts";
import { SHORTEST_BLOCK_MS } from "./pause.ts";

/** A limit treats all attempts alike, so it seldom refuses this many retries, each right after an accepted request, and accepts none. */
const REFUTING_RETRIES = 12;
/** A few are enough to suspect the events, because a mistake there only costs some more questions in a pause. */
const SUSPECT_RETRIES = 3;

/** A refused event may return only with its first scheduled retry, which by default is due well within this time. */
const RECENT_MS = 45 * SECOND_MS;

/** One accepted request in so many is followed by a retry that asks for a proof. */
export const TRY_PER_SUCCESS = 1 / 4;

export class Proof {
  /** Whether there has ever been a proof that no outage explains. */
  hasSeenLimit = false;
  /** The latest refusal of an event that was accepted later. */
  #provenAt = -Infinity;
  /** When an event that had waited through it last ended a long pause. That was a block, unless the event was a good one among bad ones. */
  #presumedAt = -Infinity;
  /** The retries that were refused beside accepted requests since the last proof. Unlike a refutation, only a proof ends that. */
  #doubts = 0;
  /** When the run of refusals began that has led to the last pause, and from when on a proof counts as recent. */
  #lastRunAt = -Number.MAX_VALUE;
  #recentFrom = -Number.MAX_VALUE;
  #outageEndedAt = -Infinity;
  #refusedRetries = 0;

  /** The time of the latest proof, a presumed one included. */
  get #shownAt(): number {
    return Math.max(this.#provenAt, this.#presumedAt);
  }

  /** The pause before the last one counts too, and any shortly before it, because a refused event needs time to return. */
  get isRecent(): boolean {
    return this.#shownAt >= this.#recentFrom;
  }

  /** Whether no retry has shown anything yet. */
  get isUntested(): boolean {
    return this.#shownAt === -Infinity && this.#refusedRetries === 0;
  }

  /** Whether the latest retries were refused, and none has lately succeeded. */
  get isDoubtful(): boolean {
    return this.#refusedRetries > 0 && !this.isRecent;
  }

  /** Whether a run of refused new events is more likely a run of bad ones than a limit's. */
  get suspectsEvents(): boolean {
    return this.#doubts >= SUSPECT_RETRIES && !this.isRecent;
  }

  get coversLastPause(): boolean {
    return this.#provenAt >= this.#lastRunAt;
  }

  /** Whether the refused events have turned out to be bad ones. The next proof ends that. */
  get isRefuted(): boolean {
    return this.#refusedRetries >= REFUTING_RETRIES;
  }

  /**
   * An event has succeeded that was refused at this time. That also confirms a presumed block.
   * @param refusingMs for how long the receiver has refused everything, if this success ends that
   */
  add(refusedAt: number, refusingMs: number): void {
    this.#provenAt = Math.max(this.#shownAt, refusedAt);
    this.#refusedRetries = 0;
    this.#doubts = 0;
    this.hasSeenLimit ||= refusedAt >= this.#outageEndedAt && refusingMs <= AWAY_AFTER_MS;
  }

  /** An event was refused again, right after another one was accepted. */
  addDoubt(): void {
    this.#presumedAt = -Infinity;
    this.#doubts++;
    this.#refusedRetries = Math.min(REFUTING_RETRIES, this.#refusedRetries) + 1;
  }

  /** Any accepted request earns a part of one more try, because no retry could succeed without one. */
  accepted(): void {
    if (this.isRefuted) this.#refusedRetries -= TRY_PER_SUCCESS;
  }

  /** An event has waited through a long pause, and has been accepted at this time. That counts until a retry is refused. */
  addBlock(at: number): void {
    if (this.#doubts === 0) this.#presumedAt = at;
  }

  /** A pause has ended. After a long one the retries get a new chance, because good events may be among them now. */
  pauseEnded(runStartedAt: number, at: number): void {
    this.#recentFrom = Math.min(this.#lastRunAt, runStartedAt - RECENT_MS);
    this.#lastRunAt = runStartedAt;
    if (at - runStartedAt >= SHORTEST_BLOCK_MS) this.#refusedRetries = 0;
    if (at - runStartedAt > AWAY_AFTER_MS) this.#outageEndedAt = at;
  }
}
