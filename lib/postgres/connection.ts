/**
 * A connection to PostgreSQL for the store and the relay: `pg` in pipeline mode, on the host's socket. It adds what W1
 * needs: every call ends as done, refused (`PgError`) or cut off (`ConnectionEnded`).
 * The store's calls have binary results, so they go past `pg` (`binary/`).
 * `docs/decisions/postgres-client.md` has the reasons.
 */
import type { Buffer } from "node:buffer";
import { type Random, realRandom, type Timers } from "../runtime/ports.ts";
import { AddressError, addressOf } from "./address.ts";
import { callRequest, type Parameter, parseRequest, SYNC } from "./binary/requests.ts";
import { fieldsOf, typesOf, type Values, valuesAt } from "./binary/responses.ts";
import { ConnectionEnded, PgError, ProtocolError } from "./errors.ts";
import { connectToAny } from "./login/failover.ts";
import type { Login } from "./login/login.ts";
import { DATA_ROW, ERROR, HEADER_BYTES, READY_FOR_QUERY } from "./message_guard.ts";
import type { PgClient, Statement } from "./pg_client.ts";
import { SocketStream } from "./socket_stream.ts";
import type { Socket, Sockets } from "./sockets.ts";

export { ConnectionEnded, PgError, ProtocolError, silence } from "./errors.ts";
export type { Parameter, Values };

const ROW_DESCRIPTION = 0x54, NOTIFICATION = 0x41;

/** Keeps a session that waits, whatever the role or the database says. Older servers lack such limits. */
export const NO_TIME_LIMIT = `select set_config(name, '0', false)
  from (values ('idle_session_timeout'), ('transaction_timeout')) limits (name)
  where current_setting(name, true) is not null`;

/** A statement that was sent, or the login, until the server's ReadyForQuery. */
interface Call {
  /** The name of its statement. Null: `pg` reads its response. */
  name: string | null;
  rows: unknown[];
  error: PgError | null;
  resolve(rows: unknown[]): void;
  reject(error: Error): void;
}

export interface ConnectionPorts {
  timers: Timers;
  sockets: Sockets;
  random?: Pick<Random, "bytes">;
}

export interface ConnectionOptions {
  /** Somebody notified a channel that this session listens to. */
  notified?(channel: string, payload: string): void;
}

export class Connection {
  /** Its end, with the reason. */
  readonly ended: Promise<Error>;
  readonly #end: (reason: Error) => void;
  readonly #client: PgClient;
  readonly #stream: SocketStream;
  readonly #calls: Call[] = [];
  /** Names of the statements that `rows` prepared, by their SQL. */
  readonly #names = new Map<string, string>();
  /** The column types of each statement that `call` has run, by its name. */
  readonly #types = new Map<string, number[]>();
  /** Those that the server is known to have. */
  readonly #prepared = new Set<string>();
  #reason: Error | null = null;

  private constructor(socket: Socket, login: Login, createClient: (stream: SocketStream) => PgClient) {
    const { promise, resolve } = Promise.withResolvers<Error>();
    this.ended = promise;
    this.#end = resolve;
    this.#stream = new SocketStream(socket, login, {
      received: (messages) => this.#receive(messages),
      lost: (error) => this.#fail(error),
      violated: (error) => this.#violated(error),
    });
    this.#client = createClient(this.#stream);
  }

  /**
   * @param url as `address.ts` reads it
   * @throws AddressError, PgError, or what the network says
   */
  static async open(
    url: string,
    ports: ConnectionPorts,
    options: ConnectionOptions = {},
  ): Promise<Connection> {
    const address = addressOf(url);
    // Only a process that uses PostgreSQL loads `pg`.
    const { PgClient, endPointOf } = await import("./pg_client.ts");
    const { timers, sockets, random = realRandom } = ports;
    return await connectToAny(address, {
      timers,
      sockets,
      random,
      endPointOf,
      async startSession(socket, login) {
        const connection = new Connection(socket, login, (stream) => new PgClient(address, stream));
        await connection.#logIn(options);
        return connection;
      },
    });
  }

  get isOpen(): boolean {
    return this.#reason === null;
  }

  /** The process that serves it, as the other side says. A pooler such as PgBouncer names one that is not there. */
  get backend(): number {
    return this.#client.backend;
  }

  /** SQL without values, also several statements. */
  async run(sql: string): Promise<void> {
    await this.#ask({ kind: "simple", text: sql });
  }

  /**
   * A statement with values as text. Each row has its columns by name, as text.
   * @param again it will be called often in this session, so it is prepared. Not behind PgBouncer.
   */
  rows<T = Record<string, string | null>>(
    sql: string,
    values: readonly Parameter[] = [],
    again = false,
  ): Promise<T[]> {
    if (again && !this.#names.has(sql)) this.#names.set(sql, `rows_${this.#names.size + 1}`);
    return this.#ask({ kind: "text", name: this.#names.get(sql), text: sql, values }) as Promise<T[]>;
  }

  /** Prepares a statement for this session. Behind PgBouncer another session may get the next call. */
  async prepare(name: string, sql: string): Promise<void> {
    await this.#enqueue(name, () => {
      this.#stream.write(parseRequest(name, sql));
      this.#stream.write(SYNC);
    });
  }

  /** Runs a statement that was prepared. @param sql prepares it, if that has not been done */
  call(name: string, values: readonly Parameter[], sql?: string): Promise<Values[]> {
    const isNew = name === "" || !this.#prepared.has(name), request = callRequest(name, values, isNew);
    return this.#enqueue(name, () => {
      if (isNew && sql !== undefined) this.#stream.write(parseRequest(name, sql));
      this.#stream.write(request);
    }) as Promise<Values[]>;
  }

  /** As `call`, with an unnamed statement: nothing stays in the session. */
  callUnprepared(sql: string, values: readonly Parameter[]): Promise<Values[]> {
    return this.call("", values, sql);
  }

  /** What is under way fails. */
  close(): void {
    if (this.isOpen) this.#client.terminate();
    this.#fail(new Error("closed"));
  }

  #ask(statement: Statement): Promise<unknown[]> {
    return this.#enqueue(null, (call) => this.#client.send(statement, (rows) => call.rows = rows));
  }

  #enqueue(name: string | null, send: (call: Call) => void): Promise<unknown[]> {
    if (this.#reason !== null) return Promise.reject(new ConnectionEnded(false, this.#reason));
    return new Promise((resolve, reject) => {
      const call: Call = { name, rows: [], error: null, resolve, reject };
      this.#calls.push(call);
      send(call);
    });
  }

  /** Each message belongs to the oldest call. @throws when one is malformed */
  #receive(messages: Buffer): void {
    // `from`: the first message that is for `pg`, and that it has yet to get.
    for (let from = 0, at = 0, end: number; at < messages.length && this.isOpen; at = end) {
      const type = messages[at], body = at + HEADER_BYTES, call = this.#calls[0];
      end = at + 1 + messages.readInt32BE(at + 1);
      if (call === undefined || call.name === null || type === NOTIFICATION) {
        if (type === DATA_ROW && end < messages.length) continue;
        this.#stream.emit("data", messages.subarray(from, end));
      } else if (type === DATA_ROW) call.rows.push(valuesAt(messages, body, this.#types.get(call.name)));
      else if (type === READY_FOR_QUERY) this.#ready();
      else if (type === ROW_DESCRIPTION) {
        this.#types.set(call.name, typesOf(messages.subarray(body, end)));
        this.#prepared.add(call.name);
      } else if (type === ERROR) {
        this.#prepared.delete(call.name); // it may have failed between its Close and its Parse
        this.#refused(new PgError(fieldsOf(messages.subarray(body, end))));
      }
      from = end;
    }
  }

  async #logIn({ notified }: ConnectionOptions): Promise<void> {
    const login = this.#enqueue(null, () =>
      this.#client.logIn({
        refused: (fields) => this.#refused(new PgError(fields)),
        ready: () => this.#ready(),
        notified,
        failed: (error) => this.#violated(error),
      }));
    await login.catch((error) => {
      this.#fail(error);
      throw error instanceof ConnectionEnded ? error.cause : error;
    });
  }

  /**
   * The call is not rejected yet. If ReadyForQuery follows, it was rolled back. If the session ends instead, the error
   * was fatal and may have come after the commit.
   */
  #refused(error: PgError): void {
    const call = this.#calls[0];
    if (call === undefined) this.#fail(error); // the server ends the session
    else call.error ??= error;
  }

  #ready(): void {
    const call = this.#calls.shift();
    if (call === undefined) this.#violated(new Error("an answer that nobody asked for"));
    else if (call.error === null) call.resolve(call.rows);
    else call.reject(call.error);
  }

  #violated(error: Error): void {
    this.#fail(error instanceof AddressError ? error : new ProtocolError(error));
  }

  #fail(reason: Error): void {
    if (this.#reason !== null) return;
    this.#reason = reason;
    for (const call of this.#calls.splice(0)) call.reject(new ConnectionEnded(true, call.error ?? reason));
    this.#stream.end();
    this.#end(reason);
  }
}
