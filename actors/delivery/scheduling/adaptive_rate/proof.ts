/**
 * Whether a receiver's refusals are known to come from a limit (F4). Pure. Times are monotonic ms.
 *
 * A run of bad events looks just like a limit, until one of the refused events is accepted. That never happens to a bad event.
 * Without this proof, the service pauses but does not slow down for long. Once retries have refuted the limit, it does not slow
 * down at all, and leaves refused events to their schedule.
 */
import { AWAY_AFTER_MS } from "../../attempts/returns.ts";

/** A proof counts for the round in which it came and for the next, because a refused event needs time to return. */
const PROVEN_ROUNDS = 2;
/** A limit treats all attempts alike, so it seldom refuses this many retries, each right after an accepted request, and accepts none. */
const REFUTING_RETRIES = 8;

export class Proof {
  /** Whether there has ever been a proof that no outage explains. */
  hasSeenLimit = false;
  #roundsAgo = Infinity;
  #refusedRetries = 0;
  /** When the latest pause ended that was long enough for an outage, and whether no other pause has ended since. */
  #outage = { endedAt: -Infinity, isLatest: false };

  get isRecent(): boolean {
    return this.#roundsAgo < PROVEN_ROUNDS;
  }

  /** Whether the refused events have turned out to be bad ones. The next proof ends that. */
  get isRefuted(): boolean {
    return this.#refusedRetries >= REFUTING_RETRIES;
  }

  get isOfThisRound(): boolean {
    return this.#roundsAgo === 0;
  }

  /**
   * An event has succeeded that was refused at this time. The events of an outage prove only the pause of that outage, because
   * the pauses after it may come from bad events among them.
   * @param refusingMs for how long the receiver has refused everything, if this success ends that
   */
  add(refusedAt: number, refusingMs: number): void {
    this.#refusedRetries = 0;
    const isOfOutage = refusedAt < this.#outage.endedAt;
    if (isOfOutage && !this.#outage.isLatest) return;
    this.#roundsAgo = 0;
    this.hasSeenLimit ||= !isOfOutage && refusingMs <= AWAY_AFTER_MS;
  }

  /** An event was refused again, right after another one was accepted. */
  addDoubt(): void {
    this.#refusedRetries++;
  }

  /** An event has waited through a long pause, and has then been accepted. */
  addBlock(): void {
    this.#roundsAgo = this.#refusedRetries = 0;
  }

  beginRound(at: number, pausedMs: number): void {
    this.#roundsAgo++;
    if (pausedMs > AWAY_AFTER_MS) this.#outage = { endedAt: at, isLatest: true };
    else this.#outage.isLatest = false;
  }
}
