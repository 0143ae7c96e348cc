/**
 * The store's port: an ordered key-value store with optimistic transactions. Every driver implements it, and
 * `tests/lib/store/kv_conformance_test.ts` holds all of them to the same results.
 */
import { invariant } from "../errors.ts";
import { MAX_ENDPOINTS_PER_SCOPE_OWNER, MAX_ENDPOINTS_PER_TENANT, MAX_ENVELOPE_BYTES } from "../limits.ts";
import type { Bound, Key, KvKey, Prefix } from "./key.ts";
import type { DatabaseIdentity } from "./rows/store.ts";

/** Deno KV's measured limits, kept below the edge. The driver of a remote store needs one more mutation for itself. */
export const MAX_MUTATIONS_PER_COMMIT = 999;
export const MAX_CHECKS_PER_COMMIT = 100;
/** As many checks every store takes. Self-hosted `denokv` takes ten, and its driver needs one for itself. */
export const LEAST_CHECKS_PER_COMMIT = 9;
/** The platform's limit is 819,200 B. The rest is room for keys and framing, which we only estimate. */
export const MAX_COMMIT_BYTES = 700_000;
export const MAX_COMMIT_KEY_BYTES = 72_000;
export const MAX_VALUE_BYTES = 65_536;
export const MAX_KEY_BYTES = 2_048;
export const MAX_CHUNK_BYTES = 60_000;
/** A block: a row that tells of several events or attempts. */
export const MAX_BLOCK_BYTES = 60_000;
export const MAX_GET_MANY_KEYS = 10;
invariant(
  MAX_ENDPOINTS_PER_TENANT + 2 * MAX_ENDPOINTS_PER_SCOPE_OWNER < MAX_MUTATIONS_PER_COMMIT / 4,
  "Q1 (an owner's first commit has room for a line at each endpoint)",
);
invariant(MAX_CHUNK_BYTES < MAX_VALUE_BYTES, "O3");
invariant(MAX_BLOCK_BYTES < MAX_VALUE_BYTES, "O1");
invariant(MAX_ENVELOPE_BYTES < MAX_COMMIT_BYTES, "O1");

export type CallKind = "read" | "write";

export interface KvEntry<T> {
  key: Key<T>;
  value: T;
  /** Changes with every write of the row. */
  versionstamp: string;
}
export type KvEntryMaybe<T> = KvEntry<T> | { key: KvKey; value: null; versionstamp: null };

export interface Reserved<T> {
  entry: KvEntryMaybe<T>;
  /** To be called when the commit has ended, or none will follow. Calling it again does nothing. */
  release(): void;
}

/** A range of keys. `start` is part of it; `end` and the prefix itself are not. */
export type KvListSelector<T = unknown> =
  | { prefix: Prefix<T> }
  | { prefix: Prefix<T>; start: Bound<T> }
  | { prefix: Prefix<T>; end: Bound<T> }
  | { start: Bound<T>; end: Bound<T> };

/** What is left of a range after the row `last` has been read. */
export function restOf<T>(
  selector: KvListSelector<T>,
  last: KvKey,
  reverse: boolean = false,
): KvListSelector<T> {
  if (reverse) {
    return "start" in selector
      ? { start: selector.start, end: last }
      : { prefix: selector.prefix, end: last };
  }
  const start = [...last, new Uint8Array()]; // no key lies between the two
  return "end" in selector ? { start, end: selector.end } : { prefix: selector.prefix, start };
}

export interface KvListOptions {
  limit?: number;
  reverse?: boolean;
  /** Rows read in one request. */
  batchSize?: number;
}

export interface Server {
  identity: DatabaseIdentity;
  /** Unix ms. */
  startedAt: number;
}

export interface Kv {
  get<T = unknown>(key: Key<T>): Promise<KvEntryMaybe<T>>;
  /** One snapshot of at most `MAX_GET_MANY_KEYS` rows, in the order of the keys. */
  getMany<T extends readonly unknown[]>(
    keys: readonly [...{ [K in keyof T]: Key<T[K]> }],
  ): Promise<{ [K in keyof T]: KvEntryMaybe<T[K]> }>;
  list<T = unknown>(selector: KvListSelector<T>, options?: KvListOptions): AsyncIterableIterator<KvEntry<T>>;
  /**
   * Reads a row that the caller is about to change, and makes other instances that reserve it wait until `release`.
   * It only avoids conflicts: it stops no write, so the commit must check the row all the same. Null: it is not reserved,
   * and the caller reads it with `get`. Absent where the store has no means for it.
   */
  reserve?<T = unknown>(key: Key<T>): Promise<Reserved<T> | null>;
  /** Resolves when the call that is under way for new reservations has ended. Null: there is none. Never rejects. */
  reserving?(): Promise<void> | null;
  /**
   * Only where a failover can lose the store's last commits. The listener is called when that may have happened to a
   * commit of this process, and drops what it has cached. With `isLoss` it is certain.
   */
  onFailover?(listener: (isLoss: boolean) => void): void;
  /**
   * Only where the store can tell its database from a copy. It returns one object until the identity changes. The schema
   * row then gets a new versionstamp before any other call is made.
   */
  server?(): Server;
  /**
   * Removes the earlier values of these keys, and of those right after them, from the store's free space and log.
   * It changes no row. Absent where the store has no means for it.
   */
  scrub?(keys: readonly KvKey[]): Promise<void>;
  /** Reports damage that only the row's reader can see. Absent where no `RowGuard` watches the store. */
  reportDamage?(key: KvKey): Promise<void>;
  atomic(): Atomic;
  /** Only where the store has a queue. Settles when the store is closed. */
  listenQueue(handler: (message: unknown) => Promise<void> | void): Promise<void>;
  close(): void;
}

/** `ok: false`: a check failed, and nothing was written. */
export type CommitResult = { ok: true; versionstamp: string; peeked?: Peeked } | { ok: false };

/** The versionstamp that `Atomic.peek` asked for. Null: the row is absent. Undefined: the store did not read it. */
export type Peeked = string | null | undefined;

/** One operation: all of it is written, or nothing. */
export interface Atomic {
  check(...checks: Check[]): this;
  set<T = never>(key: Key<T>, value: NoInfer<T>, options?: { expireIn?: number }): this;
  delete(key: KvKey): this;
  /**
   * Also reads the version that one row has before this commit, which saves a round trip. It locks and checks nothing.
   * A store may leave it out of any result, and the caller then reads the row itself.
   */
  peek?(key: KvKey): void;
  /** Throws at the commit where the store has no queue. */
  enqueue(value: unknown, options?: { delay?: number }): this;
  /**
   * A `TypeError` means that the operation was refused and nothing was written. After another error
   * `nothingWritten` (`store_fault.ts`) tells whether that is known.
   */
  commit(): Promise<CommitResult>;
}

/** A condition of a commit: the version the key must have, null for "not there". */
export interface Check {
  key: KvKey;
  versionstamp: string | null;
}

export interface SetOptions {
  /** Milliseconds after which the store removes the row. */
  expireIn?: number;
  /** The key was made for this write, so no other unit can name it. */
  fresh?: true;
}

declare const TYPE_CHECKED: unique symbol;

/** Only `setRow` creates one, so its value always has the type of its key. */
export interface SetWrite extends SetOptions {
  op: "set";
  key: Key<unknown>;
  value: unknown;
  readonly [TYPE_CHECKED]: true;
}

export type Write =
  | SetWrite
  | { op: "delete"; key: KvKey }
  /** A doorbell: rung in the same commit as the job it is for. */
  | { op: "enqueue"; value: unknown; delay: number };

/** The write that stores `value` under `key`. */
export function setRow<T = never>(key: Key<T>, value: NoInfer<T>, options?: SetOptions): SetWrite {
  const write = { op: "set", key, value } as SetWrite;
  if (options?.expireIn !== undefined) write.expireIn = options.expireIn;
  if (options?.fresh) write.fresh = true;
  return write;
}

/** Reads that one caller has under way. A file does one after the other, and others wait behind them (F1). */
const READS_AT_ONCE = 4;
/** For a bulk read that a person waits for: the reads at once, and the rows of a page. Each is one statement on PostgreSQL. */
export const BULK_READS = 50, BULK_ROWS = 1_000;

/** `getMany` without its limit on the number of keys, and without its snapshot. */
export async function getAll<T>(
  kv: Kv,
  wanted: readonly Key<T>[],
  readsAtOnce: number = READS_AT_ONCE,
): Promise<KvEntryMaybe<T>[]> {
  const found: KvEntryMaybe<T>[] = [];
  while (found.length < wanted.length) {
    const reads: Promise<KvEntryMaybe<T>[]>[] = [];
    for (let i = found.length; i < wanted.length && reads.length < readsAtOnce; i += MAX_GET_MANY_KEYS) {
      reads.push(kv.getMany(wanted.slice(i, i + MAX_GET_MANY_KEYS)));
    }
    found.push(...(await Promise.all(reads)).flat());
  }
  return found;
}

/** The values of `getAll`. Null where there is no row. */
export const getValues = async <T>(kv: Kv, wanted: readonly Key<T>[]): Promise<(T | null)[]> =>
  (await getAll(kv, wanted)).map(({ value }) => value);
