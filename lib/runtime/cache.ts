/** A read-through LRU cache with expiry. Concurrent callers of a key share one load. A failed load is not kept. */
import { type Lru, makeLru } from "../lru.ts";

export class Cache<K extends string, V> {
  readonly #entries: Lru<K, { value: Promise<V>; until: number }>;

  constructor(readonly now: () => number, readonly ttlMs: number, maxEntries = 10_000) {
    this.#entries = makeLru(maxEntries);
  }

  get(key: K, load: () => Promise<V>): Promise<V> {
    const hit = this.#entries.get(key);
    const now = this.now();
    // Not too old. Nor from the future, as it looks when the clock went back.
    if (hit !== undefined && hit.until > now && hit.until <= now + this.ttlMs) return hit.value;
    const entry = { value: load(), until: now + this.ttlMs };
    this.#entries.set(key, entry);
    entry.value.catch(() => this.#entries.get(key) === entry && this.#entries.delete(key));
    return entry.value;
  }

  delete(key: K): void {
    this.#entries.delete(key);
  }

  clear(): void {
    this.#entries.clear();
  }
}
