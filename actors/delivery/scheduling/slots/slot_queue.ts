/**
 * The lanes that wait for a slot, and which of them is next (F1). They are kept apart by their standing, so that thousands
 * of hanging endpoints cost nothing while their pool is full. Times are monotonic ms.
 */
import { type Lane, standingOf } from "../lane.ts";
import { RECENT_MS, type Standing } from "./responsiveness.ts";
import type { Pool, SlotPools } from "./slot_pools.ts";

/** Only `responsive` and `slow` end by themselves, so a lane that is found in the wrong set moves to a later one. */
const STANDINGS: readonly Standing[] = ["responsive", "slow", "idle", "silent", "hanging"];
/** Hanging endpoints with fewer timeouts go first, because they are likelier to respond. From this many on they are equal. */
const MANY_TIMEOUTS = 3;

export interface Turn {
  lane: Lane;
  pool: Pool;
}

export class SlotQueue {
  size = 0;
  readonly #lanes: Record<Standing, Set<Lane>> = {
    responsive: new Set(),
    slow: new Set(),
    idle: new Set(),
    silent: new Set(),
    hanging: new Set(),
  };

  constructor(readonly pools: SlotPools) {}

  /** Adds the lane, or updates its standing. */
  add(lane: Lane, at: number): void {
    const standing = standingOf(lane, at);
    if (lane.queuedAs === standing) return;
    if (lane.queuedAs === null) lane.queuedAt = at;
    this.delete(lane);
    this.#lanes[lane.queuedAs = standing].add(lane);
    this.size++;
  }

  delete(lane: Lane): void {
    if (lane.queuedAs === null) return;
    this.#lanes[lane.queuedAs].delete(lane);
    lane.queuedAs = null;
    this.size--;
  }

  /** The lane that gets the next slot, or null if none can get one now. */
  next(at: number): Turn | null {
    let best: Turn | null = null;
    for (const standing of STANDINGS) {
      const lanes = this.#lanes[standing];
      if (lanes.size === 0 || !this.pools.isOpen(standing, at)) continue;
      for (const lane of lanes) {
        if (standing === "responsive" || standing === "slow") this.add(lane, at);
        if (lane.queuedAs !== standing) continue;
        const pool = this.pools.poolFor(standing, lane, at);
        if (pool !== null && (best === null || precedes(lane, pool, best, at))) {
          best = { lane, pool };
        }
      }
    }
    return best;
  }
}

function precedes(lane: Lane, pool: Pool, { lane: other, pool: otherPool }: Turn, at: number): boolean {
  if (pool === "trial" && otherPool === "trial") return trialScore(lane, at) > trialScore(other, at);
  if (pool === "trial" || otherPool === "trial") return otherPool === "trial";
  if (pool === "hanging" && otherPool === "hanging" && timeoutsOf(lane) !== timeoutsOf(other)) {
    return timeoutsOf(lane) < timeoutsOf(other);
  }
  if (lane.usage !== other.usage) return lane.usage!.precedes(other.usage!);
  return (lane.concurrency.inFlight - other.concurrency.inFlight || lane.queuedAt - other.queuedAt) < 0;
}

const timeoutsOf = ({ responsiveness }: Lane): number => Math.min(MANY_TIMEOUTS, responsiveness.timeouts);

/**
 * How likely an endpoint is to pass a trial. Its recent responses count, and so does a delivery that has just arrived,
 * because lanes that have waited since an outage began are mostly part of it (adaptive LIFO).
 */
const trialScore = ({ responsiveness, offeredAt }: Lane, at: number): number =>
  responsiveness.wasQuick ? responsiveness.activity(at) + Math.exp((offeredAt - at) / RECENT_MS) : 0;
