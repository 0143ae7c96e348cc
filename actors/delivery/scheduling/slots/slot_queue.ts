/**
 * The lanes that wait for a slot, and which of them is next (F1). They are kept apart by their standing, so that thousands
 * of hanging endpoints cost nothing while their pool is full. Times are monotonic ms.
 */
import { type Lane, standingOf } from "../lane.ts";
import { RECENT_MS, type Standing } from "./responsiveness.ts";
import type { Pool, SlotPools } from "./slot_pools.ts";

/**
 * The standing of each set of lanes. Only `responsive` and `slow` end by themselves, so a lane that is found in the wrong set
 * moves to a later one. Hanging endpoints have a set for one, two and more timeouts. Those with fewer go first, because
 * they are likelier to respond.
 */
const STANDINGS: readonly Standing[] = [
  "responsive",
  "slow",
  "idle",
  "silent",
  "hanging",
  "hanging",
  "hanging",
];
/** Of the hanging endpoints, only so many that have waited longest are compared. */
const MAX_HANGING_COMPARED = 32;

export interface Turn {
  lane: Lane;
  pool: Pool;
}

export class SlotQueue {
  size = 0;
  readonly #sets: Set<Lane>[] = STANDINGS.map(() => new Set());

  constructor(readonly pools: SlotPools) {}

  /** Adds the lane, or updates its standing. */
  add(lane: Lane, at: number): void {
    const first = STANDINGS.indexOf(standingOf(lane, at));
    const set = this.#sets[first + Math.max(0, lane.responsiveness.timeouts - 1)] ?? this.#sets.at(-1)!;
    if (lane.queuedIn === set) return;
    if (lane.queuedIn === null) lane.queuedAt = at;
    this.delete(lane);
    lane.queuedIn = set.add(lane);
    this.size++;
  }

  delete(lane: Lane): void {
    if (lane.queuedIn === null) return;
    lane.queuedIn.delete(lane);
    lane.queuedIn = null;
    this.size--;
  }

  /** The lane that gets the next slot, or null if none can get one now. */
  next(at: number): Turn | null {
    let best: Turn | null = null;
    for (let i = 0, hanging = 0; i < STANDINGS.length && hanging === 0; i++) {
      const standing = STANDINGS[i]!, lanes = this.#sets[i]!;
      if (lanes.size === 0 || !this.pools.isOpen(standing, at)) continue;
      for (const lane of lanes) {
        if (standing === "responsive" || standing === "slow") this.add(lane, at);
        if (lane.queuedIn !== lanes) continue;
        const pool = this.pools.poolFor(standing, lane, at);
        if (pool !== null && (best === null || precedes(lane, pool, best, at))) {
          best = { lane, pool };
          if (pool === "hanging" && ++hanging === MAX_HANGING_COMPARED) break;
        }
      }
    }
    return best;
  }
}

function precedes(lane: Lane, pool: Pool, { lane: other, pool: otherPool }: Turn, at: number): boolean {
  if (pool === "trial" && otherPool === "trial") return trialScore(lane, at) > trialScore(other, at);
  if (pool === "trial" || otherPool === "trial") return otherPool === "trial";
  if (lane.usage !== other.usage) return lane.usage!.precedes(other.usage!);
  return (lane.concurrency.inFlight - other.concurrency.inFlight || lane.queuedAt - other.queuedAt) < 0;
}

/**
 * How likely an endpoint is to pass a trial. Its recent responses count, and so does a delivery that has just arrived,
 * because lanes that have waited since an outage began are mostly part of it (adaptive LIFO).
 */
const trialScore = ({ responsiveness, offeredAt }: Lane, at: number): number =>
  responsiveness.wasQuick ? responsiveness.activity(at) + Math.exp((offeredAt - at) / RECENT_MS) : 0;
