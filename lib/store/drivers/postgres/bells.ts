/**
 * Messages between the instances, over `NOTIFY`. Every instance that listens hears each, so one can wake all others.
 *
 * They go out after their commit: a commit that notifies waits for all others that do. So a message is lost when its
 * instance ends in between, or when a listener is away. It is a doorbell and no more.
 *
 * Behind a pooler an instance still notifies, but cannot listen. It polls instead: its handler is called with `null`.
 * It does the same while the database has no connection left to listen on.
 */
import { Buffer } from "node:buffer";
import { MINUTE_MS, SECOND_MS } from "../../../limits.ts";
import { type Connection, type ConnectionOptions, NO_TIME_LIMIT } from "../../../postgres/connection.ts";
import { arrayOf, TEXT } from "../../../postgres/binary/arrays.ts";
import { isDirect } from "../../../postgres/pooler.ts";
import type { TimerId } from "../../../runtime/ports.ts";
import { refuseValue } from "../refusals.ts";
import { Pool } from "./pool.ts";
import { PooledCalls } from "./pooled_calls.ts";
import { Session, type SessionPorts } from "./session.ts";
import { BEGIN_POOLED, CHANNEL, refuseStandby, RING } from "./statements.ts";
import { decodeValue } from "./values.ts";

/** What the server takes in one message, as base64. */
const MAX_MESSAGE_BYTES = 5_900;
const CHECK_MS = MINUTE_MS;
const POLL_MS = SECOND_MS / 2;
/** A timer takes no more. */
const MAX_TIMER_MS = 2 ** 31 - 1;

export class Bells {
  #pool: Pool | null = null;
  readonly #closed = Promise.withResolvers<void>();
  /** Messages that go out later. */
  readonly #delayed = new Map<TimerId, string>();
  #checking: TimerId | null = null;
  #polling: TimerId | null = null;
  #isClosed = false;
  /** What goes out next. Equal messages go once. */
  #waiting = new Set<string>();
  #ringing = false;
  #heard: (message: unknown) => unknown = () => {};

  private constructor(readonly ports: SessionPorts) {}

  static async open(
    connect: (options: ConnectionOptions) => Promise<Connection>,
    lenders: readonly Session[],
    ports: SessionPorts,
  ): Promise<Bells> {
    const bells = new Bells(ports);
    const notified = (_: string, payload: string) => {
      let message: unknown;
      try {
        message = decodeValue(Buffer.from(payload, "base64"));
      } catch {
        return; // whoever may connect to the database may notify
      }
      void bells.#heard(message);
    };
    const session = await Session.open(() => connect({ notified }), async (connection) => {
      await refuseStandby(connection);
      const listens = await isDirect(connection);
      bells.#setPolling(!listens);
      if (!listens) {
        const calls = new PooledCalls(connection, BEGIN_POOLED);
        return (_, values) => calls.call({ sql: RING, isRead: false }, values);
      }
      await connection.rows(NO_TIME_LIMIT);
      await connection.run(`listen ${CHANNEL}`);
      await connection.prepare("ring", RING);
      return (name, values) => connection.call(name, values);
    }, ports);
    const pollIfRefused = (): void => {
      if (session.isRefused && bells.#polling === null) bells.#setPolling(true);
    };
    pollIfRefused();
    session.listeners.push(pollIfRefused);
    bells.#pool = new Pool([session], lenders);
    bells.#check();
    return bells;
  }

  get session(): Session {
    return this.#pool!.sessions[0]!;
  }

  /** Ends when the store is closed. */
  listen(handler: (message: unknown) => unknown): Promise<void> {
    this.#heard = handler;
    return this.#closed.promise;
  }

  /** @param message an encoded value */
  ring(message: Buffer, delay: number): void {
    const text = message.toString("base64");
    if (delay === 0) return void this.#ringNow(text);
    const timer = this.ports.timers.after(Math.min(delay, MAX_TIMER_MS), () => {
      this.#delayed.delete(timer);
      void this.#ringNow(text);
    });
    this.#delayed.set(timer, text);
  }

  /** What was to go out later goes now: others look at what is due then. */
  close(): void {
    const { timers } = this.ports, rest = new Set([...this.#waiting, ...this.#delayed.values()]);
    for (const timer of this.#delayed.keys()) timers.cancel(timer);
    if (this.#checking !== null) timers.cancel(this.#checking);
    this.#isClosed = true;
    this.#setPolling(false);
    if (rest.size > 0) void this.#send(rest);
    this.#pool!.close();
    this.#closed.resolve();
  }

  #setPolling(isOn: boolean): void {
    const { timers } = this.ports;
    if (this.#polling !== null) timers.cancel(this.#polling);
    this.#polling = !isOn || this.#isClosed ? null : timers.after(POLL_MS, () => {
      this.#setPolling(true);
      void this.#heard(null);
    });
  }

  /** Who only listens does not notice that the connection is dead. A call shows it. */
  #check(): void {
    this.#checking = this.ports.timers.after(CHECK_MS, () => {
      void this.#send(new Set());
      this.#check();
    });
  }

  /** Messages that come while others are on their way go together. */
  async #ringNow(message: string): Promise<void> {
    this.#waiting.add(message);
    if (this.#ringing) return;
    this.#ringing = true;
    while (this.#waiting.size > 0) {
      const messages = this.#waiting;
      this.#waiting = new Set();
      await this.#send(messages);
    }
    this.#ringing = false;
  }

  async #send(messages: ReadonlySet<string>): Promise<void> {
    const texts = Array.from(messages, (text) => Buffer.from(text));
    await this.#pool!.call("ring", [arrayOf(TEXT, texts)]).catch(() => {}); // it is a doorbell
  }
}

/** Refuses what the server does not take in one message. @throws TypeError */
export const refuseMessage = (bytes: number): void => {
  refuseValue(bytes, "enqueue payload too large");
  if (bytes > MAX_MESSAGE_BYTES) {
    throw new TypeError(`enqueue payload too large (max ${MAX_MESSAGE_BYTES} bytes on PostgreSQL)`);
  }
};
