/**
 * How much of something each client may hold: connections, or requests that a proxy passed on.
 *
 * A client that is full loses what has idled longest, and the new one gets in. So whoever opens connections without
 * end pushes out his own, and a neighbour behind the same address is still served. Where all of them work, the new
 * one is refused.
 *
 * Seats beyond a client's guarantee are only lent. When none is free, a client within its guarantee takes one of them,
 * even a busy one (F1).
 */
export interface Seat {
  /** It has work, and is not taken away unless it is lent. */
  busy(): void;
  idle(): void;
  /** It is over. A second time does nothing. */
  leave(): void;
}

interface Holder {
  /** The oldest first. Each with what ends it. */
  seats: Map<Seat, () => void>;
  /** Those without work, the longest first. */
  idle: Map<Seat, () => void>;
}

const PROXIES = "";

export class Seats {
  readonly #holders = new Map<string, Holder>();
  #held = 0;

  /** @param most in all; `mostEach` and `guaranteed` for one client */
  constructor(public most: number, readonly mostEach: number, readonly guaranteed = mostEach) {}

  /**
   * @param client whose it is; null for a proxy, which holds the seats of many
   * @param end called when it is taken away
   * @returns null when there is no room
   */
  take(client: string | null, end: () => void): Seat | null {
    const name = client ?? PROXIES, own = client === null ? undefined : this.#holders.get(name);
    const full = client !== null && (own?.seats.size ?? 0) >= this.mostEach;
    if (full || this.#held >= this.most) {
      const [seat, endIt] = (full ? own?.idle : this.#takenFrom(own))?.entries().next().value ?? [];
      if (seat === undefined) return null;
      seat.leave();
      endIt!();
    }
    const holder: Holder = this.#holders.get(name) ?? { seats: new Map(), idle: new Map() };
    const seat: Seat = {
      busy: () => void holder.idle.delete(seat),
      idle: () => void (holder.seats.has(seat) && holder.idle.set(seat, end)),
      leave: () => {
        if (!holder.seats.delete(seat)) return;
        holder.idle.delete(seat);
        this.#held--;
        if (holder.seats.size === 0) this.#holders.delete(name);
      },
    };
    this.#holders.set(name, holder);
    holder.seats.set(seat, end);
    this.#held++;
    seat.idle();
    return seat;
  }

  /** The seats whose first one makes room when none is free. @param own those of the client that asks */
  #takenFrom(own: Holder | undefined): Holder["seats"] | undefined {
    const lent = (holder: Holder, name: string): number =>
      name === PROXIES ? 0 : holder.seats.size - this.guaranteed;
    const idleLent = this.#largest((holder, name) => Math.min(lent(holder, name), holder.idle.size));
    if (idleLent) return idleLent.idle;
    if (own && own.seats.size >= this.guaranteed) return own.idle;
    return this.#largest(lent)?.seats ?? this.#largest(({ idle }) => idle.size)?.idle;
  }

  /** Who has the highest count above zero. */
  #largest(countOf: (holder: Holder, name: string) => number): Holder | undefined {
    let largest: Holder | undefined, most = 0;
    for (const [name, holder] of this.#holders) {
      const count = countOf(holder, name);
      if (count > most) [largest, most] = [holder, count];
    }
    return largest;
  }
}
