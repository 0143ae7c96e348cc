// @ts-self-types="./durable_object.d.ts"
/**
 * A transactional outbox in an application's own Durable Object. An event is a row in the object's SQLite database,
 * so it exists if and only if its transaction commits.
 *
 * An object has one alarm. It is always set to the earlier of two stored times, the relay's and the application's, in
 * the transaction that changes either.
 */
import { eventOf, fieldsOf } from "./internal/arguments.js";
import { readDuration } from "./internal/options.js";
import { ApplicationAlarm } from "./internal/outbox/application_alarm.js";
import { STORAGE_FAULT_DELAY_MS } from "./internal/outbox/backoff.js";
import { serializeEvent } from "./internal/outbox/event.js";
import { Queue } from "./internal/outbox/queue.js";
import { Relay } from "./internal/outbox/relay.js";
import { Tables } from "./internal/outbox/tables.js";
import { uuidV7 } from "./internal/uuid.js";
import { refuseSurplusArguments, refuseUnknownOptions } from "./internal/call_checks.js";
import { Service } from "./service.js";

const MAX_PAGE_EVENTS = 1_000;
const TIMEOUT_MS = 15_000;
const CORRECTABLE_FIELDS = ["type", "data", "event_id", "channels", "headers", "versions", "priority"];

const logAlarmFault = (error) => console.error("Pylota outbox: cannot set the object's alarm.", error);

export class Outbox {
  #storage;
  #tables;
  #queue;
  #relay;
  #applicationAlarm;
  /** The object's alarm, if it has one, was set by the application before it had an outbox. */
  #adoptsAlarm;

  constructor(storage, key, options = {}) {
    if (typeof storage?.transactionSync !== "function" || !hasSql(storage)) {
      throw new TypeError(
        "Cannot create the outbox: it needs ctx.storage of a SQLite-backed Durable Object as its first argument.",
      );
    }
    refuseSurplusArguments("new Outbox()", arguments, 3);
    refuseUnknownOptions("new Outbox()", options, ["url", "fetch", "timeoutMs"]);
    const { url, fetch } = options, timeoutMs = readDuration("timeoutMs", options.timeoutMs, TIMEOUT_MS);
    const service = new Service(key, { url, fetch, timeoutMs, totalMs: timeoutMs, retries: 0 });
    service.assertConfigured();
    this.#storage = storage;
    this.#tables = new Tables(storage);
    this.#queue = new Queue(this.#tables);
    this.#relay = new Relay(this.#tables, this.#queue, service, key);
    this.#applicationAlarm = new ApplicationAlarm(this.#tables);
    this.#adoptsAlarm = !this.#tables.exist();
    // The object's input gate delivers no request before this read has finished.
    storage.getAlarm().then((at) => this.#reconcileAlarm(at)).catch(logAlarmFault);
  }

  emit(tenant, type, data, options = {}) {
    refuseSurplusArguments("emit()", arguments, 4);
    if (typeof options !== "object") {
      throw new TypeError(
        'Cannot emit the event: its options are not an object. Give { owner: "order-1001" }.',
      );
    }
    // Not from the row's position: that starts anew after `deleteAll()`, and the service would drop a new event.
    const id = uuidV7();
    const event = serializeEvent(id, eventOf("emit()", { tenant, type, data }, options));
    this.#change((now) => this.#queue.append(id, event, now));
    return id;
  }

  async alarm(handler) {
    // Without tables the outbox has set no alarm, so this one is the application's.
    if (typeof handler === "function" && !this.#tables.exist()) this.#applicationAlarm.set(Date.now());
    const flush = this.#flush();
    try {
      await this.#applicationAlarm.runIfDue(handler, () => this.#schedule().then(() => this.#storage.sync()));
    } finally {
      await this.#schedule(await flush);
    }
  }

  getAlarm() {
    refuseSurplusArguments("getAlarm()", arguments, 0);
    return this.#applicationAlarm.get();
  }

  setAlarm(time) {
    refuseSurplusArguments("setAlarm()", arguments, 1);
    const at = time instanceof Date ? time.getTime() : time;
    if (typeof at !== "number" || !(at > 0) || Number.isNaN(new Date(at).getTime())) {
      throw new TypeError(
        "Cannot set the alarm: the time is not valid. Give a Date, or milliseconds since 1970.",
      );
    }
    this.#setApplicationAlarm(Math.ceil(at));
  }

  deleteAlarm() {
    refuseSurplusArguments("deleteAlarm()", arguments, 0);
    this.#setApplicationAlarm(null);
  }

  status() {
    refuseSurplusArguments("status()", arguments, 0);
    const counts = this.#queue.counts(), dueAt = this.#relay.dueAt();
    if (counts.pending === 0) return { ...counts, next_attempt_at: null, error: null };
    const error = this.#relay.outage() ?? this.#queue.transientRefusal();
    return { ...counts, next_attempt_at: Math.max(dueAt, Date.now()), error };
  }

  parked(query = {}) {
    refuseSurplusArguments("parked()", arguments, 1);
    refuseUnknownOptions("parked()", query, ["limit", "cursor"]);
    const { limit = 100, cursor } = query;
    if (!Number.isInteger(limit) || limit < 1 || limit > MAX_PAGE_EVENTS) {
      throw new TypeError(`Cannot list parked events: the limit is not valid. Give 1 to ${MAX_PAGE_EVENTS}.`);
    }
    if (!/^\d{1,15}$/.test(cursor ?? "0")) {
      throw new TypeError(
        "Cannot list parked events: the cursor is not valid. Give the next_cursor of a page.",
      );
    }
    return this.#queue.listParked(Number(cursor ?? 0), limit);
  }

  retry(id, correction = {}) {
    refuseSurplusArguments("retry()", arguments, 2);
    const fixed = Object.keys(correction).find((name) => !CORRECTABLE_FIELDS.includes(name));
    if (fixed !== undefined) {
      throw new TypeError(
        `Cannot change "${fixed}" of an event: only type, data, event_id, channels, headers, versions and priority can change. Discard it, and emit another.`,
      );
    }
    refuseUnknownOptions("retry()", correction, CORRECTABLE_FIELDS);
    const row = this.#queue.findParked(checkedId(id, "retry"));
    if (row === undefined) return false;
    const event = serializeEvent(id, fieldsOf({ ...JSON.parse(row.event), ...correction }));
    this.#change((now) => this.#queue.retry(row, event, now));
    return true;
  }

  retryAll() {
    refuseSurplusArguments("retryAll()", arguments, 0);
    this.#change((now) => {
      this.#queue.retryAll(now);
      this.#relay.resume();
    });
  }

  discard(id) {
    refuseSurplusArguments("discard()", arguments, 1);
    return this.#change((now) => {
      const wasPending = this.#queue.discard(checkedId(id, "discard"), now);
      this.#relay.resetIfEmpty();
      return wasPending;
    });
  }

  async deleteAll() {
    refuseSurplusArguments("deleteAll()", arguments, 0);
    const { pending } = this.#queue.counts();
    if (pending > 0) {
      throw new Error(
        `Cannot delete the object's storage: the outbox still has events (${pending}). ` +
          "Try again when status().pending is 0, or discard them.",
      );
    }
    // Before compatibility date 2026-02-24, deleteAll() keeps the alarm.
    await Promise.all([this.#storage.deleteAlarm(), this.#storage.deleteAll()]);
  }

  /** Never throws. @returns {Promise<number>} the earliest time of the next flush */
  async #flush() {
    try {
      await this.#relay.flush(() => (this.getAlarm() ?? Infinity) <= Date.now());
      return 0;
    } catch (error) {
      console.error("Pylota outbox: the object's storage failed. The events stay.", error);
      return Date.now() + STORAGE_FAULT_DELAY_MS;
    }
  }

  #setApplicationAlarm(at) {
    this.#adoptsAlarm = false;
    this.#change(() => this.#applicationAlarm.set(at));
  }

  /** Adopts the application's earlier alarm, or restores one that the platform gave up. */
  async #reconcileAlarm(at) {
    if (at !== null && this.#adoptsAlarm) this.#setApplicationAlarm(at);
    else if (Math.max(this.#dueAt(), Date.now()) < (at ?? Infinity)) await this.#schedule();
  }

  #dueAt(flushNotBefore = 0) {
    return Math.min(Math.max(this.#relay.dueAt(), flushNotBefore), this.#applicationAlarm.dueAt());
  }

  /** Runs a write, and moves the alarm in the same transaction. Setting it is billed, so one that is due stays. */
  #change(write) {
    return this.#tables.transaction(() => {
      const now = Date.now(), before = Math.max(this.#dueAt(), now);
      const result = write(now);
      if (Math.max(this.#dueAt(), now) !== before) this.#schedule().catch(logAlarmFault);
      return result;
    });
  }

  /** @returns {Promise<void>} The write itself is synchronous. */
  #schedule(flushNotBefore) {
    const at = this.#dueAt(flushNotBefore);
    // The clock stands still without I/O, and the running alarm's own time would not count as a new alarm.
    return at === Infinity
      ? this.#storage.deleteAlarm()
      : this.#storage.setAlarm(Math.max(at, Date.now() + 1));
  }
}

/** On a key-value-backed object, `sql` is missing or throws. */
function hasSql(storage) {
  try {
    return typeof storage.sql.exec === "function";
  } catch {
    return false;
  }
}

function checkedId(id, verb) {
  if (typeof id === "string") return id;
  throw new TypeError(
    `Cannot ${verb} the event: its id is not a string. Give the id from emit() or parked().`,
  );
}
