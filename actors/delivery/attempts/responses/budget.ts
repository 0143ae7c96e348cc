/**
 * The response budget: token buckets of stored bytes, in an instance's memory. A bucket belongs to one tenant's events at
 * the endpoints of one scope, so no tenant can empty another's (F1). Successes have a bucket apart from failures.
 * The default of 500 MB holds all 13 attempts of 10,000 deliveries, each with a different error page of 2 KB.
 */
import { DAY_MS } from "../../../../lib/limits.ts";
import { type Lru, makeLru } from "../../../../lib/lru.ts";
import { MAX_ENTRIES } from "../../../../lib/runtime/cache.ts";
import type { RequestResult } from "../../model/delivery.ts";
import { shareKeyOfEndpoint, shareKeyOfEvent } from "../../model/share_key.ts";

/** An empty bucket is full again after this time. */
const REFILL_MS = 7 * DAY_MS;

export const bucketOf = ({ kind, delivery: { target, event } }: RequestResult): string =>
  `${kind} ${shareKeyOfEndpoint(target.row)} ${shareKeyOfEvent(event!)}`;

export class ResponseBudget {
  /** An evicted bucket is full again. One that is in use is the last to be evicted. */
  readonly #used: Lru<string, { bytes: number; at: number }> = makeLru(MAX_ENTRIES);

  /** @param clock monotonic ms */
  constructor(readonly capacityBytes: number, readonly clock: () => number) {}

  hasRoom(bucket: string): boolean {
    return this.#usedBytes(bucket) < this.capacityBytes;
  }

  /** A size is known only after compression, so a bucket may be overdrawn. It then takes longer to have room. */
  charge(bucket: string, bytes: number): void {
    this.#used.set(bucket, { bytes: this.#usedBytes(bucket) + bytes, at: this.clock() });
  }

  #usedBytes(bucket: string): number {
    const used = this.#used.get(bucket);
    return used ? Math.max(0, used.bytes - this.capacityBytes * (this.clock() - used.at) / REFILL_MS) : 0;
  }
}
