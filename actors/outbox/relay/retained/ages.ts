/**
 * Measures the age of retained turns by the relay's monotonic clock, because the database's clock may step. It outlives the
 * relay's sessions.
 */

/** Identifies a turn in `pylota.relayed`. */
export interface TurnStamp {
  relayed_at: string;
  receipt: string;
}

export class RetainedAges {
  /** Turns, with the monotonic ms at which each was first seen as the newest. */
  readonly #seen: (TurnStamp & { at: number })[] = [];
  /** The database's clock minus the monotonic clock, at the first reading. */
  #offsetMs = Infinity;

  constructor(readonly clock: () => number) {}

  /** What the database's clock would say without a step since the first reading, in Unix ms. Infinity before that. */
  get steadyNow(): number {
    return this.clock() + this.#offsetMs;
  }

  /** @param databaseNow Unix ms */
  observe(databaseNow: number, newest: TurnStamp | null): void {
    const at = this.clock();
    if (this.#offsetMs === Infinity) this.#offsetMs = databaseNow - at;
    if (newest !== null && newest.receipt !== this.#seen.at(-1)?.receipt) this.#seen.push({ ...newest, at });
  }

  /** The newest turn that is certainly so old. Earlier turns are forgotten. */
  newestOlderThan(ageMs: number): TurnStamp | undefined {
    const until = this.clock() - ageMs, index = this.#seen.findLastIndex(({ at }) => at <= until);
    if (index === -1) return undefined;
    this.#seen.splice(0, index);
    return this.#seen[0];
  }
}
