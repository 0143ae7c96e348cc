/**
 * Finds endpoints whose events wait too long, whether or not attempts fail (T2). Read this first of this folder.
 *
 *   any count of the backlog ─▶ lateness.ts ─▶ verdict.ts ─▶ review.ts: ONE COMMIT { endpoint, event, notice }
 *
 * The monitor judges the counts that are made anyway: the sample of each minute, and those for pages, requests and scrapes.
 * It counts an endpoint by itself only when its delay may just have ended. An endpoint without late events costs no read.
 */
import type { EndpointId } from "../../../lib/ids.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import { makeLru } from "../../../lib/lru.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import type { Run, Task } from "../../../lib/runtime/background/task.ts";
import type { Committer } from "../../../lib/store/commit/committer.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";
import { BULK_READS, getAll } from "../../../lib/store/kv.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import type { Backlog } from "../stats/backlog.ts";
import { lateKinds } from "./lateness.ts";
import { type DelayReviewDeps, reviewDelay, type Subject } from "./review.ts";

export interface DelayMonitorDeps extends DelayReviewDeps {
  /** Monotonic ms. */
  clock(): number;
  /** Not null while the wall clock may be wrong, and ages with it (K1). */
  clockDoubt(): unknown;
  committer: Committer;
  background: BackgroundRunner;
  backlog: { read(endpoint: EndpointId): Promise<Backlog> };
  endpointChanged(endpoint: EndpointId): void;
}

/** An endpoint is reviewed this often while its counts say the same. */
const REVIEW_EVERY_MS = 20 * SECOND_MS;
const MAX_ENDPOINTS = 20_000;
/** They share a commit, and events wait behind one of many rows (F1). */
const COMMITS_AT_ONCE = 16;
const READS_AT_ONCE = 500;
/** An endpoint is counted when no late event has been delivered to it for this time. Further endpoints wait for the sample. */
const QUIET_MS = 2 * SECOND_MS, MAX_RECOUNTS = 20;

export class DelayMonitor {
  /** The endpoints for the next round, each with its latest count. */
  readonly #due = new Map<EndpointId, Backlog>();
  /** When each was last reviewed, monotonic ms, and which kinds of its events were late then. */
  readonly #reviewed = makeLru<EndpointId, { at: number; kinds: string }>(MAX_ENDPOINTS);
  /** When each last had progress, monotonic ms. */
  readonly #draining = new Map<EndpointId, number>();
  /** When somebody last skipped or cancelled events of each, monotonic ms. */
  readonly #curedAt = makeLru<EndpointId, number>(MAX_ENDPOINTS);
  readonly #review: Task;
  readonly #recount: Task;

  constructor(readonly d: DelayMonitorDeps) {
    this.#review = d.background.task("delays", (run) => this.#reviewDue(run), { detached: true });
    this.#recount = d.background.task("delay_recounts", () => this.#recountDrained(), { detached: true });
  }

  /** Takes every count of the backlog. */
  see(counted: Backlog): void {
    if (this.d.clockDoubt() !== null) return;
    const { waits, delayed, at } = counted, now = this.d.clock();
    for (const id of new Set([...waits?.keys() ?? [], ...delayed ?? []])) {
      const isDelayed = delayed?.has(id) ?? false,
        kinds = lateKinds(waits?.get(id) ?? {}, isDelayed, at).join();
      if (!isDelayed && kinds === "") continue;
      const last = this.#reviewed.get(id);
      if (last?.kinds === kinds && now - last.at < REVIEW_EVERY_MS) continue;
      this.#reviewed.set(id, { at: now, kinds });
      this.#due.set(id, counted);
    }
    if (this.#due.size > 0) void this.#review.wake();
  }

  /** A late event has been delivered to a delayed endpoint. */
  progressed(id: EndpointId): void {
    if (this.#draining.size < MAX_RECOUNTS || this.#draining.has(id)) this.#draining.set(id, this.d.clock());
    this.#recount.wakeAfter(QUIET_MS);
  }

  /** Somebody has skipped or cancelled events of a delayed endpoint. */
  cured(id: EndpointId): void {
    this.#curedAt.set(id, this.d.clock());
    this.progressed(id);
  }

  async #recountDrained(): Promise<void> {
    for (const [id, at] of this.#draining) {
      if (this.d.clock() - at < QUIET_MS) continue;
      this.#draining.delete(id);
      if (this.d.lanes.bottleneck(id) !== null) continue; // More is about to be sent.
      this.#reviewed.delete(id);
      this.see(await this.d.backlog.read(id));
    }
    if (this.#draining.size > 0) this.#recount.wakeAfter(QUIET_MS);
  }

  /** After an error or a conflict, a later count brings the endpoint here again. */
  async #reviewDue(run: Run): Promise<void> {
    const due = [...this.#due];
    this.#due.clear();
    while (due.length > 0) {
      const part = due.splice(0, READS_AT_ONCE), subjects = await this.#read(part.map(([id]) => id));
      for (let i = 0; i < part.length; i += COMMITS_AT_ONCE) {
        if (run.checkpoint()) return;
        const step = subjects.slice(i, i + COMMITS_AT_ONCE);
        await Promise.all(step.map((subject, k) => this.#apply(subject, part[i + k]![1]).catch(skipDamaged)));
      }
    }
  }

  async #read(ids: readonly EndpointId[]): Promise<Subject[]> {
    const { kv, clock } = this.d;
    const [rows, healths] = await Promise.all([
      getAll(kv, ids.map(endpointKeys.endpoint), BULK_READS),
      getAll(kv, ids.map(endpointKeys.health), BULK_READS),
    ]);
    return ids.map((id, i) => ({
      id,
      stored: rows[i]!,
      health: healths[i]!.value,
      isCured: clock() - (this.#curedAt.get(id) ?? -Infinity) < 3 * REVIEW_EVERY_MS,
    }));
  }

  async #apply(subject: Subject, counted: Backlog): Promise<void> {
    const unit = await reviewDelay(this.d, subject, counted);
    if (unit === null) return;
    if ((await this.d.committer.commit(unit)).ok) this.d.endpointChanged(subject.id);
    else this.#reviewed.delete(subject.id);
  }
}
