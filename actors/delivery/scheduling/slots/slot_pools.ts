/**
 * The slots for an instance's attempts, divided into pools (bulkheads). An attempt cannot be taken back, so the pools
 * bound what endpoints can hold before and after they are known to hang (F1, F2). Pure. Times are monotonic ms.
 *
 *   main      three quarters of the slots, for any endpoint. Silent endpoints get further attempts only while it is not crowded.
 *   hanging   the part of the main pool that hanging endpoints may fill
 *   reserve   the last quarter, for endpoints that have just responded
 *   trial     half of the reserve, in which idle endpoints can show that they respond while the main pool is full
 *
 * Hanging and trial slots are handed out evenly over a timeout, so that the next one is never far away. One that is
 * released quickly is handed out again at once.
 */
import { RECENT_MS, type Responsiveness, type Standing } from "./responsiveness.ts";
import type { TenantUsage } from "./tenant_usage.ts";

/** Each attempt at a hanging endpoint costs a handshake and several commits. This many slots allow about nine a second. */
const MAX_HANGING = 128;

export type Pool = "main" | "hanging" | "reserve" | "trial";

export interface Slot {
  pool: Pool;
  tenant: TenantUsage;
  /** An attempt with a large payload counts as several slots, so that the pools also divide the memory. */
  weight: number;
  takenAt: number;
}

/** What the pools need to know of a lane. */
interface Claimant {
  usage: TenantUsage | null;
  responsiveness: Responsiveness;
  concurrency: { inFlight: number };
}

export class SlotPools {
  readonly #size: Record<Pool, number>;
  readonly #used: Record<Pool, number> = { main: 0, hanging: 0, reserve: 0, trial: 0 };
  readonly #nextAt = { hanging: -Infinity, trial: -Infinity };
  readonly #crowdedFrom: number;

  /** @param perTenant the most attempts of one tenant */
  constructor(total: number, readonly perTenant: number) {
    const reserve = Math.floor(total / 4);
    this.#size = {
      main: total - reserve,
      hanging: Math.max(1, Math.min(reserve, MAX_HANGING)),
      reserve,
      trial: Math.ceil(reserve / 2),
    };
    this.#crowdedFrom = Math.min(total * 5 / 8, 2 * perTenant);
  }

  /** Whether an endpoint of this standing can get a slot now, provided that its tenant is within its share. */
  isOpen(standing: Standing, at: number): boolean {
    return this.opensAt(standing) <= at;
  }

  /** From when `isOpen` holds. Infinity: a slot has to be released first. */
  opensAt(standing: Standing): number {
    const hasMain = this.#mainFree > 0;
    switch (standing) {
      case "responsive":
        return hasMain || this.#reserveFree > 0 ? -Infinity : Infinity;
      case "idle":
        return hasMain ? -Infinity : this.#trialOpensAt;
      case "slow":
        return hasMain ? -Infinity : Infinity;
      case "silent":
        return hasMain && this.#used.main < this.#crowdedFrom ? -Infinity : Infinity;
      case "hanging":
        if (!hasMain || this.#free("hanging") <= 0) return Infinity;
        return this.#used.hanging <= this.#size.hanging / 2 ? -Infinity : this.#nextAt.hanging;
    }
  }

  /**
   * The pool from which an endpoint gets a slot, given that `isOpen` holds. A tenant's share shrinks with the free slots,
   * so a tenant alone gets half of all slots, and busy tenants always leave some for a newcomer.
   */
  poolFor(standing: Standing, lane: Claimant, at: number): Pool | null {
    const tenant = lane.usage!;
    if (tenant.attempts >= this.perTenant) return null;
    const fitsMain = tenant.slots < 2 * this.#mainFree;
    if (standing === "hanging") return fitsMain && tenant.hanging < this.#free("hanging") ? "hanging" : null;
    if (fitsMain) return "main";
    if (tenant.slots >= Math.max(0, this.#mainFree) + this.#reserveFree) return null;
    if (standing === "responsive" && this.#admitsToReserve(lane, at)) return "reserve";
    return (standing === "idle" || tenant.attempts === 0) && this.#trialOpensAt <= at ? "trial" : null;
  }

  take(pool: Pool, tenant: TenantUsage, at: number, timeoutMs: number): Slot {
    if (pool === "hanging" || pool === "trial") this.#nextAt[pool] = at + timeoutMs / this.#size[pool];
    const slot: Slot = { pool, tenant, weight: 0, takenAt: at };
    tenant.attempts++;
    this.resize(slot, 1);
    return slot;
  }

  resize(slot: Slot, weight: number): void {
    const change = weight - slot.weight;
    slot.weight = weight;
    this.#used[slot.pool] += change;
    slot.tenant.slots += change;
    if (slot.pool === "hanging") slot.tenant.hanging += change;
  }

  release(slot: Slot, at: number): void {
    const { pool, tenant, weight, takenAt } = slot;
    if (at - takenAt <= RECENT_MS && (pool === "hanging" || pool === "trial")) this.#nextAt[pool] = -Infinity;
    tenant.attempts--;
    tenant.charge(at, weight * (at - takenAt));
    this.resize(slot, 0);
  }

  /** The next time at which a slot becomes available without a release. */
  nextOpening(at: number): number {
    return Math.min(...[this.opensAt("hanging"), this.#trialOpensAt].filter((time) => time > at));
  }

  /**
   * Endpoints that responded just before an outage would fill the reserve. So the fuller it is, the more recent responses
   * an endpoint needs for each of its attempts, and the younger the last one has to be.
   */
  #admitsToReserve({ responsiveness, concurrency }: Claimant, at: number): boolean {
    const free = this.#reserveFree / this.#size.reserve, untaken = this.#free("reserve") / this.#size.reserve;
    return free > 0 && concurrency.inFlight + 1 / 2 < responsiveness.activity(at) * untaken ** 2 &&
      responsiveness.staleness(at) <= (3 * free) ** 2;
  }

  get #trialOpensAt(): number {
    return this.#reserveFree > 0 && this.#free("trial") > 0 ? this.#nextAt.trial : Infinity;
  }

  get #mainFree(): number {
    return this.#free("main") - this.#used.hanging;
  }

  get #reserveFree(): number {
    return this.#free("reserve") - this.#used.trial;
  }

  #free(pool: Pool): number {
    return this.#size[pool] - this.#used[pool];
  }
}
