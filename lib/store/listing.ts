/** The sources of paged lists. An actor knows the keys and gives out a `Listing`, which a route reads in batches. */
import { type Prefix, within } from "./key.ts";
import type { Kv } from "./kv.ts";

export interface Listed<T> {
  /** The item's position in the list. */
  id: string;
  value: T;
}

/** Positions: `from` inclusive, `to` exclusive. */
export interface Bounds {
  from?: string | undefined;
  to?: string | undefined;
}

/** Opens a list, newest first. Each call of the result reads up to `wanted` further items, and tells if more follow. */
export type Listing<T> = (
  bounds: Bounds,
) => (wanted: number) => Promise<{ rows: Listed<T>[]; more: boolean }>;

/** The rows under one prefix. A position is the last part of a row's key. */
export function listRows<T>(kv: Kv, prefix: Prefix<T>): Listing<T> {
  return ({ from, to }) => async (wanted) => {
    if (from !== undefined && to !== undefined && from >= to) return { rows: [], more: false };
    const start = from === undefined ? null : within(prefix, from);
    const end = to === undefined ? null : within(prefix, to);
    const selector = start && end ? { start, end } : { prefix, ...start && { start }, ...end && { end } };
    const found = await Array.fromAsync(
      kv.list<T>(selector, { reverse: true, limit: wanted + 1, batchSize: wanted + 1 }),
      ({ key, value }) => ({ id: String(key.at(-1)), value }),
    );
    const rows = found.slice(0, wanted);
    to = rows.at(-1)?.id ?? to;
    return { rows, more: found.length > wanted };
  };
}

/** A list whose items share rows. @param scan yields the items, newest first, and reads no further than it is asked */
export function listScanned<T>(scan: (bounds: Bounds) => AsyncGenerator<Listed<T>>): Listing<T> {
  return (bounds) => {
    const rest = scan(bounds);
    let ahead: Listed<T>[] = [];
    return async (wanted) => {
      const rows = ahead;
      while (rows.length <= wanted) {
        const { done, value } = await rest.next();
        if (done) break;
        rows.push(value);
      }
      ahead = rows.splice(wanted);
      return { rows, more: ahead.length > 0 };
    };
  };
}

/** A list in memory, in descending order of its positions. */
export const listSorted = <T>(items: readonly Listed<T>[]): Listing<T> =>
  listScanned(async function* ({ from = "", to }) {
    yield* items.filter(({ id }) => id >= from && (to === undefined || id < to));
  });

/** The list of what an index points to. @param load returns one value for each entry of a batch, in the same order */
export function resolved<T, U>(index: Listing<T>, load: (entries: Listed<T>[]) => Promise<U[]>): Listing<U> {
  return (bounds) => {
    const read = index(bounds);
    return async (wanted) => {
      const { rows, more } = await read(wanted), values = await load(rows);
      return { rows: rows.map(({ id }, i) => ({ id, value: values[i]! })), more };
    };
  };
}
