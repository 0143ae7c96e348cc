/**
 * How much of a batch a tenant's rate limits accept. A bucket that has room for one event takes any amount, and the tenant's
 * next events would have to wait until that debt is paid. So a batch may exceed the room only by a little.
 */
import { ApiError } from "../../lib/errors.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import { type Allowance, EVENT_BURST_S, type RateLimiter } from "./rate_limiter.ts";

interface TenantLimit extends Allowance {
  bucket: "events" | "event_bytes";
}

/** The first `events` of a batch are within the limits, and the others get the error. */
export interface Cut {
  events: number;
  error: ApiError;
}

export function limitsOf(limiter: RateLimiter, { id, policy }: TenantRow): TenantLimit[] {
  const buckets = [["events", policy.events_per_second], [
    "event_bytes",
    policy.event_bytes_per_second,
  ]] as const;
  return buckets.flatMap(([bucket, limit]) => {
    const allowance = limiter.allowance(bucket, id, limit);
    return allowance === null ? [] : { ...allowance, bucket };
  });
}

/**
 * Cuts a batch that would leave its tenant more than a second in debt. What is accepted then leaves a second's allowance to the
 * tenant's other events, unless it is a single event in an empty bucket.
 * @param sizes of the batch's events, in bytes
 * @returns null if the whole batch is within the limits
 */
export function cutOf(limiter: RateLimiter, tenant: TenantRow, sizes: readonly number[]): Cut | null {
  let cut: { events: number; of: TenantLimit; rest: number } | null = null;
  for (const of of limitsOf(limiter, tenant)) {
    const { bucket, limit, capacity, room } = of, costs = bucket === "events" ? sizes.map(() => 1) : sizes;
    const total = costs.reduce((sum, cost) => sum + cost, 0);
    if (total <= room + limit) continue;
    let events = 0, used = 0;
    while (used + costs[events]! <= room - limit || events === 0 && room >= capacity) {
      used += costs[events++]!;
    }
    if (events < (cut?.events ?? sizes.length)) {
      cut = { events, of: { ...of, room: room - used }, rest: total - used };
    }
  }
  if (cut === null) return null;
  const { events, of: { bucket, limit, capacity, room }, rest } = cut;
  return { events, error: limiter.refusal(bucket, limit, Math.min(rest - limit, capacity) - room) };
}

/**
 * An all-or-none batch cannot be cut, so it may exceed the room by one burst.
 * @throws ApiError 429 `rate_limited`, or 413 `payload_too_large` if no wait would make room for it
 */
export function requireRoom(limiter: RateLimiter, tenant: TenantRow, events: number, bytes: number): void {
  for (const { bucket, limit, capacity, room } of limitsOf(limiter, tenant)) {
    const amount = bucket === "events" ? events : bytes, unit = bucket === "events" ? "events" : "bytes";
    if (amount <= room + capacity) continue;
    if (amount <= 2 * capacity) throw limiter.refusal(bucket, limit, amount - capacity - room);
    throw new ApiError(
      "payload_too_large",
      `Cannot accept ${amount} ${unit} at once: that is over ${
        2 * EVENT_BURST_S
      } s of this tenant's ${limit} ${unit} a second.`,
      `Send at most ${2 * capacity} ${unit} in one all-or-none batch, or raise the tenant's rate limit.`,
    );
  }
}
