/**
 * A connection to the database that is made again whenever it ends.
 *
 * - connected: calls go out at once.
 * - away: it tries to connect again, over and over. Calls wait.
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
import { pause } from "../../../runtime/waits.ts";
import { BadResource } from "../../store_fault.ts";
import { READ_ONLY, STATEMENT_MS } from "./statements.ts";

const AGAIN_MS = SECOND_MS / 4;
/** The server ends a statement before that. So a connection without an answer by then is dead. */
const DEAD_MS = STATEMENT_MS + 2 * SECOND_MS;

export interface SessionPorts {
  timers: Timers;
  /** Monotonic ms. */
  clock(): number;
  /** The server takes no writes any more. It ends this connection. */
  demoted(): void;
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
  /** Calls that wait for a connection or for their answer. */
  #calls = 0;
  /** Why it could not connect again. Null: it is connected, or has yet to try. */
  fault: PgFault | null = null;
  readonly #deadlines: Deadlines;

  private constructor(
    first: Prepared,
    readonly connect: () => Promise<Prepared>,
    readonly ports: SessionPorts,
  ) {
    this.#deadlines = new Deadlines(ports.timers, ports.clock);
    this.#connection = first;
    this.#keep(first);
  }

  /**
   * @param prepare is run on each new connection
   * @throws what `connect` or `prepare` throws the first time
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
    return new Session(await prepared(), prepared, ports);
  }

  /** How many calls are before the next one. Away, nobody knows when it gets its turn. */
  get busy(): number {
    return this.#connection === null ? Infinity : this.#calls;
  }

  /** @throws ConnectionEnded when nobody knows whether it was done, PgError, or BadResource after `close` */
  async call(name: string, values: readonly Parameter[]): Promise<Values[]> {
    this.#calls++;
    try {
      for (;;) {
        if (this.#closed) throw new BadResource();
        if (this.#connection === null) await this.#connecting;
        else {
          const connection = this.#connection;
          try {
            return await this.#answered(connection, name, values);
          } catch (error) {
            // Nothing was done.
            const demoted = error instanceof PgError && error.code === READ_ONLY;
            if (demoted) this.ports.demoted();
            else if (!(error instanceof ConnectionEnded) || error.sent) throw error;
            await this.#connecting;
          }
        }
      }
    } finally {
      this.#calls--;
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
  }

  async #answered(
    { connection, call }: Prepared,
    name: string,
    values: readonly Parameter[],
  ): Promise<Values[]> {
    const late = { deadline: this.ports.clock() + DEAD_MS, expire: () => connection.close() };
    this.#deadlines.add(late);
    try {
      return await call(name, values);
    } finally {
      this.#deadlines.delete(late);
    }
  }

  #keep({ connection }: Prepared): void {
    connection.ended.then(() => {
      this.#connection = null;
      if (!this.#closed) this.#connecting = this.#connectAgain();
    });
  }

  async #connectAgain(): Promise<void> {
    for (; !this.#closed; await pause(AGAIN_MS, this.ports.timers)) {
      const next = await this.connect().catch((error) => (this.fault = pgFaultOf(error), null));
      if (next === null) continue;
      this.fault = null;
      if (this.#closed) return next.connection.close();
      this.#connection = next;
      return this.#keep(next);
    }
  }
}
