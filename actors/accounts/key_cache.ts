/** The rows of API keys by their look-up part, kept for a few seconds. A write in this isolate removes its key at once. */
import { MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { makeLru } from "../../lib/lru.ts";
import { fitted, type MemoryDeps } from "../../lib/memory.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { controlKeys, type KeyRow } from "../../lib/store/rows/control.ts";

/** How long a change by another isolate (a revoked key) may go unnoticed. */
export const KEY_CACHE_MS = 5 * SECOND_MS;
/** A key that has been unused for longer may have been revoked long before an outage. */
const LAST_KNOWN_MS = 15 * MINUTE_MS;
const MAX_CACHED_KEYS = 10_000;

export interface KeyCache {
  get(lookup: string): Promise<KeyRow | null>;
  /** Whether a key was used here lately. */
  knows(lookup: string): boolean;
  /** The row as it was last read, for as long as its key stays in use. */
  lastKnown(lookup: string): KeyRow | null;
  forget(lookup: string): void;
}

export interface KeyCacheDeps extends MemoryDeps {
  kv: Kv;
  now(): number;
  /** A key that the store may not have yet. Its row is made when somebody first presents it. */
  first?: { lookup: string; make(): Promise<KeyRow> } | null;
}

export function makeKeyCache(deps: KeyCacheDeps): KeyCache {
  const rows = makeLru<string, { row: KeyRow; until: number; usedAt?: number }>(
    fitted(MAX_CACHED_KEYS, deps),
  );
  /** Reads under way, for all who want the key meanwhile. */
  const loads = new Map<string, Promise<KeyRow | null>>();
  // A read under way while its key is written must not put the old row back.
  let writes = 0;

  async function load(lookup: string): Promise<KeyRow | null> {
    const seen = writes;
    let { value } = await deps.kv.get(controlKeys.apiKey(lookup));
    if (value === null && lookup === deps.first?.lookup) value = await deps.first.make();
    if (value === null) {
      rows.delete(lookup);
      return null; // not kept: guesses would push real keys out
    }
    if (seen === writes) {
      rows.set(lookup, { row: value, until: deps.now() + KEY_CACHE_MS });
    }
    return value;
  }

  return {
    async get(lookup) {
      const hit = rows.get(lookup);
      if (hit !== undefined && isFresh(hit.until - deps.now())) return hit.row;
      const underWay = loads.get(lookup);
      if (underWay !== undefined) return await underWay;
      const loading = load(lookup);
      loads.set(lookup, loading);
      try {
        return await loading;
      } finally {
        if (loads.get(lookup) === loading) loads.delete(lookup);
      }
    },
    knows: (lookup) => rows.has(lookup),
    lastKnown(lookup) {
      const hit = rows.get(lookup);
      if (hit === undefined || deps.now() - (hit.usedAt ?? hit.until) > LAST_KNOWN_MS) return null;
      hit.usedAt = deps.now();
      return hit.row;
    },
    forget(lookup) {
      writes++;
      rows.delete(lookup);
      loads.delete(lookup);
    },
  };
}

/**
 * If more time is left than a row is ever kept, the clock went back. A key revoked elsewhere would then stay good for as long, so the row is
 * read again.
 */
const isFresh = (leftMs: number): boolean => leftMs > 0 && leftMs <= KEY_CACHE_MS;
