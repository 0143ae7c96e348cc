/**
 * Decides which rows a count of the backlog reads, and how long its result is used. A count of some endpoints reads only
 * their ranges, so a neighbour's backlog makes it neither slow nor stale.
 */
import type { EndpointId } from "../../../lib/ids.ts";
import { HOUR_MS, SECOND_MS } from "../../../lib/limits.ts";
import { type Lru, makeLru } from "../../../lib/lru.ts";
import type { Pacer } from "../../../lib/runtime/fair/pacer.ts";
import { sharedPass, type SharedPassDeps } from "../../../lib/runtime/shared_pass.ts";
import { pacedScan } from "../../../lib/store/paced_scan.ts";
import { type Check, getAll } from "../../../lib/store/kv.ts";
import type { PendingDeps } from "../../../lib/store/jobs/pending_jobs.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { type Backlog, countBacklog, sizeOf } from "./backlog.ts";
import { rowsOfAll, rowsOfEndpoint, type Tally, TooManyRowsError } from "./backlog_rows.ts";

interface Pass<T> {
  read(): Promise<T>;
}

/** The count of a large backlog that `sample` uses again. */
interface Kept {
  counted: Backlog;
  /** Monotonic ms. */
  until: number;
  /** The endpoint's last row. A cancellation, a catch-up or a resume changes it. */
  sentinel: Check;
}

/** A count of up to so many deliveries is never older than `FRESH_MS`. */
const SMALL_BACKLOG = 2_000, FRESH_MS = SECOND_MS;
/** While the whole service has no more rows than this, one pass costs less than a pass for each endpoint. */
const FEW_ROWS = 200;
const MAX_PASSES = 1_000, PASSES_AT_ONCE = 4;
/** From so many rows on, samples read a stalled endpoint at 50 rows a second on average, but at least every hour. */
const KEPT_FROM_ROWS = 1_000, KEPT_MS_PER_ROW = 20, MAX_KEPT_MS = HOUR_MS;
/** A person may be waiting for the count of all, so it rests less than other scans. */
const COUNT_REST_MS = 1;
/** For a person, a count of up to so many rows is current, and reads full pages without a rest. */
const PROMPT_ROWS = 20_000;

export class BacklogReader {
  readonly #all: Pass<Backlog>;
  readonly #sampled: Pass<Backlog>;
  readonly #passes: Lru<string, Pass<Backlog | null> & { expiresAt: number }> = makeLru(MAX_PASSES);
  readonly #kept = new Map<EndpointId, Kept>();
  /** How many requests wait for the count of all, and how many deliveries the last one found. */
  #waiters = 0;
  #size = 0;

  /** @param d.counted gets each new count */
  constructor(readonly d: PendingDeps & SharedPassDeps & { pacer: Pacer; counted(backlog: Backlog): void }) {
    this.#all = sharedPass(async () => this.#publish(await this.#countAll()), d, sizeOf, PROMPT_ROWS);
    this.#sampled = sharedPass(async () => this.#publish(await this.#sample()), d, sizeOf);
  }

  #publish<T extends Backlog | null>(counted: T): T {
    if (counted !== null) this.d.counted(counted);
    return counted;
  }

  /**
   * Counts the given endpoints, or all. The result may have other endpoints, too. Its `unrouted` is complete only in a count
   * of all.
   */
  async read(endpoints?: EndpointId | readonly EndpointId[]): Promise<Backlog> {
    if (endpoints === undefined) {
      this.#waiters++;
      return await this.#all.read().finally(() => this.#waiters--);
    }
    if (typeof endpoints === "string") return await this.#ofEndpoint(endpoints);
    const whole = await this.#shared("all", () => this.#countIfFew());
    if (whole !== null) return whole;
    const parts = new Map<EndpointId, Backlog>(), turns = endpoints.values();
    await Promise.all(Array.from({ length: PASSES_AT_ONCE }, async () => {
      for (const endpoint of turns) parts.set(endpoint, await this.#ofEndpoint(endpoint));
    }));
    const counts = [...parts.values()], at = Math.min(this.d.now(), ...counts.map(({ at }) => at));
    const unrouted = counts.find(({ unrouted }) => unrouted.events > 0)?.unrouted ??
      { events: 0, oldest_at: null };
    return withParts({ at, unrouted, endpoints: new Map(), lines: new Map() }, parts);
  }

  /** Counts all, for metrics and charts. A large backlog is seldom read again while its endpoint accepts nothing. */
  sample(): Promise<Backlog> {
    return this.#kept.size === 0 ? this.#all.read() : this.#sampled.read();
  }

  async #ofEndpoint(endpoint: EndpointId): Promise<Backlog> {
    const { d } = this;
    return (await this.#shared(endpoint, () => countBacklog(d.kv, d.now(), rowsOfEndpoint(d, endpoint))))!;
  }

  #shared(name: string, count: () => Promise<Backlog | null>): Promise<Backlog | null> {
    const known = this.#passes.get(name),
      size = (counted: Backlog | null): number => counted ? sizeOf(counted) : 0;
    if (known !== undefined && this.d.clock() < known.expiresAt) return known.read();
    const work = async (): Promise<Backlog | null> => {
      const counted = this.#publish(await count());
      const isSmall = size(counted) - (counted?.unrouted.events ?? 0) <= SMALL_BACKLOG;
      pass.expiresAt = isSmall ? this.d.clock() + FRESH_MS : Infinity;
      return counted;
    };
    const pass = { ...sharedPass(work, this.d, size), expiresAt: Infinity };
    this.#passes.set(name, pass);
    return pass.read();
  }

  #countIfFew(): Promise<Backlog | null> {
    return countBacklog(this.d.kv, this.d.now(), rowsOfAll(this.d.kv, { maxRows: FEW_ROWS })).catch(
      nullIfTooMany,
    );
  }

  async #sample(): Promise<Backlog> {
    const kept = [...this.#kept], parts = new Map<EndpointId, Backlog>();
    const [healths, sentinels] = await Promise.all([
      getAll(this.d.kv, kept.map(([endpoint]) => endpointKeys.health(endpoint))),
      getAll(this.d.kv, kept.map(([, { sentinel }]) => sentinel.key)),
    ]);
    for (const [i, [endpoint, { counted, until, sentinel }]] of kept.entries()) {
      const isStalled = (healths[i]!.value?.last_success_at ?? 0) < counted.at &&
        sentinels[i]!.versionstamp === sentinel.versionstamp;
      if (isStalled && this.d.clock() < until) parts.set(endpoint, counted);
    }
    const rest = await this.#countExcept([...parts.keys()]);
    for (const { value } of await getAll(this.d.kv, Array.from(parts.keys(), endpointKeys.endpoint))) {
      if (value?.deleted_at) parts.delete(value.id);
    }
    return withParts(rest, parts);
  }

  async #countAll(): Promise<Backlog> {
    const isPrompt = this.#waiters > 0 && this.#size <= PROMPT_ROWS;
    const counted = isPrompt && await this.#countExcept([], PROMPT_ROWS).catch(nullIfTooMany) ||
      await this.#countExcept([]);
    this.#size = sizeOf(counted);
    return counted;
  }

  /** @param maxRows absent: the scan is paced */
  async #countExcept(skipped: readonly EndpointId[], maxRows = Infinity): Promise<Backlog> {
    const tally: Tally = new Map();
    const kv = maxRows === Infinity ? pacedScan(this.d, COUNT_REST_MS) : this.d.kv;
    const counted = await countBacklog(kv, this.d.now(), rowsOfAll(kv, { skipped, tally, maxRows }));
    for (const endpoint of new Set(this.#kept.keys()).difference(new Set(skipped))) {
      this.#kept.delete(endpoint);
    }
    for (const [endpoint, { rows, last: sentinel }] of tally) {
      const until = this.d.clock() + Math.min(MAX_KEPT_MS, rows * KEPT_MS_PER_ROW);
      if (rows >= KEPT_FROM_ROWS) this.#kept.set(endpoint, { counted, until, sentinel });
    }
    return counted;
  }
}

function nullIfTooMany(error: unknown): null {
  if (error instanceof TooManyRowsError) return null;
  throw error;
}

/** `base`, with the figures of some endpoints taken from other counts. */
function withParts(base: Backlog, parts: ReadonlyMap<EndpointId, Backlog>): Backlog {
  const endpoints = new Map(base.endpoints), lines = new Map(base.lines), types = new Map(base.types);
  const waits = new Map(base.waits), delayed = new Set(base.delayed);
  for (const [endpoint, part] of parts) {
    if (part.waits?.has(endpoint)) waits.set(endpoint, part.waits.get(endpoint)!);
    if (part.delayed?.has(endpoint)) delayed.add(endpoint);
    if (part.endpoints.has(endpoint)) endpoints.set(endpoint, part.endpoints.get(endpoint)!);
    if (part.types?.has(endpoint)) types.set(endpoint, part.types.get(endpoint)!);
    if (part.lines.has(endpoint)) lines.set(endpoint, part.lines.get(endpoint)!);
  }
  return { ...base, endpoints, lines, types, waits, delayed };
}
