/** Counts the rows that a store hands out and writes. A range read counts whole batches, used or not. */
import type { KvEntry, KvListOptions, KvListSelector } from "../../lib/store/kv.ts";
import type { WatchedKv } from "./watched_kv.ts";

export interface RowCounts {
  read: number;
  written: number;
}

/** Deno KV's batch size without an option, and its largest. */
const DEFAULT_BATCH = 100, MAX_BATCH = 500;

/** @param families only rows of these count. The default is all. */
export async function meterRows(
  kv: WatchedKv,
  work: () => Promise<unknown>,
  families?: readonly unknown[],
): Promise<RowCounts> {
  const counts: RowCounts = { read: 0, written: 0 }, { list, get, getMany, afterCommit } = kv;
  const count = (keys: readonly (readonly unknown[])[]): number =>
    keys.filter((key) => families?.includes(key[0]) ?? true).length;
  kv.get = (key) => (counts.read += count([key]), get(key));
  kv.getMany = ((keys: []) => (counts.read += count(keys), getMany(keys))) as typeof getMany;
  kv.afterCommit = (_, keys) => void (counts.written += count(keys));
  kv.list = async function* <T>(selector: KvListSelector<T>, options: KvListOptions = {}) {
    const size = Math.min(MAX_BATCH, options.batchSize ?? options.limit ?? DEFAULT_BATCH);
    const batch: KvEntry<T>[] = [];
    for await (const row of list(selector, options)) {
      counts.read += count([row.key]);
      if (batch.push(row) === size) yield* batch.splice(0);
    }
    yield* batch;
  };
  try {
    await work();
    return { ...counts };
  } finally {
    Object.assign(kv, { list, get, getMany, afterCommit });
  }
}
