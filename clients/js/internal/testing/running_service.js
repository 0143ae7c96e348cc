/** A throwaway service for tests, and the webhooks that its receiver has verified. */
import { Pylota } from "../../index.js";
import { refuseSurplusArguments, refuseUnknownOptions } from "../call_checks.js";
import { nodeModule, startDev, within } from "./dev_process.js";

const WAIT_MS = 3_000;
const DIAGNOSIS_MS = 1_000;
const MAX_LISTED = 20, MAX_DATA_CHARS = 200;
const AFTER_CLEAR = "\nThe service ignores a repeated event_id or idempotency key, even after clear().";

export async function startService(options = {}) {
  refuseUnknownOptions("startService()", options, ["types", "env", "command", "timeoutMs"]);
  // Fake timers do not reach the clock of a new context.
  const inbox = new Inbox(nodeModule("vm").runInNewContext("Date.now"));
  const dev = await startDev(options, ({ webhook, tenant }) => inbox.add({ ...webhook, tenant }));
  const { url, key, stop } = dev;

  async function waitFor(type, options = {}) {
    refuseUnknownOptions("waitFor()", options, ["tenant", "where", "timeoutMs"]);
    refuseSurplusArguments("waitFor()", arguments, 2);
    const { tenant, where, timeoutMs = WAIT_MS } = options;
    const matches = (event) =>
      event.type === type &&
      (tenant === undefined || [event.tenant, event.tenant_id].includes(String(tenant))) &&
      (where === undefined || where(event));
    const { event, cancel } = inbox.take(matches);
    const outcome = await within(Promise.race([event, dev.ended]), timeoutMs).finally(cancel);
    if (outcome !== undefined && outcome.failure === undefined) return outcome;
    const wanted = `${where ? "matching " : ""}${type}${tenant === undefined ? "" : ` for ${tenant}`}`;
    throw new Error(
      `No ${wanted} arrived ${outcome ? "before the service stopped" : `within ${timeoutMs} ms`}.` +
        (section("Received", inbox.describe()) || "\nNothing was received.") +
        (inbox.wasCleared ? AFTER_CLEAR : "") +
        section("Rejected by the service", outcome ? [] : await rejections(url, key)) +
        section("The service's log", dev.log().split("\n").filter(Boolean)),
    );
  }

  return {
    url,
    key,
    hooks: new Pylota(key, { url, fetch: fetchAndClose }),
    get received() {
      return [...inbox.events];
    },
    waitFor,
    clear: () => inbox.clear(),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

/**
 * Node 26 waits for `setImmediate` before it reuses a connection, and so would hang under fake timers.
 * @param {string} url
 * @param {RequestInit & { headers: Headers }} init
 */
function fetchAndClose(url, init) {
  init.headers.set("connection", "close");
  return fetch(url, init);
}

/** Hands each webhook to at most one waiter. */
class Inbox {
  events = [];
  #ids = new Set();
  #taken = new Set();
  #waiters = new Set();
  #clearedAt = 0;
  #now;

  /** @param {() => number} now the real time, which is also the service's */
  constructor(now) {
    this.#now = now;
  }

  get wasCleared() {
    return this.#clearedAt > 0;
  }

  /** Also drops the webhooks that are still in flight. */
  clear() {
    this.events = [];
    this.#clearedAt = this.#now();
    // The next event must not share this millisecond.
    while (this.#now() === this.#clearedAt);
  }

  /** Delivery is at least once, so a repeated id is dropped. */
  add(event) {
    if (this.#ids.has(event.id) || Date.parse(event.occurred_at) <= this.#clearedAt) return;
    this.#ids.add(event.id);
    this.events.push(event);
    for (const offer of this.#waiters) offer(event);
  }

  /** @param {(event: object) => boolean} matches */
  take(matches) {
    let offer;
    const cancel = () => this.#waiters.delete(offer);
    const event = new Promise((resolve, reject) => {
      offer = (one) => {
        try {
          if (!this.#waiters.has(offer) || this.#taken.has(one.id) || !matches(one)) return;
          this.#taken.add(one.id);
          resolve(one);
        } catch (error) {
          reject(error);
        }
        cancel();
      };
    });
    this.#waiters.add(offer);
    this.events.forEach(offer);
    return { event, cancel };
  }

  describe() {
    return this.events.map(({ id, type, tenant, data }) =>
      `${type} for ${tenant}: ${JSON.stringify(data).slice(0, MAX_DATA_CHARS)}` +
      (this.#taken.has(id) ? " (already returned)" : "")
    );
  }
}

/** The code under test may never have seen these errors, as with an outbox. */
async function rejections(url, key) {
  const hooks = new Pylota(key, { url, timeoutMs: DIAGNOSIS_MS, retries: 0, fetch: fetchAndClose });
  const listed = hooks.rejectedEvents.list({ limit: MAX_LISTED }).then(({ data }) => data, () => []);
  // The client's own timeout may be on a fake timer.
  const rejected = await within(listed, DIAGNOSIS_MS) ?? [];
  return rejected.map(({ type, tenant, code, field, reason }) =>
    `${type} for ${tenant}: ${field ?? code} ${reason}`
  );
}

function section(title, lines) {
  const heading = lines.length > MAX_LISTED ? `${title} (the last ${MAX_LISTED} of ${lines.length})` : title;
  return lines.length === 0 ? "" : [`\n${heading}:`, ...lines.slice(-MAX_LISTED)].join("\n  ");
}
