/**
 * Finds degraded endpoints: one event type keeps failing, or a large share of requests, while others succeed.
 * Read this first of this folder.
 *
 *   attempt ─▶ evidence.ts, in memory ─ every 5 s ─▶ review.ts: ONE COMMIT { evidence, incident, endpoint, notices }
 *
 * No delivery waits for a review, and an endpoint without failures causes no write. An incident opens at the second
 * review in a row that finds it, so that the successes of other instances are in. A crash loses the results since the
 * last review, and the retries of those events make up for them.
 */
import { ENDPOINT_EVENTS, takes } from "../../../lib/events/match.ts";
import { type EndpointId, ulidTime } from "../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { type Lru, makeLru } from "../../../lib/lru.ts";
import { fitted, type MemoryDeps } from "../../../lib/memory.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import type { Task } from "../../../lib/runtime/background/task.ts";
import { change } from "../../../lib/store/commit/change.ts";
import type { Committer } from "../../../lib/store/commit/committer.ts";
import { getAll } from "../../../lib/store/kv.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { incidentKeys } from "../../../lib/store/rows/incidents.ts";
import { incidentOf } from "../endpoints/alert_notices.ts";
import { blameOf, isStale } from "../model/failure_kind.ts";
import type { Result } from "../model/delivery.ts";
import type { FlowObserver } from "../model/observer.ts";
import { allClearDelayMs } from "./after_outage.ts";
import { Evidence } from "./evidence.ts";
import { listIncidents } from "./read.ts";
import { review, type ReviewDeps } from "./review.ts";
import { entryOf, hasOwnOutage, mayBeOfType } from "./type_streaks.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";

export interface MonitorDeps extends ReviewDeps, MemoryDeps {
  timers: Timers;
  committer: Committer;
  background: BackgroundRunner;
  observer: Pick<FlowObserver, "failed">;
  endpointChanged(endpoint: EndpointId): void;
  /** What failed has succeeded again, so a catch-up is due. */
  fixed(endpoint: EndpointId): void;
  /** An old event has been delivered to an endpoint with a delay. */
  deliveredLate(endpoint: EndpointId): void;
}

export const REVIEW_EVERY_MS = 5 * SECOND_MS;
/** Time is short at a stop. */
const FLUSH_MS = SECOND_MS;
const MAX_ENDPOINTS = 10_000;
/** They share a commit, and events wait behind one of many rows (F1). */
const REVIEWS_AT_ONCE = 16;
/** For more endpoints than this, one range read is tried in place of a read of each. */
const FEW_ENDPOINTS = 10;

export class IncidentMonitor {
  readonly #known: Lru<EndpointId, Evidence>;
  /** Endpoints for the next round. */
  #due = new Map<EndpointId, Evidence>();
  /** Those that are reviewed even without stored evidence, and those whose last review found an incident. */
  readonly #forced = new Set<EndpointId>();
  readonly #suspects = new Set<EndpointId>();
  readonly #task: Task;
  /** Whether this instance has seen an incident since a sweep last found none. */
  hasOpen = false;

  constructor(readonly d: MonitorDeps) {
    this.#known = makeLru(fitted(MAX_ENDPOINTS, d));
    this.#task = d.background.task("incidents", (run) => this.#round(false, run.checkpoint), {
      detached: true,
    });
  }

  /** Counts an attempt, and marks a result that says nothing about the endpoint as a whole. */
  observe(result: Result): void {
    if (
      result.kind !== "succeeded" && (result.kind !== "failed" || result.undeliverable || isStale(result))
    ) return;
    const { item, target: { row } } = result.delivery;
    if (row.delayed && result.kind === "succeeded" && result.at - ulidTime(item.event) > MINUTE_MS) {
      this.d.deliveredLate(row.id);
    }
    if (ENDPOINT_EVENTS.has(item.type)) return;
    const evidence = this.#schedule(row.id), { types } = evidence;
    if (result.kind === "succeeded") {
      evidence.succeeded(item.type, result.at, item.attempt === 1);
      if (incidentOf(row) !== undefined && !row.degraded && allClearDelayMs(row, types, result.at) > 0) {
        result.partial = true;
        evidence.deferredAt ??= result.at;
      }
      return;
    }
    const end = result.at + result.durationMs;
    if (result.error === "timeout" && types.some(({ succeeded_at: at }) => at > result.at && at <= end)) {
      result.overtaken = true;
    }
    // The retries of a type go on after it has been unsubscribed.
    const isNamed = row.degraded?.types.includes(item.type) || !takes(row.events, item.type);
    const isAlone = evidence.failed(result, isNamed);
    const isAsBefore = blameOf(result) === "unknown" ||
      mayBeOfType(result) && entryOf(types, item.type).streak?.is_rejection === false;
    // Until there is an incident, early attempts must be able to stop their catch-up (C2).
    const mustCount = item.forward !== undefined && !row.degraded?.types.length;
    if (isNamed ? isAsBefore : isAlone && !mustCount) result.partial = true;
  }

  /** The types that a catch-up leaves out. */
  failingTypes({ id, degraded }: EndpointRow): string[] {
    const types = this.#known.get(id)?.types ?? [];
    const alone = types.filter((entry) => hasOwnOutage(types, entry)).map(({ type }) => type);
    return [...new Set([...degraded?.types ?? [], ...alone])];
  }

  /** Nothing of these types, or of `*`, waits any more. Never rejects. */
  async cancelled(id: EndpointId, types: readonly string[]): Promise<void> {
    await this.#review(id, this.#schedule(id), false, types);
  }

  /** Reviews the endpoint in the next round, as after a change of its settings. */
  recheck(id: EndpointId): void {
    this.#forced.add(id);
    this.#schedule(id);
  }

  /** Reviews all open incidents, some of which may have ended without an attempt. */
  async sweep(): Promise<void> {
    const open = await listIncidents(this.d.kv);
    this.hasOpen = open.size > 0;
    for (const id of open.keys()) this.recheck(id);
    if (this.hasOpen) await this.#task.wake();
  }

  /** Saves the results so far and decides at once, as before a stop. Never rejects. */
  async flush(): Promise<void> {
    let isLate = false;
    const deadline = Promise.withResolvers<void>();
    const timer = this.d.timers.after(FLUSH_MS, () => (isLate = true, deadline.resolve()));
    await Promise.race([this.#round(true, () => isLate), deadline.promise]);
    this.d.timers.cancel(timer);
  }

  #schedule(id: EndpointId, evidence?: Evidence): Evidence {
    const due = this.#due.get(id);
    if (due !== undefined) return due;
    evidence ??= this.#known.get(id) ?? new Evidence();
    this.#known.set(id, evidence);
    this.#due.set(id, evidence);
    this.#task.wakeAfter(REVIEW_EVERY_MS);
    return evidence;
  }

  async #round(isFinal: boolean, stopping: () => boolean): Promise<void> {
    const due = this.#due, troubled: [EndpointId, Evidence][] = [];
    this.#due = new Map();
    const quiet = [...due.keys()].filter((id) => !due.get(id)!.hasNews);
    // The pipeline reports a store that is away. These successes wait for the next round.
    const stored = await this.#withEvidence(quiet).catch(() => null);
    for (const [id, evidence] of due) {
      if (stored === null) this.#schedule(id, evidence);
      else if (this.#forced.delete(id) || evidence.hasNews || stored.has(id)) troubled.push([id, evidence]);
      else {
        evidence.take();
        for (const entry of evidence.types) entry.streak = null; // another instance has ended it
        this.#suspects.delete(id);
      }
    }
    while (troubled.length > 0 && !stopping()) {
      await Promise.all(troubled.splice(0, REVIEWS_AT_ONCE).map((one) => this.#review(...one, isFinal)));
    }
    for (const one of troubled) this.#schedule(...one);
  }

  async #withEvidence(ids: EndpointId[]): Promise<Set<unknown>> {
    if (ids.length > FEW_ENDPOINTS) {
      const limit = Math.ceil(ids.length / FEW_ENDPOINTS);
      const all = await Array.fromAsync(
        this.d.kv.list({ prefix: incidentKeys.allEvidence() }, { limit }),
        ({ key }) => key[1],
      );
      if (all.length < limit) return new Set(all);
    }
    const rows = await getAll(this.d.kv, ids.map(incidentKeys.evidence));
    return new Set(ids.filter((_, i) => rows[i]!.value !== null));
  }

  async #review(
    id: EndpointId,
    evidence: Evidence,
    isFinal: boolean,
    cancelled: readonly string[] = [],
  ): Promise<void> {
    const delta = evidence.take(), mayGrow = this.#suspects.delete(id) || isFinal;
    const known = evidence.types.map((entry) => ({ ...entry })), { deferredAt } = evidence;
    const began = this.d.now();
    const look = { known, delta, deferredAt, mayGrow, isFinal, cancelled };
    try {
      const reviewed = await change(this.d.committer, `incident ${id}`, () => review(this.d, id, look));
      if (reviewed === null) return this.#known.delete(id);
      evidence.adopt(reviewed.types);
      this.hasOpen ||= reviewed.incident !== null;
      if (reviewed.isSuspect) this.#suspects.add(id);
      // A success of the last moment may not be recorded yet.
      if (!reviewed.isDeferred && began - (deferredAt ?? began) >= SECOND_MS) evidence.deferredAt = null;
      if (reviewed.isSuspect || reviewed.isEnding || evidence.deferredAt !== null) {
        this.#schedule(id, evidence);
      }
      if (reviewed.isAnnounced) this.d.endpointChanged(id);
      if (reviewed.isFixed) this.d.fixed(id);
    } catch (error) {
      this.#schedule(id, evidence).restore(delta);
      this.d.observer.failed("incidents", error, { endpoint_id: id });
    }
  }
}
