/** What a tenant holds of an instance's slots, and for how long it has held slots lately (F1). Times are monotonic ms. */
import { MINUTE_MS } from "../../../../lib/limits.ts";

/** Past use fades exponentially, with this time constant. */
const DECAY_MS = MINUTE_MS;

export class TenantUsage {
  attempts = 0;
  slots = 0;
  /** Of those slots, the ones of hanging endpoints. */
  hanging = 0;
  /** log(Σ held ms × e^(end / DECAY_MS)). Two tenants compare by it at any time, without an update (forward decay). */
  #heldTime = -Infinity;

  charge(at: number, heldMs: number): void {
    const term = Math.log(Math.max(1, heldMs)) + at / DECAY_MS;
    this.#heldTime = Math.max(term, this.#heldTime) + Math.log1p(Math.exp(-Math.abs(term - this.#heldTime)));
  }

  /** Whether this tenant goes first: it holds fewer slots, or as many and has held slots for less time. */
  precedes(other: TenantUsage): boolean {
    return this.slots === other.slots ? this.#heldTime < other.#heldTime : this.slots < other.slots;
  }
}
