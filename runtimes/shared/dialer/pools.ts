/**
 * Keep-alive connections, pooled by origin AND judged address: a socket of a pool leads to that address and nowhere else
 * (D3), while the name stays in SNI, in `Host` and in the certificate check. Least recently used pools make room. An endpoint with its
 * own TLS settings has pools of its own, by the id of its `TlsIdentity`.
 *
 * A pool hands out whole connections, for one request at a time, and never queues an attempt behind others while its
 * deadline runs. How many connections are open is bounded by the attempts in flight.
 */
import { SECOND_MS } from "../../../lib/limits.ts";
import { Entrance } from "../../../lib/runtime/fair/entrance.ts";
import type { Timers, TlsIdentity } from "../../../lib/runtime/ports.ts";
import { Connection, type ConnectionDeps } from "./dialer_connection.ts";
import { makeConnector, type TlsOptions, withIdentity } from "./dialer_connect.ts";
import { withDateCheck } from "./handshake_causes.ts";
import { literalOf } from "../../../lib/http/ssrf/url.ts";

export interface PoolOptions extends TlsOptions {
  timers: Timers;
  /** Monotonic ms. */
  clock: () => number;
  /** The guard's word on (URL, address): asked again when a pool is made, whoever calls. */
  permits: (url: URL, address: string) => boolean;
  maxPools?: number;
}

/** Connection pools: one per origin and judged address. */
const MAX_POOLS = 1_024;
export const POOL_IDLE_MS = 60 * SECOND_MS;
/** Connections that are opened, or pieces of long heads that are parsed, in one round of the event loop. Each costs up to half a millisecond (L1). */
const OPEN_IN_A_ROUND = 4;
/** Steps of handshakes with an endpoint's own TLS settings. Each costs up to tens of milliseconds (L1). */
const HANDSHAKE_STEPS_IN_A_ROUND = 1;

/** What all pools of a dialer share. */
interface Shared {
  entrance: Entrance;
  handshakes: Entrance;
  afterPoll: ConnectionDeps["afterPoll"];
}

/** The connections to one judged address of one origin. */
export class AddressPool {
  usedAt = 0;
  readonly #deps: ConnectionDeps;
  readonly #idle: Connection[] = [];
  readonly #busy = new Set<Connection>();
  #retired = false;

  constructor(
    readonly url: URL,
    readonly address: string,
    readonly options: Pick<PoolOptions, keyof TlsOptions | "clock" | "timers">,
    { entrance, handshakes, afterPoll }: Shared,
    identity?: TlsIdentity,
  ) {
    const plain = makeConnector(url, address, options);
    const verified = identity === undefined
      ? plain
      : withIdentity(plain, url, identity, options, () => handshakes.pass(partsOf(url).origin));
    const connect = options.hidesCertificateDates ? withDateCheck(verified, plain) : verified;
    const turn = () => entrance.pass(partsOf(url).origin);
    const { host, hostname, protocol, port } = url;
    const target = { host, hostname: literalOf(hostname) ?? hostname, protocol, port };
    this.#deps = {
      connect: (done, told) =>
        void turn().then(() => connect(target, done, told)).catch((error) => done(error, null)),
      clock: options.clock,
      timers: options.timers,
      turn,
      afterPoll,
    };
  }

  /** The one used last, which is the most likely to be alive, or a new one. */
  take(): Connection {
    const connection = this.#idle.pop() ?? new Connection(this.#deps);
    this.#busy.add(connection);
    return connection;
  }

  /** Takes a connection back. @param keepAliveMs how long it may wait for another request; 0: not at all */
  release(connection: Connection, keepAliveMs: number): void {
    this.#busy.delete(connection);
    if (keepAliveMs === 0 || this.#retired) return void connection.destroy();
    connection.keepAlive(keepAliveMs);
    this.#idle.push(connection);
  }

  /** Closes idle connections now and busy ones when they are done. */
  retire(): void {
    this.#retired = true;
    for (const connection of this.#idle.splice(0)) void connection.destroy();
  }

  async destroy(): Promise<void> {
    this.#retired = true;
    await Promise.all([...this.#idle.splice(0), ...this.#busy].map((connection) => connection.destroy()));
  }

  get isBusy(): boolean {
    return this.#busy.size > 0;
  }
}

interface UrlParts {
  origin: string;
  host: string;
  path: string;
}

const parts = new WeakMap<URL, UrlParts>();

/** What a request needs of a URL. A `URL` cuts its text anew each time it is asked, and the same few are asked all the time. */
export function partsOf(url: URL): UrlParts {
  let known = parts.get(url);
  if (known === undefined) {
    known = { origin: url.origin, host: url.host, path: url.pathname + url.search };
    parts.set(url, known);
  }
  return known;
}

export class Pools {
  readonly #pools = new Map<string, AddressPool>(); // in order of use
  readonly #retired = new Set<AddressPool>();
  readonly #shared: Shared;
  /** Connections whose requests are written at the end of this round of the event loop. */
  readonly #unwritten: Connection[] = [];
  #sweptAt: number;

  constructor(readonly options: PoolOptions) {
    this.#shared = {
      entrance: new Entrance(options.timers, OPEN_IN_A_ROUND),
      handshakes: new Entrance(options.timers, HANDSHAKE_STEPS_IN_A_ROUND),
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
  get(url: URL, address: string, now: number, identity?: TlsIdentity): AddressPool | null {
    const place = `${partsOf(url).origin} ${address}`;
    const key = identity === undefined ? place : `${place} ${identity.id}`;
    let pool = this.#pools.get(key);
    if (pool) this.#pools.delete(key);
    else {
      if (!this.#permitted(url, address) || (identity !== undefined && url.protocol !== "https:")) {
        return null;
      }
      pool = new AddressPool(url, address, this.options, this.#shared, identity);
    }
    pool.usedAt = now;
    this.#pools.set(key, pool);
    if (this.#pools.size > (this.options.maxPools ?? MAX_POOLS)) this.#retireOldest();
    if (now - this.#sweptAt > POOL_IDLE_MS) this.#sweep(now);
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
