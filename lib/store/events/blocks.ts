/**
 * Blocks: one row for several things that one commit wrote within the same 32 ms (a bucket).
 *
 *   ["ev_tenant", "ten_1", "01K6…A"]   '{"keys":"…","types":["order.paid"],"owners":["order-7","order-8"],…}'
 *
 * An insert costs much more than its bytes. So the commit writes one block instead of a row for each thing.
 * The block's key ends in the first of their ids. Blocks of several commits and isolates may overlap inside a
 * bucket, never across two, so a reader merges bucket by bucket.
 */
import { after, type KvKey, type Prefix, within } from "../key.ts";
import { type Kv, MAX_BLOCK_BYTES } from "../kv.ts";

/** The first characters of a ULID name its bucket: all of its time but the last five bits. */
export const BUCKET_CHARS = 9;
/** The rest of a ULID. */
export const TAIL_CHARS = 26 - BUCKET_CHARS;
export const BUCKET_MS = 32;
/** Bytes that one character may take. */
export const WIDE_BYTES = 2;

/** Puts rows into blocks, as few as fit the size of a value. */
export function inBlocks<R>(
  rows: readonly R[],
  textOf: (rows: readonly R[]) => string,
): { first: R; text: string }[] {
  const text = textOf(rows);
  if (text.length * WIDE_BYTES <= MAX_BLOCK_BYTES) return [{ first: rows[0]!, text }];
  const middle = rows.length >> 1;
  return [...inBlocks(rows.slice(0, middle), textOf), ...inBlocks(rows.slice(middle), textOf)];
}

/** One value for each row, or one alone when it is the same for all. */
export function column<R, T>(rows: readonly R[], of: (row: R) => T): T[] {
  const first = of(rows[0]!);
  return rows.every((row) => of(row) === first) ? [first] : rows.map(of);
}

export const inColumn = <T>(column: readonly T[], i: number): T => column[column.length === 1 ? 0 : i]!;

/** Texts of one length, end to end. */
export function joined<R>(rows: readonly R[], of: (row: R) => string): string {
  let text = "";
  for (const row of rows) text += of(row);
  return text;
}

/** The pieces of what was joined. */
export const parts = (text: string, chars: number): string[] =>
  Array.from({ length: text.length / chars }, (_, i) => text.slice(i * chars, (i + 1) * chars));

/**
 * A part of a family. Positions are the last parts of its keys, or their beginnings. `from` is inclusive,
 * `to` exclusive.
 */
export interface Range {
  from?: string | undefined;
  to?: string | undefined;
  /** Newest first. */
  reverse?: boolean;
  /** The most rows in one read, for a reader that must not keep others waiting for the store. */
  maxRead?: number | undefined;
}

/** How a family is read. */
export interface Blocks<V, E> {
  family: Prefix<V>;
  /** Characters in front of the ULID in a position. */
  prefix: number;
  /** What a row holds, in any order. */
  entries(position: string, value: V): readonly E[];
  /** The position of an entry. */
  at(entry: E): string;
}

/** The entries of a family in the order of their ids. It reads only as far as the caller asks. */
export async function* entriesIn<V, E>(kv: Kv, blocks: Blocks<V, E>, range: Range): AsyncGenerator<E> {
  const { from = "", to, reverse = false, maxRead } = range;
  const bucketOf = (position: string) => position.slice(0, blocks.prefix + BUCKET_CHARS);
  const inOrder = (entries: E[]) =>
    entries.sort((a, b) => (blocks.at(a) < blocks.at(b)) === reverse ? 1 : -1);
  let bucket = "", entries: E[] = [];
  // A block that begins before `from` may reach beyond it, but not out of its bucket.
  for await (const row of rowsIn(kv, blocks.family, { from: bucketOf(from), to, reverse, maxRead })) {
    if (bucketOf(row.position) !== bucket) {
      yield* inOrder(entries);
      bucket = bucketOf(row.position);
      entries = [];
    }
    for (const entry of blocks.entries(row.position, row.value)) {
      const at = blocks.at(entry);
      if (at >= from && (to === undefined || at < to)) entries.push(entry);
    }
  }
  yield* inOrder(entries);
}

/** Rows in the first read and in the largest. A short page reads little, and a long scan takes few reads. */
const FIRST_READ = 16, LARGEST_READ = 256;

/**
 * Rows of a family whose keys end in positions, in reads that grow.
 * @param growth how many times as large each read is as the one before
 */
export async function* rowsIn<V>(kv: Kv, family: Prefix<V>, range: Range, growth = 2) {
  const { from = "", to, reverse = false, maxRead = LARGEST_READ } = range;
  if (to !== undefined && from >= to) return;
  // Positions are texts. A number sorts behind them all.
  let start = within(family, from), end = within(family, to ?? 0);
  for (let size = FIRST_READ;; size = Math.min(growth * size, maxRead)) {
    let read = 0, last: KvKey = start;
    const options = { reverse, limit: size, batchSize: size };
    for await (const { key, value, versionstamp } of kv.list({ start, end }, options)) {
      read++;
      last = key;
      yield { position: key.at(-1) as string, key, value, versionstamp };
    }
    if (read < size) return;
    if (reverse) end = last;
    else start = after(last);
  }
}
