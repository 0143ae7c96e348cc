/**
 * A connection to the database that is made again whenever it ends.
 *
 * - connected: calls go out at once.
 * - away: it tries to connect again, with exponential backoff. Calls wait.
 * - refused: it is away because the database allows no more connections. Its pool borrows another session.
 * - closed: calls throw.
 */
import { SECOND_MS } from "../../../limits.ts";
import {
  type Connection,
  ConnectionEnded,
  type Parameter,
  PgError,
  type Values,
} from "../../../postgres/connection.ts";
import { type PgFault, pgFaultOf } from "../../../postgres/faults.ts";
import { Deadlines } from "../../../runtime/deadlines.ts";
import type { Timers } from "../../../runtime/ports.ts";
import { backoffMs, inTime } from "../../../runtime/waits.ts";
import { BadResource } from "../../faults/store_fault.ts";
import { READ_ONLY, STATEMENT_MS } from "./statements.ts";

const FIRST_BACKOFF_MS = SECOND_MS / 4, MAX_BACKOFF_MS = SECOND_MS;
/** These last until a person or a provider acts, and each try costs the other side a login. */
const LASTING_FAULTS: readonly (PgFault | null)[] = ["unavailable", "sequence_denied", "permission_denied"];
const MAX_LASTING_BACKOFF_MS = 5 * SECOND_MS;
/** The server ends a statement before that. So a connection without an answer by then is dead. */
const DEAD_MS = STATEMENT_MS + 2 * SECOND_MS;

export interface SessionPorts {
  timers: Timers;
  /** Monotonic ms. */
  clock(): number;
  /** The server takes no writes any more. It ends this connection. */
  demoted(): void;
  /** Whether another session is connected, so that the store works without this one. */
  isSpare?(): boolean;
}

/** Runs a statement by its name, on the connection that it was made for. */
export type Caller = (name: string, values: readonly Parameter[]) => Promise<Values[]>;

interface Prepared {
  connection: Connection;
  call: Caller;
}

export class Session {
  #connection: Prepared | null;
  #connecting: Promise<void> | null = null;
  #closed = false;
  /** Tries to connect since a call last succeeded. A pooler may accept each login, and then cut each call. */
  #reconnects = 0;
  #endBackoff = (): void => {};
  /** Called after each try to connect. */
  readonly listeners: (() => void)[] = [];
  /** Calls that wait for their answer. */
  #calls = 0;
  /** Why it could not connect again. Null: it is connected, or has yet to try. */
  fault: PgFault | null = null;
  readonly #deadlines: Deadlines;

  private constructor(
    first: Prepared | null,
    readonly connect: () => Promise<Prepared>,
    readonly ports: SessionPorts,
  ) {
    this.#deadlines = new Deadlines(ports.timers, ports.clock);
    this.#connection = first;
    if (first !== null) this.#keep(first);
    else {
      this.fault = "no_connection_left";
      this.#reconnects = 1;
      this.#connecting = this.#connectAgain();
    }
  }

  /**
   * @param prepare is run on each new connection
   * @throws what `connect` or `prepare` throws the first time. A spare session may begin as refused.
   */
  static async open(
    connect: () => Promise<Connection>,
    prepare: (connection: Connection) => Promise<Caller>,
    ports: SessionPorts,
  ): Promise<Session> {
    const prepared = async () => {
      const connection = await connect();
      const late = ports.timers.after(DEAD_MS, () => connection.close());
      try {
        return { connection, call: await prepare(connection) };
      } catch (error) {
        connection.close();
        throw error;
      } finally {
        ports.timers.cancel(late);
      }
    };
    const first = await prepared().catch((error: unknown) =>
      pgFaultOf(error) === "no_connection_left" && ports.isSpare?.() ? null : Promise.reject(error)
    );
    return new Session(first, prepared, ports);
  }

  /** How many calls are before the next one. Away, nobody knows when it gets its turn. */
  get busy(): number {
    return this.#connection === null ? Infinity : this.#calls;
  }

  get isAway(): boolean {
    return this.#connection === null && !this.#closed;
  }

  get isRefused(): boolean {
    return this.fault === "no_connection_left";
  }

  /** @throws ConnectionEnded when nobody knows whether it was done, PgError, or BadResource after `close` */
  async call(name: string, values: readonly Parameter[]): Promise<Values[]> {
    for (;; await this.#connecting) {
      const rows = await this.tryCall(name, values);
      if (rows !== null) return rows;
    }
  }

  /** As `call`, without waiting for a connection. @returns null when nothing was done, and the session is away */
  async tryCall(name: string, values: readonly Parameter[]): Promise<Values[] | null> {
    if (this.#closed) throw new BadResource();
    if (this.#connection === null) return null;
    const { connection, call } = this.#connection;
    const late = { deadline: this.ports.clock() + DEAD_MS, expire: () => connection.close() };
    this.#deadlines.add(late);
    this.#calls++;
    try {
      const rows = await call(name, values);
      this.#reconnects = 0;
      return rows;
    } catch (error) {
      if (error instanceof PgError && error.code === READ_ONLY) this.ports.demoted();
      else if (!(error instanceof ConnectionEnded) || error.sent) throw error;
      return null;
    } finally {
      this.#calls--;
      this.#deadlines.delete(late);
    }
  }

  /** Ends the connection, and with it all that the server keeps for the session. Another one replaces it. */
  reconnect(): void {
    this.#connection?.connection.close();
  }

  close(): void {
    this.#closed = true;
    this.#connection?.connection.close();
    this.#deadlines.close();
    this.#endBackoff();
  }

  #keep({ connection }: Prepared): void {
    connection.ended.then(() => {
      this.#connection = null;
      if (!this.#closed) this.#connecting = this.#connectAgain();
    });
  }

  async #connectAgain(): Promise<void> {
    while (this.isAway) {
      await this.#backOff();
      if (this.#closed) return;
      const next = await this.connect().catch((error) => (this.fault = pgFaultOf(error), null));
      if (this.#closed) return next?.connection.close();
      if (next !== null) {
        this.fault = null;
        this.#connection = next;
        this.#keep(next);
      }
      for (const listener of this.listeners) listener();
    }
  }

  async #backOff(): Promise<void> {
    const isLasting = LASTING_FAULTS.includes(this.fault) || this.isRefused && this.ports.isSpare?.();
    const maxMs = isLasting ? MAX_LASTING_BACKOFF_MS : MAX_BACKOFF_MS;
    const ms = backoffMs(this.#reconnects++, FIRST_BACKOFF_MS, maxMs);
    if (ms === 0) return;
    await inTime(
      new Promise<void>((resolve) => this.#endBackoff = resolve),
      ms,
      undefined,
      this.ports.timers,
    );
  }
}
