/** A sender: a Durable Object without storage that lends the engine its six connections. */
import { Buffer } from "node:buffer";
import { type Dialer, realClock, realTimers, type Timers } from "../../../lib/runtime/ports.ts";
import { inTime } from "../../../lib/runtime/waits.ts";
import { MAX_OPEN_REQUESTS, platformFetch } from "../platform.ts";
import { objectTimers } from "../timers.ts";
import { type Order, readFrames, type Report, toFrame } from "./frames.ts";
import { localDialer } from "./post.ts";

/** So long a result waits for the others of its call. */
const GATHER_MS = 2;

export class Sender {
  readonly #timers: Timers = objectTimers(realTimers, realClock);
  readonly #dialer: Dialer = localDialer(platformFetch, this.#timers);
  /** The engine counts them too, but one that was just restarted does not know of its predecessor's. */
  #open = 0;

  async fetch(request: Request): Promise<Response> {
    const orders = readFrames<Order[]>(new Uint8Array(await request.arrayBuffer())).values[0]!;
    const reports = new Reports(orders.length, this.#timers);
    orders.forEach(async (order, index) => reports.add({ index, result: await this.#post(order) }));
    const first = await reports.next();
    // A stream costs more than a request itself, and receivers that respond at once need none.
    if (reports.isOver) return new Response(first);
    return new Response(
      new ReadableStream<Uint8Array>({
        start: (stream) => stream.enqueue(first),
        pull: async (stream) => reports.isOver ? stream.close() : stream.enqueue(await reports.next()),
      }),
    );
  }

  async #post(order: Order): Promise<Report["result"]> {
    if (this.#open === MAX_OPEN_REQUESTS) return { kind: "full" };
    const url = new URL(order.url);
    this.#open++;
    const result = await this.#dialer.dial({ ...order, url, address: url.hostname }).finally(() =>
      this.#open--
    );
    return result.kind === "response" ? { ...result, body: await result.body } : result;
  }
}

/** The reports of one call, handed out in groups. */
class Reports {
  #frames: Uint8Array[] = [];
  #some = Promise.withResolvers<void>();
  readonly #all = Promise.withResolvers<void>();

  constructor(private missing: number, readonly timers: Timers) {}

  /** All were handed out. */
  get isOver(): boolean {
    return this.missing === 0 && this.#frames.length === 0;
  }

  add(report: Report): void {
    this.#frames.push(toFrame(report));
    this.#some.resolve();
    if (--this.missing === 0) this.#all.resolve();
  }

  /** The frames of at least one. */
  async next(): Promise<Uint8Array<ArrayBuffer>> {
    await this.#some.promise;
    if (this.missing > 0) await inTime(this.#all.promise, GATHER_MS, undefined, this.timers);
    this.#some = Promise.withResolvers();
    return Buffer.concat(this.#frames.splice(0));
  }
}
