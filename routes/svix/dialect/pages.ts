/**
 * Lists in Svix's form. An iterator is an item's id, so it never expires. With a leading `-` it pages backwards.
 *
 *   {"data": [a, b], "iterator": "<id of b>", "prevIterator": "-<id of a>", "done": false}
 */
import * as z from "zod";
import { type ApiError, invalidRequest } from "../../../lib/errors.ts";

const DEFAULT_LIMIT = 50;
const MAX_LIMIT = 250;
/** Items that one request looks at. A filter that rarely matches gives short pages that are not `done`. */
const MAX_SCANNED = 2_000;

export type Order = "ascending" | "descending";

export const pageQuery = {
  limit: z.string().optional()
    .refine(
      (text) => text === undefined || /^[1-9]\d{0,2}$/.test(text) && Number(text) <= MAX_LIMIT,
      `must be a whole number from 1 to ${MAX_LIMIT}`,
    )
    .transform((text) => text === undefined ? DEFAULT_LIMIT : Number(text)),
  iterator: z.string().max(1_024).optional(),
  order: z.enum(["ascending", "descending"]).optional(),
};

export interface PageQuery {
  limit: number;
  iterator?: string | undefined;
  order?: Order | undefined;
}

export interface Page<T> {
  data: T[];
  iterator: string | null;
  prevIterator: string | null;
  done: boolean;
}

export const pageSchema = (item: z.ZodType): z.ZodType =>
  z.object({
    data: z.array(item),
    iterator: z.string().nullable(),
    prevIterator: z.string().nullable(),
    done: z.boolean(),
  });

export interface PageSource<T> {
  defaultOrder: Order;
  /** The items in that order, starting after the one with the id `after`. That one may have been deleted. */
  scan(after: string | null, order: Order): AsyncIterable<T> | Iterable<T>;
  idOf(item: T): string;
  /** The query's filter. Absent: all match. */
  matches?(item: T): boolean | Promise<boolean>;
}

/** One page of items. The caller maps `data` to what is shown. */
export async function pageOf<T>(query: PageQuery, source: PageSource<T>): Promise<Page<T>> {
  const backwards = query.iterator?.startsWith("-") ?? false, order = query.order ?? source.defaultOrder;
  const after = query.iterator?.slice(backwards ? 1 : 0) ?? null;
  const data: T[] = [];
  let scanned = 0, done = true, stoppedAt: T | undefined;
  for await (const item of source.scan(after, backwards ? opposite(order) : order)) {
    if (await source.matches?.(item) ?? true) {
      if (data.length === query.limit) {
        done = false;
        break;
      }
      data.push(item);
    }
    if (++scanned === MAX_SCANNED) {
      done = false, stoppedAt = item;
      break;
    }
  }
  const near = data[0], far = stoppedAt ?? data.at(-1);
  const [first, last] = (backwards ? [far, near] : [near, far])
    .map((item) => item === undefined ? null : source.idOf(item));
  if (backwards) data.reverse();
  return { data, iterator: last ?? null, prevIterator: first ? `-${first}` : null, done };
}

const opposite = (order: Order): Order => order === "ascending" ? "descending" : "ascending";

/**
 * A `scan` of items in memory.
 * @param after a position, as `positionOf` returns it
 */
export function scanSorted<T>(
  items: readonly T[],
  positionOf: (item: T) => string,
  after: string | null,
  order: Order,
): T[] {
  const follows = (a: string, b: string): boolean => order === "ascending" ? a > b : a < b;
  return items.filter((item) => after === null || follows(positionOf(item), after))
    .sort((a, b) => follows(positionOf(a), positionOf(b)) ? 1 : -1);
}

export const unknownIterator = (): ApiError =>
  invalidRequest([{ path: "iterator", message: "is not an iterator of this list" }]);
