/** A write-through cache of endpoints' health rows, each with its version for optimistic checks. */
import type { EndpointId } from "../../../lib/ids.ts";
import { type Lru, makeLru } from "../../../lib/lru.ts";
import { type Check, getAll, type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { endpointKeys, type HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { fitted, type MemoryDeps } from "../../../lib/memory.ts";
import { healthy, worthWriting } from "./health.ts";

const MAX_ROWS = 50_000;

interface Entry {
  row: HealthRow;
  versionstamp: string | null;
}

export class HealthCache {
  readonly #entries: Lru<EndpointId, Entry>;
  #written = new Map<EndpointId, HealthRow>();

  constructor(readonly kv: Kv, memory: MemoryDeps = {}) {
    this.#entries = makeLru(fitted(MAX_ROWS, memory));
  }

  /** Reads what is not cached, and marks the rest as used: no row of a batch is evicted before its `write`. */
  async load(endpoints: Iterable<EndpointId>): Promise<void> {
    const missing = [...endpoints].filter((endpoint) => this.#entries.get(endpoint) === undefined);
    if (missing.length === 0) return;
    const rows = await getAll(this.kv, missing.map(endpointKeys.health));
    missing.forEach((endpoint, i) => {
      const { value, versionstamp } = rows[i]!;
      this.#entries.set(endpoint, { row: value ?? healthy, versionstamp });
    });
  }

  of(endpoint: EndpointId): HealthRow {
    return this.#entries.get(endpoint)?.row ?? healthy;
  }

  /**
   * The rows to write for the new states. A failure is counted under a check; a success ends a streak whatever it was, so it needs none
   * (a commit may record more endpoints than it has checks). `keep` or `forget` ends the try.
   */
  write(states: ReadonlyMap<EndpointId, HealthRow>): { checks: Check[]; writes: Write[] } {
    const checks: Check[] = [], writes: Write[] = [];
    this.#written.clear();
    for (const [endpoint, row] of states) {
      const entry = this.#entries.get(endpoint);
      if (entry === undefined || !worthWriting(entry.row, row)) continue;
      // Without a check, a failure that began before the cached success would write back an outdated row.
      const hasOnlyFailed = row.last_failure_at !== entry.row.last_failure_at &&
        row.last_success_at === entry.row.last_success_at;
      if (
        row.consecutive_failures > 0 || hasOnlyFailed ||
        (row.last_failure_at ?? 0) > Math.max(entry.row.last_failure_at ?? 0, row.last_success_at ?? 0)
      ) {
        checks.push({ key: endpointKeys.health(endpoint), versionstamp: entry.versionstamp });
      }
      writes.push(setRow(endpointKeys.health(endpoint), row));
      this.#written.set(endpoint, row);
    }
    return { checks, writes };
  }

  keep(versionstamp: string): void {
    for (const [endpoint, row] of this.#written) this.#entries.set(endpoint, { row, versionstamp });
    this.#written.clear();
  }

  forget(endpoints: Iterable<EndpointId>): void {
    for (const endpoint of endpoints) this.#entries.delete(endpoint);
    this.#written.clear();
  }
}
