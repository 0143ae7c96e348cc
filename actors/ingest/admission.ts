/**
 * Admission control for one request that brings events. It charges the tenant's rate limits, and then acquires
 * permits (`fair_semaphore.ts`) for the work that the request causes.
 *
 * Where the tenant is known, its limits are charged before the body is read, for as much as the body may hold. The
 * excess is refunded once the events are counted. A refused request costs its bytes and one event. A batch is charged a
 * second's allowance at the most until it is counted, and then as far as it is accepted (`batch_limits.ts`).
 *
 * A principal that reaches several tenants may name them in the body. A large body then waits in the principal's
 * queue before it is parsed, and a small one is parsed at once. Each tenant is charged afterwards (`shared`).
 *
 * A request may end before its work does, as when its caller stops waiting for the store. From then on it holds no
 * permits, and work that asks for some is stopped with a 503 (V1).
 */
import { ApiError } from "../../lib/errors.ts";
import type { TenantId } from "../../lib/ids.ts";
import { readingMs } from "../../lib/json/large.ts";
import { QUICK_MS } from "../../lib/limits.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import type { Principal } from "../accounts/model/principal.ts";
import { type Cut, cutOf, limitsOf, requireRoom } from "./batch_limits.ts";
import type { RateLimiter } from "./rate_limiter.ts";

const LEFT = "ratelimit-remaining";

/** What a request brings for one tenant. */
export interface Share {
  tenant: TenantRow;
  /** The bytes of each event. */
  sizes: number[];
}

interface Charge {
  tenant: TenantRow;
  events: number;
  bytes: number;
}

/** The most that a request can bring, as far as is known before its body is read. */
export interface UpperBound {
  events: number;
  bytes(): number;
}

export class Admission {
  /** Whose limits were asked. */
  #tenant: TenantRow | null = null;
  /** What was taken of them. */
  #events = 0;
  #bytes = 0;
  /** The most that is taken before the events are counted. */
  readonly #advance = { events: Infinity, event_bytes: Infinity };
  #bodyBytes = 0;
  /** The queue in which it waited for permits. */
  #queue: string | null = null;
  #release: (() => void) | null = null;
  #ended = false;

  /** @param headers of the response: `RateLimit-*` are added to them */
  constructor(
    readonly limiter: RateLimiter,
    readonly principal: Principal,
    readonly atMost: UpperBound,
    readonly headers: Record<string, string> = {},
  ) {}

  /**
   * A principal of one tenant is known before anything is read.
   * @param rowOf finds a tenant's row, which may be a few seconds old
   * @throws ApiError 429 `rate_limited`
   */
  async begin(rowOf: (tenant: TenantId) => Promise<TenantRow>): Promise<void> {
    const { scope } = this.principal;
    if (scope.level === "tenant") this.found(await rowOf(scope.tenant));
  }

  /** The tenant that the request names is found. @throws ApiError 429 `rate_limited` */
  found(tenant: TenantRow): void {
    if (this.#tenant !== null) return;
    this.#tenant = tenant;
    const advance = this.#advance;
    if (this.atMost.events > 1) {
      for (const { bucket, limit } of limitsOf(this.limiter, tenant)) advance[bucket] = limit;
    }
    const events = Math.min(this.atMost.events, advance.events);
    const bytes = Math.min(this.atMost.bytes(), advance.event_bytes);
    Object.assign(this.headers, this.#take({ tenant, events, bytes }));
    this.#events = events;
    this.#bytes = bytes;
  }

  /** Takes all of it, or nothing. @throws ApiError 429 `rate_limited` */
  #take({ tenant: { id, policy }, events, bytes }: Charge): Record<string, string> {
    const { limiter } = this, left = limiter.take("events", id, events, policy.events_per_second);
    try {
      limiter.take("event_bytes", id, bytes, policy.event_bytes_per_second);
    } catch (error) {
      limiter.correct("events", id, -events);
      throw error;
    }
    return left;
  }

  /** The body is there. Waits for permits to work on it. */
  arrived(bytes: number): Promise<void> | undefined {
    this.#bodyBytes = bytes;
    if (this.#tenant !== null) {
      this.#correct(this.#events, Math.min(bytes, this.#advance.event_bytes));
      return this.#acquire(this.#tenant.id, this.atMost.events, bytes);
    }
    return readingMs(bytes) > QUICK_MS
      ? this.#acquire(this.principal.id, this.atMost.events, bytes)
      : undefined;
  }

  async #acquire(queue: string, events: number, bytes: number): Promise<void> {
    if (queue === this.#queue) return;
    this.#hold(null);
    this.#queue = queue;
    this.#hold(await this.limiter.semaphore.acquire(queue, events, bytes));
    if (!this.#ended) return;
    this.#hold(null);
    throw new ApiError(
      "unavailable",
      "Cannot accept the events: their request has ended.",
      "Send the same request again.",
    );
  }

  /** Releases the permits that the request holds, and keeps these instead. */
  #hold(release: (() => void) | null): void {
    this.#release?.();
    this.#release = release;
  }

  /** The request's events are accepted all or none. @throws ApiError 429 `rate_limited`, or 413 for too large a batch */
  counted(events: number): void {
    if (this.#tenant === null) return;
    if (this.atMost.events === 1) return this.#correct(events, this.#bytes);
    this.#correct(0, 0);
    if (events > 1) requireRoom(this.limiter, this.#tenant, events, this.#bodyBytes);
    this.#correct(events, this.#bodyBytes);
  }

  /**
   * The body has told whose its events are. If they are all of one tenant, the rest of the work waits in its queue.
   * So what a key brings for one tenant holds up none of its others.
   * @returns from which event on a tenant's events are refused, and why: 429 `rate_limited`
   * @throws ApiError 429 when there is none in reach, and the key may make no more requests
   */
  async shared(shares: readonly Share[]): Promise<ReadonlyMap<TenantId, Cut>> {
    const cuts = new Map<TenantId, Cut>(), taken: Charge[] = [], isCharged = this.#tenant !== null;
    if (isCharged && this.atMost.events === 1) return cuts; // its limits were asked before the body was read
    if (isCharged && shares.length > 0) this.#correct(0, 0);
    for (const { tenant, sizes } of shares) {
      const cut = sizes.length > 1 ? cutOf(this.limiter, tenant, sizes) : null,
        accepted = sizes.slice(0, cut?.events);
      if (cut !== null) cuts.set(tenant.id, cut);
      if (accepted.length === 0) continue;
      const charge = { tenant, events: accepted.length, bytes: accepted.reduce((sum, size) => sum + size) };
      try {
        const left = this.#take(charge);
        if (shares.length === 1) Object.assign(this.headers, left);
        taken.push(charge);
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        cuts.set(tenant.id, { events: 0, error });
      }
    }
    if (isCharged) return cuts;
    if (shares.length === 0) this.limiter.take("key", this.principal.id);
    const [one] = taken, sum = (of: "events" | "bytes") => taken.reduce((sum, charge) => sum + charge[of], 0);
    if (one) {
      await this.#acquire(
        taken.length === 1 ? one.tenant.id : this.principal.id,
        sum("events"),
        sum("bytes"),
      );
    }
    return cuts;
  }

  /** Counts as a request of the key, as it would without an event. @throws ApiError 429 `rate_limited` */
  createsTenant(): void {
    this.limiter.take("key", this.principal.id);
  }

  /** When a refused request named no tenant in reach, it was a request of its key. @throws ApiError 429 `rate_limited` */
  refused(): void {
    if (this.#tenant === null) this.limiter.take("key", this.principal.id);
    else this.#correct(Math.min(1, this.#events), this.#bytes);
  }

  /** The request has its response. A second call does nothing. */
  end(): void {
    this.#ended = true;
    this.#hold(null);
  }

  #correct(events: number, bytes: number): void {
    const left = this.limiter.correct("events", this.#tenant!.id, events - this.#events);
    if (LEFT in this.headers) this.headers[LEFT] = String(left);
    this.limiter.correct("event_bytes", this.#tenant!.id, bytes - this.#bytes);
    this.#events = events;
    this.#bytes = bytes;
  }
}
