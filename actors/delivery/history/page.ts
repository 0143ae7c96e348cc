/**
 * Keyset pagination with a bound on the work of one request (L1). A page starts behind a position, which is an
 * event's key or an attempt's id. It stays valid for ever, also when its row is gone.
 *
 * A filter that matches rarely gives a short or empty page that is not `done`.
 */
import type { Range } from "../../../lib/store/events/blocks.ts";
import { behind } from "../../../lib/store/events/event_index.ts";

export interface PageRequest {
  limit: number;
  /** Exclusive. Absent: the list's beginning. */
  start?: string | undefined;
  /** Towards lower positions, so newest first. */
  reverse: boolean;
}

export interface Page<T> {
  /** In the order of the scan. */
  items: T[];
  done: boolean;
  /** Where to go on after an empty page that is not done. */
  scannedTo: string | null;
}

export interface PageSource<Candidate, Item> {
  candidates: AsyncIterable<Candidate> | Iterable<Candidate>;
  positionOf(candidate: Candidate): string;
  /** The filters that need no read. */
  fits(candidate: Candidate): boolean;
  /** Reads what the other filters need, and returns the items that pass, in order. */
  load(candidates: Candidate[]): Promise<Item[]> | Item[];
}

/** Candidates that one request looks at, and how many of them it loads. */
export const MAX_SCANNED = 10_000, MAX_LOADED = 2_000;
const MIN_BATCH = 10, MAX_BATCH = 50;

export async function readPage<Candidate, Item>(
  source: PageSource<Candidate, Item>,
  limit: number,
): Promise<Page<Item>> {
  const items: Item[] = [];
  let batch: Candidate[] = [], scanned = 0, loaded = 0, scannedTo: string | null = null, ended = true;
  for await (const candidate of source.candidates) {
    if (scanned++ === MAX_SCANNED || loaded >= MAX_LOADED) {
      ended = false;
      break;
    }
    scannedTo = source.positionOf(candidate);
    if (!source.fits(candidate)) continue;
    // One item more than the limit shows that the list goes on.
    const wanted = Math.min(Math.max(limit + 1 - items.length, MIN_BATCH + loaded), MAX_BATCH);
    if (batch.push(candidate) < wanted) continue;
    items.push(...await source.load(batch));
    loaded += batch.length;
    batch = [];
    if (items.length > limit) break;
  }
  if (batch.length > 0) items.push(...await source.load(batch));
  return { items: items.slice(0, limit), done: ended && items.length <= limit, scannedTo };
}

/** The part of `bounds` that lies behind the request's start. */
export function rangeOf({ start, reverse }: PageRequest, { from, to }: Range): Range {
  if (start === undefined) return { from, to, reverse };
  if (reverse) return { from, to: to !== undefined && to < start ? to : start, reverse };
  return { from: from !== undefined && from > start ? from : behind(start), to, reverse };
}

export const isInRange = (position: string, { from = "", to }: Range): boolean =>
  position >= from && (to === undefined || position < to);

/** Half-open, Unix ms. */
export interface TimeWindow {
  since?: number | undefined;
  until?: number | undefined;
}

export const isInWindow = (at: number, { since = 0, until = Infinity }: TimeWindow): boolean =>
  at >= since && at < until;
