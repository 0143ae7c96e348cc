/**
 * Whether a receiver's refusals are known to come from a limit (F4). Pure. Times are monotonic ms.
 *
 * A run of bad events looks just like a limit, until one of the refused events is accepted. That never happens to a bad event.
 * Without this proof, the service pauses but does not slow down for long.
 */
import { AWAY_AFTER_MS } from "../../attempts/returns.ts";

/** A proof counts for the round in which it came and for the next, because a refused event needs time to return. */
const PROVEN_ROUNDS = 2;

export class Proof {
  /** Whether there has ever been a proof that no outage explains. */
  hasSeenLimit = false;
  #roundsAgo = Infinity;
  /** When the latest pause ended that was long enough for an outage, and whether no other pause has ended since. */
  #outage = { endedAt: -Infinity, isLatest: false };

  get isRecent(): boolean {
    return this.#roundsAgo < PROVEN_ROUNDS;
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
    const isOfOutage = refusedAt < this.#outage.endedAt;
    if (isOfOutage && !this.#outage.isLatest) return;
    this.#roundsAgo = 0;
    this.hasSeenLimit ||= !isOfOutage && refusingMs <= AWAY_AFTER_MS;
  }

  /** An event has waited through a long pause, and has then been accepted. */
  addBlock(): void {
    this.#roundsAgo = 0;
  }

  beginRound(at: number, pausedMs: number): void {
    this.#roundsAgo++;
    if (pausedMs > AWAY_AFTER_MS) this.#outage = { endedAt: at, isLatest: true };
    else this.#outage.isLatest = false;
  }
}
