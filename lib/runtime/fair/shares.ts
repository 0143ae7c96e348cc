/**
 * How tenants share what there is of a thing (F1): deliveries in memory, bytes. A partner's and the platform's own
 * endpoints count for them as for a tenant. Where no tenant is known, addresses share in the same way.
 *
 * The rule: whoever holds fewer places than are free may take one more. So
 * - a tenant alone takes half of the places, and `alone` is that half: it misses nothing;
 * - tenants that are busy at once come to hold the same number each, and as many stay free;
 * - a newcomer starts at once, also when others hold their places for a whole time-out. Nothing is taken back from them.
 *
 * A share that is counted out (places by busy tenants) would need to know who waits, and would have nothing to give until an attempt ends.
 */
export class Shares {
  used = 0;
  #held = new Map<string, number>();

  /**
   * @param alone places for one tenant while it is alone
   * @param total places for all together, at least twice as many
   */
  constructor(readonly alone: number, readonly total: number = 2 * alone) {}

  /** Whether it may take one more. @param times how often the free places count: more than once for what cannot be refused well. */
  has(whose: string, times = 1): boolean {
    return this.held(whose) < times * this.freeFor(whose);
  }

  /** The free places that count for this tenant. A larger total serves more tenants, and gives none of them more. */
  freeFor(whose: string): number {
    return Math.min(this.free, 2 * this.alone - this.held(whose));
  }

  held(whose: string): number {
    return this.#held.get(whose) ?? 0;
  }

  get free(): number {
    return this.total - this.used;
  }

  /** Takes places. A negative count gives them back. */
  take(whose: string, count: number): void {
    const held = this.held(whose) + count;
    this.used += count;
    if (held === 0) this.#held.delete(whose);
    else this.#held.set(whose, held);
  }
}
