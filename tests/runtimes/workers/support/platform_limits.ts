/**
 * Runs inside workerd, which enforces none of Cloudflare's limits, and imitates them around a Durable Object's class:
 * six requests that wait for headers, 16 hops, a clock that advances only with I/O, and the limits of SQL. It also
 * imitates jurisdictions, and counts what Cloudflare bills. Import it before the code under test.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { Buffer } from "node:buffer";
import type { Env, ObjectBinding } from "../../../../runtimes/workers/platform.ts";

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
  /** The longest chain of requests that has reached an object, and the calls that were refused for its length. */
  deepestHop: 0,
  hopsRefused: 0,
  /** The location hint of each object's first call, by `BINDING jurisdiction/name`. */
  placed: {} as Record<string, string | null>,
};

// The clock

const real = { now: Date.now, setTimeout, clearTimeout, fetch };
let frozen = real.now();
export const advance = () => void (frozen = real.now());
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

// Sixteen hops

const HOPS = 16;
/** Carries the hops that are left. The service does not know this header. */
const HOPS_HEADER = "x-hops-left";
/** URLs that stand for a Worker: the service's own, and a test's receiver that passes the header on. */
const ON_WORKERS = /\/doctor\/receiver\/|\/on-workers/;

/** An object's are those of its newest request or alarm. */
interface Chain {
  hopsLeft: number;
}

export const hopsLeftIn = ({ headers }: Request): number => Number(headers.get(HOPS_HEADER) ?? HOPS - 1);

function nextHop({ hopsLeft }: Chain, input: RequestInfo | URL, init?: RequestInit): Request {
  const request = new Request(input, init);
  request.headers.set(HOPS_HEADER, String(hopsLeft - 1));
  return request;
}

const currentObject = new AsyncLocalStorage<Chain & { connections: Connections }>();
globalThis.fetch = async (url, init) => {
  const object = currentObject.getStore()!;
  if (!ON_WORKERS.test(String(url))) return await object.connections.fetch(url, init);
  if (object.hopsLeft > 0) return await object.connections.fetch(nextHop(object, url, init), undefined);
  counts.hopsRefused++;
  return new Response("error code: 1019", { status: 503 });
};

/** Bindings whose calls are hops of `chain`. An object in a jurisdiction gets another name, such as `eu/engine`. */
export function limitedEnv(env: Env, chain: Chain): Env {
  const namespace = (binding: "ENGINE" | "SENDER", prefix = ""): ObjectBinding => ({
    jurisdiction: (name) => namespace(binding, `${name}/`),
    getByName: (name, options) => ({
      async fetch(input, init) {
        if (chain.hopsLeft <= 0) {
          counts.hopsRefused++;
          throw new Error("Subrequest depth limit exceeded.");
        }
        const id = `${binding} ${prefix}${name}`;
        if (!(id in counts.placed)) counts.placed[id] = options?.locationHint ?? null;
        return await env[binding].getByName(prefix + name, options).fetch(nextHop(chain, input, init));
      },
    }),
  });
  return { ...env, ENGINE: namespace("ENGINE"), SENDER: namespace("SENDER") };
}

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
    #limits = { connections: new Connections(), hopsLeft: HOPS - 1 };
    #object;

    constructor(state, env) {
      counts.constructed[name] = (counts.constructed[name] ?? 0) + 1;
      const id = { jurisdiction: /^(.+)\//.exec(state.id.name)?.[1] };
      this.#object = create({ id, storage: state.storage }, limitedEnv(env, this.#limits));
    }

    fetch(request) {
      counts.requests[name] = (counts.requests[name] ?? 0) + 1;
      return this.#enter(hopsLeftIn(request), () => this.#object.fetch(request));
    }

    alarm() {
      counts.alarms++;
      return this.#enter(HOPS - 1, () => this.#object.alarm());
    }

    #enter(hopsLeft: number, work) {
      this.#limits.hopsLeft = hopsLeft;
      counts.deepestHop = Math.max(counts.deepestHop, HOPS - hopsLeft);
      advance();
      return currentObject.run(this.#limits, work).finally(advance);
    }
  };
}
