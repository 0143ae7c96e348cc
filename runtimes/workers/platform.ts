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
  readonly storage: ObjectStorage;
}

export interface ObjectNamespace {
  /** A stub that has thrown may stay broken, so each call takes a new one. */
  getByName(name: string): { fetch(request: Request | string, init?: RequestInit): Promise<Response> };
}

/** The bindings of `wrangler.json`, with the variables and secrets. */
export interface Env {
  readonly ENGINE: ObjectNamespace;
  readonly SENDER: ObjectNamespace;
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
