/**
 * The progress of one run of retention, and its commits. Each commit checks the progress row, and a run's first commit
 * also writes it. So the instance that began last takes over, and two never delete side by side.
 */
import { HOUR_MS } from "../../../lib/limits.ts";
import type { Committer } from "../../../lib/store/committer.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import type { OverdueRange, RetentionCursor, RetentionRow } from "../../../lib/store/rows/retention.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";

export type RangeName = Omit<OverdueRange, keyof RetentionCursor>;

/** Another instance, or a change of a tenant's policy, has written the progress row. */
export class TakenOver extends Error {}

const PASS_EVERY_MS = HOUR_MS;
/** Far below a commit's limit, so that deliveries share the commit. */
const ROWS_PER_COMMIT = 400;
/** Ranges in the backlog, which must fit one value, and those of one tenant among them. */
export const MAX_BACKLOG: number = 150, MAX_BACKLOG_OF_TENANT: number = 20;

export class Progress {
  deleted: number = 0;
  readonly pass: Omit<RetentionRow, "backlog">;
  #backlog: OverdueRange[];
  readonly #uncommitted: KvKey[] = [];
  #ownsRow: boolean = false;

  constructor(
    readonly committer: Committer,
    readonly stored: RetentionRow,
    private versionstamp: string | null,
  ) {
    const { backlog = [], ...pass } = stored;
    this.pass = pass;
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

  /** Rows that fill no commit wait for more, unless `flush` is set. @throws TakenOver */
  async delete(rows: readonly KvKey[], flush: boolean): Promise<void> {
    this.#uncommitted.push(...rows);
    while (this.#uncommitted.length >= (flush ? 1 : ROWS_PER_COMMIT)) {
      await this.#commit(this.#ownsRow ? null : this.stored);
    }
  }

  /** Commits the remaining deletions with the new positions. A crash before this only repeats reads. @throws TakenOver */
  save(): Promise<void> {
    return this.#commit({ ...this.pass, ...this.hasBacklog && { backlog: this.#backlog } });
  }

  async #commit(row: RetentionRow | null): Promise<void> {
    const key = storeKeys.retention();
    const deletions = this.#uncommitted.splice(0, ROWS_PER_COMMIT).map((key): Write => ({
      op: "delete",
      key,
    }));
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
