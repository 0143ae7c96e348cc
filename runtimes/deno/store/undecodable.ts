/**
 * Makes Deno KV return `Undecodable` for a damaged value, as the other drivers do. By itself it fails the whole read,
 * and names no key. The key is found by a binary search: a cursor holds the raw bytes of a key, and a reverse read
 * from a cursor shows whether any row lies below those bytes.
 */
import { Buffer } from "node:buffer";
import { Undecodable, UNKNOWN_VERSION } from "../../../lib/store/damage/damaged_row.ts";
import { boundsOf, decodeKey, encodeKey } from "../../../lib/store/drivers/key_bytes.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import {
  type KvEntryMaybe,
  type KvListOptions,
  type KvListSelector,
  MAX_KEY_BYTES,
  restOf,
} from "../../../lib/store/kv.ts";

type Entry = KvEntryMaybe<unknown>;

const isUndecodable = (error: unknown): boolean =>
  error instanceof Error && /deserializ|unknown value encoding/i.test(error.message);
const undecodableAt = (key: KvKey): Entry => ({
  key,
  value: new Undecodable(null),
  versionstamp: UNKNOWN_VERSION,
});
/** A search takes hundreds of reads, so the keys that were found last are tried first. */
const MAX_REMEMBERED = 100;

/** Replaces the reading methods of `kv`. */
export function markUndecodable(kv: Deno.Kv): Deno.Kv {
  const get = kv.get.bind(kv), getMany = kv.getMany.bind(kv), list = kv.list.bind(kv);
  const finder = new KeyFinder(list);
  const getOne = (key: KvKey): Promise<Entry> =>
    get(key).catch((error) => isUndecodable(error) ? undecodableAt(key) : Promise.reject(error));

  /** After a failed page it reads row by row up to the damaged one. */
  async function* listAll(
    rows: AsyncIterable<Entry>,
    selector: KvListSelector,
    options: KvListOptions = {},
  ): AsyncGenerator<Entry> {
    const { limit = Infinity, reverse = false } = options;
    let count = 0, last: KvKey | null = null;
    const rest = (): KvListSelector => last === null ? selector : restOf(selector, last, reverse);
    for (let isRowByRow = false;; isRowByRow = !isRowByRow) {
      try {
        for await (const row of rows) {
          count++;
          last = row.key;
          yield row;
        }
        return;
      } catch (error) {
        if (!isUndecodable(error)) throw error;
      }
      const key = isRowByRow ? await finder.firstKey(rest(), reverse) : null;
      const row = key && await getOne(key);
      if (row !== null && row.versionstamp !== null) {
        last = row.key;
        yield row;
        if (++count === limit) return;
      }
      rows = list(rest(), {
        ...options,
        ...limit < Infinity && { limit: limit - count },
        ...!isRowByRow && { batchSize: 1 },
      });
    }
  }

  return Object.assign(kv, {
    get: getOne,
    getMany: (keys: KvKey[]): Promise<Entry[]> =>
      getMany(keys).catch((error) =>
        isUndecodable(error) ? Promise.all(keys.map(getOne)) : Promise.reject(error)
      ),
    list: (selector: KvListSelector, options?: KvListOptions): AsyncGenerator<Entry> =>
      listAll(list(selector, options), selector, options),
  });
}

class KeyFinder {
  /** Encoded. */
  #remembered: string[] = [];

  constructor(readonly list: Deno.Kv["list"]) {}

  /** The first key of a range, without its value. Null: the range has changed during the search. */
  async firstKey(selector: KvListSelector, reverse: boolean): Promise<KvKey | null> {
    const { start, end } = boundsOf(selector), shared = sharedPrefix(selector, start, end);
    // A cursor leaves out the bytes that the range's bounds share, and the read leaves out the cursor's own key.
    const hasRowPast = async (bytes: string): Promise<boolean> => {
      const cursor = Buffer.from(bytes.slice(shared.length), "latin1").toString("base64")
        .replaceAll("+", "-").replaceAll("/", "_");
      return await this.list(selector, { cursor, limit: 1, reverse: !reverse }).next()
        .then(({ done }) => !done, (error) => isUndecodable(error) || Promise.reject(error));
    };
    const isAbove = async (bytes: string): Promise<boolean> =>
      bytes < start || bytes < end && (reverse ? await hasRowPast(bytes) : !await hasRowPast(`${bytes}\0`));
    const found = await this.#recall(start, end, isAbove) ?? await search(shared, isAbove);
    if (found === null || found < start || found >= end) return null;
    this.#remembered = [found, ...this.#remembered.filter((key) => key !== found)].slice(0, MAX_REMEMBERED);
    try {
      return decodeKey(Buffer.from(found, "latin1"));
    } catch {
      return null;
    }
  }

  async #recall(start: string, end: string, isAbove: IsAbove): Promise<string | null> {
    for (const key of this.#remembered) {
      if (key >= start && key < end && !await isAbove(key) && await isAbove(justBelow(key))) return key;
    }
    return null;
  }
}

/** Whether the wanted key sorts after these bytes. */
type IsAbove = (bytes: string) => Promise<boolean>;

/** No key has so many 0xff in a row: a number has eight bytes. */
const HIGHEST = "\xff".repeat(12);

function justBelow(bytes: string): string {
  const last = bytes.charCodeAt(bytes.length - 1);
  return bytes.slice(0, -1) + (last === 0 ? "" : String.fromCharCode(last - 1) + HIGHEST);
}

async function search(known: string, isAbove: IsAbove): Promise<string | null> {
  while (await isAbove(known)) {
    if (known.length === MAX_KEY_BYTES) return null;
    let byte = 0;
    for (let bit = 128; bit > 0; bit >>= 1) {
      if (await isAbove(justBelow(known + String.fromCharCode(byte | bit)))) byte |= bit;
    }
    known += String.fromCharCode(byte);
  }
  return known;
}

function sharedPrefix(selector: KvListSelector, start: string, end: string): string {
  if ("prefix" in selector) return encodeKey(selector.prefix);
  let length = 0;
  while (length < start.length && start[length] === end[length]) length++;
  return start.slice(0, length);
}
