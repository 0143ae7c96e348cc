/** How an endpoint has lately responded, from which the scheduler predicts how long it will hold a slot. Times are monotonic ms. */

/** A response is recent for this time, and quick if it took no longer. */
export const RECENT_MS = 2_000;
const ACTIVITY_DECAY_MS = 10_000;

/**
 * - `responsive`: its last response, of any status, was quick and is recent.
 * - `idle`: it is not responsive, and has no attempt in flight.
 * - `slow`: it has attempts in flight, and responses come at its own slow pace.
 * - `silent`: it has attempts in flight, and no recent response. It may be beginning to hang.
 * - `hanging`: an attempt has timed out, and no response has come in the second half of its time or since.
 */
export type Standing = "responsive" | "idle" | "slow" | "silent" | "hanging";

export class Responsiveness {
  #activity = 0;
  #respondedAt = -Infinity;
  /** The smoothed duration of attempts, timeouts included. The first value is a guess. */
  durationMs = 100;
  /** The timeouts since the last response. */
  timeouts = 0;
  #responseMs = 0;

  ended(at: number, ms: number, timedOut: boolean): void {
    const isFirst = this.#respondedAt === -Infinity && this.timeouts === 0;
    this.durationMs += (ms - this.durationMs) / (isFirst && ms > this.durationMs ? 1 : 8);
    if (!timedOut) {
      this.#activity = this.activity(at) + 1;
      this.#respondedAt = at;
      this.#responseMs = ms;
      this.timeouts = 0;
    } else if (this.#respondedAt <= at - ms / 2) this.timeouts++;
  }

  /** Whether its last response was quick. It is also true before the first one. */
  get wasQuick(): boolean {
    return this.#responseMs <= RECENT_MS;
  }

  /** The number of its responses, each of which fades with its age. */
  activity(at: number): number {
    return this.#activity * Math.exp((this.#respondedAt - at) / ACTIVITY_DECAY_MS);
  }

  /** The age of the last response, where 1 is the age at which it stops being recent. */
  staleness(at: number): number {
    return (at - this.#respondedAt) / Math.max(RECENT_MS, 2 * this.#responseMs);
  }

  standing(at: number, inFlight: number): Standing {
    if (this.timeouts > 0) return "hanging";
    const isRecent = this.staleness(at) <= 1;
    if (isRecent && this.wasQuick) return "responsive";
    return inFlight === 0 ? "idle" : isRecent ? "slow" : "silent";
  }
}
