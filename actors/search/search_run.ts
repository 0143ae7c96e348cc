/** One request's walk through candidates: it loads and judges them in steps, until its page is full or its budget is spent. */
import type { EventKey } from "../../lib/ids.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import type { Snippet } from "../../lib/search/match_text.ts";
import { withoutDeletedTenants } from "../../lib/store/events/deleted_tenants.ts";
import type { StoredRow } from "../../lib/store/events/event_row.ts";
import { readRows } from "../../lib/store/events/event_store.ts";
import { bodyBytesOf } from "../../lib/store/events/usage.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { Candidate, Candidates, Names } from "./candidates.ts";
import type { Scan, ScanScheduler } from "./scan_scheduler.ts";

/** One search request ends, with a cursor, when it has read so many events or bytes, or has taken so long. */
export const MAX_SEARCH_EVENTS = 10_000, MAX_SEARCH_BYTES = 32 * 1_024 * 1_024, MAX_SEARCH_MS = 3 * SECOND_MS;
export const MATCHED_FIELDS = ["id", "event_id", "owner_id", "tenant_id", "type", "payload"] as const;

export interface Match {
  field: (typeof MATCHED_FIELDS)[number];
  /** The field is the search's text, and does not just contain it. */
  exact: boolean;
  snippet: Snippet | null;
}

export interface Hit {
  key: EventKey;
  row: StoredRow;
  /** Null: the request has no search text. */
  match: Match | null;
}

type Verdict = Match | null | undefined;

/** One way to find events. */
export interface Strategy {
  candidates: Candidates;
  /** False: its row need not be read. */
  mayMatch(names: Names, key: EventKey): boolean;
  /** Reads what `judge` needs for these rows. */
  prepare?(rows: ReadonlyMap<EventKey, StoredRow>): Promise<void>;
  /** Undefined: no hit. It awaits `pause` between the parts of long work. */
  judge(key: EventKey, row: StoredRow, pause: () => Promise<void>): Promise<Verdict> | Verdict;
  /** It reads payloads, so it waits for its turn from the first step on. */
  isScan?: true;
}

export interface RunOptions {
  kv: Kv;
  /** Monotonic ms. */
  clock(): number;
  /** See `CpuGuard`. */
  isClockStill?: true | undefined;
  scheduler: ScanScheduler;
  /** Whose turn its steps take. */
  scope: string;
  limit: number;
  /** The key's reach and the request's filters. */
  fits(names: Names): boolean;
  sees(row: StoredRow): boolean;
  isAbandoned(): boolean;
}

/** A step ends after so many rows, or candidates that need no row, or so long a time of matching. */
const STEP_ROWS = 32, STEP_CANDIDATES = 256, STEP_MS = 1;
/** Where no clock tells: events, or pieces of a long one, that count as a millisecond of matching. */
const PIECES_PER_MS = 16;
export const SCAN_STEP_ROWS = 16;
/** A scan that follows hits by id in the same request reads only so much, and waits for no turn: the hits must not wait. */
const BRIEF_SCAN_ROWS = 64, BRIEF_SCAN_BYTES = 1_024 * 1_024;
/** It matches so long before it lets other work run, because even the shortest timer takes a millisecond or more. */
const BRIEF_STEP_MS = 5;
/** A lookup runs without a rest for so many steps. */
const FREE_STEPS = 40;
const MAX_CANDIDATES = 20 * MAX_SEARCH_EVENTS;

export class SearchRun {
  readonly hits: Hit[] = [];
  /** Events whose payload was searched. */
  scanned = 0;
  #candidates = 0;
  #rows = 0;
  #bytes = 0;
  #steps = 0;
  #scan: Scan | null = null;
  readonly #began: number;

  constructor(readonly o: RunOptions) {
    this.#began = o.clock();
  }

  /**
   * Adds to `hits`.
   * @returns null when the candidates have ended, else the position below which the search resumes; "" for its start
   */
  async walk(strategy: Strategy): Promise<string | null> {
    let position = "", batch: Candidate[] = [], seen = 0;
    const isBrief = strategy.isScan === true && this.hits.length > 0;
    const takesTurns = strategy.isScan === true && !isBrief;
    const before = this.#candidates;
    let matchingSince = 0, pieces = 0;
    const pause = async (): Promise<void> => {
      if (!strategy.isScan) return;
      const tookMs = this.o.isClockStill ? ++pieces / PIECES_PER_MS : this.o.clock() - matchingSince;
      if (tookMs < (isBrief ? BRIEF_STEP_MS : STEP_MS)) return;
      pieces = 0;
      await (isBrief ? this.o.scheduler.yield() : this.#rest());
      matchingSince = this.o.clock();
    };
    if (takesTurns) await this.#rest();
    const step = async (): Promise<boolean> => {
      const rows = await this.#load(batch);
      await strategy.prepare?.(rows);
      matchingSince = this.o.clock();
      for (const [key, row] of rows) {
        if (this.#bytes >= (isBrief ? BRIEF_SCAN_BYTES : MAX_SEARCH_BYTES)) return false;
        await pause();
        const match = await strategy.judge(key, row, pause);
        if (match !== undefined && !await this.#isDeleted(row)) {
          // One hit more than the page holds shows that there is a next page.
          if (this.hits.length === this.o.limit) return false;
          this.hits.push({ key, row, match });
        }
        position = key;
        if (!strategy.isScan) continue;
        this.scanned++;
        this.#bytes += bodyBytesOf(row);
      }
      batch = [];
      return true;
    };
    for await (const candidate of strategy.candidates) {
      const { key, names, isMark, weight = 1 } = candidate;
      if (!isMark && (names === undefined || this.o.fits(names) && strategy.mayMatch(names, key))) {
        batch.push(candidate);
      }
      this.#candidates += weight;
      // A row that came with its candidate was dearer than an entry of a block.
      seen += candidate.row === undefined ? weight : 4;
      const wanted = strategy.isScan ? SCAN_STEP_ROWS : Math.min(STEP_ROWS, this.o.limit + 1);
      if (batch.length < wanted && seen < (strategy.isScan ? STEP_CANDIDATES / 4 : STEP_CANDIDATES)) continue;
      if (!await step()) return position;
      position = key;
      seen = 0;
      if (this.#isSpent() || isBrief && this.#candidates - before >= BRIEF_SCAN_ROWS) return position;
      if (takesTurns || !isBrief && ++this.#steps > FREE_STEPS) await this.#rest();
    }
    return await step() ? null : position;
  }

  /** Must follow, whatever happens. */
  end(): void {
    this.#scan?.end();
  }

  #rest(): Promise<void> {
    return (this.#scan ??= this.o.scheduler.open(this.o.scope)).nextStep();
  }

  #isSpent(): boolean {
    return this.#rows >= MAX_SEARCH_EVENTS || this.#bytes >= MAX_SEARCH_BYTES ||
      this.#candidates >= MAX_CANDIDATES || this.o.clock() - this.#began >= MAX_SEARCH_MS ||
      this.o.isAbandoned();
  }

  /** In the candidates' order, without events that are gone or out of reach. */
  async #load(batch: readonly Candidate[]): Promise<Map<EventKey, StoredRow>> {
    const read = await readRows(this.o.kv, batch.flatMap(({ key, row }) => row === undefined ? key : []));
    this.#rows += batch.length;
    const rows = new Map<EventKey, StoredRow>();
    for (const { key, row = read.get(key) } of batch) {
      if (row !== undefined && this.o.sees(row) && this.o.fits(row)) rows.set(key, row);
    }
    return rows;
  }

  readonly #deleted = new Map<StoredRow["tenant"], boolean>();

  async #isDeleted(row: StoredRow): Promise<boolean> {
    if (!this.#deleted.has(row.tenant)) {
      this.#deleted.set(row.tenant, (await withoutDeletedTenants(this.o.kv, new Map([[0, row]]))).size === 0);
    }
    return this.#deleted.get(row.tenant)!;
  }
}
