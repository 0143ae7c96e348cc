/**
 * The `Kv` port over the tables of `schema/`. Its reads and commits may go unanswered: `over_network.ts` makes them known.
 *
 * Reads have sessions of their own, so none waits behind a commit that goes to disk.
 */
import type { KvKey } from "../../key.ts";
import type {
  Atomic,
  Kv,
  KvEntry,
  KvEntryMaybe,
  KvListOptions,
  KvListSelector,
  Reserved,
  Server,
} from "../../kv.ts";
import { boundsOf, decodeKey } from "../key_bytes.ts";
import { encodeForRead, refuseKeys } from "../refusals.ts";
import { Operation, type OperationDeps } from "./commit/operation.ts";
import type { Pool } from "./pool.ts";
import type { ServerClock } from "./clock.ts";
import { type EndOfTurn, ReadBatcher } from "./read_batcher.ts";
import type { Repeater } from "../repeater.ts";
import type { Reservations } from "./reservations.ts";
import type { ServerWatch } from "./server.ts";
import { decodeValue, type Row, stampOf } from "./values.ts";
import { decodeOrMark } from "../../damage/damaged_row.ts";

export interface PgKvDeps extends OperationDeps {
  readers: Pool;
  reservations: Reservations;
  expiry?: Repeater;
  /** See `Opened.upgradeObstacle`. */
  obstacle: string | null;
  time: ServerClock;
  serverWatch: ServerWatch;
  endOfTurn: EndOfTurn;
}

export class PgKv implements Kv {
  readonly #reads: ReadBatcher;

  constructor(readonly d: PgKvDeps) {
    this.#reads = new ReadBatcher(d.readers, d.layout, d.endOfTurn);
  }

  async get<T>(key: KvKey): Promise<KvEntryMaybe<T>> {
    return entryOf(key, (await this.#reads.find([encodeForRead(key)]))[0]);
  }

  // deno-lint-ignore no-explicit-any -- a mapped tuple type, which `map` cannot express
  async getMany(keys: readonly KvKey[]): Promise<any> {
    refuseKeys(keys.length);
    return (await this.#reads.find(keys.map(encodeForRead))).map((row, i) => entryOf(keys[i]!, row));
  }

  async reserve<T>(key: KvKey): Promise<Reserved<T> | null> {
    const reserved = await this.d.reservations.reserve(encodeForRead(key));
    return reserved && { entry: entryOf(key, reserved.row), release: reserved.release };
  }

  reserving(): Promise<void> | null {
    return this.d.reservations.reserving;
  }

  server(): Server {
    return this.d.serverWatch.current!;
  }

  onFailover(listener: (isLoss: boolean) => void): void {
    this.d.serverWatch.listeners.push(() => listener(false));
  }

  /** One page: as many rows as `limit` says. */
  async *list<T>(
    selector: KvListSelector,
    { limit, reverse = false }: KvListOptions = {},
  ): AsyncGenerator<KvEntry<T>> {
    const rows = await this.#reads.list({ ...boundsOf(selector), limit: limit! }, reverse);
    for (const row of rows) yield entryOf(decodeKey(row[0]), row) as KvEntry<T>;
  }

  atomic(): Atomic {
    return new Operation(this.d);
  }

  listenQueue(handler: (message: unknown) => unknown): Promise<void> {
    return this.d.bells.listen(handler);
  }

  close(): void {
    const { reservations, readers, writers, bells, expiry, time } = this.d;
    for (const part of [reservations, readers, writers, bells, expiry, time]) part?.close();
  }
}

const entryOf = <T>(key: KvKey, row: Row | undefined): KvEntryMaybe<T> =>
  row === undefined
    ? { key, value: null, versionstamp: null }
    : { key, value: decodeOrMark(decodeValue, row[1], row[1]) as T, versionstamp: stampOf(row[2]) };
