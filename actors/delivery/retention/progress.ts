/**
 * The progress of one run of retention, and its commits. Each commit checks the progress row, and a run's first commit
 * also writes it. So the instance that began last takes over, and two never delete side by side.
 */
import { HOUR_MS } from "../../../lib/limits.ts";
import type { Committer } from "../../../lib/store/commit/committer.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import { MAX_COMMIT_KEY_BYTES, setRow, type Write } from "../../../lib/store/kv.ts";
import { measure } from "../../../lib/store/commit/measure.ts";
import type { OverdueRange, RetentionCursor, RetentionRow } from "../../../lib/store/rows/retention.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";

export type RangeName = Omit<OverdueRange, keyof RetentionCursor>;

/** Another instance, or a change of a tenant's policy, has written the progress row. */
export class TakenOver extends Error {}

const PASS_EVERY_MS = HOUR_MS;
/**
 * Below a commit's limit, so that deliveries share the commit. A saturated instance gives retention only every other
 * commit, so it needs the larger ones to catch up there.
 */
const ROWS_PER_COMMIT = 400, ROWS_WHEN_BEHIND = 800;
/** Below the store's limit on the keys of a commit, which long event ids and owners reach first. */
const KEY_BYTES_PER_COMMIT = 0.95 * MAX_COMMIT_KEY_BYTES;
/** Ranges in the backlog, which must fit one value, and those of one tenant among them. */
export const MAX_BACKLOG: number = 150, MAX_BACKLOG_OF_TENANT: number = 20;

export class Progress {
  deleted: number = 0;
  readonly pass: Omit<RetentionRow, "backlog">;
  #backlog: OverdueRange[];
  readonly #uncommitted: KvKey[] = [];
  readonly #rowsPerCommit: number;
  #ownsRow: boolean = false;

  constructor(
    readonly committer: Committer,
    readonly stored: RetentionRow,
    private versionstamp: string | null,
    isBehind: boolean = false,
  ) {
    const { backlog = [], ...pass } = stored;
    this.pass = pass;
    this.#rowsPerCommit = isBehind ? ROWS_WHEN_BEHIND : ROWS_PER_COMMIT;
    this.#backlog = [...backlog];
  }

  get hasBacklog(): boolean {
    return this.#backlog.length > 0;
  }

  isQueued({ range, tenant, endpoint }: RangeName): boolean {
    return this.#backlog.some((it) => it.range === range && it.tenant === tenant && it.endpoint === endpoint);
  }

  /** @returns false if the backlog is full */
  enqueue(range: OverdueRange): boolean {
    const ofTenant = this.#backlog.filter(({ tenant }) => tenant === range.tenant).length;
    const hasRoom = this.#backlog.length < MAX_BACKLOG && ofTenant < MAX_BACKLOG_OF_TENANT;
    if (hasRoom) this.#backlog.push(range);
    return hasRoom;
  }

  noteOverflow(since: number): void {
    this.pass.overflow = Math.min(this.pass.overflow ?? Infinity, since);
  }

  /** Takes the next range. Its tenant's other ranges move to the end, so that tenants take turns (F1). */
  dequeue(): OverdueRange {
    const first = this.#backlog.shift()!;
    this.#backlog.sort((a, b) => Number(a.tenant === first.tenant) - Number(b.tenant === first.tenant));
    return first;
  }

  /** After an overflow the next pass is due at once, and its due time keeps the lag visible. */
  endPass(now: number): void {
    Object.assign(this.pass, {
      phase: "tenants",
      after: null,
      due: this.pass.overflow ?? now + PASS_EVERY_MS,
    });
    delete this.pass.overflow;
  }

  add(rows: readonly KvKey[]): void {
    this.#uncommitted.push(...rows);
  }

  /** Deletes the added rows in order. Those that fill no commit wait for more, unless `flush` is set. @throws TakenOver */
  async commit(flush: boolean = false): Promise<void> {
    while (this.#uncommitted.length >= (flush ? 1 : this.#rowsPerCommit)) {
      await this.#commit(this.#ownsRow ? null : this.stored);
    }
  }

  /** Commits the remaining deletions, then the new positions. A crash before this only repeats reads. @throws TakenOver */
  async save(): Promise<void> {
    await this.commit(true);
    await this.#commit({ ...this.pass, ...this.hasBacklog && { backlog: this.#backlog } });
  }

  #takeDeletions(): Write[] {
    const deletions = this.#uncommitted.slice(0, this.#rowsPerCommit).map((key): Write => ({
      op: "delete",
      key,
    }));
    while (measure([], deletions).keyBytes > KEY_BYTES_PER_COMMIT) {
      deletions.splice(Math.floor(0.9 * deletions.length));
    }
    this.#uncommitted.splice(0, deletions.length);
    return deletions;
  }

  async #commit(row: RetentionRow | null): Promise<void> {
    const key = storeKeys.retention();
    const deletions = this.#takeDeletions();
    const settled = await this.committer.commit({
      checks: [{ key, versionstamp: this.versionstamp }],
      writes: row === null ? deletions : [...deletions, setRow(key, row)],
    });
    if (!settled.ok) throw new TakenOver();
    if (row !== null) this.versionstamp = settled.versionstamp;
    this.#ownsRow = true;
    this.deleted += deletions.length;
  }
}
