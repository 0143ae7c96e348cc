/**
 * The HTTP server where no platform stands in front: Node's, for it has deadlines for heads and bodies, which
 * Deno's own lacks. What is added here keeps a client from holding more than it should:
 *
 * - seats for connections, and for requests that a proxy passes on (`lib/listen/seats.ts`);
 * - a deadline for taking an answer, piece by piece;
 * - on Node, waiting connections are accepted before more work starts (`accept_priority.ts`);
 * - the requests of one connection run one after the other;
 * - few pieces of long bodies are read in one round of the event loop, and clients take turns (F1);
 * - a body that nobody wants is not invited, and not listened to for long.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { stripBasePath } from "../../../lib/listen/base_path.ts";
import {
  BODY_DEADLINE_MS,
  type CONNECTION_LIMITS,
  IDLE_TIMEOUT_MS,
  limitsWithin,
} from "../../../lib/listen/limits.ts";
import type { Listening, ListenOptions } from "../../../lib/listen/listen.ts";
import { Entrance } from "../../../lib/runtime/fair/entrance.ts";
import type { TimerId } from "../../../lib/runtime/ports.ts";
import { type Client, clientBehind, isProxy, networkOf } from "../../../lib/listen/client.ts";
import { canOpen } from "../descriptors.ts";
import { AcceptPriority } from "./accept_priority.ts";
import { discard, plainRequestOf, requestOf, send } from "./messages.ts";
import { type Seat, Seats } from "../../../lib/listen/seats.ts";
import type { AnyResponse, PlainRequest } from "../../../lib/listen/plain_messages.ts";

export interface HttpServerOptions extends ListenOptions {
  limits?: typeof CONNECTION_LIMITS;
  /** The runtime accepts all waiting connections in one turn, as Deno does. Holding requests would only delay them. */
  acceptsAllAtOnce?: boolean;
}

interface Connection {
  readonly socket: Socket;
  readonly address: string;
  readonly proxy: boolean;
  readonly seat: Seat;
  /** Requests that came and are not answered. */
  open: number;
  /** Resolves when the last of them is answered. */
  last: Promise<void>;
  /** Since when the client has taken nothing of what is sent to it; null while nothing is. */
  sendingSince: number | null;
}

/** Requests that one connection may send ahead of their answers. */
const MAX_PIPELINED = 100;
/**
 * Deno's server accepts no connection any more, without a word, once the process could open no file for one. So a look at
 * each so many connections keeps some files free. If they ran out all the same, it listens anew.
 */
const FILES_STEP = 128;
const SPARE_FILES = 256;
const FILES_TO_LISTEN = 32;
/** Pieces of long bodies that are read in one round of the event loop (L1). All clients together may send some 60 MB a second. */
const READ_IN_A_ROUND = 2;

/** The `Serve` of a host that has `node:http`. */
export async function serveWithNode(options: HttpServerOptions): Promise<Listening> {
  const server = new HttpServer(options);
  const port = await server.listen();
  return { port, close: () => server.close(), end: () => server.end() };
}

export class HttpServer {
  readonly #server: Server;
  readonly #connections = new Map<Socket, Connection>();
  readonly #seats: Seats;
  /** Requests under way that their client's connections do not limit: behind a proxy, or with `burstPrefix`. */
  readonly #requests: Seats;
  /** With `burstPrefix`: all requests behind a proxy. They leave connections free for a new client to arrive on. */
  readonly #bursts: Seats;
  readonly #pieces: Entrance;
  readonly #accepts: AcceptPriority | null = null;
  readonly #limits: typeof CONNECTION_LIMITS;
  #look: TimerId | null = null;
  #closing = false;
  /** Requests without a response, on all connections. */
  #open = 0;
  /** With so many connections it is time to look whether there are files for more. */
  #lookAt = FILES_STEP;
  /** There were too few files since it began to listen. */
  #starved = false;

  constructor(readonly o: HttpServerOptions) {
    const limits = this.#limits = o.limits ?? limitsWithin(o.maxConnections);
    const guaranteed = Math.min(limits.connectionsPerClient, Math.ceil((o.maxConnections ?? Infinity) / 2));
    const perClient = o.burstPrefix === undefined ? limits.connectionsPerClient : limits.burstPerClient;
    this.#seats = new Seats(limits.connections, perClient, guaranteed);
    this.#requests = new Seats(limits.connections, limits.connectionsPerClient);
    this.#bursts = new Seats(limits.burstPerClient, limits.burstPerClient, guaranteed);
    this.#pieces = new Entrance(o.timers, READ_IN_A_ROUND);
    if (!o.acceptsAllAtOnce) {
      // deno-lint-ignore layers/effects -- the end of this turn, not a time
      this.#accepts = new AcceptPriority({ clock: o.clock, afterTurn: (run) => setImmediate(run) });
    }
    const deadlines = {
      headersTimeout: limits.headMs,
      requestTimeout: limits.requestMs,
      keepAliveTimeout: o.idleMs ?? IDLE_TIMEOUT_MS,
      connectionsCheckingInterval: limits.lookEveryMs,
    };
    this.#server = createServer(deadlines, (req, res) => void this.#request(req, res, false));
    this.#server.on("checkContinue", (req, res) => void this.#request(req, res, true));
    this.#server.on("connection", (socket: Socket) => this.#connect(socket));
  }

  /** @returns the port. Rejects when the address cannot be listened on. */
  async listen(): Promise<number> {
    const listening = Promise.withResolvers<void>();
    this.#server.once("error", listening.reject);
    this.#server.listen(this.o.port, this.o.host, listening.resolve);
    await listening.promise;
    this.#server.on("error", this.o.failed); // a connection that cannot be taken, for want of file descriptors
    this.#watch();
    return (this.#server.address() as AddressInfo).port;
  }

  /** Takes no new connection, and ends those without a request. Resolves when the rest is answered. */
  async close(): Promise<void> {
    this.#closing = true;
    const closed = Promise.withResolvers<void>();
    this.#server.close(() => closed.resolve());
    for (const { socket, open } of this.#connections.values()) if (open === 0) socket.destroy();
    await closed.promise;
  }

  /** Cuts off who is left. */
  end(): void {
    if (this.#look !== null) this.o.timers.cancel(this.#look);
    for (const socket of this.#connections.keys()) socket.destroy();
  }

  #connect(socket: Socket): void {
    if (this.o.maxConnections !== undefined) {
      // The budget keeps files free, but a runtime may accept a whole burst before the first connection is refused.
      if (this.o.acceptsAllAtOnce && !canOpen(1)) this.#starved = true;
    } else if (this.#connections.size >= this.#lookAt) {
      this.#lookAt += FILES_STEP;
      if (!canOpen(SPARE_FILES)) {
        this.#seats.most = this.#connections.size;
        this.#starved = true;
      }
    }
    const address = socket.remoteAddress ?? "";
    const proxy = isProxy(address, this.o.proxies);
    const seat = this.#seats.take(proxy ? null : networkOf(address), () => socket.destroy());
    if (seat === null) return void socket.destroy();
    // A larger burst is better off in the kernel's queue: here it would reach its client's limit, and be refused.
    if (this.#open < this.#limits.connectionsPerClient / 2) this.#accepts?.accepted();
    const last = Promise.resolve();
    this.#connections.set(socket, { socket, address, proxy, seat, open: 0, last, sendingSince: null });
    socket.once("close", () => {
      seat.leave();
      this.#connections.delete(socket);
    });
  }

  async #request(req: IncomingMessage, res: ServerResponse, invites: boolean): Promise<void> {
    const connection = this.#connections.get(req.socket);
    if (connection === undefined || connection.open >= MAX_PIPELINED) return void req.socket.destroy();
    const before = connection.open++ > 0 ? connection.last : null;
    const answered = Promise.withResolvers<void>();
    connection.last = answered.promise;
    connection.seat.busy();
    res.once("close", () => {
      this.#answered(connection, req);
      answered.resolve();
    });
    if (before !== null) await before;
    if (!req.socket.writable) return; // the answer before was the last one
    this.#open++;
    await this.#answer(connection, req, res, invites).catch((error) => {
      this.o.failed(error);
      req.socket.destroy();
    });
    this.#open--;
  }

  async #answer(
    connection: Connection,
    req: IncomingMessage,
    res: ServerResponse,
    invites: boolean,
  ): Promise<void> {
    req.url = stripBasePath(req.url!, this.o.basePath);
    const refuse = (status: 400 | 429) =>
      send(res, this.o.refuse(status, req.method!, req.url), { last: true, taken() {} });
    const client = this.#clientOf(connection, req, res);
    if (client === null) return await refuse(429);
    const invite = () => {
      if (invites) res.writeContinue();
      invites = false;
    };
    const turn = () => this.#pieces.pass(client.address);
    const isGone = (): boolean => req.socket.destroyed;
    client.isGone = isGone; // V8 would pretenure a function literal here, and with it every request and response.
    const request = await plainRequestOf(req, { secure: client.secure, invite, turn });
    if (this.#accepts?.hold && req.method === "POST") await this.#accepts.hold; // never a health check
    const answering = request && this.#route(request, req, client);
    if (answering === null) return await refuse(400);
    const response = await answering;
    const taken = () => void (connection.sendingSince = this.o.clock());
    taken();
    // A client that was not invited may leave the body out, and nobody could tell where its next request begins.
    await send(res, response, { last: this.#closing || invites, taken });
  }

  /** Null when no `Request` can be like this one. */
  #route(plain: PlainRequest, req: IncomingMessage, client: Client): Promise<AnyResponse> | null {
    const direct = this.o.answerPlain?.(plain, client);
    if (direct) return direct;
    const request = requestOf(plain, req);
    return request && this.o.answer(request, client);
  }

  /** Who sent a request. Null when that client has too many under way. */
  #clientOf({ address, proxy }: Connection, req: IncomingMessage, res: ServerResponse): Client | null {
    const { burstPrefix } = this.o, mayBurst = burstPrefix !== undefined && req.url!.startsWith(burstPrefix);
    if (!proxy && (burstPrefix === undefined || mayBurst)) return { address, secure: false };
    const header = (name: string) => String(req.headers[name] ?? "");
    const client = proxy ? clientBehind(address, header, this.o.proxies) : { address, secure: false };
    const admit = (seats: Seats): boolean => {
      const seat = seats.take(networkOf(client.address), () => req.socket.destroy());
      if (seat === null) return false;
      seat.busy();
      res.once("close", seat.leave);
      return true;
    };
    if (!mayBurst && !admit(this.#requests)) return null;
    return !proxy || burstPrefix === undefined || admit(this.#bursts) ? client : null;
  }

  #answered(connection: Connection, req: IncomingMessage): void {
    const { socket, seat } = connection;
    connection.open--;
    connection.sendingSince = null;
    if (connection.open === 0) {
      seat.idle();
      if (this.#closing) socket.destroySoon();
    }
    if (!req.complete && !socket.destroyed) this.#discardBody(connection, req);
  }

  /**
   * Discards an unread body while it keeps arriving, up to a body's deadline. A reset would hide the response from a client
   * that still sends. It would also fail the client's next request, which may wait behind the body in the kernel's buffers.
   */
  #discardBody({ socket, address }: Connection, req: IncomingMessage): void {
    const { timers, clock } = this.o, { lingerMs } = this.#limits, until = clock() + BODY_DEADLINE_MS;
    let isThrottled = false, hasProgressed = false;
    discard(req, async () => {
      isThrottled = true;
      await this.#pieces.pass(address);
      isThrottled = false;
      hasProgressed = true;
    });
    const check = (): void => {
      if (req.complete || socket.destroyed) return;
      if (!(hasProgressed || isThrottled) || clock() >= until) return void socket.destroy();
      hasProgressed = false;
      timers.after(lingerMs, check);
    };
    timers.after(lingerMs, check);
  }

  #listenAnew(): void {
    const { port } = this.#server.address() as AddressInfo;
    this.#starved = false;
    this.#lookAt = this.#connections.size + FILES_STEP;
    this.#seats.most = this.#limits.connections;
    this.#server.close();
    this.#server.listen(port, this.o.host);
  }

  /** Ends connections whose client does not take its answer. */
  #watch(): void {
    this.#look = this.o.timers.after(this.#limits.lookEveryMs, () => {
      const late = this.o.clock() - this.#limits.pieceMs;
      for (const { socket, sendingSince } of this.#connections.values()) {
        if (sendingSince !== null && sendingSince < late) socket.destroy();
      }
      if (!canOpen(1)) this.#starved = true;
      else if (this.#starved && !this.#closing && canOpen(FILES_TO_LISTEN)) this.#listenAnew();
      this.#watch();
    });
  }
}
