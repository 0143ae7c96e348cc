/** The parts of Cloudflare's API that this runtime uses, and the limits that Cloudflare documents for them. */

export type SqlValue = string | number | ArrayBuffer | null;

export interface SqlStorage {
  /** The cursor must be read to its end before the next `await`. */
  exec(query: string, ...values: (SqlValue | Uint8Array)[]): { raw(): IterableIterator<SqlValue[]> };
  /** Bytes in use. */
  readonly databaseSize: number;
}

/** A Durable Object's storage. No response or request leaves the object before its writes are durable. */
export interface ObjectStorage {
  readonly sql: SqlStorage;
  /** A throw rolls it back. */
  transactionSync<T>(work: () => T): T;
  /** Unix ms. An object has one alarm. */
  setAlarm(at: number): Promise<void>;
  /** Null also while the alarm's handler runs. */
  getAlarm(): Promise<number | null>;
}

export interface ObjectState {
  readonly id: { readonly jurisdiction?: string };
  readonly storage: ObjectStorage;
}

export interface ObjectStub {
  fetch(request: Request | string, init?: RequestInit): Promise<Response>;
}

export interface ObjectNamespace {
  /** A stub that has thrown may stay broken, so each call takes a new one. */
  getByName(name: string, options?: { locationHint: string }): ObjectStub;
}

export interface ObjectBinding extends ObjectNamespace {
  /** The same names stand for other objects there. A local workerd throws. */
  jurisdiction(name: string): ObjectNamespace;
}

/** The bindings of `wrangler.json`, with the variables and secrets. */
export interface Env {
  readonly ENGINE: ObjectBinding;
  readonly SENDER: ObjectBinding;
  /** An operator's own Wrangler configuration may lack it. */
  readonly ASSETS?: { fetch(url: string): Promise<Response> };
  readonly [name: string]: unknown;
}

/** The global one throws when it is called as a method of another object. */
export const platformFetch: typeof fetch = (request, init) => fetch(request, init);

/** Requests of one object that may wait for their response's headers. A further one is queued, unseen. */
export const MAX_OPEN_REQUESTS = 6;
/** Of one object. */
export const MAX_STORAGE_BYTES = 10_000_000_000;
/** Of an isolate, which the engine may share with senders. */
export const MAX_MEMORY_BYTES = 128_000_000;
/** Of one request or alarm. Further lines are dropped. */
export const MAX_LOG_BYTES = 256_000;
/** Workers and objects that one chain of requests may pass. */
export const MAX_HOPS = 16;

/** What a call throws beyond `MAX_HOPS`. It was not sent. */
export const isHopLimitError = (error: unknown): boolean =>
  error instanceof Error && error.message.includes("Subrequest depth limit exceeded");
