/** A read-through LRU cache with expiry. Concurrent callers of a key share one load. A failed load is not kept. */
import { type Lru, makeLru } from "../lru.ts";

export const MAX_ENTRIES = 10_000;

/** Whether a lifetime of `ttlMs` that ends at `until` still runs. One that began while the clock was ahead does not. */
export const isUnexpired = (until: number, now: number, ttlMs: number): boolean =>
  until > now && until <= now + ttlMs;

export class Cache<K extends string, V> {
  readonly #entries: Lru<K, { value: Promise<V>; until: number; size: number }>;

  /** @param sizeOf what a value counts towards `maxSize` once it is loaded. By default entries are counted. */
  constructor(
    readonly now: () => number,
    readonly ttlMs: number,
    maxSize = MAX_ENTRIES,
    readonly sizeOf?: (value: V) => number,
  ) {
    this.#entries = makeLru(maxSize, ({ size }) => size);
  }

  get(key: K, load: () => Promise<V>): Promise<V> {
    const hit = this.#entries.get(key);
    const now = this.now();
    if (hit !== undefined && isUnexpired(hit.until, now, this.ttlMs)) return hit.value;
    const entry = { value: load(), until: now + this.ttlMs, size: 1 };
    this.#entries.set(key, entry);
    const { sizeOf } = this, isKept = (): boolean => this.#entries.get(key) === entry;
    entry.value.then(
      sizeOf && ((value) => isKept() && this.#entries.set(key, { ...entry, size: sizeOf(value) })),
      () => isKept() && this.#entries.delete(key),
    );
    return entry.value;
  }

  delete(key: K): void {
    this.#entries.delete(key);
  }

  clear(): void {
    this.#entries.clear();
  }
}
