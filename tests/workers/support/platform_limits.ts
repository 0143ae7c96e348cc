/**
 * Runs inside workerd, which enforces none of Cloudflare's limits, and imitates them around a Durable Object's class:
 * six requests that wait for headers, a clock that advances only with I/O, and the limits of SQL. It also counts what
 * Cloudflare bills. Import it before the code under test.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { Buffer } from "node:buffer";

const OPEN_REQUESTS = 6, ROW_BYTES = 2_000_000, PARAMETERS = 100, STATEMENT_BYTES = 100_000;

/** Of the isolate, so they outlive an object's eviction. */
export const counts = {
  rowsWritten: 0,
  rowsRead: 0,
  /** Requests that had to wait for a connection. */
  queued: 0,
  /** That are pending now. */
  timers: 0,
  /** By class. */
  constructed: {} as Record<string, number>,
  requests: {} as Record<string, number>,
  alarms: 0,
};

// The clock

const real = { now: Date.now, setTimeout, clearTimeout, fetch };
let frozen = real.now();
const advance = () => void (frozen = real.now());
Date.now = () => frozen;
Object.defineProperty(performance, "now", { value: () => frozen });

const pending = new Set<unknown>();
Object.assign(globalThis, {
  setTimeout(run, ms, ...values) {
    const timer = real.setTimeout.call(globalThis, () => {
      pending.delete(timer);
      counts.timers = pending.size;
      advance();
      run(...values);
    }, ms);
    counts.timers = pending.add(timer).size;
    return timer;
  },
  clearTimeout(timer) {
    pending.delete(timer);
    counts.timers = pending.size;
    real.clearTimeout.call(globalThis, timer);
  },
});

// Six connections

class Connections {
  #open = 0;
  #waiting: (() => void)[] = [];

  async fetch(request, init) {
    if (this.#open < OPEN_REQUESTS) this.#open++;
    else {
      counts.queued++;
      await new Promise<void>((go) => this.#waiting.push(go));
    }
    try {
      return await real.fetch.call(globalThis, request, init);
    } finally {
      advance();
      const next = this.#waiting.shift();
      if (next === undefined) this.#open--;
      else next();
    }
  }
}

const connectionsOfObject = new AsyncLocalStorage<Connections>();
globalThis.fetch = (request, init) => connectionsOfObject.getStore()!.fetch(request, init);

// SQL

const bytesOf = (value) => typeof value === "string" ? Buffer.byteLength(value) : value?.byteLength ?? 8;

/** @param extraBytes what the database seems to hold beside its own */
export function limitedStorage(storage, extraBytes = () => 0) {
  const exec = (query, ...values) => {
    if (values.length > PARAMETERS) throw new Error("too many SQL variables: SQLITE_ERROR");
    if (query.length > STATEMENT_BYTES) throw new Error("statement too long: SQLITE_TOOBIG");
    if (values.reduce((sum, value) => sum + bytesOf(value), 0) > ROW_BYTES) {
      throw new Error("string or blob too big: SQLITE_TOOBIG");
    }
    const cursor = storage.sql.exec(query, ...values), rows = Array.from(cursor.raw());
    counts.rowsWritten += cursor.rowsWritten;
    counts.rowsRead += cursor.rowsRead;
    return { raw: () => rows.values() };
  };
  return {
    sql: {
      exec,
      get databaseSize() {
        return storage.sql.databaseSize + extraBytes();
      },
    },
    transactionSync: (work) => storage.transactionSync(work),
    getAlarm: () => storage.getAlarm(),
    setAlarm: (at) => (counts.rowsWritten++, storage.setAlarm(at)),
  };
}

/** The class of an object that `create` builds, held to the limits. */
export function limited(name: string, create) {
  return class {
    #connections = new Connections();
    #object;

    constructor(state, env) {
      counts.constructed[name] = (counts.constructed[name] ?? 0) + 1;
      this.#object = create(state, env);
    }

    fetch(request) {
      counts.requests[name] = (counts.requests[name] ?? 0) + 1;
      return this.#enter(() => this.#object.fetch(request));
    }

    alarm() {
      counts.alarms++;
      return this.#enter(() => this.#object.alarm());
    }

    #enter(work) {
      advance();
      return connectionsOfObject.run(this.#connections, work).finally(advance);
    }
  };
}
