/**
 * The connections to one judged address of one origin, under one `TlsIdentity`. The pool hands out whole connections,
 * for one request at a time, and keeps idle ones for as long as the host and the `SocketBudget` allow.
 */
import { literalOf } from "../../../lib/http/ssrf/url.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { Entrance } from "../../../lib/runtime/fair/entrance.ts";
import type { Ports, TimerId, TlsIdentity } from "../../../lib/runtime/ports.ts";
import type { ConnectQueue, HostState } from "./connect_queue.ts";
import { makeConnector, type TlsOptions, withIdentity } from "./dialer_connect.ts";
import { Connection, type ConnectionDeps } from "./dialer_connection.ts";
import { withDateCheck } from "./handshake_causes.ts";
import type { SocketBudget } from "./socket_budget.ts";
import { TlsSession } from "./tls_session.ts";

/** A NAT or a firewall may have forgotten a connection that was idle for longer. */
export const TRUSTED_IDLE_MS = 2 * SECOND_MS;
/** How long a pool keeps its shorter idle time after it has lost a connection. */
export const LOSS_REMEMBERED_MS = 60 * MINUTE_MS;
/** How long idle connections stay open beside a new one that gets no response. */
export const YIELD_AFTER_MS = 4 * SECOND_MS;

/** What all pools of a dialer share. */
export interface SharedByPools {
  budget: SocketBudget;
  openings: ConnectQueue;
  /** Steps of handshakes with an endpoint's own TLS settings. */
  handshakes: ConnectQueue;
  /** Pieces of long response heads. */
  parsing: Entrance;
  afterPoll: ConnectionDeps["afterPoll"];
}

export class AddressPool {
  usedAt = 0;
  state: HostState = "unknown";
  readonly budget: SocketBudget;
  readonly #deps: ConnectionDeps;
  /** The longest idle first. */
  readonly #idle: Connection[] = [];
  readonly #busy = new Set<Connection>();
  /** Busy connections that carry their first request, the oldest first. */
  readonly #unproven = new Set<Connection>();
  #yieldTimer: TimerId | null = null;
  #afterLoss: { maxIdleMs: number; until: number } | null = null;
  #retired = false;

  constructor(
    readonly url: URL,
    readonly address: string,
    options: TlsOptions & Pick<Ports, "clock" | "timers">,
    { budget, openings, handshakes, parsing, afterPoll }: SharedByPools,
    identity?: TlsIdentity,
  ) {
    const { origin, hostname, protocol, port } = url, session = new TlsSession(options.clock);
    const plain = makeConnector(url, address, options, identity === undefined ? session : undefined);
    const verified = session.withFullHandshakeFallback(
      identity === undefined
        ? plain
        : withIdentity(plain, url, identity, options, () => handshakes.pass(origin, this.state), session),
    );
    const connect = options.hidesCertificateDates ? withDateCheck(verified, plain) : verified;
    const target = { hostname: literalOf(hostname) ?? hostname, protocol, port };
    this.budget = budget;
    this.#deps = {
      connect: (done, told, waiting) =>
        void openings.pass(waiting()!.url, this.state)
          .then(() =>
            waiting() ? connect(target, done, told) : done(new Error("the request has ended"), null)
          )
          .catch((error) => done(error, null)),
      clock: options.clock,
      timers: options.timers,
      turn: () => parsing.pass(origin),
      afterPoll,
      closed: (connection) => {
        budget.remove(connection);
        const at = this.#idle.indexOf(connection);
        if (at >= 0) this.#idle.splice(at, 1);
      },
    };
  }

  /**
   * The connection used last, which is the most likely to be alive, or a new one. Null: the budget has no room.
   * @param maxIdleMs a connection that has been idle for this long will not do. A new one takes its place.
   */
  take(maxIdleMs: number): Connection | null {
    const last = this.#idle.at(-1);
    const isUsable = last !== undefined && last.idleMs < maxIdleMs;
    if (!isUsable) this.#closeIdle(1);
    const idle = isUsable ? this.#idle.pop() : undefined, connection = idle ?? new Connection(this.#deps);
    if (idle !== undefined) this.budget.markBusy(idle);
    else if (this.budget.add(connection)) this.#unproven.add(connection);
    else return null;
    this.#busy.add(connection);
    return connection;
  }

  /** Takes a connection back. @param keepAliveMs how long it may wait for another request; 0: not at all */
  release(connection: Connection, keepAliveMs: number): void {
    this.#busy.delete(connection);
    if (this.#unproven.delete(connection) && this.#unproven.size === 0) this.#cancelYield();
    if (keepAliveMs === 0 || this.#retired) return void connection.destroy();
    this.#idle.push(connection);
    this.budget.markIdle(connection);
    connection.keepAlive(Math.min(keepAliveMs, this.#maxIdleMs));
    this.#planYield();
  }

  /**
   * A connection stayed silent after it had been idle for `idleMs`. The other idle ones may be lost too, and later
   * ones are kept half as long. So a receiver that hangs soon meets only trusted connections, and is charged.
   */
  noteLoss(idleMs: number): void {
    const maxIdleMs = Math.min(this.#maxIdleMs, Math.max(TRUSTED_IDLE_MS, idleMs / 2));
    this.#afterLoss = { maxIdleMs, until: this.#deps.clock() + LOSS_REMEMBERED_MS };
    this.#closeIdle();
  }

  /** Closes idle connections now and busy ones when they are done. */
  retire(): void {
    this.#retired = true;
    this.#closeIdle();
  }

  async destroy(): Promise<void> {
    this.#retired = true;
    this.#cancelYield();
    await Promise.all([...this.#idle.splice(0), ...this.#busy].map((connection) => connection.destroy()));
  }

  get isBusy(): boolean {
    return this.#busy.size > 0;
  }

  get #maxIdleMs(): number {
    const loss = this.#afterLoss;
    return loss !== null && this.#deps.clock() < loss.until ? loss.maxIdleMs : Infinity;
  }

  /** A server with one worker for each connection serves a new connection only when we close an idle one. */
  #planYield(): void {
    if (this.#yieldTimer !== null || this.#unproven.size === 0 || this.#idle.length === 0) return;
    const [oldest] = this.#unproven;
    this.#yieldTimer = this.#deps.timers.after(YIELD_AFTER_MS, () => {
      this.#yieldTimer = null;
      if (this.#unproven.has(oldest!)) this.#closeIdle(this.#unproven.size);
      this.#planYield();
    });
  }

  #cancelYield(): void {
    if (this.#yieldTimer !== null) this.#deps.timers.cancel(this.#yieldTimer);
    this.#yieldTimer = null;
  }

  #closeIdle(count: number = Infinity): void {
    for (const connection of this.#idle.splice(0, count)) void connection.destroy();
  }
}
