/**
 * Keep-alive connections, pooled by origin AND judged address: a socket of a pool leads to that address and nowhere else
 * (D3), while the name stays in SNI, in `Host` and in the certificate check. Least recently used pools make room. An endpoint with its
 * own TLS settings has pools of its own, by the id of its `TlsIdentity`.
 */
import { MINUTE_MS } from "../../../lib/limits.ts";
import { Entrance } from "../../../lib/runtime/fair/entrance.ts";
import type { Timers, TlsIdentity } from "../../../lib/runtime/ports.ts";
import { AddressPool, type SharedByPools } from "./address_pool.ts";
import { ConnectQueue } from "./connect_queue.ts";
import type { Connection } from "./dialer_connection.ts";
import type { TlsOptions } from "./dialer_connect.ts";
import { SocketBudget, type SocketLimits } from "./socket_budget.ts";
import { MAX_SESSION_AGE_MS } from "./tls_session.ts";
import { literalOf } from "../../../lib/http/ssrf/url.ts";

export interface PoolOptions extends TlsOptions {
  timers: Timers;
  /** Monotonic ms. */
  clock: () => number;
  /** The guard's word on (URL, address): asked again when a pool is made, whoever calls. */
  permits: (url: URL, address: string) => boolean;
  maxPools?: number;
  /** Absent: only idle connections are limited. */
  socketLimits?: SocketLimits | undefined;
}

/** Connection pools: one per origin and judged address. */
const MAX_POOLS = 8_192;
/** A pool outlasts its connections, for the sake of its TLS session. */
export const POOL_IDLE_MS = MAX_SESSION_AGE_MS;
const SWEEP_EVERY_MS = MINUTE_MS;
/** Connections that are opened in one round of the event loop. With its handshake, each costs up to 2 ms (L1). */
const OPEN_IN_A_ROUND = 32;
/** Pieces of long heads that are parsed in one round. Each costs up to half a millisecond (L1). */
const PIECES_IN_A_ROUND = 4;
/** Steps of handshakes with an endpoint's own TLS settings. Each costs up to tens of milliseconds (L1). */
const HANDSHAKE_STEPS_IN_A_ROUND = 1;

interface UrlParts {
  origin: string;
  host: string;
  path: string;
}

const parts = new WeakMap<URL, UrlParts>();

/** What a request needs of a URL. A `URL` cuts its text anew each time it is asked, and the same few are asked all the time. */
export const partsOf = (url: URL): UrlParts => parts.getOrInsertComputed(url, readParts);

const readParts = ({ origin, host, pathname, search }: URL): UrlParts => ({
  origin,
  host,
  path: pathname + search,
});

export class Pools {
  readonly #pools = new Map<string, AddressPool>(); // in order of use
  readonly #retired = new Set<AddressPool>();
  readonly #shared: SharedByPools;
  /** Connections whose requests are written at the end of this round of the event loop. */
  readonly #unwritten: Connection[] = [];
  #sweptAt: number;

  constructor(readonly options: PoolOptions) {
    this.#shared = {
      budget: new SocketBudget(options.socketLimits),
      parsing: new Entrance(options.timers, PIECES_IN_A_ROUND),
      openings: new ConnectQueue(options.timers, OPEN_IN_A_ROUND),
      handshakes: new ConnectQueue(options.timers, HANDSHAKE_STEPS_IN_A_ROUND),
      afterPoll: (connection) => {
        if (this.#unwritten.push(connection) > 1) return;
        // deno-lint-ignore layers/effects -- the end of this round, not a time
        setImmediate(() => this.#unwritten.splice(0).forEach((one) => one.write()));
      },
    };
    this.#sweptAt = options.clock();
  }

  get size(): number {
    return this.#pools.size;
  }

  /** The pool to this address for this URL's origin, or null when the guard does not permit it. `now` on `clock`. */
  get(url: URL, address: string, now: number, identity?: TlsIdentity, direct = false): AddressPool | null {
    const place = `${partsOf(url).origin}${direct ? " direct " : " "}${address}`;
    const key = identity === undefined ? place : `${place} ${identity.id}`;
    let pool = this.#pools.get(key);
    if (pool) this.#pools.delete(key);
    else {
      if (!this.#permitted(url, address) || (identity !== undefined && url.protocol !== "https:")) {
        return null;
      }
      const options = direct ? { ...this.options, proxy: null } : this.options;
      pool = new AddressPool(url, address, options, this.#shared, identity);
    }
    pool.usedAt = now;
    this.#pools.set(key, pool);
    if (this.#pools.size > (this.options.maxPools ?? MAX_POOLS)) this.#retireOldest();
    if (now - this.#sweptAt > SWEEP_EVERY_MS) this.#sweep(now);
    return pool;
  }

  /** Ends every socket now. */
  async destroy(): Promise<void> {
    const pools = [...this.#retired, ...this.#pools.values()];
    this.#pools.clear();
    this.#retired.clear();
    await Promise.all(pools.map((pool) => pool.destroy()));
  }

  /** For an IP literal the look-up hook never runs, so the literal itself must be the judged address. */
  #permitted(url: URL, address: string): boolean {
    const literal = literalOf(url.hostname);
    return (literal === null || literal === address) && this.options.permits(url, address);
  }

  #retireOldest(): void {
    for (const key of this.#pools.keys()) return this.#retire(key);
  }

  #sweep(now: number): void {
    this.#sweptAt = now;
    for (const pool of this.#retired) if (!pool.isBusy) this.#retired.delete(pool);
    for (const [key, pool] of this.#pools) {
      if (now - pool.usedAt <= POOL_IDLE_MS) break;
      this.#retire(key);
    }
  }

  #retire(key: string): void {
    const pool = this.#pools.get(key)!;
    this.#pools.delete(key);
    pool.retire();
    if (pool.isBusy) this.#retired.add(pool); // so that `destroy` finds its sockets
  }
}
