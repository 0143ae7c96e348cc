/**
 * Retention deletes events `retention.events_days` after they occurred (R1), and their attempts a day later. Platform
 * events without a tenant stay for 30 days. Owners' counters (O2), audit rows and dead letters stay.
 *
 * Every hour a pass (`pass.ts`) deletes one page of each range of each tenant and endpoint. A range with more old
 * rows joins the backlog, which is served round-robin. The pass and the backlog share the work equally, so neither a
 * large tenant nor many idle ones hold up the others (F1).
 *
 * An event stays while its retry waits (`retried_events.ts`). Any other open delivery ends dead with `event_unavailable`.
 */
import { HOUR_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { Unit } from "../../../lib/store/commit/committer.ts";
import { setRow } from "../../../lib/store/kv.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { type OverdueRange, retentionLagMs, type RetentionRow } from "../../../lib/store/rows/retention.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import type { Run } from "../../../lib/runtime/background/task.ts";
import { ENDPOINT_RANGES } from "./endpoint_ranges.ts";
import { Pass, PassCache, type PassDeps } from "./pass.ts";
import { Progress, type RangeName, TakenOver } from "./progress.ts";
import { EMPTY_PAGE, type Page, type PageReader, readTenant, ROWS_PER_LOOK, windowOf } from "./range.ts";
import { TENANT_RANGES } from "./tenant_ranges.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";

export interface RetentionDeps extends PassDeps {
  passEnded?(): void;
}

export interface Retained {
  /** Rows. */
  deleted: number;
  /** `unfinished`: the next run should follow at once. `taken_over`: another instance may be working on the rest. */
  state: "done" | "unfinished" | "taken_over";
}

/** A run saves its progress and ends after this much work. */
export const RUN_MS: number = 2 * SECOND_MS;
/** The hourly pass alone causes a lag of over an hour. */
const BEHIND_MS = 2 * HOUR_MS;
/** The share of time that retention asks of the read budget: usually, and once it is behind. */
const SHARE = 0.5, SHARE_WHEN_BEHIND = 0.8;

/** One run: continues the pass that is due, and the backlog. Outside a task it runs until both are done. */
export async function retain(
  d: RetentionDeps,
  task?: Pick<Run, "pace" | "checkpoint">,
  cache: PassCache = new PassCache(),
): Promise<Retained> {
  const { value, versionstamp } = await d.kv.get(storeKeys.retention());
  const stored: RetentionRow = value ?? { phase: "tenants", after: null, due: d.now() };
  if (stored.due > d.now() + BEHIND_MS) stored.due = d.now(); // The clock was ahead when the last pass ended.
  const isBehind = retentionLagMs(stored, d.now()) > BEHIND_MS;
  const progress = new Progress(d.committer, stored, versionstamp, isBehind),
    run = new RetentionRun(d, progress, cache);
  if (!run.hasWork) return { deleted: 0, state: "done" };
  const share = isBehind ? SHARE_WHEN_BEHIND : SHARE;
  try {
    for (let workMs = 0; run.hasWork && workMs < RUN_MS;) {
      const rows = await run.step();
      workMs += await task?.pace(rows, share) ?? 0;
      if (task?.checkpoint()) return { deleted: progress.deleted, state: "unfinished" };
    }
    await run.pass.settle();
    await progress.save();
    await task?.pace(0, share);
  } catch (error) {
    if (error instanceof TakenOver) return { deleted: progress.deleted, state: "taken_over" };
    throw error;
  }
  if (run.hasEndedPass) d.passEnded?.();
  return { deleted: progress.deleted, state: run.hasWork ? "unfinished" : "done" };
}

/** For the commit that shortens what a tenant keeps: the next pass begins with the next look, not within the hour. */
export async function passIsDue(d: Pick<RetentionDeps, "kv" | "now">): Promise<Unit> {
  const { key, value, versionstamp } = await d.kv.get(storeKeys.retention());
  if (value === null || value.due <= d.now()) return { checks: [], writes: [] };
  return { checks: [{ key, versionstamp }], writes: [setRow(key, { ...value, due: d.now() })] };
}

/** Its methods return their work, measured in rows. */
class RetentionRun {
  hasEndedPass: boolean = false;
  #visits: AsyncGenerator<number, number> | null = null;
  /** How much more work the pass has had than the backlog. */
  #passAhead: number = 0;
  readonly pass: Pass;

  constructor(readonly d: RetentionDeps, readonly progress: Progress, cache: PassCache) {
    this.pass = new Pass(d, progress, cache, (ranges, subject, whose) => this.#visit(ranges, subject, whose));
  }

  get hasWork(): boolean {
    return this.#isPassDue || this.progress.hasBacklog;
  }

  get #isPassDue(): boolean {
    return this.progress.pass.due <= this.d.now();
  }

  async step(): Promise<number> {
    const { hasBacklog } = this.progress, isShared = hasBacklog && this.#isPassDue;
    const isBacklogsTurn = isShared ? this.#passAhead > 0 : hasBacklog;
    const work = isBacklogsTurn
      ? await this.#serveBacklog()
      : (await (this.#visits ??= this.#pass()).next()).value;
    if (isShared) this.#passAhead += isBacklogsTurn ? -work : work;
    return work;
  }

  async *#pass(): AsyncGenerator<number, number> {
    const { d, progress } = this, { pass } = progress;
    yield* this.pass.steps();
    if (pass.overflow === undefined) this.hasEndedPass = true;
    else await progress.commit(true); // The next pass follows at once.
    progress.endPass(d.now());
    this.#visits = null;
    return ROWS_PER_LOOK;
  }

  async #visit<Subject>(
    ranges: Record<string, PageReader<Subject>>,
    subject: Subject,
    whose: Omit<RangeName, "range">,
  ): Promise<number> {
    const names = Object.keys(ranges).map((range) => ({ ...whose, range }))
      .filter((name) => !this.progress.isQueued(name));
    const pages = await this.#whileCommitting(
      Promise.all(names.map(({ range }) => ranges[range]!(this.d, subject, "").catch(skipDamaged))),
    );
    let work = 0;
    for (const [i, name] of names.entries()) work += await this.#delete(name, pages[i] ?? EMPTY_PAGE);
    return work;
  }

  async #serveBacklog(): Promise<number> {
    const overdue = this.progress.dequeue();
    const { tenant = null, page = EMPTY_PAGE } =
      await this.#whileCommitting(this.#nextPage(overdue).catch(skipDamaged)) ?? {};
    const work = await this.#delete(overdue, page);
    if (page.next === null) {
      await this.progress.commit(true);
      if (tenant !== null && overdue.endpoint === null) await this.d.storage?.renew(tenant);
    }
    return work;
  }

  /** Reads the policy again, so that a longer retention period applies at once. No page: the range's owner is gone. */
  async #nextPage(overdue: OverdueRange): Promise<{ tenant: TenantRow | null; page?: Page | undefined }> {
    const { d } = this, { range, from } = overdue;
    const [tenant, found] = await Promise.all([
      readTenant(d.kv, overdue.tenant),
      overdue.endpoint === null ? null : d.kv.get(endpointKeys.endpoint(overdue.endpoint)),
    ]);
    if (tenant === null && overdue.tenant !== null || found?.value === null) return { tenant };
    const page = found === null
      ? TENANT_RANGES[range]?.(d, tenant, from)
      : ENDPOINT_RANGES[range]?.(d, { endpoint: found.value, windowMs: windowOf(tenant) }, from);
    return { tenant, page: await page };
  }

  /** The last page is deleted while the next is read, because on a busy instance both mostly wait. */
  async #whileCommitting<T>(reading: Promise<T>): Promise<T> {
    const committing = this.progress.commit();
    await Promise.allSettled([reading, committing]);
    await committing;
    return await reading;
  }

  async #delete(name: RangeName, { rows, read, next }: Page): Promise<number> {
    this.progress.add(rows);
    if (next !== null) {
      // Without a position, the next page would find the same rows.
      if (next.from === "") await this.progress.commit(true);
      // The rows of open deliveries stay on purpose, so they are no lag and no reason to repeat the pass.
      const isKept = rows.length === 0, since = isKept ? this.d.now() : next.since;
      if (!this.progress.enqueue({ ...name, ...next, since }) && !isKept) this.progress.noteOverflow(since);
    }
    return Math.max(ROWS_PER_LOOK, read, rows.length);
  }
}
