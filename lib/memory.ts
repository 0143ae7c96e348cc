/**
 * How caches, queues and pages follow the setting `memoryBytes`. Without it, or with a gigabyte, each has its full size.
 * With less, all shrink in proportion, and those whose entries differ much in size count bytes instead of entries.
 */

/** With less than the first, limits shrink in proportion, down to what they are at the second. */
const FULL_MEMORY_BYTES = 1_000_000_000, LEAST_MEMORY_BYTES = 100_000_000;
/** These count only where memory is tight, and are given for `FULL_MEMORY_BYTES`. */
export const CACHE_BYTES = {
  schemas: 100_000_000,
  typeNames: 16_000_000,
  endpoints: 24_000_000,
  secrets: 16_000_000,
} as const;
/** Events that are read with their payloads at once where memory is tight. */
export const MAX_PAYLOADS_PER_READ = 10;

export interface MemoryDeps {
  /** See `PipelineSettings`. Absent or null: no limit is known. */
  memoryBytes?: number | null | undefined;
}

export const isMemoryTight = ({ memoryBytes }: MemoryDeps): boolean =>
  (memoryBytes ?? Infinity) < FULL_MEMORY_BYTES;

/** A limit on entries or bytes, for the memory that there is. @param full the limit where memory is ample */
export function fitted(full: number, d: MemoryDeps): number {
  if (!isMemoryTight(d)) return full;
  return Math.ceil(full * Math.max(d.memoryBytes!, LEAST_MEMORY_BYTES) / FULL_MEMORY_BYTES);
}

/** How many of the `wanted` events may be read with their payloads at once. */
export const payloadsPerRead = (wanted: number, d: MemoryDeps): number =>
  isMemoryTight(d) ? Math.min(wanted, MAX_PAYLOADS_PER_READ) : wanted;

/** The size of a cache, and what each of its values counts towards it. Absent: one. */
export type Capacity<V> = [max: number, sizeOf?: (value: V) => number];

/**
 * `entries` where memory is ample, and else a share of `fullBytes`. A value that is larger than all of it is kept
 * alone, for to load it at each use would cost more.
 */
export function capacityOf<V>(
  d: MemoryDeps,
  entries: number,
  fullBytes: number,
  bytesOf: (value: V) => number,
): Capacity<V> {
  if (!isMemoryTight(d)) return [entries];
  const max = fitted(fullBytes, d);
  return [max, (value) => Math.min(max, ENTRY_BYTES + Math.ceil(bytesOf(value)))];
}

/** An entry's key and bookkeeping. */
const ENTRY_BYTES = 300;
