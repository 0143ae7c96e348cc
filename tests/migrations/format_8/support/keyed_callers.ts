/** Callers that send events with idempotency keys to whichever instance responds, and repeat earlier requests. */
import assert from "node:assert/strict";
import { type Answer, makeApi } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY } from "../../../e2e/process/support/process.ts";
import { seeded } from "../../../support/manual_time.ts";
import { eventually, PATIENCE_MS, pause } from "../../../support/within.ts";
import type { Ledger, SentEvent } from "./ledger.ts";

interface KeyedRequest {
  path: string;
  key: string;
  body: string;
}
type Exchange = KeyedRequest & Pick<Answer, "status" | "text">;

const CALLERS = 4, PAUSE_MS = 100;
/** Up to format 7, the key of a request that a killed instance was handling is blocked for two minutes. */
const RESPONSE_PATIENCE_MS = 120_000 + PATIENCE_MS;

export class KeyedCallers implements AsyncDisposable {
  readonly #exchanges: Exchange[] = [];
  readonly #unit: () => number = seeded(1);
  #running: Promise<unknown>[] = [];
  #isStopping: boolean = false;
  #failure: unknown = null;

  /** @param ports of the instances that get requests. The test changes them. */
  constructor(readonly ledger: Ledger, public ports: string[]) {}

  /** Sends one event, or several as a batch. @param repeats whether later calls repeat this one */
  async send(events: SentEvent[], repeats: boolean = true): Promise<void> {
    const isBatch = events.length > 1, path = isBatch ? "/v1/events/batch" : "/v1/events";
    const request = {
      path,
      key: `order-${events[0]!.data.n}`,
      body: JSON.stringify(isBatch ? { events } : events[0]),
    };
    const { status, text, body } = await this.#post(request);
    assert.equal(status, isBatch ? 200 : 201, text);
    for (const [i, result] of (isBatch ? body.data : [body]).entries()) {
      assert.equal(result.error, undefined);
      this.ledger.identify(events[i]!, result.event.id);
    }
    if (repeats) this.#exchanges.push({ ...request, status, text });
  }

  start(tenants: readonly string[]): void {
    const call = async (): Promise<void> => {
      while (!this.#isStopping) {
        await this.send([this.ledger.create(this.#pick(tenants))]);
        await this.#repeat(this.#pick(this.#exchanges));
        await pause(PAUSE_MS);
      }
    };
    this.#running = Array.from({ length: CALLERS }, () => call().catch((error) => this.#failure ??= error));
  }

  /** Waits until so many more events were accepted. */
  async accepted(count: number): Promise<void> {
    const total = this.#exchanges.length + count;
    await eventually(`${count} more events are accepted`, () => {
      assert.ifError(this.#failure);
      return this.#exchanges.length >= total;
    }, RESPONSE_PATIENCE_MS);
  }

  /** Stops the load, and repeats every request. The oldest and the newest key also get another body. */
  async finish(): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#running);
    assert.ifError(this.#failure);
    for (const exchange of this.#exchanges) await this.#repeat(exchange);
    for (const exchange of [this.#exchanges[0]!, this.#exchanges.at(-1)!]) {
      const { status, text } = await this.#post({
        ...exchange,
        body: exchange.body.replace("customer-", "other-"),
      });
      assert.equal(status, 409, text);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopping = true;
    this.ports = [];
    await Promise.all(this.#running);
  }

  async #repeat(first: Exchange): Promise<void> {
    const { status, text, headers } = await this.#post(first);
    assert.deepEqual([status, text, headers.get("idempotent-replayed")], [first.status, first.text, "true"]);
  }

  /** Retries as a client does: without a response, and while the store or the key is busy. */
  #post({ path, key, body }: KeyedRequest): Promise<Answer> {
    // The receiver shares this thread. Checking a whole backlog at once would make it time out, which stops a catch-up.
    this.ledger.countUndelivered();
    return eventually(
      `${key} gets a final response`,
      async () => {
        assert.ok(this.ports.length > 0, "the test has ended");
        const call = makeApi(this.#pick(this.ports), FIRST_KEY);
        const response = await call("POST", path, body, { "idempotency-key": key }).catch(() => null);
        return response?.status !== 503 && response?.body?.error?.code !== "request_in_progress" && response;
      },
      RESPONSE_PATIENCE_MS,
      () => pause(PAUSE_MS),
    );
  }

  #pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.#unit() * items.length)]!;
  }
}
