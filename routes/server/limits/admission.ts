/**
 * How a request that makes events is let in. It takes of its tenant's limits what it brings, and then a place
 * (`turns.ts`) for the work it causes.
 *
 * The limits are asked before the body is read, for as much as the body may hold. What was too much is given back
 * once the events are counted. A request that is refused has cost its bytes and one event.
 *
 * With a key that reaches several tenants the body may name them. Then a large body waits in the key's line to be
 * read, and a small one is read at once. After that each tenant's limits are asked for its part (`shared`).
 */
import { ApiError } from "../../../lib/errors.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { readingMs } from "../../../lib/json/large.ts";
import { MAX_BODY_BYTES, QUICK_MS } from "../../../lib/limits.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { holds } from "../../../actors/accounts/reach.ts";
import type { RateLimiter } from "./rate_limit.ts";
import type { Route } from "../table.ts";

/**
 * Whether a request of this key is let in for its events. All others, and those that lack the permission, count
 * as requests of the key.
 */
export const bringsEvents = (row: Route, key: KeyRow): boolean =>
  row.events !== null && row.permission !== "public" && holds(key, row.permission);

const LEFT = "ratelimit-remaining";

/** What a request brings for one tenant. */
export interface Share {
  tenant: TenantRow;
  events: number;
  bytes: number;
}

export class Admission {
  /** Whose limits were asked. */
  #tenant: TenantId | null = null;
  /** What was taken of them. */
  #events = 0;
  #bytes = 0;
  /** In whose line it waited for its place. */
  #line: string | null = null;
  #leave = () => {};

  /** @param headers of the answer: `RateLimit-*` join them. */
  constructor(
    readonly limiter: RateLimiter,
    readonly row: Route,
    readonly request: Request,
    readonly key: KeyRow,
    readonly headers: Record<string, string>,
  ) {}

  /**
   * A key of one tenant is known before anything is read.
   * @param rowOf finds a tenant's row, which may be a few seconds old
   * @throws ApiError 429 `rate_limited`
   */
  async begin(rowOf: (tenant: TenantId) => Promise<TenantRow>): Promise<void> {
    if (this.key.tenant_id !== null) this.found(await rowOf(this.key.tenant_id));
  }

  /** The tenant that the request names is found. @throws ApiError 429 `rate_limited` */
  found(tenant: TenantRow): void {
    if (this.#tenant !== null) return;
    this.#tenant = tenant.id;
    const share = { tenant, events: this.row.events!.atMost, bytes: mostBytesOf(this.request) };
    Object.assign(this.headers, this.#take(share));
    this.#events = share.events;
    this.#bytes = share.bytes;
  }

  /** Takes all of it, or nothing. @throws ApiError 429 `rate_limited` */
  #take({ tenant: { id, policy }, events, bytes }: Share): Record<string, string> {
    const { limiter } = this, left = limiter.take("events", id, events, policy.events_per_second);
    try {
      limiter.take("event_bytes", id, bytes, policy.event_bytes_per_second);
    } catch (error) {
      limiter.correct("events", id, -events);
      throw error;
    }
    return left;
  }

  /** The body is there. Waits for a place to work on it. */
  async arrived(bytes: number): Promise<void> {
    if (this.#tenant !== null) {
      this.#correct(this.#events, bytes);
      await this.#enter(this.#tenant, this.#events, bytes);
    } else if (readingMs(bytes) > QUICK_MS) await this.#enter(this.key.id, this.row.events!.atMost, bytes);
  }

  async #enter(line: string, events: number, bytes: number): Promise<void> {
    if (line === this.#line) return;
    this.end();
    this.#leave = () => {};
    this.#line = line;
    this.#leave = await this.limiter.places.enter(line, events, bytes);
  }

  counted(events: number): void {
    if (this.#tenant !== null) this.#correct(events, this.#bytes);
  }

  /**
   * The body has told whose its events are. If they are all of one tenant, the rest of the work waits in its line.
   * So what a key brings for one tenant holds up none of its others.
   * @returns why a tenant's events are refused: 429 `rate_limited`
   * @throws ApiError 429 when there is none in reach, and the key may make no more requests
   */
  async shared(shares: readonly Share[]): Promise<ReadonlyMap<TenantId, ApiError>> {
    const refusals = new Map<TenantId, ApiError>();
    if (this.#tenant !== null) return refusals; // its limits were asked before the body was read
    for (const share of shares) {
      try {
        const left = this.#take(share);
        if (shares.length === 1) Object.assign(this.headers, left);
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        refusals.set(share.tenant.id, error);
      }
    }
    if (shares.length === 0) this.limiter.take("key", this.key.id);
    const taken = shares.filter(({ tenant }) => !refusals.has(tenant.id)), [one] = taken;
    const sum = (of: "events" | "bytes") => taken.reduce((sum, share) => sum + share[of], 0);
    if (one) await this.#enter(taken.length === 1 ? one.tenant.id : this.key.id, sum("events"), sum("bytes"));
    return refusals;
  }

  /** Counts as a request of the key, as it would without an event. @throws ApiError 429 `rate_limited` */
  makesTenant(): void {
    this.limiter.take("key", this.key.id);
  }

  /** When a refused request named no tenant in reach, it was a request of its key. @throws ApiError 429 `rate_limited` */
  refused(): void {
    if (this.#tenant === null) this.limiter.take("key", this.key.id);
    else this.#correct(Math.min(1, this.#events), this.#bytes);
  }

  /** The request has its answer. */
  end(): void {
    this.#leave();
  }

  #correct(events: number, bytes: number): void {
    const left = this.limiter.correct("events", this.#tenant!, events - this.#events);
    if (LEFT in this.headers) this.headers[LEFT] = String(left);
    this.limiter.correct("event_bytes", this.#tenant!, bytes - this.#bytes);
    this.#events = events;
    this.#bytes = bytes;
  }
}

function mostBytesOf({ body, headers }: Request): number {
  if (body === null) return 0;
  const declared = headers.get("content-length") ?? "";
  return /^\d+$/.test(declared) ? Math.min(Number(declared), MAX_BODY_BYTES) : MAX_BODY_BYTES;
}
