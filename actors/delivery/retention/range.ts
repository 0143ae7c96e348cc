/** A range is one family of rows of one tenant or endpoint. Retention deletes from its oldest end, a page at a time. */
import { type EventKey, type TenantId, ulidTime } from "../../../lib/ids.ts";
import { DAY_MS } from "../../../lib/limits.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { type KvKey, type Prefix, within } from "../../../lib/store/key.ts";
import type { Kv, KvEntry, KvListSelector } from "../../../lib/store/kv.ts";
import type { RetentionCursor } from "../../../lib/store/rows/retention.ts";
import { EVENTS_DAYS_DEFAULT, tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import type { Directory } from "../endpoints/directory.ts";
import type { GuardedClock } from "../../../lib/store/clock/guarded_clock.ts";

export interface RangeDeps extends CommitDeps {
  directory: Pick<Directory, "refresh" | "candidates">;
  /** Absent where `now` is never wrong. */
  guardedClock?: Pick<GuardedClock, "horizon"> | undefined;
  /** Erases the stored responses to an event whose payload has expired. */
  erasures?: { eraseResponses(event: EventKey): Promise<void> };
}

export interface Page {
  /** The rows to delete, in an order that may break off anywhere. */
  rows: KvKey[];
  /** How many rows were looked at. */
  read: number;
  /** Null: the range has no more old rows. */
  next: RetentionCursor | null;
}

/** Reads the page that begins at the position `from`, which is empty for the first page. */
export type PageReader<Subject> = (d: RangeDeps, subject: Subject, from: string) => Promise<Page>;

/** Events, attempts or rows in one page. */
export const PAGE_SIZE: number = 1_000;
/** A read that finds nothing costs about as much as deleting so many rows. */
export const ROWS_PER_LOOK: number = 10;
export const EMPTY_PAGE: Page = { rows: [], read: 0, next: null };
/** Rows in one read of a family whose values may have 64 KiB. */
const LARGE_ROWS_PER_READ = 50;
const FIRST_READ = 16, LARGEST_READ = 500;

/** The time by which rows are old (K1), Unix ms. */
export const horizonOf = (d: RangeDeps): number => d.guardedClock?.horizon() ?? d.now();

/** How long a tenant keeps its events, in ms. Null stands for the platform. */
export const windowOf = (tenant: TenantRow | null): number =>
  (tenant?.policy.retention.events_days ?? EVENTS_DAYS_DEFAULT) * DAY_MS;

/**
 * Passes one page of a time-ordered family to `take`.
 * @param to the position of the first row that is not old
 * @param take returns how much of the page the row fills
 */
export async function readPage<T>(
  d: RangeDeps,
  family: Prefix<T>,
  { from, to }: { from: string; to: string },
  take: (row: KvEntry<T>, position: string) => number,
): Promise<Omit<Page, "rows">> {
  let filled = 0, rows = 0;
  for (let limit = FIRST_READ; from < to;) {
    const range = { start: within(family, from), end: within(family, to) }, before = rows;
    for await (const row of d.kv.list(range, { limit, batchSize: limit })) {
      const position = row.key.at(-1) as string;
      from = `${position} `; // A space sorts before every character that may extend a position.
      rows++;
      filled += Math.max(1, take(row, position));
      if (filled < PAGE_SIZE) continue;
      return { read: filled, next: { from, since: d.now() - (ulidTime(to) - ulidTime(position)) } };
    }
    if (rows - before < limit) break;
    // A row holds one event or hundreds, so the rows so far tell how many more fill the page.
    limit = Math.min(LARGEST_READ, FIRST_READ + Math.ceil((PAGE_SIZE - filled) * rows / filled));
  }
  return { read: filled, next: null };
}

/**
 * A page of rows that are all deleted, so the next page needs no position.
 * @param dueAt when a row should have been deleted, Unix ms
 */
export async function pageOfAll(
  kv: Kv,
  selectors: readonly KvListSelector[],
  dueAt: (key: KvKey) => number,
): Promise<Page> {
  const rows: KvKey[] = [];
  for (const selector of selectors) {
    for await (const { key } of kv.list(selector, { batchSize: LARGE_ROWS_PER_READ })) {
      if (rows.push(key) === PAGE_SIZE) {
        return { rows, read: PAGE_SIZE, next: { from: "", since: dueAt(key) } };
      }
    }
  }
  return { rows, read: rows.length, next: null };
}

/** The time in the first key of a time-ordered family, Unix ms. Infinity: the family is empty. */
export async function oldestIn(kv: Kv, prefix: Prefix<unknown>): Promise<number> {
  const [first] = await Array.fromAsync(kv.list({ prefix }, { limit: 1 }));
  return first === undefined ? Infinity : ulidTime(first.key[prefix.length] as string);
}

export const readTenant = async (kv: Kv, id: TenantId | null): Promise<TenantRow | null> =>
  id === null ? null : (await kv.get(tenantKeys.tenant(id))).value;
