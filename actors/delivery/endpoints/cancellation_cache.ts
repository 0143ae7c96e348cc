/**
 * The directory's cache of stored cancellations. An endpoint's row says whether it has any, and whether they have changed.
 * So they are read once after each change, and never for an endpoint without them.
 */
import type { EndpointId } from "../../../lib/ids.ts";
import { type Lru, makeLru } from "../../../lib/lru.ts";
import { fitted, type MemoryDeps } from "../../../lib/memory.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import {
  type CancellationCounts,
  cancellationKeys,
  type CancellationRow,
} from "../../../lib/store/rows/cancellations.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { Cancellations } from "../model/cancellations.ts";

/** Rows and named events, of all endpoints together. */
const MAX_CACHED = 200_000;
const PAGE = 500;

type Cached = CancellationCounts & { cancellations: Cancellations };

export class CancellationCache {
  readonly #cached: Lru<EndpointId, Cached>;

  constructor(readonly d: MemoryDeps & { kv: Kv; now(): number }) {
    this.#cached = makeLru(
      fitted(MAX_CACHED, d),
      ({ cancellations }) => cancellations.rows.reduce((sum, { keys }) => sum + (keys?.length ?? 1), 1),
    );
    // The numbers of lost commits are given out again.
    d.kv.onFailover?.(() => this.#cached.clear());
  }

  /** @param row has stored cancellations */
  async of({ id, cancellations: counts }: EndpointRow): Promise<Cancellations> {
    const { last, stored } = counts!, cached = this.#cached.get(id);
    if (cached?.last === last && cached.stored === stored) return cached.cancellations;
    const hasOnlyGrown = cached !== undefined && last > cached.last &&
      last - cached.last === stored - cached.stored;
    const rows = hasOnlyGrown
      ? [...cached.cancellations.rows, ...await this.#read(id, cached.last + 1, last)]
      : await this.#read(id, 1, last);
    const cancellations = new Cancellations(rows, this.d.now);
    this.#cached.set(id, { last, stored, cancellations });
    return cancellations;
  }

  #read(endpoint: EndpointId, first: number, last: number): Promise<CancellationRow[]> {
    const start = cancellationKeys.cancellation(endpoint, first);
    const end = cancellationKeys.cancellation(endpoint, last + 1);
    return Array.fromAsync(this.d.kv.list({ start, end }, { batchSize: PAGE }), ({ value }) => value);
  }
}
