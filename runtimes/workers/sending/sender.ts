/** A sender: a Durable Object without storage that lends the engine its six connections. */
import { type Dialer, realTimers } from "../../../lib/runtime/ports.ts";
import { MAX_OPEN_REQUESTS, platformFetch } from "../platform.ts";
import { type Order, readFrames, type Report, toFrame } from "./frames.ts";
import { localDialer } from "./post.ts";

export class Sender {
  readonly #dialer: Dialer = localDialer(platformFetch, realTimers);
  /** The engine counts them too, but one that was just restarted does not know of its predecessor's. */
  #open = 0;

  async fetch(request: Request): Promise<Response> {
    const orders = readFrames<Order[]>(new Uint8Array(await request.arrayBuffer())).values[0]!;
    let isCancelled = false;
    const reports = new ReadableStream<Uint8Array>({
      start: async (stream) => {
        await Promise.all(orders.map(async (order, index) => {
          const result = await this.#post(order);
          if (!isCancelled) stream.enqueue(toFrame({ index, result }));
        }));
        if (!isCancelled) stream.close();
      },
      cancel: () => void (isCancelled = true),
    });
    return new Response(reports);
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
