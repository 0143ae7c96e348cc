/** Reads a store page by page. The work and the memory of one page are bounded, whatever the store holds. */
import { Buffer } from "node:buffer";
import { invalidRequest, invalidState } from "../../errors.ts";
import { endOf, endsByItself } from "../ends.ts";
import type { KvKey } from "../key.ts";
import type { Kv, KvEntry } from "../kv.ts";
import { keyBytes, storedBytes } from "../commit/measure.ts";
import { storeKeys } from "../rows/store.ts";
import { MAX_PAGE_BYTES, MAX_PAGE_KEY_BYTES, MAX_PAGE_ROWS, ROWS_PER_READ } from "./limits.ts";
import { checksumOf, digestOf, pack, type Page, type PageRow, staysBehind, unpackKey } from "./page.ts";

type Row = KvEntry<unknown>;

export interface PageQuery {
  after: string | null;
  /** Digests stand in for the values. */
  digests: boolean;
  /** The page stays in this process, so its values are neither packed nor digested. */
  inProcess?: boolean | undefined;
}

/**
 * Rows about the store itself, its development secrets among them, are in no page.
 * @throws ApiError 400 for a malformed cursor, 409 for a row that has no wire form
 */
export async function readPage(kv: Kv, query: PageQuery, now: () => number): Promise<Page> {
  const { after, digests, inProcess = false } = query, rows: PageRow[] = [];
  let wire = 0, stored = 0;
  const next = await scan(kv, after, async (row) => {
    const key = pack(row.key), packed = inProcess ? "" : packValue(row);
    const shown: PageRow = inProcess
      ? { key, value: packed, unpacked: row.value }
      : { key, value: digests ? digestOf(packed) : packed };
    if (endsByItself(row.key)) shown.ends_at = await endOf(row, kv, now());
    if (!inProcess) wire += Buffer.byteLength(JSON.stringify(shown)) + 1;
    stored += keyBytes(row.key) + storedBytes(row.value);
    // Digests are not written, but their values are read and hashed.
    const isFull = wire > MAX_PAGE_BYTES || stored > (digests ? 8 : 1) * MAX_PAGE_BYTES;
    if (isFull && rows.length > 0) return false;
    rows.push(shown);
    return true;
  });
  const content = { after, next, read_at: now(), rows };
  return { ...content, checksum: checksumOf(content) };
}

/** As many keys as one commit can delete. */
export async function readKeys(
  kv: Kv,
  after: string | null,
): Promise<{ keys: KvKey[]; next: string | null }> {
  const keys: KvKey[] = [];
  const next = await scan(kv, after, ({ key }) => (keys.push(key), true));
  return { keys, next };
}

/**
 * @param take false: the page is full, and the row begins the next one. It must take the first row.
 * @returns the next page's cursor, or null
 */
async function scan(
  kv: Kv,
  after: string | null,
  take: (row: Row) => Promise<boolean> | boolean,
): Promise<string | null> {
  const prefix = storeKeys.all(), key = after === null ? null : unpackKey(after);
  if (after !== null && key === null) {
    throw invalidRequest([{ path: "after", message: "must be the next cursor of a page" }]);
  }
  const selector = key === null ? { prefix } : { prefix, start: storeKeys.behind(key) };
  let last: KvKey | null = null, count = 0, ofKeys = 0;
  for await (const row of kv.list(selector, { limit: MAX_PAGE_ROWS + 1, batchSize: ROWS_PER_READ })) {
    ofKeys += keyBytes(row.key);
    if (++count > MAX_PAGE_ROWS || ofKeys > MAX_PAGE_KEY_BYTES) return pack(last);
    if (!staysBehind(row.key) && !await take(row)) return pack(last);
    last = row.key;
  }
  return null;
}

function packValue({ key, value }: Row): string {
  try {
    return pack(value);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    throw invalidState(
      `Cannot export a row of "${String(key[0])}": ${error.message}`,
      "It is a row of your application. Move it out of the store, and run the copy again.",
    );
  }
}
