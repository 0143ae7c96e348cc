/** Writes the rows of a page, which is untrusted input, in one commit. */
import { type ApiError, invalidRequest } from "../../errors.ts";
import type { Key } from "../key.ts";
import type { Atomic, Kv } from "../kv.ts";
import { keyBytes, storedBytes } from "../commit/measure.ts";
import { storeFault } from "../faults/store_fault.ts";
import { type Page, staysBehind, unpack, unpackKey } from "./page.ts";

export interface Copied {
  rows: number;
  /** Of keys and values, rounded up. */
  bytes: number;
}

/**
 * Rows that have ended are left out.
 * @param commit adds the import's progress to the operation, and commits it
 * @throws ApiError 400 for a row that cannot be written. None is written then.
 */
export async function commitPage(
  kv: Kv,
  page: Page,
  now: number,
  commit: (operation: Atomic, written: Copied) => Promise<void>,
): Promise<void> {
  const operation = kv.atomic(), written: Copied = { rows: 0, bytes: 0 };
  for (const [i, row] of page.rows.entries()) {
    const key: Key<unknown> | null = unpackKey(row.key);
    if (key === null || staysBehind(key)) throw refused(`.${i}.key`, "must be the key of an exported row");
    if (row.ends_at !== undefined && row.ends_at <= now) continue;
    try {
      const value = "unpacked" in row ? row.unpacked : unpack(row.value);
      written.bytes += keyBytes(key) + storedBytes(value);
      operation.set(key, value, row.ends_at === undefined ? {} : { expireIn: Math.ceil(row.ends_at - now) });
    } catch {
      throw refused(`.${i}.value`, "must be the value of an exported row");
    }
    written.rows++;
  }
  await commit(operation, written).catch((error) => {
    const isRefusal = error instanceof TypeError && storeFault(error) === null;
    throw isRefusal ? refused("", `are refused by the store: ${error.message}`) : error;
  });
}

const refused = (path: string, message: string): ApiError =>
  invalidRequest([{ path: `page.rows${path}`, message }], "Send the page as it was exported.");
