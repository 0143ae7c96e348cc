/** The application: it sends keyed orders with one platform key, and learns when each one's first attempt arrived. */
import { uuidV7 } from "../../clients/js/internal/uuid.js";
import { SECOND_MS } from "../../lib/limits.ts";
import { within } from "../../tests/support/within.ts";
import { isOverload, Producer } from "../http/producer.ts";
import { inParallel, nowMs, sleep } from "../payload.ts";
import { order, ORDER_TYPE } from "../standard/order.ts";
import type { SentEvent } from "./delays.ts";
import type { Receivers } from "./receivers/client.ts";
import { externalIdOf } from "./receivers/hosts.ts";
import type { Service } from "./service/installation.ts";

const CALLERS = 64, BATCH_SIZE = 100, POLL_MS = 100;

export class Traffic implements Disposable {
  /** An event's index is the `n` of its data. */
  readonly events: SentEvent[] = [];
  readonly #producer: Producer;
  readonly #unanswered = new Set<Promise<unknown>>();
  #failure: unknown;

  constructor(
    readonly service: Pick<Service, "port" | "key">,
    readonly receivers: Pick<Receivers, "takeArrivals">,
  ) {
    this.#producer = new Producer(service.port);
  }

  /**
   * An open loop: sends at even intervals, and returns when the time is over without waiting for responses. So
   * consecutive calls make one uninterrupted load.
   */
  async offer(perSecond: number, seconds: number, nextTenant: () => number): Promise<SentEvent[]> {
    const start = nowMs(), sent: SentEvent[] = [];
    while (sent.length < Math.round(perSecond * seconds)) {
      const { event, json } = this.#create(nextTenant());
      const response = this.#post(event, json).catch((error) => this.#failure ??= error)
        .finally(() => this.#unanswered.delete(response));
      this.#unanswered.add(response);
      sent.push(event);
      const waitMs = start + sent.length * SECOND_MS / perSecond - nowMs();
      if (waitMs > 0) await sleep(waitMs);
      if (this.#failure !== undefined) throw this.#failure;
    }
    return sent;
  }

  /** A closed loop: sends `count` events as fast as the service responds. */
  async burst(count: number, tenantOf: (i: number) => number): Promise<SentEvent[]> {
    const sent: SentEvent[] = [];
    await inParallel(count, CALLERS, (i) => {
      const { event, json } = this.#create(tenantOf(i));
      sent.push(event);
      return within("the service responds to an event", this.#post(event, json));
    });
    return sent;
  }

  /**
   * Sends `count` events in batches, one request at a time. No batch begins after `limitMs`.
   * @throws when the service refuses an event
   */
  async batches(
    count: number,
    tenantOf: (i: number) => number,
    limitMs: number = Infinity,
    batchSize: number = BATCH_SIZE,
  ): Promise<SentEvent[]> {
    const sent: SentEvent[] = [], deadline = nowMs() + limitMs;
    while (sent.length < count && nowMs() < deadline) {
      const length = Math.min(batchSize, count - sent.length);
      const batch = Array.from({ length }, (_, i) => this.#create(tenantOf(sent.length + i)));
      const response = this.#producer.postBatch(
        this.service.key,
        batch.map(({ json }) => json),
        uuidV7(),
      );
      await within("the service responds to a batch", response);
      sent.push(...batch.map(({ event }) => event));
    }
    return sent;
  }

  /** Brings every event's `delayMs` up to date. */
  async collect(): Promise<void> {
    for (const [n, atMs] of await this.receivers.takeArrivals()) {
      const event = this.events[n];
      if (event === undefined) {
        throw new Error("Cannot trust this run: an event arrived that was never sent.");
      }
      event.delayMs = Math.min(event.delayMs, atMs - event.sentAtMs);
    }
  }

  /** Waits for all responses, and then up to `patienceMs` for the accepted ones of `events` to arrive. */
  async settle(events: readonly SentEvent[], patienceMs: number): Promise<void> {
    await within("the service responds to every event", Promise.all(this.#unanswered));
    if (this.#failure !== undefined) throw this.#failure;
    for (const deadline = nowMs() + patienceMs;; await sleep(POLL_MS)) {
      await this.collect();
      if (nowMs() >= deadline || events.every(({ refused, delayMs }) => refused || delayMs < Infinity)) {
        return;
      }
    }
  }

  [Symbol.dispose](): void {
    this.#producer[Symbol.dispose]();
  }

  #create(tenant: number): { event: SentEvent; json: string } {
    const json = JSON.stringify({
      tenant: externalIdOf(tenant),
      type: ORDER_TYPE,
      data: order(this.events.length),
    });
    const event = { tenant, sentAtMs: nowMs(), delayMs: Infinity, refused: false };
    this.events.push(event);
    return { event, json };
  }

  async #post(event: SentEvent, body: string): Promise<void> {
    const { key } = this.service, idempotencyKey = uuidV7();
    const request = { path: "/v1/events", key, body, idempotencyKey, status: 201, mayOverload: true };
    event.refused = isOverload(await this.#producer.post(request));
  }
}
