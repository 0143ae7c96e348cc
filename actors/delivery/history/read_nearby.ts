/** Reads rows of one family whose keys end in ids of nearly the same time. One range read then replaces many lookups. */
import { ulidTime } from "../../../lib/ids.ts";
import { after, type Key } from "../../../lib/store/key.ts";
import { BULK_ROWS, getAll, type Kv, type KvEntryMaybe } from "../../../lib/store/kv.ts";

const positionOf = (key: Key<unknown>): string => key.at(-1) as string;

/** Milliseconds between the oldest key and the newest. */
export function spanOf(keys: readonly Key<unknown>[]): number {
  const times = keys.map((key) => ulidTime(positionOf(key)));
  return Math.max(...times) - Math.min(...times);
}

/** As `getAll`, for one key or more. It falls back to that for keys behind too many other rows. */
export async function readNearby<T>(kv: Kv, wanted: readonly Key<T>[]): Promise<KvEntryMaybe<T>[]> {
  const sorted = wanted.toSorted((a, b) => positionOf(a) < positionOf(b) ? -1 : 1), limit = 2 * wanted.length;
  const range = { start: sorted[0]!, end: after(sorted.at(-1)!) }, rows: KvEntryMaybe<T>[] = [];
  for await (const row of kv.list(range, { limit, batchSize: Math.min(limit, BULK_ROWS) })) {
    rows.push(row);
    if (positionOf(row.key) === positionOf(sorted.at(-1)!)) break; // No read is needed to see the range end.
  }
  if (rows.length === limit) {
    const reached = positionOf(rows.at(-1)!.key);
    rows.push(...await getAll(kv, sorted.filter((key) => positionOf(key) > reached)));
  }
  const found = new Map(rows.map((row) => [positionOf(row.key), row]));
  return wanted.map((key) => found.get(positionOf(key)) ?? { key, value: null, versionstamp: null });
}
