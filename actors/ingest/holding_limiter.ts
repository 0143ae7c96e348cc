/**
 * The rate limits as one request sees them whose client does not retry a 429: where a bucket is full, the request
 * reserves its amount and waits until that has drained. Reservations make each bucket a FIFO queue, and tell at once
 * whether a wait would be too long.
 *
 * The wait is bounded by `MAX_HOLD_MS`, and the number of waiting requests by fair shares (F1). The server waits
 * before it reads the body, so a held request takes little memory.
 */
import { type ApiError, invariant } from "../../lib/errors.ts";
import { GRACEFUL_STOP_MS, SECOND_MS } from "../../lib/limits.ts";
import type { Shares } from "../../lib/runtime/fair/shares.ts";
import type { Timers } from "../../lib/runtime/ports.ts";
import { pause } from "../../lib/runtime/waits.ts";
import type { FairSemaphore } from "./fair_semaphore.ts";
import type { Allowance, BucketName, RateLimiter } from "./rate_limiter.ts";

/** Where clients do not retry a 429, a request waits up to so long for its rate limit. Their timeouts are 15 s and more. */
export const MAX_HOLD_MS = 10 * SECOND_MS;
invariant(MAX_HOLD_MS < GRACEFUL_STOP_MS, "a stop waits for a request that is held");

export class HoldingLimiter implements RateLimiter {
  #waits: Promise<void>[] | null = null;
  /** Unix ms. No wait of this request ends later. */
  #deadline: number | null = null;

  constructor(readonly limiter: RateLimiter, readonly d: { now(): number; timers: Timers }) {}

  get semaphore(): FairSemaphore {
    return this.limiter.semaphore;
  }

  get held(): Shares {
    return this.limiter.held;
  }

  /** Never waits itself: `wait` must follow. @throws ApiError 429 when the request cannot be held long enough */
  take(bucket: BucketName, id: string, amount?: number, limit?: number): Record<string, string> {
    const hold = bucket === "failed_auth" ? undefined : (ms: number) => this.#hold(id, ms);
    return this.limiter.take(bucket, id, amount, limit, hold);
  }

  allowance(bucket: BucketName, id: string, limit?: number): Allowance | null {
    return this.limiter.allowance(bucket, id, limit);
  }

  refusal(bucket: BucketName, limit: number, lacking: number): ApiError {
    return this.limiter.refusal(bucket, limit, lacking);
  }

  correct(bucket: BucketName, id: string, by: number): number {
    return this.limiter.correct(bucket, id, by);
  }

  spent(bucket: BucketName, id: string): boolean {
    return this.limiter.spent(bucket, id);
  }

  /** Resolves when all that was reserved is due. Null: nothing was. */
  wait(): Promise<unknown> | null {
    const waits = this.#waits;
    this.#waits = null;
    return waits && Promise.all(waits);
  }

  #hold(whose: string, ms: number): boolean {
    const { held } = this, now = this.d.now();
    this.#deadline ??= now + MAX_HOLD_MS;
    if (now + ms > this.#deadline || !held.has(whose)) return false;
    held.take(whose, 1);
    (this.#waits ??= []).push(pause(ms, this.d.timers).then(() => held.take(whose, -1)));
    return true;
  }
}
