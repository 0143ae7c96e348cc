/**
 * The `Kv` port on a Deno KV file, through `node:sqlite`. SQLite never runs on the event loop (L1): one thread
 * commits and another reads, so a read waits for no fsync and still sees every commit that has resolved.
 */
import { Buffer } from "node:buffer";
import { resolve } from "node:path";
import { type Random, realNow, realTimers } from "../../../lib/runtime/ports.ts";
import { boundsOf, decodeKey } from "../../../lib/store/drivers/key_bytes.ts";
import { encodeForRead, refuseKey, refuseKeys } from "../../../lib/store/drivers/refusals.ts";
import { deserializeValue } from "../../../lib/store/drivers/v8_values.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import type {
  Atomic,
  Kv,
  KvEntry,
  KvEntryMaybe,
  KvListOptions,
  KvListSelector,
} from "../../../lib/store/kv.ts";
import { Operation } from "./operation.ts";
import { IN_MEMORY } from "./protocol.ts";
import { ReadBatcher, type StoredRow } from "./read_batcher.ts";
import { StoreThread } from "./store_thread.ts";
import { decodeValue } from "./values.ts";
import type { ExpiryClock } from "../../../lib/store/drivers/driver.ts";
import { decodeOrMark } from "../../../lib/store/damage/damaged_row.ts";
import { versionstampOf } from "../../../lib/store/drivers/embedded.ts";

/** Rows that a list reads at a time, as in Deno KV. */
const DEFAULT_PAGE = 100, MAX_PAGE = 500;
const EXPIRY_INTERVAL_MS = 1_000;

export class SqliteKv implements Kv {
  static readonly #open = new Set<SqliteKv>();
  static readonly #prestarted = new Map<string, SqliteKv>();
  readonly #reads: ReadBatcher;
  readonly #closed = Promise.withResolvers<void>();
  #now: () => number = realNow;

  private constructor(readonly path: string, readonly writer: StoreThread, readonly reader: StoreThread) {
    this.#reads = new ReadBatcher(reader);
  }

  /** Starts the threads for the next `open` of this path. They touch no file, and keep no process alive. */
  static prestart(path: string, random: Pick<Random, "bytes">): void {
    SqliteKv.#prestarted.set(path, SqliteKv.#start(path, random));
  }

  static #start(path: string, random: Pick<Random, "bytes">): SqliteKv {
    const writerId = 1 + Buffer.from(random.bytes(6)).readUIntLE(0, 6);
    const writer = new StoreThread({ path, writerId, readOnly: false });
    // A database in memory has only one connection.
    const reader = path === IN_MEMORY ? writer : new StoreThread({ path, writerId, readOnly: true });
    return new SqliteKv(path, writer, reader);
  }

  /** @param path the absolute path of an existing file, which may be empty; or `IN_MEMORY` */
  static async open(path: string, random: Pick<Random, "bytes">): Promise<SqliteKv> {
    const kv = SqliteKv.#prestarted.get(path) ?? SqliteKv.#start(path, random), { writer, reader } = kv;
    SqliteKv.#prestarted.delete(path);
    try {
      await writer.call("open", null);
      await reader.call("open", null);
      SqliteKv.#open.add(kv);
      return kv;
    } catch (error) {
      kv.close();
      throw error;
    }
  }

  /** The store that this process has open on a file, if any. */
  static openOn(file: string): SqliteKv | undefined {
    return [...SqliteKv.#open].find(({ path }) => path === resolve(file));
  }

  /** Deletes expired rows until the store closes. Its timer keeps no process alive. */
  readonly expireBy = ({ now, horizon }: ExpiryClock): void => {
    this.#now = now;
    const expire = async (): Promise<void> => {
      if (!SqliteKv.#open.has(this)) return;
      // Commits report a locked file or a full disk, and the next run tries again.
      const hasMore = await this.writer.call("expire", horizon()).catch(() => false);
      realTimers.after(hasMore ? 0 : EXPIRY_INTERVAL_MS, expire).unref();
    };
    realTimers.after(EXPIRY_INTERVAL_MS, expire).unref();
  };

  /** Bytes of the file's unused pages. */
  freeBytes(): Promise<number> {
    return this.reader.call("freeBytes", null);
  }

  async get<T>(key: KvKey): Promise<KvEntryMaybe<T>> {
    const [row] = await this.#reads.read({ keys: [encodeForRead(key)] });
    return entryOf(key, row!);
  }

  // deno-lint-ignore no-explicit-any -- a mapped tuple type, which `map` cannot express
  async getMany(keys: readonly KvKey[]): Promise<any> {
    refuseKeys(keys.length);
    const rows = await this.#reads.read({ keys: keys.map(encodeForRead) });
    return rows.map((row, i) => entryOf(keys[i]!, row));
  }

  /** Each page is a snapshot of its own. */
  async *list<T>(selector: KvListSelector, options: KvListOptions = {}): AsyncGenerator<KvEntry<T>> {
    const { reverse = false, batchSize = options.limit ?? DEFAULT_PAGE } = options;
    let left = options.limit ?? Infinity;
    if (options.limit !== undefined) checkCount("Limit", left);
    checkCount("batchSize", batchSize);
    let { start, end } = boundsOf(selector);
    refuseKey(start, "read");
    refuseKey(end, "read");
    while (left > 0) {
      const limit = Math.min(left, batchSize, MAX_PAGE);
      const rows = await this.#reads.read({ start, end, limit, reverse }) as StoredRow[];
      for (const row of rows) yield entryOf(decodeKey(bufferOf(row.key!)), row) as KvEntry<T>;
      if (rows.length < limit) return;
      left -= limit;
      const last = bufferOf(rows.at(-1)!.key!).toString("latin1");
      if (reverse) end = last;
      else start = last + "\x00";
    }
  }

  atomic(): Atomic {
    return new Operation(this.writer, this.#now);
  }

  /** Each call of the thread is one short transaction, so commits go on in between. */
  async scrub(keys: readonly KvKey[]): Promise<void> {
    const left = this.path === IN_MEMORY ? [] : keys.map(encodeForRead).sort();
    while (left.length > 0) left.splice(0, await this.writer.call("scrub", left));
  }

  /** A message is a wake-up: every Node process on the file hears it, and none is handed out again. */
  async listenQueue(handler: (message: unknown) => unknown): Promise<void> {
    const deliver = async (message: Uint8Array): Promise<unknown> => await handler(deserializeValue(message));
    await this.writer.listen((messages) => {
      for (const message of messages) deliver(message).catch(() => {}); // timers and the sweep find its job
    });
    await this.#closed.promise;
  }

  /** The reader goes first: only the last connection merges the log into the file, and only one that may write. */
  close(): void {
    SqliteKv.#open.delete(this);
    this.#reads.close();
    this.reader.close();
    this.writer.close();
    this.#closed.resolve();
  }
}

function checkCount(name: string, count: number): void {
  if (Number.isInteger(count) && count > 0) return;
  throw new Error(`${name} must be a positive integer: received ${count}`);
}

const bufferOf = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

const entryOf = <T>(key: KvKey, row: StoredRow | null): KvEntryMaybe<T> =>
  row === null ? { key, value: null, versionstamp: null } : {
    key,
    value: decodeOrMark(decodeValue, row, row.bytes) as T,
    versionstamp: versionstampOf(row.version),
  };
