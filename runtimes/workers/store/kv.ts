/**
 * The `Kv` port over a Durable Object's table. The object is the only writer and its statements are synchronous, so a
 * check is a plain read.
 *
 * Such calls would never let the event loop go round, and the platform's clock advances only when it does. So a long
 * run of reads yields now and then (L1), and a commit always does, which lets the next one gather its units.
 */
import { pause } from "../../../lib/runtime/waits.ts";
import type { StorePorts } from "../../../lib/store/drivers/driver.ts";
import { boundsOf, decodeKey, encodeKey } from "../../../lib/store/drivers/key_bytes.ts";
import {
  encodeForRead,
  type Mutated,
  refuse,
  refuseExpiry,
  refuseKeys,
} from "../../../lib/store/drivers/refusals.ts";
import { fromTaggedJson, toTaggedJson } from "../../../lib/store/drivers/tagged_json.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import {
  type Atomic,
  type Check,
  type CommitResult,
  type Kv,
  type KvEntry,
  type KvEntryMaybe,
  type KvListOptions,
  type KvListSelector,
  MAX_CHECKS_PER_COMMIT,
} from "../../../lib/store/kv.ts";
import { BadResource } from "../../../lib/store/faults/store_fault.ts";
import { expiresByScan } from "./key_expiry.ts";
import type { Change, Row, Table } from "./table.ts";
import { v8Bytes } from "./v8_bytes.ts";
import { decodeOrMark } from "../../../lib/store/damage/damaged_row.ts";

const PAGE_ROWS = 100, MAX_PAGE_BYTES = 2 * 2 ** 20;
/** What is read between two yields. A row counts its size, and as much again for finding it. */
const READ_BYTES_PER_TURN = 2 * 2 ** 20, ROW_COST_BYTES = 1_024;
const YIELD_MS = 1;
const NO_QUEUE = "This store has no queue";

const stampOf = (version: number): string => version.toString(16).padStart(20, "0");

const entryOf = <T>(key: KvKey, row: Row | null): KvEntryMaybe<T> =>
  row === null
    ? { key, value: null, versionstamp: null }
    : { key, value: decodeOrMark(fromTaggedJson, row.value, null) as T, versionstamp: stampOf(row.version) };

export class ObjectKv implements Kv {
  #table: Table | null;
  #readBytes = 0;
  #yielding: Promise<void> | null = null;

  constructor(table: Table, readonly ports: Pick<StorePorts, "now" | "timers">) {
    this.#table = table;
  }

  async get<T>(key: KvKey): Promise<KvEntryMaybe<T>> {
    if (this.#readBytes >= READ_BYTES_PER_TURN) await this.#yield();
    return this.#read(key);
  }

  // deno-lint-ignore no-explicit-any -- a mapped tuple type, which `map` cannot express
  async getMany(keys: readonly KvKey[]): Promise<any> {
    refuseKeys(keys.length);
    if (this.#readBytes >= READ_BYTES_PER_TURN) await this.#yield();
    return keys.map((key) => this.#read(key));
  }

  async *list<T>(selector: KvListSelector, options: KvListOptions = {}): AsyncGenerator<KvEntry<T>> {
    const bounds = boundsOf(selector), { reverse = false } = options;
    let { limit: left = Infinity, batchSize: pageRows = options.limit ?? PAGE_ROWS } = options;
    if (!(left > 0)) throw new Error(`Limit must be a positive integer: received ${left}`);
    while (left > 0) {
      if (this.#readBytes >= READ_BYTES_PER_TURN) await this.#yield();
      const limit = Math.min(left, pageRows, 5 * PAGE_ROWS);
      const { rows, bytes, isCut } = this.#open().range(bounds, { limit, maxBytes: MAX_PAGE_BYTES, reverse });
      this.#readBytes += bytes + (rows.length + 1) * ROW_COST_BYTES;
      for (const row of rows) yield entryOf(decodeKey(row.key), row) as KvEntry<T>;
      if (isCut) pageRows = rows.length;
      else if (rows.length < limit) return;
      left -= rows.length;
      const last = rows.at(-1)!.key.toString("latin1");
      if (reverse) bounds.end = last;
      else bounds.start = `${last}\0`;
    }
  }

  atomic(): Atomic {
    return new Operation(this.ports.now, (checks, changes) => this.#commit(checks, changes));
  }

  listenQueue(): Promise<void> {
    return Promise.reject(new TypeError(NO_QUEUE));
  }

  close(): void {
    this.#table = null;
  }

  #open(): Table {
    if (this.#table === null) throw new BadResource();
    return this.#table;
  }

  #read<T>(key: KvKey): KvEntryMaybe<T> {
    const encoded = encodeForRead(key);
    const row = this.#open().get(encoded);
    this.#readBytes += ROW_COST_BYTES + (row?.bytes ?? 0);
    return entryOf(key, row);
  }

  async #commit(checks: readonly EncodedCheck[], changes: Iterable<Change>): Promise<CommitResult> {
    const table = this.#open(), versions = table.versionsOf(checks.map(({ encoded }) => encoded));
    const holds = checks.every(({ encoded, versionstamp }) => {
      const version = versions.get(encoded);
      return versionstamp === (version === undefined ? null : stampOf(version));
    });
    const result: CommitResult = holds
      ? { ok: true, versionstamp: stampOf(table.write(changes)) }
      : { ok: false };
    await this.#yield();
    return result;
  }

  #yield(): Promise<void> {
    return this.#yielding ??= pause(YIELD_MS, this.ports.timers).then(() => {
      this.#yielding = null;
      this.#readBytes = 0;
    });
  }
}

interface EncodedCheck {
  encoded: string;
  versionstamp: string | null;
}

/** It refuses what Deno KV refuses, so that every row can be copied to any other store. */
class Operation implements Atomic {
  readonly #checks: EncodedCheck[] = [];
  readonly #mutations: Mutated[] = [];
  /** By encoded key: the last one counts. */
  readonly #changes = new Map<string, Change>();
  #enqueues = false;

  constructor(
    readonly now: () => number,
    readonly apply: (checks: readonly EncodedCheck[], changes: Iterable<Change>) => Promise<CommitResult>,
  ) {}

  check(...checks: Check[]): this {
    for (const { key, versionstamp } of checks) this.#checks.push({ encoded: encodeKey(key), versionstamp });
    return this;
  }

  set(key: KvKey, value: unknown, { expireIn }: { expireIn?: number } = {}): this {
    refuseExpiry(expireIn);
    const encoded = encodeKey(key);
    const expiresAt = expireIn === undefined || expiresByScan(key, value) ? null : this.now() + expireIn;
    this.#changes.set(encoded, { encoded, value: toTaggedJson(value), expiresAt });
    this.#mutations.push({ encoded, bytes: v8Bytes(value) });
    return this;
  }

  delete(key: KvKey): this {
    const encoded = encodeKey(key);
    this.#changes.set(encoded, { encoded, value: null, expiresAt: null });
    this.#mutations.push({ encoded, bytes: 0 });
    return this;
  }

  enqueue(): this {
    this.#enqueues = true;
    return this;
  }

  async commit(): Promise<CommitResult> {
    if (this.#enqueues) throw new TypeError(NO_QUEUE);
    refuse(this.#checks, this.#mutations, MAX_CHECKS_PER_COMMIT);
    return await this.apply(this.#checks, this.#changes.values());
  }
}
