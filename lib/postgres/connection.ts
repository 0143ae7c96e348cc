/**
 * A connection to PostgreSQL, as the store and the relay need it: prepared statements with binary values, many under
 * way at once, `LISTEN`. `docs/decisions/postgres-client.md` says why it is our own.
 */
import { Buffer } from "node:buffer";
import { SECOND_MS } from "../limits.ts";
import type { Random, Timers } from "../runtime/ports.ts";
import { inTime } from "../runtime/waits.ts";
import { type Address, AddressError, addressOf, TlsError } from "./address.ts";
import * as messages from "./messages.ts";
import { md5Answer, Scram } from "./password.ts";
import type { Socket, Sockets } from "./sockets.ts";

export type { Parameter } from "./messages.ts";
export type Values = (Buffer | null)[];

const CONNECT_MS = 10 * SECOND_MS;
const NONCE_BYTES = 18;
/** SCRAM has most: three, and that it is done. */
const MAX_QUESTIONS = 4;
const NOT_KNOWN = "The server does not know the password.";

/** Keeps a session that waits, whatever the role or the database says. Older servers lack such limits. */
export const NO_TIME_LIMIT = `select set_config(name, '0', false) from pg_settings
  where name in ('idle_session_timeout', 'transaction_timeout')`;

/** The server refused something. Nothing of it was done. */
export class PgError extends Error {
  override name = "PgError";
  /** SQLSTATE: five characters. */
  readonly code: string;
  readonly hint: string | undefined;
  constructor(fields: Record<string, string>) {
    super(fields.M ?? "no reason given");
    this.code = fields.C ?? "";
    this.hint = fields.H;
  }
}

/** The connection ended. `sent`: what was asked may have been done. */
export class ConnectionEnded extends Error {
  override name = "ConnectionEnded";
  constructor(readonly sent: boolean, cause: unknown) {
    super(cause instanceof Error ? cause.message : String(cause), { cause });
  }
}

/** Something else answers than PostgreSQL, or bytes were lost on the way. */
export class ProtocolError extends Error {
  override name = "ProtocolError";
  constructor(cause: unknown) {
    const what = cause instanceof Error ? cause.message : cause;
    super(`the other side does not speak PostgreSQL's protocol: ${what}`, { cause });
  }
}

class TimedOut extends Error {
  override name = "TimedOut";
  readonly code = "ETIMEDOUT";
}

/** Why a connection is given up. */
export const silence = (ms: number): Error => new TimedOut(`no answer within ${ms / SECOND_MS} s`);

/** What was sent and waits for its answer. */
interface Call {
  columns: string[];
  rows: Values[];
  error: PgError | null;
  resolve(call: Call): void;
  reject(error: Error): void;
}

export interface ConnectionPorts {
  timers: Timers;
  random: Pick<Random, "bytes">;
  sockets: Sockets;
}

export interface ConnectionOptions {
  /** Somebody notified a channel that this session listens to. */
  notified?(channel: string, payload: string): void;
}

export class Connection {
  /** Its end, with the reason. */
  readonly ended: Promise<Error>;
  /** The process that serves it, as the other side says. A pooler such as PgBouncer names one that is not there. */
  backend = 0;
  readonly #end: (reason: Error) => void;
  readonly #calls: Call[] = [];
  /** Names of the statements that `rows` prepared. */
  readonly #prepared = new Map<string, string>();
  #names = 0;
  #out: Uint8Array[] = [];
  #flushing = false;
  #reason: Error | null = null;

  private constructor(readonly socket: Socket, readonly options: ConnectionOptions) {
    const { promise, resolve } = Promise.withResolvers<Error>();
    this.ended = promise;
    this.#end = resolve;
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
    let socket: Socket | null = null, isLate = false;
    const opened = (next: Socket) => {
      socket = next;
      if (isLate) closeQuietly(next);
    };
    const opening = (async () => {
      const connection = new Connection(await dial(address, ports.sockets, opened), options);
      await connection.#logIn(address, ports.random);
      return connection;
    })();
    const connection = await inTime(opening, CONNECT_MS, null, ports.timers);
    if (connection !== null) return connection;
    isLate = true;
    opening.then((late) => late.close(), () => {});
    closeQuietly(socket);
    throw new ConnectionEnded(false, silence(CONNECT_MS));
  }

  get isOpen(): boolean {
    return this.#reason === null;
  }

  /** SQL without values, also several statements. */
  async run(sql: string): Promise<void> {
    await this.#ask(messages.simpleQuery(sql));
  }

  /**
   * A statement with values as text. Each row has its columns by name, as text.
   * @param again it will be called often in this session, so it is prepared. Not behind PgBouncer.
   */
  async rows<T = Record<string, string | null>>(
    sql: string,
    values: readonly messages.Parameter[] = [],
    again = false,
  ): Promise<T[]> {
    const known = this.#prepared.get(sql), name = known ?? (again ? `rows_${++this.#names}` : "");
    const answer = this.#ask(
      ...known === undefined ? [messages.parse(name, sql)] : [],
      messages.bind(name, values, false),
      messages.describePortal,
      messages.execute,
      messages.sync,
    );
    if (again && known === undefined) {
      this.#prepared.set(sql, name);
      answer.catch(() => this.#prepared.delete(sql));
    }
    const { columns, rows } = await answer;
    return rows.map((row) =>
      Object.fromEntries(row.map((value, i) => [columns[i], value?.toString() ?? null])) as T
    );
  }

  /** Prepares a statement for this session. Behind PgBouncer another session may get the next call. */
  async prepare(name: string, sql: string): Promise<void> {
    await this.#ask(messages.parse(name, sql), messages.sync);
  }

  /** Runs a statement that was prepared. Results come in binary form. */
  async call(name: string, values: readonly messages.Parameter[]): Promise<Values[]> {
    return (await this.#ask(messages.bind(name, values, true), messages.execute, messages.sync)).rows;
  }

  /** What is under way fails. */
  close(): void {
    if (this.isOpen) this.#send(messages.goodbye);
    this.#fail(new Error("closed"));
  }

  #ask(...steps: Uint8Array[]): Promise<Call> {
    if (this.#reason !== null) return Promise.reject(new ConnectionEnded(false, this.#reason));
    const answer = this.#awaited();
    this.#send(...steps);
    return answer;
  }

  #awaited(): Promise<Call> {
    return new Promise((resolve, reject) => {
      this.#calls.push({ columns: [], rows: [], error: null, resolve, reject });
    });
  }

  /** What one turn asks for travels together. */
  #send(...parts: Uint8Array[]): void {
    this.#out.push(...parts);
    if (this.#flushing) return;
    this.#flushing = true;
    queueMicrotask(() => this.#flush().catch((error) => this.#fail(error)));
  }

  async #flush(): Promise<void> {
    while (this.#out.length > 0) {
      const all = Buffer.concat(this.#out);
      this.#out = [];
      for (let at = 0; at < all.length;) at += await this.socket.write(all.subarray(at));
    }
    this.#flushing = false;
  }

  #fail(reason: Error): void {
    if (this.#reason !== null) return;
    this.#reason = reason;
    for (const call of this.#calls.splice(0)) call.reject(new ConnectionEnded(true, call.error ?? reason));
    // What is on its way out gets a turn of the event loop.
    queueMicrotask(() => closeQuietly(this.socket));
    this.#end(reason);
  }

  async #logIn(address: Address, random: ConnectionPorts["random"]): Promise<void> {
    const { user, database } = address;
    const ready = this.#awaited();
    this.#send(messages.startUp({
      user,
      database,
      client_encoding: "UTF8",
      application_name: "pylota",
    }));
    this.#read(new LogIn(address, random)).catch((error) => this.#fail(error));
    await ready.catch((error) => {
      throw error instanceof ConnectionEnded ? error.cause : error;
    });
  }

  async #read(logIn: LogIn): Promise<never> {
    const inbox = new messages.Inbox();
    for (;;) {
      const bytes = await this.socket.read(inbox.room);
      if (bytes === null) throw new Error("the server closed the connection");
      inbox.took(bytes);
      try {
        for (let next = inbox.next(); next !== null; next = inbox.next()) {
          if (next.type === "R") {
            const answer = logIn.answer(next.body);
            if (answer !== null) this.#send(messages.message("p", answer));
          } else this.#take(next);
        }
      } catch (error) {
        throw error instanceof AddressError ? error : new ProtocolError(error);
      }
    }
  }

  #take({ type, body }: messages.Received): void {
    const call = this.#calls[0];
    if (call === undefined && "DTZ".includes(type)) throw new Error("an answer that nobody asked for");
    switch (type) {
      case "D": // a row
        call!.rows.push(messages.valuesOf(body));
        return;
      case "T": // the columns of the rows that follow
        call!.columns = messages.columnsOf(body);
        return;
      case "Z": // ready for the next: what was asked is committed
        this.#calls.shift();
        if (call!.error) call!.reject(call!.error);
        else call!.resolve(call!);
        return;
      case "K": // with a key that cancels what is under way
        this.backend = body.readInt32BE(0);
        return;
      case "E": {
        const error = new PgError(messages.fieldsOf(body));
        if (call === undefined) this.#fail(error); // the server ends the session
        else call.error ??= error;
        return;
      }
      case "A": { // a notification
        const [channel, payload] = body.toString("utf8", 4).split("\0");
        this.options.notified?.(channel!, payload!);
      }
    }
  }
}

/** @param opened gets each socket before anything is awaited from it. @throws what the network says */
async function dial(
  { host, port, socket, tls, named, authority }: Address,
  sockets: Sockets,
  opened: (socket: Socket) => void,
): Promise<Socket> {
  if (socket !== null) {
    const local = await sockets.connectUnix(`${socket}/.s.PGSQL.${port}`);
    opened(local);
    return local;
  }
  const caCerts = tls === "off" || authority === null ? [] : [await authorityIn(authority, sockets)];
  const plain = await sockets.connectTcp(host, port);
  opened(plain);
  if (tls === "off") return plain;
  try {
    await plain.write(messages.askForTls);
    const answer = new Uint8Array(1);
    if (await plain.read(answer) === null) throw new Error("the server closed the connection");
    if (answer[0] !== 83) { // not S: it has no TLS
      if (tls === "asked") return plain;
      throw new TlsError("The server has no TLS, and the URL asks for it with sslmode or sslrootcert.");
    }
    const secure = await sockets.startTls(plain, { hostname: host, verifyHostname: named, caCerts });
    opened(secure);
    await secure.handshake().catch((error) => {
      closeQuietly(secure);
      throw new TlsError(
        `The server's certificate is not trusted: ${error.message}. ${wayToTrust(error.message)}`,
        { cause: error },
      );
    });
    return secure;
  } catch (error) {
    closeQuietly(plain);
    throw error;
  }
}

/** @param said by the TLS library */
function wayToTrust(said: string): string {
  if (/expired/i.test(said)) return "Renew it.";
  if (/not valid for name|does not match certificate/i.test(said)) {
    return "Give a host that it names, or let it name another one: sslmode=verify-ca in the URL.";
  }
  return "Give the file of its authority as sslrootcert=FILE in the URL. In a network that you trust you can do " +
    "without TLS: sslmode=disable.";
}

async function authorityIn(file: string, sockets: Sockets): Promise<string> {
  try {
    return await sockets.readCertificate(file);
  } catch (error) {
    throw new TlsError(`The file ${file} of the URL's sslrootcert cannot be read.`, { cause: error });
  }
}

function closeQuietly(socket: Socket | null): void {
  try {
    socket?.close();
  } catch {
    // it is closed
  }
}

/** What the server asks before it lets anybody in. */
class LogIn {
  /** Until the server has shown that it knows the password, too. */
  #scram: Scram | null = null;
  #asked = 0;
  constructor(readonly address: Address, readonly random: ConnectionPorts["random"]) {}

  /** @returns what to send; null: nothing. */
  answer(body: Buffer): Buffer | null {
    const { user, password } = this.address, asked = body.readInt32BE(0), text = body.toString("utf8", 4);
    if (++this.#asked > MAX_QUESTIONS) throw new Error("it asks for log-ins without end");
    switch (asked) {
      case 0: // it is done
        if (this.#scram !== null) throw new AddressError(NOT_KNOWN);
        return null;
      case 3:
        return Buffer.from(`${password}\0`);
      case 5:
        return Buffer.from(`${md5Answer(user, password, body.subarray(4, 8))}\0`);
      case 10: { // SASL
        this.#scram = new Scram(password, this.random.bytes(NONCE_BYTES));
        const first = Buffer.from(this.#scram.first), length = Buffer.alloc(4);
        length.writeInt32BE(first.length);
        return Buffer.concat([Buffer.from("SCRAM-SHA-256\0"), length, first]);
      }
      case 11:
        return Buffer.from(this.#scram!.answer(text));
      case 12:
        if (!this.#scram!.isSignedBy(text)) throw new AddressError(NOT_KNOWN);
        this.#scram = null;
        return null;
      default:
        throw new AddressError(`The server asks for a log-in of kind ${asked}, which is not known here.`);
    }
  }
}
