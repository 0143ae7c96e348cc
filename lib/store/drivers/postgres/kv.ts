/**
 * The `Kv` port over the tables of `schema/`. Its reads and commits may go unanswered: `over_network.ts` makes them known.
 *
 * Reads have sessions of their own, so none waits behind a commit that goes to disk.
 */
import { Buffer } from "node:buffer";
import { BYTEA, stringArrayOf } from "../../../postgres/binary/arrays.ts";
import type { KvKey } from "../../key.ts";
import type { Atomic, Kv, KvEntry, KvEntryMaybe, KvListOptions, KvListSelector, Reserved } from "../../kv.ts";
import { boundsOf, decodeKey, encodeKey } from "../key_bytes.ts";
import { refuseKey, refuseKeys } from "../refusals.ts";
import { faultOf } from "./faults.ts";
import { Operation, type OperationDeps } from "./commit/operation.ts";
import type { Pool } from "./pool.ts";
import type { ServerClock } from "./clock.ts";
import type { Repeater } from "./repeater.ts";
import type { Reservations } from "./reservations.ts";
import { decodeValue, type Row, stampOf } from "./values.ts";

export interface PgKvDeps extends OperationDeps {
  readers: Pool;
  reservations: Reservations;
  expiry: Repeater;
  mover: Repeater;
  time: ServerClock;
}

/** Rows by their encoded keys. */
type Found = Map<string, Row>;

export class PgKv implements Kv {
  /** The keys that this turn asks for, and the query that brings them all. */
  #wanted: Set<string> = new Set();
  #asking: Promise<Found> | null = null;

  constructor(readonly d: PgKvDeps) {}

  async get<T>(key: KvKey): Promise<KvEntryMaybe<T>> {
    const encoded = encodeKey(key);
    refuseKey(encoded, "read");
    return entryOf(key, (await this.#find(encoded)).get(encoded));
  }

  // deno-lint-ignore no-explicit-any -- a mapped tuple type, which `map` cannot express
  async getMany(keys: readonly KvKey[]): Promise<any> {
    refuseKeys(keys.length);
    return await Promise.all(keys.map((key) => this.get(key)));
  }

  async reserve<T>(key: KvKey): Promise<Reserved<T> | null> {
    const encoded = encodeKey(key);
    refuseKey(encoded, "read");
    const reserved = await this.d.reservations.reserve(encoded);
    return reserved && { entry: entryOf(key, reserved.row), release: reserved.release };
  }

  reserving(): Promise<void> | null {
    return this.d.reservations.reserving;
  }

  /** One page: as many rows as `limit` says. */
  async *list<T>(
    selector: KvListSelector,
    { limit, reverse = false }: KvListOptions = {},
  ): AsyncGenerator<KvEntry<T>> {
    const { start, end } = boundsOf(selector), most = Buffer.alloc(4);
    most.writeInt32BE(limit!);
    const bounds = [Buffer.from(start, "latin1"), Buffer.from(end, "latin1"), most];
    const table = this.d.layout.tableOfRange(start, end);
    const rows = await this.#read(reverse ? `list_back_${table}` : `list_${table}`, bounds);
    for (const row of rows) yield entryOf(decodeKey(row[0]), row) as KvEntry<T>;
  }

  atomic(): Atomic {
    return new Operation(this.d);
  }

  listenQueue(handler: (message: unknown) => unknown): Promise<void> {
    return this.d.bells.listen(handler);
  }

  close(): void {
    const { reservations, readers, writers, bells, expiry, mover, time } = this.d;
    for (const part of [reservations, readers, writers, bells, expiry, mover, time]) part.close();
  }

  /** All keys that one turn asks for travel in one query. */
  #find(encoded: string): Promise<Found> {
    this.#wanted.add(encoded);
    return this.#asking ??= Promise.resolve().then(async () => {
      const keys = [...this.#wanted], table = this.d.layout.tableOfKeys(keys);
      this.#wanted = new Set();
      this.#asking = null;
      const rows = keys.length === 1
        ? await this.#read(`get_${table}`, [Buffer.from(keys[0]!, "latin1")])
        : await this.#read(`get_many_${table}`, [stringArrayOf(BYTEA, keys, "latin1")]);
      return new Map(rows.map((row) => [row[0].toString("latin1"), row]));
    });
  }

  async #read(name: string, values: Uint8Array[]): Promise<Row[]> {
    try {
      return await this.d.readers.call(name, values) as Row[];
    } catch (error) {
      throw faultOf(error);
    }
  }
}

const entryOf = <T>(key: KvKey, row: Row | undefined): KvEntryMaybe<T> =>
  row === undefined
    ? { key, value: null, versionstamp: null }
    : { key, value: decodeValue(row[1]) as T, versionstamp: stampOf(row[2]) };
