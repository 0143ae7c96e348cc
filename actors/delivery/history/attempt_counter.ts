/**
 * Exact counts of an endpoint's attempts in a window of time, from the attempt rows themselves. Deliveries pay
 * nothing for them.
 *
 * Old attempts never change, so an instance caches their counts in segments of consecutive ids. A request reads only
 * the ends of its window and what is not cached yet. If that is too much it is refused, and its repeat goes on from
 * what it has cached.
 */
import { ApiError } from "../../../lib/errors.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import { VISIBILITY_MS } from "../../../lib/limits.ts";
import { type Lru, makeLru } from "../../../lib/lru.ts";
import type { Range } from "../../../lib/store/events/blocks.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { fitted, type MemoryDeps } from "../../../lib/memory.ts";
import { attemptsIn } from "../attempts/attempt_store.ts";
import { idFloor, idRangeOf } from "./list_attempts.ts";
import { isInWindow } from "./page.ts";
import { type AttemptOutcome, outcomeOf } from "./progress.ts";

export type AttemptCounts = Record<AttemptOutcome, number>;

interface Window {
  since: number;
  until: number;
}

/** The attempts with ids from `from` and before `to`. `earliest` and `latest` are of their times, Unix ms. */
interface Segment {
  from: string;
  to: string;
  earliest: number;
  latest: number;
  counts: AttemptCounts;
}

export interface CounterLimits {
  /** Attempts in a segment. The event loop goes round between two of them (L1). */
  segmentAttempts: number;
  /** Segments that one request adds to the cache. */
  newSegments: number;
}

const LIMITS: CounterLimits = { segmentAttempts: 5_000, newSegments: 50 };
const MAX_CACHED_SEGMENTS = 100_000;
/** An attempt is recorded within its claim (J3). So no new one has an id that is older than this. */
const SETTLED_MS = 2 * VISIBILITY_MS;

const noAttempts = (): AttemptCounts => ({ succeeded: 0, failed: 0, cancelled: 0, skipped: 0 });

export class AttemptCounter {
  /** Each list is sorted, without overlaps, and replaced as a whole. */
  readonly #cache: Lru<EndpointId, readonly Segment[]>;

  constructor(readonly d: MemoryDeps & { kv: Kv; now(): number }, readonly limits: CounterLimits = LIMITS) {
    this.#cache = makeLru(fitted(MAX_CACHED_SEGMENTS, d), (list) => list.length);
  }

  /** @throws ApiError 503 while there is more to count than one request may read */
  async count(endpoint: EndpointId, window: Window): Promise<AttemptCounts> {
    const range = idRangeOf(window), end = range.to!, settled = idFloor(this.d.now() - SETTLED_MS);
    const ahead = (this.#cache.get(endpoint) ?? []).filter((one) => one.to > range.from!).reverse();
    const total = noAttempts();
    for (let from = await this.#firstId(endpoint, range) ?? end, added = 0; from < end;) {
      while (ahead.length > 0 && ahead.at(-1)!.to <= from) ahead.pop();
      const next = ahead.at(-1), isCached = next !== undefined && next.from <= from;
      if (next?.from === from && isInWindow(next.earliest, window) && isInWindow(next.latest, window)) {
        add(total, next.counts);
        from = next.to;
        continue;
      }
      if (added === this.limits.newSegments) throw stillCounting();
      const boundary = next === undefined ? end : isCached ? next.to : next.from;
      const segment = await this.#read(endpoint, from, boundary < end ? boundary : end, window, total);
      // A short one would be read again as quickly as it is looked up.
      if (!isCached && segment.isFull && segment.to <= settled) added++, this.#keep(endpoint, segment);
      from = segment.to;
    }
    return total;
  }

  /** Counting starts here, so that cached segments do not bring back what retention has deleted. */
  async #firstId(endpoint: EndpointId, range: Range): Promise<string | null> {
    for await (const { id } of attemptsIn(this.d.kv, endpoint, range)) return id;
    return null;
  }

  /** Reads up to one segment, and adds its attempts within the window to `total`. */
  async #read(endpoint: EndpointId, from: string, to: string, window: Window, total: AttemptCounts) {
    const segment = { from, to, earliest: Infinity, latest: -Infinity, counts: noAttempts(), isFull: false };
    let read = 0;
    for await (const row of attemptsIn(this.d.kv, endpoint, { from, to })) {
      if (read++ === this.limits.segmentAttempts) return { ...segment, to: row.id as string, isFull: true };
      const outcome = outcomeOf(row);
      segment.counts[outcome]++;
      segment.earliest = Math.min(segment.earliest, row.created_at);
      segment.latest = Math.max(segment.latest, row.created_at);
      if (isInWindow(row.created_at, window)) total[outcome]++;
    }
    return segment;
  }

  #keep(endpoint: EndpointId, segment: Segment): void {
    const list = this.#cache.get(endpoint) ?? [];
    const index = list.findLastIndex((one) => one.from < segment.to);
    if (index >= 0 && list[index]!.to > segment.from) return; // another request was faster
    this.#cache.set(endpoint, list.toSpliced(index + 1, 0, segment));
  }
}

function add(total: AttemptCounts, counts: AttemptCounts): void {
  for (const outcome of Object.keys(counts) as AttemptOutcome[]) total[outcome] += counts[outcome];
}

const stillCounting = (): ApiError =>
  new ApiError(
    "unavailable",
    "Cannot count this endpoint's attempts in one request: there are too many.",
    "Retry to continue the count, or use a shorter time range.",
    undefined,
    { "retry-after": "1" },
  );
