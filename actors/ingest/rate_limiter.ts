/**
 * Leaky-bucket rate limits, in memory: a bucket fills with what a caller sends and drains steadily. While it is full,
 * requests are refused with 429, which names the limit, its value and when to retry.
 *
 * Each instance counts for itself. An address is only a key in a map: it is never logged and never a label.
 */
import { ApiError } from "../../lib/errors.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { CONNECTION_LIMITS } from "../../lib/listen/limits.ts";
import { type Lru, makeLru } from "../../lib/lru.ts";
import type { BackgroundRunner } from "../../lib/runtime/background/runner.ts";
import { Shares } from "../../lib/runtime/fair/shares.ts";
import type { Timers } from "../../lib/runtime/ports.ts";
import type { Rates } from "../../lib/settings/rates.ts";
import { fitted, type MemoryDeps } from "../../lib/memory.ts";
import { FairSemaphore, ingestionActivity } from "./fair_semaphore.ts";

export const EVENT_BURST_S = 10;
/** Requests of one tenant or key that wait so. All together never have twice as many. */
export const MAX_HELD_REQUESTS = CONNECTION_LIMITS.burstPerClient;
/** Failed authentications a client address may make. */
export const FAILED_AUTH_PER_MINUTE = 60;
/** Of one kind. Beyond that the least recently used bucket goes: it has drained most. */
const MAX_BUCKETS = 20_000;

/** `limit` of them are allowed `per` so many seconds. A bucket holds what is allowed in `burstS`. */
const KINDS = {
  key: { what: "requests of this key", per: "minute", perS: 60, burstS: 60 },
  tenant: { what: "requests of this tenant", per: "minute", perS: 60, burstS: 60 },
  failed_auth: { what: "failed authentications from this client", per: "minute", perS: 60, burstS: 60 },
  events: { what: "events of this tenant", per: "second", perS: 1, burstS: EVENT_BURST_S },
  event_bytes: { what: "bytes of events of this tenant", per: "second", perS: 1, burstS: EVENT_BURST_S },
} as const;
export type BucketName = keyof typeof KINDS;

interface Bucket {
  filled: number;
  at: number;
  /** How many are allowed. 0: any number. */
  limit: number;
}

export interface Allowance {
  limit: number;
  /** What the bucket holds. */
  capacity: number;
  /** It is negative while the bucket is over-full. */
  room: number;
}

export interface RateLimiter {
  readonly semaphore: FairSemaphore;
  /** The requests that wait for room in a bucket (`holding_limiter.ts`), by the bucket's id. */
  readonly held: Shares;
  /**
   * Fills a bucket that is not full. One that has room for one takes any amount: then it is over-full, and the
   * next ones wait for longer.
   * @param limit of this bucket from now on. Without it the service's counts.
   * @param hold asked when the bucket is full, with the time until it has room. True: the caller waits that long, and
   *   the amount is reserved for it.
   * @returns the `RateLimit-*` headers of the answer; none where there is no limit
   * @throws ApiError 429 `rate_limited` with `Retry-After`
   */
  take(
    bucket: BucketName,
    id: string,
    amount?: number,
    limit?: number,
    hold?: (ms: number) => boolean,
  ): Record<string, string>;
  /** How much a bucket has room for, without taking any. Null: it has no limit. @param limit as for `take` */
  allowance(bucket: BucketName, id: string, limit?: number): Allowance | null;
  /** Counts a refusal. @returns its error: 429 `rate_limited`, with the time in which `lacking` more will have room */
  refusal(bucket: BucketName, limit: number, lacking: number): ApiError;
  /** Corrects what was taken, once it is known better. @returns how much room there is */
  correct(bucket: BucketName, id: string, by: number): number;
  /** Whether it has no room. */
  spent(bucket: BucketName, id: string): boolean;
  /** Only a `HoldingLimiter` has it. */
  wait?(): Promise<unknown> | null;
}

export interface RateLimiterDeps extends MemoryDeps {
  now(): number;
  timers: Timers;
  /** Absent where no events are accepted, as in a standby. */
  background?: Pick<BackgroundRunner, "activity">;
}

/** @param counted called with the bucket's name whenever a request is refused. */
export function makeRateLimiter(
  rates: Rates,
  { now, timers, memoryBytes, background }: RateLimiterDeps,
  counted: (bucket: BucketName) => void,
): RateLimiter {
  const limits: Record<BucketName, number> = {
    key: rates.requestsPerMinute,
    tenant: rates.tenantRequestsPerMinute,
    failed_auth: FAILED_AUTH_PER_MINUTE,
    events: rates.eventsPerSecond,
    event_bytes: rates.eventBytesPerSecond,
  };
  const maps = Object.fromEntries(
    Object.keys(KINDS).map((name) => [name, makeLru(fitted(MAX_BUCKETS, { memoryBytes }))]),
  ) as Record<
    BucketName,
    Lru<string, Bucket>
  >;

  function bucketOf(name: BucketName, id: string, limit?: number): Bucket {
    const map = maps[name], at = now();
    let bucket = map.get(id);
    if (bucket === undefined) {
      map.set(id, bucket = { filled: 0, at, limit: limit ?? limits[name] });
    } else {
      const drained = Math.max(0, at - bucket.at) * bucket.limit / KINDS[name].perS / SECOND_MS;
      bucket.filled = Math.max(0, bucket.filled - drained);
      bucket.at = at;
      bucket.limit = limit ?? bucket.limit;
    }
    return bucket;
  }

  function refusal(name: BucketName, limit: number, lacking: number): ApiError {
    const { what, per, perS } = KINDS[name], retryS = Math.max(1, Math.ceil(lacking * perS / limit));
    counted(name);
    return new ApiError(
      "rate_limited",
      `Cannot accept the request: the rate limit is ${limit} ${what} a ${per}.`,
      `Retry in ${retryS} s.`,
      { bucket: name, limit, per, retry_after_seconds: retryS },
      { ...headersOf(name, limit, 0), "ratelimit-reset": String(retryS), "retry-after": String(retryS) },
    );
  }

  return {
    refusal,
    semaphore: new FairSemaphore(timers, background && ingestionActivity(background)),
    held: new Shares(MAX_HELD_REQUESTS),
    take(name, id, amount = 1, limit = limits[name], hold) {
      const bucket = bucketOf(name, id, limit);
      if (limit === 0) return {};
      const room = capacityOf(name, limit) - bucket.filled;
      if (room < 1 && !hold?.((1 - room) * KINDS[name].perS * SECOND_MS / limit)) {
        throw refusal(name, limit, 1 - room);
      }
      bucket.filled += amount;
      return headersOf(name, limit, room - amount);
    },
    allowance(name, id, limit = limits[name]) {
      const { filled } = bucketOf(name, id, limit), capacity = capacityOf(name, limit);
      return limit === 0 ? null : { limit, capacity, room: capacity - filled };
    },
    spent(name, id) {
      const { filled, limit } = bucketOf(name, id);
      return limit !== 0 && capacityOf(name, limit) - filled < 1;
    },
    correct(name, id, by) {
      const bucket = bucketOf(name, id);
      bucket.filled = Math.max(0, bucket.filled + by);
      return Math.max(0, Math.floor(capacityOf(name, bucket.limit) - bucket.filled));
    },
  };
}

function headersOf(name: BucketName, limit: number, room: number): Record<string, string> {
  const capacity = capacityOf(name, limit);
  return {
    "ratelimit-limit": String(capacity),
    "ratelimit-policy": `${capacity};w=${KINDS[name].burstS}`,
    "ratelimit-remaining": String(Math.max(0, Math.floor(room))),
  };
}

const capacityOf = (name: BucketName, limit: number): number => limit * KINDS[name].burstS / KINDS[name].perS;
