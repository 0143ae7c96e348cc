/**
 * Judges the master keys of a process by the store's endpoints. Each encrypted value names its key, so the rows are
 * the truth, whichever release rotated them. The store's record only spares most starts the scan.
 */
import { kidOfSealed } from "../../../lib/runtime/seal.ts";
import type { Kv, KvEntry } from "../../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { type SecretsRecord, storeKeys } from "../../../lib/store/rows/store.ts";
import { SEALED_COLUMNS } from "../../delivery/endpoints/secrets.ts";

/** At each end of the list. A rotation re-encrypts the oldest endpoints first, and creates new ones with its key. */
const SAMPLED_ENDPOINTS = 3;
/** A previous signing secret is out of use after a few days, but stays in its row. */
const COLUMNS = SEALED_COLUMNS.filter((column) => !column.startsWith("prev_"));

export interface EndpointCount {
  total: number;
  /** Endpoints with a value that none of the keys decrypts. */
  unreadable: number;
  /** The ids of the keys that those values need. */
  missingKeys: string[];
}

/** @param keys ids of master keys */
export async function countEndpoints(
  kv: Kv,
  keys: readonly string[],
  rows: AsyncIterable<KvEntry<EndpointRow>> = kv.list({ prefix: endpointKeys.endpoints() }),
): Promise<EndpointCount> {
  const missingKeys = new Set<string>();
  let total = 0, unreadable = 0;
  for await (const { value: row } of rows) {
    if (row.deleted_at !== null) continue;
    const missing = COLUMNS.flatMap((column) => kidOfSealed(row[column] ?? "") ?? [])
      .filter((key) => !keys.includes(key));
    total++;
    if (missing.length > 0) unreadable++;
    for (const key of missing) missingKeys.add(key);
  }
  return { total, unreadable, missingKeys: [...missingKeys].sort() };
}

const areMostReadable = ({ total, unreadable }: EndpointCount): boolean =>
  unreadable === 0 || unreadable < total / 2;

/** @param keys the ids of `PM_MASTER_KEY` and `PM_MASTER_KEY_NEXT` */
export async function judgeMasterKeys(
  kv: Kv,
  keys: readonly string[],
  record: SecretsRecord | null,
): Promise<EndpointCount & { fits: boolean }> {
  const accepted = [...keys, ...record?.lost_master_keys ?? []];
  if (record?.master_keys.every((key) => keys.includes(key))) {
    const sample = (reverse: boolean): Promise<EndpointCount> =>
      countEndpoints(
        kv,
        accepted,
        kv.list({ prefix: endpointKeys.endpoints() }, { limit: SAMPLED_ENDPOINTS, reverse }),
      );
    const [oldest, newest] = await Promise.all([sample(false), sample(true)]);
    if (oldest.unreadable + newest.unreadable === 0) return { ...oldest, fits: true };
  }
  const count = await countEndpoints(kv, accepted);
  if (count.unreadable === 0 || record !== null) return { ...count, fits: count.unreadable === 0 };
  // An earlier release ran with whatever key it got, so a few endpoints may have been unreadable for a long time.
  const isRotating = (await kv.get(storeKeys.masterRotation())).value !== null;
  return { ...count, fits: areMostReadable(count) && !isRotating };
}
