/**
 * Which of an owner's events a line has seen. They come in any order, for each is fanned out by whoever has its job. Pure.
 *
 *   { seen: 9, gaps: [[4, 5], [8, 8]] }   all up to 9, but for 4, 5 and 8
 */
import { invariant } from "../../../lib/errors.ts";
import { MAX_VALUE_BYTES } from "../../../lib/store/kv.ts";
import type { LineRow } from "../../../lib/store/rows/order.ts";
import { storedBytes } from "../../../lib/store/commit/measure.ts";

type Gap = [first: number, last: number];

export const MAX_GAPS = 200;
invariant(MAX_GAPS * storedBytes([0, 0]) < MAX_VALUE_BYTES / 8, "Q1 (the lines of a record fit its commit)");

export const firstUnseen = ({ seen, gaps }: LineRow): number => gaps?.[0]?.[0] ?? seen + 1;

export const isSeen = ({ seen, gaps }: LineRow, seq: number): boolean =>
  seq <= seen && !gaps?.some(([first, last]) => first <= seq && seq <= last);

/** Null: that would make too many gaps. The first unseen one never does. */
export function withSeen(row: LineRow, seq: number): LineRow | null {
  const { seen, gaps = [] } = row;
  if (seq === seen + 1) return { ...row, seen: seq };
  const left = without([...gaps, [seen + 1, seq]], [seq, seq]);
  return left.length > MAX_GAPS ? null : withGaps({ ...row, seen: Math.max(seen, seq) }, left);
}

/** @param hole sequences below `seen` that no event has */
export const withoutHole = (row: LineRow, hole: Gap): LineRow => withGaps(row, without(row.gaps ?? [], hole));

const without = (gaps: readonly Gap[], [from, to]: Gap): Gap[] =>
  gaps.flatMap(([first, last]): Gap[] => [[first, Math.min(last, from - 1)], [Math.max(first, to + 1), last]])
    .filter(([first, last]) => first <= last);

/** @param seq one that was seen */
export const seenUpTo = (row: LineRow, seq: number): LineRow =>
  withGaps(row, row.gaps?.filter(([first]) => first > seq) ?? []);

const withGaps = ({ gaps: _, ...row }: LineRow, gaps: Gap[]): LineRow =>
  gaps.length === 0 ? row : { ...row, gaps };
