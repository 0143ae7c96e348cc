/** A receiver that answers exactly the bytes a test gives it, a manual clock, and a dialer that uses both. */
import { readFileSync } from "node:fs";
import net from "node:net";
import process from "node:process";
import tls from "node:tls";
import type { TlsOptions } from "../../../runtimes/shared/dialer/dialer_connect.ts";
import type { SocketLimits } from "../../../runtimes/shared/dialer/socket_budget.ts";
import { makeDialer } from "../../../runtimes/shared/dialer/dialer.ts";
import {
  type Dialer,
  type DialRequest,
  type DialResult,
  realTimers,
  type TimerId,
  type Timers,
} from "../../../lib/runtime/ports.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { importOnDeno, ROOT, RUNTIME } from "../../support/runtime.ts";
import { PATIENCE_MS, within } from "../../support/within.ts";

export interface Received {
  head: string;
  body: string;
  /** Which connection it came in on, from 1. */
  connection: number;
  /** The address the socket was accepted on, and the name asked for in the TLS handshake. */
  localAddress: string;
  servername: string | false | undefined;
}

export interface Receiver extends AsyncDisposable {
  port: number;
  requests: Received[];
  connections(): number;
  /** The same, with those whose TLS handshake has failed. */
  knocks(): number;
  /** Resolves once `count` requests have arrived. */
  arrived(count: number): Promise<void>;
  /** Resolves once `count` connections have been closed. */
  closed(count: number): Promise<void>;
}

type Respond = (socket: net.Socket, request: Received) => void;

export const reply = (text: string): Respond => (socket) => socket.write(text);
export const OK = "HTTP/1.1 204 No Content\r\n\r\n";

export async function receiver(
  respond: Respond,
  options: {
    host?: string;
    /** A second loopback address, where it listens on the same port. */
    alsoOn?: string;
    tls?: tls.TlsOptions;
    onConnection?: (socket: net.Socket) => void;
  } = {},
): Promise<Receiver> {
  const requests: Received[] = [];
  const sockets = new Set<net.Socket>();
  let connections = 0;
  let knocks = 0;
  let closed = 0;
  const waiting: { until: () => boolean; go: () => void }[] = [];
  const changed = () => waiting.splice(0).forEach((w) => w.until() ? w.go() : waiting.push(w));
  const when = (what: string, until: () => boolean) => {
    const done = new Promise<void>((go) => {
      waiting.push({ until, go });
      changed();
    });
    return within(what, done);
  };

  const accept = (socket: net.Socket) => {
    const connection = ++connections;
    sockets.add(socket);
    socket.on("error", () => {}); // clients hang up on purpose here
    socket.on("close", () => {
      sockets.delete(socket);
      closed++;
      changed();
    });
    options.onConnection?.(socket);
    let seen = "";
    socket.on("data", (data: Uint8Array) => {
      seen += String.fromCharCode(...data);
      for (let end; (end = seen.indexOf("\r\n\r\n")) >= 0;) {
        const head = seen.slice(0, end);
        const length = Number(/content-length: (\d+)/i.exec(head)?.[1] ?? 0);
        if (seen.length < end + 4 + length) return;
        const body = seen.slice(end + 4, end + 4 + length);
        seen = seen.slice(end + 4 + length);
        const { localAddress = "", servername } = socket as net.Socket & { servername?: string | false };
        requests.push({
          head,
          body,
          connection,
          localAddress,
          servername,
        });
        respond(socket, requests.at(-1)!);
        changed();
      }
    });
  };
  const server = options.tls ? tls.createServer(options.tls, accept) : net.createServer(accept);
  server.on("connection", () => knocks++);
  server.on("tlsClientError", () => {}); // a refused certificate, on purpose
  await new Promise<void>((ready) => server.listen(0, options.host ?? "127.0.0.1", () => ready()));
  const { port } = server.address() as net.AddressInfo, servers: net.Server[] = [server];
  if (options.alsoOn !== undefined) {
    const second = net.createServer(accept);
    await new Promise<void>((ready) => second.listen(port, options.alsoOn, () => ready()));
    servers.push(second);
  }
  return {
    port,
    requests,
    connections: () => connections,
    knocks: () => knocks,
    arrived: (count) => when(`${count} requests have arrived`, () => requests.length >= count),
    closed: (count) => when(`${count} connections have been closed`, () => closed >= count),
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      for (const one of servers) await within("the receiver ends", new Promise((done) => one.close(done)));
    },
  };
}

/** A TLS alert: fatal, internal error. It is what `node:tls` is reported to get on Deno Deploy. */
export const ALERT = Uint8Array.of(21, 3, 3, 0, 2, 2, 80);

/** A door before a TLS receiver. It answers every other connection with that alert, beginning with the first. */
export async function door(to: Receiver): Promise<{ port: number } & AsyncDisposable> {
  let knocks = 0;
  const open = new Set<net.Socket>();
  const server = net.createServer((outside) => {
    const pair = [outside];
    if (knocks++ % 2 === 0) outside.once("data", () => outside.end(ALERT));
    else {
      const inside = net.connect(to.port, "127.0.0.1");
      pair.push(inside);
      outside.pipe(inside).pipe(outside);
    }
    for (const socket of pair) {
      open.add(socket);
      socket.on("error", () => {});
      socket.on("close", () => pair.forEach((one) => one.destroy()));
    }
  });
  await new Promise<void>((ready) => server.listen(0, "127.0.0.1", () => ready()));
  return {
    port: (server.address() as net.AddressInfo).port,
    async [Symbol.asyncDispose]() {
      for (const socket of open) socket.destroy();
      await within("the door closes", new Promise<void>((done) => server.close(() => done())));
    },
  };
}

/** Time that moves when the test says so. */
export class ManualTimers implements Timers {
  now = 1_000;
  #next = 1;
  readonly #due = new Map<number, { at: number; run: () => void }>();
  /** What waits for the next round of the event loop gets it, whatever the time. */
  after(ms: number, run: () => void): TimerId {
    if (ms === 0) return setImmediate(run) as unknown as TimerId;
    const id = this.#next++;
    this.#due.set(id, { at: this.now + ms, run });
    return id as unknown as TimerId;
  }
  cancel(id: TimerId): void {
    this.#due.delete(id as unknown as number);
  }
  get pending(): number {
    return this.#due.size;
  }
  advance(ms: number): void {
    const end = this.now + ms;
    for (;;) {
      const next = [...this.#due].filter(([, t]) => t.at <= end).sort((a, b) => a[1].at - b[1].at)[0];
      if (!next) break;
      this.#due.delete(next[0]);
      this.now = Math.max(this.now, next[1].at);
      next[1].run();
    }
    this.now = end;
  }
}

/** Real timers whose deadlines of a second or more come so late that no busy machine meets them. */
const patientTimers: Timers = {
  ...realTimers,
  after: (ms, run) => realTimers.after(ms < SECOND_MS ? ms : ms + PATIENCE_MS, run),
};

const fallbackTls = RUNTIME === "deno"
  ? (await importOnDeno<{ startTls: TlsOptions["fallbackTls"] }>("runtimes/deno/tls/dialer_tls.ts")).startTls
  : undefined;

const ownVerifier = RUNTIME === "deno"
  ? (await importOnDeno<{ verifyReceivers: TlsOptions["ownVerifier"] }>("runtimes/deno/tls/receivers.ts"))
    .verifyReceivers
  : undefined;

export function testDialer(
  options: {
    timers?: ManualTimers;
    permits?: (url: URL, address: string) => boolean;
    ca?: string;
    maxPools?: number;
    socketLimits?: SocketLimits;
    proxy?: TlsOptions["proxy"];
  } = {},
): Dialer & AsyncDisposable {
  const { timers, permits = () => true, ...rest } = options;
  const dialer = makeDialer({
    timers: timers ?? patientTimers,
    clock: timers ? () => timers.now : () => performance.now(),
    permits,
    fallbackTls,
    ownVerifier,
    hidesCertificateDates: RUNTIME === "deno",
    ...rest,
  });
  return {
    ...dialer,
    dial: (request) => within(`${request.url} is dialled`, dialer.dial(request)),
    [Symbol.asyncDispose]: () => dialer.close(),
  };
}

/** A result without how long its steps took, and without the cause of a failure, which `response/` tests. */
export function bare(full: DialResult): unknown {
  const { steps: _steps, cause: _cause, ...result } = { cause: undefined, ...full };
  return result;
}

/** A POST to a receiver on this machine. The URL has a public name, the address is given beside it. */
export function request(
  port: number,
  more: Partial<DialRequest> & { path?: string; scheme?: string } = {},
): DialRequest {
  const { path = "/hook?a=1", scheme = "http", ...rest } = more;
  return {
    url: new URL(`${scheme}://hooks.example.com:${port}${path}`),
    address: "127.0.0.1",
    headers: { "content-type": "application/json", "webhook-id": "evt_1" },
    body: new TextEncoder().encode('{"a":1}'),
    timeoutMs: 15_000,
    ...rest,
  };
}

export const cert = (name: string): string => readFileSync(`${ROOT}tests/lib/http/certs/${name}.pem`, "utf8");

/** Options of a test that listens on 127.0.0.2 or above. macOS has only 127.0.0.1. */
export const SEVERAL_LOOPBACKS = { skip: process.platform === "darwin" };
