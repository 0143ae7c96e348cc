/**
 * One HTTP/1.1 connection to a receiver, used for one request after the other.
 *
 * A receiver may close an idle socket while a request is on its way. So when a reused socket ends soon after the write,
 * without a response, the request may be written again on a new socket. On a new socket a request is never repeated.
 * All that arrives goes to the `ResponseReader` of the request that was written last, which keeps L1.
 * Bytes that arrive between two requests close the socket, so they are never taken for the next response.
 */
import { Buffer } from "node:buffer";
import type { Socket } from "node:net";
import type { ResponseReader } from "../../../lib/http/response/response_reader.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { TimerId, Timers } from "../../../lib/runtime/ports.ts";
import type { Connector } from "./open_socket.ts";

/** A close that crossed our request arrives within a round trip and a retransmission. A later one is the receiver's failure. */
export const IDLE_CLOSE_RACE_MS = 3 * SECOND_MS;
/** What is parsed at once. Before the next piece it is known whether more is wanted. */
const PIECE_BYTES = 4_096;
/** Up to here, copying a request into one buffer costs less than writing two. */
const JOINED_BYTES = 4_000;
const encoder = new TextEncoder();

/** A request, and who hears what becomes of it. */
export interface Exchange {
  /** New connections take turns by URL, because tenants may share a host. */
  readonly url: string;
  /** One character is one byte. */
  readonly head: string;
  readonly body: Uint8Array;
  /** The socket is ready, also the new one of a repeated request. Null: nothing is to be sent any more. */
  begin(): ResponseReader | null;
  /** All that has arrived was read, and the body goes on. */
  waits(): void;
  /** A reused socket has ended without a response. False: the request has ended with it. */
  mayRepeat(): boolean;
  /** The socket could not be opened, or has ended. */
  fail(error: unknown): void;
}

export interface ConnectionDeps {
  /** @param waiting the request that waits for the socket, or null once it has ended */
  connect(
    done: Parameters<Connector>[1],
    told: Parameters<Connector>[2],
    waiting: () => Exchange | null,
  ): void;
  /** Monotonic ms. */
  clock(): number;
  timers: Timers;
  /** Resolves when the next piece of a long head may be parsed. All connections take turns (L1). */
  turn(): Promise<unknown>;
  /** Calls `write` of the connection once the event loop has looked at the sockets. */
  afterPoll(connection: Connection): void;
  /** The connection has neither a request nor a socket any more. This may be reported twice. */
  closed(connection: Connection): void;
}

export class Connection {
  /** When it was made for the present request, on `clock`: begun, TCP, ready for use. NaN: not, or not yet. */
  readonly opened = { begun: NaN, tcp: NaN, ready: NaN };
  #socket: Socket | null = null;
  #exchange: Exchange | null = null;
  /** Null until the request is written. */
  #reader: ResponseReader | null = null;
  #hasTurn = false;
  #isOpening = false;
  /** When the last response ended, on `clock`. */
  #idleSince = NaN;
  /** When the request was written to a reused socket, on `clock`. NaN: the socket is new, or the response has begun. */
  #reusedAt = NaN;
  /** Of the request that was written last. */
  #requestBytes = 0;
  /** When an idle socket is closed, on `clock`. The timer is not moved with it, and may fire earlier. */
  #idleUntil = 0;
  #idleTimer: TimerId | null = null;

  constructor(readonly d: ConnectionDeps) {}

  /** The time since the last response. */
  get idleMs(): number {
    return this.d.clock() - this.#idleSince;
  }

  /** How long the socket had been idle before the request. NaN: the socket is new, or a byte has arrived since. */
  get idleMsBeforeSilence(): number {
    return this.#reusedAt - this.#idleSince;
  }

  send(exchange: Exchange): void {
    this.#exchange = exchange;
    this.opened.begun = this.opened.tcp = this.opened.ready = NaN;
    // A close or stray bytes that have arrived on an idle socket are noticed before anything is written to it.
    if (this.#socket === null) this.#open();
    else this.d.afterPoll(this);
  }

  write(): void {
    const exchange = this.#exchange, socket = this.#socket;
    if (exchange === null) return;
    if (socket === null || socket.destroyed) return this.#open();
    if ((this.#reader = exchange.begin()) === null) return;
    this.#reusedAt = Number.isNaN(this.opened.ready) ? this.d.clock() : NaN;
    const { head, body } = exchange;
    this.#requestBytes = head.length + body.length;
    if (this.#requestBytes <= JOINED_BYTES) {
      const bytes = Buffer.allocUnsafe(this.#requestBytes);
      // UTF-8 is the same for ASCII, and much faster on Deno.
      const { read, written } = encoder.encodeInto(head, bytes);
      if (read !== head.length || written !== read) bytes.write(head, "latin1");
      bytes.set(body, head.length);
      socket.write(bytes);
    } else {
      socket.cork();
      socket.write(head, "latin1");
      socket.write(body);
      socket.uncork();
    }
  }

  /** The response is whole. The socket is closed unless another request comes within `ms`. */
  keepAlive(ms: number): void {
    this.#exchange = this.#reader = null;
    // L1: the receiver responded to a request that still waits behind another, so more would pile up in memory.
    if (this.#socket === null || this.#socket.writableLength > this.#requestBytes) return this.#closeSocket();
    this.#idleSince = this.d.clock();
    const until = this.#idleSince + ms;
    if (until < this.#idleUntil) this.#cancelIdleTimer();
    this.#idleUntil = until;
    this.#idleTimer ??= this.d.timers.after(ms, () => this.#checkIdle());
  }

  #checkIdle(): void {
    this.#idleTimer = null;
    if (this.#reader !== null) return;
    const ms = Math.ceil(this.#idleUntil - this.d.clock());
    if (ms > 0) this.#idleTimer = this.d.timers.after(ms, () => this.#checkIdle());
    else this.#closeSocket();
  }

  #cancelIdleTimer(): void {
    if (this.#idleTimer !== null) this.d.timers.cancel(this.#idleTimer);
    this.#idleTimer = null;
  }

  /** Ends it at once, also a socket that is still being opened. Resolves when the socket is closed. */
  destroy(): Promise<void> {
    const socket = this.#socket;
    this.#exchange = this.#reader = null;
    this.#closeSocket();
    return new Promise((closed) =>
      socket?.closed === false ? socket.once("close", () => closed()) : closed()
    );
  }

  #open(): void {
    this.#reader = null;
    this.#reusedAt = NaN;
    this.#isOpening = true;
    this.#closeSocket();
    // The socket's listeners outlive the request, so they must not capture it with its body.
    this.d.connect(
      (...[error, socket]) => {
        const exchange = this.#exchange;
        this.#isOpening = false;
        socket?.on("error", (error) => this.#ended(socket, error));
        if (exchange === null) {
          socket?.destroy();
          return this.d.closed(this);
        }
        if (error !== null) return exchange.fail(error);
        this.opened.ready = this.d.clock();
        if (socket.destroyed) return exchange.fail(socket.errored ?? CLOSED);
        this.#socket = socket;
        const closed = () => this.#ended(socket, CLOSED);
        // Data flows from the next tick on, so what a server says first is read as the response.
        socket.on("end", closed).on("close", closed).on("data", (chunk: Buffer) => this.#read(socket, chunk));
        socket.resume();
        this.write();
      },
      (step) => this.opened[step] = this.d.clock(),
      () => this.#exchange,
    );
  }

  /** Whether the receiver may have given up the socket before the request reached it. */
  get #mayBeStale(): boolean {
    return this.#reader !== null && this.d.clock() - this.#reusedAt <= IDLE_CLOSE_RACE_MS;
  }

  #read(socket: Socket, chunk: Buffer): void {
    if (socket !== this.#socket) return;
    if (isIdleTimeout(chunk) && this.#mayBeStale) return this.#open();
    this.#reusedAt = NaN;
    for (let at = 0; at < chunk.length && socket === this.#socket;) {
      const reader = this.#reader, hasTurn = this.#hasTurn;
      if (reader === null) return this.#closeSocket();
      const piece = chunk.length > PIECE_BYTES || at > 0 ? chunk.subarray(at, at + PIECE_BYTES) : chunk;
      this.#hasTurn = false;
      reader.push(piece, hasTurn);
      at += piece.length - reader.unread;
      if (reader.unread > 0 && !reader.inBody && reader === this.#reader) {
        return this.#awaitTurn(socket, chunk.subarray(at));
      }
    }
    if (this.#reader?.inBody && socket.readableLength === 0) this.#exchange!.waits();
  }

  #awaitTurn(socket: Socket, unread: Uint8Array): void {
    socket.pause();
    socket.unshift(unread);
    void this.d.turn().then(() => {
      this.#hasTurn = true;
      socket.resume();
    });
  }

  /** The first error counts: in TLS 1.3 a client certificate is refused by an alert, and a close follows it. */
  #ended(socket: Socket, error: Error): void {
    if (socket !== this.#socket) return;
    if (this.#mayBeStale) return this.#exchange!.mayRepeat() ? this.#open() : undefined;
    this.#closeSocket();
    if (this.#reader !== null) this.#exchange!.fail(error);
  }

  #closeSocket(): void {
    this.#cancelIdleTimer();
    this.#socket?.destroy();
    this.#socket = null;
    if (this.#exchange === null && !this.#isOpening) this.d.closed(this);
  }
}

/** Some servers announce the close of an idle socket with a 408 (RFC 9110, section 15.5.9). Its last digit is checked first, for speed. */
const isIdleTimeout = (chunk: Buffer): boolean =>
  chunk[11] === 0x38 &&
  /^HTTP\/1\.(0 408|1 408.*\nconnection: *close)/is.test(chunk.toString("latin1", 0, PIECE_BYTES));

/** With the code that `fetch` gives it on Node. */
const CLOSED = Object.assign(new Error("the other side closed the connection"), { code: "UND_ERR_SOCKET" });
