/**
 * Joins the reads that one request makes for many endpoints at the same time. Its keys are `[family, endpoint, position]`.
 * A call to the store costs as much as several keys, and most of these keys have no row.
 */
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { after, type Key } from "../../../lib/store/key.ts";
import { getAll, type Kv, type KvEntryMaybe, MAX_GET_MANY_KEYS } from "../../../lib/store/kv.ts";
import { readNearby, spanOf } from "./read_nearby.ts";

type Density = "sparse" | "dense";
/** The rows that exist, by endpoint and position. */
type Found<T> = Map<unknown, Map<unknown, KvEntryMaybe<T>>>;

/** A range read across endpoints ends after so many rows. Two that each answer less than a `getMany` end the attempt. */
const PROBE_ROWS = 8, MAX_POOR_PROBES = 2;
/** From so many keys of one endpoint within a second, a range read is cheaper than lookups. */
const MIN_BURST_KEYS = 6;
/** Others wait for the store behind them (F1). */
const READS_AT_ONCE = 4;

/** It sorts as the keys of one family do. */
const nameOf = (key: Key<unknown>): string => `${key[1] as string} ${key[2] as string}`;

/**
 * Returns a `getAll` for one family. Calls of the same turn share their reads, which begin after all of these calls.
 * @param density `sparse`: most deliveries have no row in the family
 */
export function pooledReads(density: Density): typeof getAll {
  let pool: { keys: Key<unknown>[]; found: Promise<Found<unknown>> } | null = null;
  return async <T>(kv: Kv, wanted: readonly Key<T>[]) => {
    if (wanted.length === 0) return [];
    pool ??= {
      keys: [],
      found: Promise.resolve().then(async () => {
        const { keys } = pool!, found: Found<unknown> = new Map();
        pool = null;
        const { dense, sparse } = density === "dense"
          ? { dense: keys, sparse: [] }
          : await probe(kv, keys, found);
        const reads = [...plan(kv, dense, MINUTE_MS), ...plan(kv, sparse, Infinity)].values();
        await Promise.all(Array.from({ length: READS_AT_ONCE }, async () => {
          for (const read of reads) keep(found, await read());
        }));
        return found;
      }),
    };
    for (const key of wanted) pool.keys.push(key);
    const found = await pool.found as Found<T>;
    return wanted.map((key) => found.get(key[1])?.get(key[2]) ?? { key, value: null, versionstamp: null });
  };
}

function keep<T>(found: Found<T>, rows: readonly KvEntryMaybe<T>[]): void {
  for (const row of rows) {
    if (row.versionstamp === null) continue;
    const [, endpoint, position] = row.key;
    found.set(endpoint, (found.get(endpoint) ?? new Map()).set(position, row));
  }
}

/**
 * A skip scan: one range read answers for all endpoints up to the next that has many rows.
 * @returns the keys that it has not answered. `dense`: their endpoint has many rows.
 */
async function probe<T>(kv: Kv, keys: Key<T>[], found: Found<T>): Promise<Record<Density, Key<T>[]>> {
  if (keys.every((key) => key[1] === keys[0]![1])) return { dense: [], sparse: keys };
  let open = keys.map((key) => ({ key, name: nameOf(key) })).sort((a, b) => a.name < b.name ? -1 : 1);
  const skipped: typeof open = [];
  for (let poor = 0; open.length > 2 * MAX_GET_MANY_KEYS && poor < MAX_POOR_PROBES;) {
    const range = { start: open[0]!.key, end: after(open.at(-1)!.key) };
    const rows = await Array.fromAsync(kv.list(range, { limit: PROBE_ROWS, batchSize: PROBE_ROWS }));
    keep(found, rows);
    const last = rows[PROBE_ROWS - 1]?.key, reached = last && nameOf(last);
    const beyond = reached === undefined ? [] : open.filter(({ name }) => name > reached);
    if (open.length - beyond.length < MAX_GET_MANY_KEYS) poor++;
    skipped.push(...beyond.filter(({ key }) => key[1] === last![1]));
    open = beyond.filter(({ key }) => key[1] !== last![1]);
  }
  return { dense: skipped.map(({ key }) => key), sparse: open.map(({ key }) => key) };
}

/** A range read for each endpoint whose keys are close together, and full `getMany` calls for all other keys. */
function plan<T>(kv: Kv, keys: Key<T>[], maxSpanMs: number): (() => Promise<KvEntryMaybe<T>[]>)[] {
  const reads: (() => Promise<KvEntryMaybe<T>[]>)[] = [], apart: Key<T>[] = [];
  for (const group of Map.groupBy(keys, (key) => key[1]).values()) {
    const allowedMs = group.length > MAX_GET_MANY_KEYS ? maxSpanMs : SECOND_MS;
    if (group.length >= MIN_BURST_KEYS && spanOf(group) <= allowedMs) reads.push(() => readNearby(kv, group));
    else apart.push(...group);
  }
  for (let i = 0; i < apart.length; i += MAX_GET_MANY_KEYS) {
    reads.push(() => getAll(kv, apart.slice(i, i + MAX_GET_MANY_KEYS)));
  }
  return reads;
}
