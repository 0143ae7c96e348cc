/**
 * Keeps damaged rows from the readers of a store (K3). Without a handler, any read that meets an undecodable row throws.
 * With one, values are also checked against their family's shape, and `families.ts` says what a reader gets.
 */
import type { KvKey } from "../key.ts";
import {
  type Kv,
  type KvEntry,
  type KvEntryMaybe,
  type KvListOptions,
  type KvListSelector,
  restOf,
} from "../kv.ts";
import { DamagedRowError, isDamagedPage, Undecodable, UNKNOWN_VERSION } from "./damaged_row.ts";
import { isDamaged, type Remedy, remedyOf } from "./families.ts";

export interface DamageHandler {
  /** @returns the row that readers get in its place, if any */
  row(row: KvEntry<unknown>, remedy: Remedy): Promise<KvEntry<unknown> | null>;
  /** A read of this family has met a damaged page of the file. The read throws. */
  page(family: KvKey): Promise<void>;
}

/** For a command that changes no row. The callback gets the key of a damaged row each time that it is read. */
export const reportOnly = (found: (key: KvKey, remedy: Remedy) => void): DamageHandler => ({
  async row(row, remedy) {
    found(row.key, remedy);
    return remedy.kind === "replace" ? { ...row, value: remedy.value } : null;
  },
  async page() {},
});

type Entry = KvEntryMaybe<unknown>;

export class RowGuard {
  handler: DamageHandler | null = null;
  readonly #list: Kv["list"];

  /** Replaces the reading methods of `kv`. */
  constructor(kv: Kv) {
    const get = kv.get.bind(kv), getMany = kv.getMany.bind(kv), reserve = kv.reserve?.bind(kv);
    this.#list = kv.list.bind(kv);
    const guarded = {
      get: (key: KvKey): Promise<Entry> =>
        get(key).then(
          (row) => this.#isDamaged(row) ? this.#replace(row, false) : row,
          (error) => this.#fail(error, key),
        ),
      getMany: (keys: KvKey[]): Promise<Entry[]> =>
        getMany(keys).then(
          (rows) =>
            rows.some((row) => this.#isDamaged(row))
              ? Promise.all(rows.map((row) => this.#isDamaged(row) ? this.#replace(row, true) : row))
              : rows,
          (error) => this.#fail(error, keys[0]!),
        ),
      list: (selector: KvListSelector, options?: KvListOptions): AsyncGenerator<Entry> =>
        this.#intactRows(this.#list(selector, options), selector, options),
    };
    Object.assign(kv, guarded);
    kv.reportDamage = async (key) => {
      if (this.handler === null) throw new DamagedRowError(key);
      await this.handler.row({ key, value: null, versionstamp: UNKNOWN_VERSION }, { kind: "keep" });
    };
    if (reserve === undefined) return;
    kv.reserve = async (key) => {
      const reserved = await reserve(key);
      if (reserved === null || !this.#isDamaged(reserved.entry)) return reserved;
      reserved.release();
      return null; // The caller reads it with `get`.
    };
  }

  #isDamaged({ key, value, versionstamp }: Entry): boolean {
    return this.handler === null
      ? value instanceof Undecodable
      : versionstamp !== null && isDamaged(key, value);
  }

  async #handle(row: Entry): Promise<KvEntry<unknown> | null> {
    if (this.handler === null) throw new DamagedRowError(row.key);
    return await this.handler.row(row as KvEntry<unknown>, remedyOf(row.key));
  }

  async #replace(row: Entry, isBatch: boolean): Promise<Entry> {
    const replacement = await this.#handle(row), { key } = row, remedy = remedyOf(key);
    if (replacement !== null) return replacement;
    if (remedy.kind === "keep" && !(isBatch && remedy.inBatches)) throw new DamagedRowError(key);
    return { key, value: null, versionstamp: null };
  }

  /** A row that is left out does not count towards the limit, because callers take a short page for the last. */
  async *#intactRows(
    rows: AsyncIterable<Entry>,
    selector: KvListSelector,
    options: KvListOptions = {},
  ): AsyncGenerator<Entry> {
    try {
      for (let { limit } = options;;) {
        let read = 0, skipped = 0, last: KvKey = [];
        for await (const row of rows) {
          read++;
          last = row.key;
          const intact = this.#isDamaged(row) ? await this.#handle(row) : row;
          if (intact === null) skipped++;
          else yield intact;
        }
        if (skipped === 0 || read !== limit) return;
        limit = skipped;
        rows = this.#list(restOf(selector, last, options.reverse), { ...options, limit });
      }
    } catch (error) {
      await this.#fail(error, "prefix" in selector ? selector.prefix : selector.start);
    }
  }

  async #fail(error: unknown, key: KvKey): Promise<never> {
    if (!isDamagedPage(error)) throw error;
    await this.handler?.page(key.slice(0, 1));
    throw new DamagedRowError(key.slice(0, 1), true);
  }
}
