/**
 * Sends the queue's events to the service, in order. Only the service's result for an event removes or parks it. Any
 * other response is an outage: all events stay, and the relay backs off. A repeat is a duplicate by its `event_id`.
 */
import { transientDelayMs } from "./backoff.js";

/** @import { Queue, Refusal, Row } from "./queue.js" */
/** @import { Tables } from "./tables.js" */

const MAX_BATCH_EVENTS = 500;
/** Each has up to two requests, and the free plan allows an invocation 50. The next alarm continues. */
const MAX_ROUNDS = 10;
const MAX_ERROR_CHARS = 2_000;

const NOT_A_BATCH_RESPONSE = {
  code: "unexpected_answer",
  message: "Cannot use the response: it does not have a result for each event.",
  fix: "Check the url, and any proxy in front of the service.",
};

export class Relay {
  #tables;
  #queue;
  #service;
  #key;
  /** Halved by each 413, as from a proxy with a lower limit than the service's. */
  #maxEvents = MAX_BATCH_EVENTS;

  /**
   * @param {Tables} tables
   * @param {Queue} queue
   * @param service a `Service` that does not retry
   * @param {string} key its API key, to keep it out of what is stored and logged
   */
  constructor(tables, queue, service, key) {
    this.#tables = tables;
    this.#queue = queue;
    this.#service = service;
    this.#key = key.trim();
  }

  /** @returns {number} when it has something to send. Infinity: never. */
  dueAt() {
    return Math.max(this.#queue.dueAt(), this.#tables.getState("outage")?.retryAt ?? 0);
  }

  /** @returns {object | null} why the last request failed, unless a later one succeeded */
  outage() {
    return this.#tables.getState("outage")?.error ?? null;
  }

  /** Ends the backoff. */
  resume() {
    const outage = this.#tables.getState("outage");
    if (outage !== null) this.#tables.setState("outage", { ...outage, retryAt: 0 });
  }

  /** Without events no request would end an outage, and the next event would inherit its backoff. */
  resetIfEmpty() {
    if (this.#queue.dueAt() === Infinity) this.#tables.setState("outage", null);
  }

  /**
   * Sends what is due. New events and retries alternate, so neither starves the other.
   * @param {() => boolean} shouldYield asked after each round
   * @throws only what the object's storage throws
   */
  async flush(shouldYield) {
    const batches = [
      () => this.#queue.retryBatch(this.#maxEvents, Date.now()),
      () => this.#queue.newBatch(this.#maxEvents),
    ];
    for (let round = 0; round < MAX_ROUNDS; round++) {
      for (const nextBatch of batches) {
        if (this.dueAt() > Date.now()) return;
        const batch = nextBatch();
        if (batch.length > 0) await this.#relay(batch);
      }
      if (shouldYield()) return;
    }
  }

  /** @param {Row[]} batch */
  async #relay(batch) {
    const sent = batch.filter((row) => row.event !== undefined);
    let refusals = [];
    try {
      if (sent.length > 0) refusals = await this.#send(sent);
    } catch (error) {
      if (error.status !== 413) return this.#backOff(error);
      this.#maxEvents = Math.ceil(sent.length / 2);
      if (sent.length > 1) return;
      // Too large by itself. It waits for a higher limit, and holds up its own line alone.
      refusals = [{ ...this.#describe(error), retryable: true }];
      this.#maxEvents = MAX_BATCH_EVENTS;
    }
    const results = new Map(sent.map((row, index) => [row, refusals[index]]));
    this.#tables.transaction(() => {
      this.#queue.settle(batch, results, Date.now());
      if (sent.length > 0) this.#tables.setState("outage", null);
    });
    if (this.#queue.dueAt() > Date.now()) this.#maxEvents = MAX_BATCH_EVENTS;
  }

  /** @returns {Promise<(Refusal | null)[]>} null for an event that leaves the outbox */
  async #send(rows) {
    // With its time, an event keeps its `webhook-id` if the store has lost it.
    const times = rows.map((row) => row.created_at), events = rows.map((row) => row.event);
    const response = await this.#service.call("POST", ["v1", "events", "batch"], {
      body: `{"in_order":true,"emitted_at_ms":[${times}],"events":[${events}]}`,
      isIdempotent: true,
    });
    const results = response?.data;
    const isResult = (result) => typeof (result?.error?.code ?? result?.event?.id) === "string";
    if (!Array.isArray(results) || results.length !== rows.length || !results.every(isResult)) {
      throw NOT_A_BATCH_RESPONSE;
    }
    return results.map(({ error }, index) => error ? this.#refusalOf(rows[index], error) : null);
  }

  /** Logs ids and codes only: a refusal's message may quote the event's data. */
  #refusalOf({ id, is_parked }, error) {
    const { code, retryable, details } = error;
    if (code === "tenant_not_found" && details?.deleted) {
      console.warn(`Pylota outbox: dropped event ${id}, because its tenant was deleted.`);
      return null;
    }
    const refusal = { ...this.#describe(error), retryable, retryAfter: details?.retry_after_seconds };
    if (!retryable && !is_parked) {
      console.error(`Pylota outbox: parked event ${id} (${refusal.code}). outbox.parked() has the reason.`);
    }
    return refusal;
  }

  #backOff(cause) {
    const now = Date.now(), earlier = this.outage();
    const error = { ...this.#describe(cause), since: earlier?.since ?? now };
    const retryAt = now + transientDelayMs(now - error.since, cause.retryAfter);
    this.#tables.setState("outage", { error, retryAt });
    if (error.code !== earlier?.code) {
      console.error(`Pylota outbox: events wait (${error.code}). ${error.message} ${error.fix}`);
    }
  }

  /** An error as it is stored. A proxy or a custom `fetch` may have quoted the request's headers in it. */
  #describe({ code, message, fix }) {
    const clean = (text) => String(text ?? "").replaceAll(this.#key, "[API key]").slice(0, MAX_ERROR_CHARS);
    const withoutFix = String(message).replace(` ${fix}`, ""); // a PylotaError's message has both
    return { code: clean(code), message: clean(withoutFix), fix: clean(fix) };
  }
}
