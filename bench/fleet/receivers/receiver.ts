/** One host's HTTP server: it responds as its `Host` says, and counts what it sees. */
import type { Buffer } from "node:buffer";
import type { Socket } from "node:net";
import { isSigned, readRequests } from "../../http/requests.ts";
import { nowMs } from "../../payload.ts";
import { drawResponseMs, type Host } from "./hosts.ts";
import { WorkerPool } from "./worker_pool.ts";

const EVENT_NUMBER = '"n":';
const VERIFY_EVERY = 64;

const NO_COUNTS = {
  requests: 0,
  handshakes: 0,
  /** The handshakes that resumed a TLS session. */
  resumed: 0,
  /** Requests whose connection the service closed before the response. */
  timeouts: 0,
  badSignatures: 0,
  /** The most requests that were open at once. */
  maxOpen: 0,
  /** The working time of a host with `workers`. */
  busyMs: 0,
};
export type HostCounts = typeof NO_COUNTS;

export class Receiver {
  readonly #counts: HostCounts = { ...NO_COUNTS };
  readonly #pool: WorkerPool | undefined;
  #open = 0;

  /** @param onArrival is called for each request, with the `n` of the event's data */
  constructor(
    readonly host: Host,
    readonly random: () => number,
    readonly onArrival: (event: number) => void,
  ) {
    this.#pool = host.workers === undefined ? undefined : new WorkerPool(host.workers);
  }

  counts(): HostCounts {
    return { ...this.#counts, busyMs: this.#pool?.busyMs(nowMs()) ?? 0 };
  }

  /** Serves a connection whose handshake is complete. */
  accept(socket: Socket, resumed: boolean): void {
    const { keepAliveMs, state } = this.host;
    // The timer is that of the response while a request is open, and that of the idle connection afterwards.
    let timer: ReturnType<typeof setTimeout> | undefined, isOpen = false;
    this.#counts.handshakes++;
    if (resumed) this.#counts.resumed++;
    const respond = (): void => {
      isOpen = false;
      this.#open--;
      socket.write(this.#response());
      timer = setTimeout(() => socket.end(), keepAliveMs);
    };
    readRequests(socket, (_path, head, body) => {
      if (socket.writableEnded) return; // The request crossed the close of an idle connection, and is lost.
      clearTimeout(timer);
      isOpen = true;
      this.#count(head, body);
      if (state === "hanging") return;
      const workMs = drawResponseMs(this.host, this.random);
      timer = setTimeout(respond, Math.round(this.#pool?.enqueue(nowMs(), workMs) ?? workMs));
    });
    socket.on("close", () => {
      clearTimeout(timer);
      if (!isOpen) return;
      this.#open--;
      this.#counts.timeouts++;
    });
  }

  #count(head: string, body: Buffer): void {
    const counts = this.#counts, from = body.indexOf(EVENT_NUMBER) + EVENT_NUMBER.length;
    this.onArrival(parseInt(body.toString("latin1", from, from + 16)));
    counts.maxOpen = Math.max(counts.maxOpen, ++this.#open);
    if (counts.requests++ % VERIFY_EVERY === 0 && !isSigned(head, body)) counts.badSignatures++;
  }

  #response(): string {
    const { rejects, keepAliveMs, announcesKeepAlive } = this.host;
    const status = rejects && this.random() < rejects.share ? `${rejects.status} Rejected` : "200 OK";
    return `HTTP/1.1 ${status}\r\ncontent-type: application/json\r\ncontent-length: 2\r\n` +
      (keepAliveMs === 0 ? "connection: close\r\n" : "") +
      (announcesKeepAlive ? `connection: keep-alive\r\nkeep-alive: timeout=${keepAliveMs / 1_000}\r\n` : "") +
      "\r\n{}";
  }
}
