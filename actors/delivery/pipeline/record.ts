/**
 * Stage 3, record: the results since the last commit → ONE commit { attempt rows + states + endpoint health + job rows done + Deliver jobs
 * for what goes on, or dead }.
 *
 * One commit is under way at a time. The next one holds whatever ended meanwhile. While the store is full or held by another process,
 * results are kept and tried again for as long as their claims last, so that nothing is sent twice for it (D4).
 * Keeps J1, J2 (a job row leaves only with its results) and D1 (only the holder of the claim records; the commit checks it).
 */
import type { DisabledReason } from "../../../lib/disabled_reasons.ts";
import { invariant, unreachable } from "../../../lib/errors.ts";
import { type EndpointId, firstAttemptId, idAt, ulidTime } from "../../../lib/ids.ts";
import { HANDOVER_AFTER_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import { type Committer, CommitTooLargeError, type Unit } from "../../../lib/store/committer.ts";
import type { Key } from "../../../lib/store/key.ts";
import { type Check, type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import type { EndpointRow, HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import type { Job } from "../../../lib/store/rows/jobs.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import type { Claim } from "../../../lib/store/jobs.ts";
import { nothingWritten } from "../../../lib/store/store_fault.ts";
import type { MemoryDeps } from "../../../lib/memory.ts";
import { attemptRow } from "../attempts/attempt_row.ts";
import { attemptWrite, stateWrite } from "../attempts/attempt_store.ts";
import {
  isNamedByEvent,
  isSuperseded,
  NO_STATE,
  onlyReplaysInterfere,
  recordChecks,
} from "../attempts/delivery_state.ts";
import {
  isEarly,
  type Retry,
  retryAfterEarly,
  retryAt,
  scheduledAttemptOfItem,
} from "../attempts/early_retries.ts";
import { firstWrites } from "../attempts/first_attempts.ts";
import { lateWrites } from "../attempts/late_writes.ts";
import type { ScheduleOf } from "../attempts/retry_schedule.ts";
import type { Delivery, OpenClaim, Recorded, Result } from "../model/delivery.ts";
import { type Cause, EndpointChanges } from "../endpoints/endpoint_changes.ts";
import { mayAlert } from "../endpoints/alert_notices.ts";
import { noticesOf } from "../endpoints/notices.ts";
import type { Exchanges } from "../attempts/exchange_store.ts";
import { judge, observe } from "../endpoints/health.ts";
import { HealthCache } from "../endpoints/health_cache.ts";
import type { Lanes } from "../scheduling/lanes.ts";
import type { Gate } from "../order/gate.ts";
import { RecordLines } from "./record_lines.ts";
import type { LinesRevision } from "../order/revision.ts";
import { type LogContext, logContextOf } from "../model/log_context.ts";
import { checkName, MAX_RESULTS, RecordBatch, type Taken } from "./record_batch.ts";
import { RecordJobs, type RecordJobsDeps } from "./record_jobs.ts";
import { type OutageListener, RecordOutages } from "./record_outages.ts";

export interface RecorderDeps extends RecordJobsDeps, MemoryDeps {
  kv: Kv;
  committer: Committer;
  timers: Timers;
  hashKey: Uint8Array;
  checksPerCommit: number;
  scheduleOf: ScheduleOf;
  /** When the attempt after the k-th failure of a run to the endpoint comes, ms from now; null after the last. */
  nextDelayMs(endpoint: EndpointRow, k: number, retryAfterMs?: number): number | null;
  lanes: Lanes;
  gate: Gate;
  outages: OutageListener;
  linesRevision: LinesRevision;
  exchanges: Pick<Exchanges, "count" | "keep">;
  /** A row for later was written. */
  noteDue(due: number): void;
  /** Deliveries of the endpoint that found no room are in the store. */
  stored(endpoint: EndpointId): void;
  /** A job of this isolate's was written claimed: it is held from now on. */
  adopt(claim: OpenClaim): void;
  /** The same for one whose deliveries are still to be made. */
  open(claim: Claim): void;
  /** A claim left this isolate: closed, lost or given up. */
  released(claim: OpenClaim): void;
  /** The recorder is no longer congested. */
  relieved(): void;
  /** A commit changed rows of endpoints. */
  endpointsChanged(): void;
  /** An endpoint was disabled. */
  disabled(endpoint: EndpointId, reason: DisabledReason): void;
  /** Called for each recorded result, after its commit. @param gaveUp the last attempt of a run failed, or the filter did. */
  recorded(result: Result, gaveUp: boolean): void;
  failed(what: string, error: unknown, about?: LogContext): void;
}

/** Pause after the store took nothing. */
const REFUSED_MS = SECOND_MS;
const MAX_TRIES = 10;
/**
 * A batch gets fewer lines only from this try on. Its first try has the lines as they were before its results were queued, so
 * the longer the queue, the surer that try fails. Smaller commits would then make the queue longer still (congestion collapse).
 */
const SHRINK_FROM_TRY = 4;
/** The recorder is congested once this try of a batch has failed. */
const CONGESTED_FROM_TRY = 3;

/** Every try failed a check, so nothing was written. */
class RecordConflictError extends Error {
  override name = "RecordConflictError";
}

export class Recorder {
  /**
   * Its commits keep losing to those of faster instances. Until its queue is recorded, this instance leaves new jobs to
   * them (backpressure). Otherwise the queue grows until its leases run out, and ordered owners wait in it.
   */
  congested = false;
  /** Claims with something to write. */
  #dirty = new Set<OpenClaim>();
  /** Claims that are recorded one a commit, because a commit they were part of could not be built. */
  #alone = new Set<OpenClaim>();
  #running: Promise<void> | null = null;
  #health: HealthCache;
  #endPause: (() => void) | null = null;
  #stopping = false;
  /** Lines in one commit. Fewer while others change the same ones: the fewer, the likelier all are as they were read. */
  #maxLines = Infinity;
  /** Results in one commit. Halved when they were too large for it, as when many endpoints are disabled at once. */
  #maxResults = MAX_RESULTS;
  #between: (() => Promise<void>)[] = [];

  constructor(readonly d: RecorderDeps) {
    this.#health = new HealthCache(d.kv, d);
  }

  /** An attempt ended. Its claim is recorded in the next commit. */
  add(result: Result): void {
    const { claim } = result.delivery;
    if (!claim.open.delete(result.delivery)) return; // the claim was lost meanwhile: somebody else answers for it
    claim.results.push(result);
    this.touch(claim);
  }

  /** Something about the claim has to be written: results, its close, or the handover of what is open. */
  touch(claim: OpenClaim): void {
    this.#dirty.add(claim);
    this.#running ??= this.#run();
  }

  /** Runs the work while no record is under way. It must not wait for one. */
  between<T>(work: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#between.push(() => work().then(resolve, reject));
      this.#running ??= this.#run();
    });
  }

  /** Records what has a result, and waits no more for a store that takes nothing. */
  async stop(): Promise<void> {
    this.#stopping = true;
    this.#endPause?.();
    while (this.#running !== null) await this.#running;
  }

  async #run(): Promise<void> {
    await undefined; // whatever ends in this tick shares the commit
    while (this.#dirty.size + this.#between.length > 0) {
      if (this.#between.length > 0) await this.#between.shift()!();
      await this.#flush();
    }
    this.#running = null;
    this.#relieve();
  }

  #relieve(): void {
    if (!this.congested) return;
    this.congested = false;
    this.d.relieved();
  }

  async #flush(): Promise<void> {
    const batch = this.#gather(), isWholeQueue = this.#dirty.size === 0;
    let record: RecordCommit | null = null, asked = false; // `asked`: the store was asked to commit
    try {
      for (let tries = 1; !batch.empty; tries++) {
        asked = false;
        await this.#health.load(batch.endpoints);
        record = new RecordCommit(this.d, this.#health, batch.spare);
        for (const taken of batch.taken) await record.add(taken);
        if (!record.lines.isEmpty) await record.lines.end();
        const unit = record.unit();
        asked = true;
        const settled = await this.d.committer.commit(unit);
        if (settled.ok) {
          if (isWholeQueue) this.#relieve();
          return this.#committed(record, settled.versionstamp);
        }
        if (tries >= CONGESTED_FROM_TRY) this.congested = true;
        // A check failed: find out which claims are lost and which states were read too early, and build once more.
        record.jobs.undo();
        this.#health.forget(batch.endpoints);
        for (const claim of await batch.reread(this.d.kv)) this.#lose(claim);
        const [changed] = await Promise.all([
          this.d.gate.reread([...batch.lines]),
          this.#health.load(batch.endpoints),
        ]);
        const outrun = changed && tries >= SHRINK_FROM_TRY;
        if (outrun) this.#maxLines = Math.ceil(batch.lines.size / 2);
        if (tries === MAX_TRIES) throw new RecordConflictError("others keep changing the same rows");
        const uncovered = batch.lines.size > 0 && this.d.linesRevision.forget();
        if (outrun || uncovered || batch.overfull) {
          return batch.restore().forEach((claim) => this.#dirty.add(claim));
        }
      }
    } catch (error) {
      record?.jobs.undo();
      this.#health.forget(batch.endpoints);
      if (error instanceof CommitTooLargeError && batch.size > 1) {
        this.#maxResults = Math.floor(batch.size / 2);
        return batch.restore().forEach((claim) => this.#dirty.add(claim));
      }
      this.d.failed("record", error, batch.claims.length === 1 ? logContextOf(batch.claims[0]!.job) : {});
      const mayRepeat = nothingWritten(error) || error instanceof RecordConflictError;
      if (mayRepeat && !this.#stopping) return await this.#keep(batch);
      if (batch.claims.length > 1 && (!asked || error instanceof CommitTooLargeError)) {
        // Nothing was written, and one of them is why: apart, its neighbours pass.
        for (const claim of batch.restore()) {
          this.#alone.add(claim);
          this.#dirty.add(claim);
        }
        return;
      }
      // Whether it was committed is unknown: the rows, or the claims that run out, tell whoever looks next.
      for (const claim of batch.claims) this.#lose(claim);
    }
  }

  #gather(): RecordBatch {
    const batch = new RecordBatch(
      this.d.now,
      this.d.checksPerCommit,
      this.#maxLines,
      this.d.linesRevision,
      this.d.scheduleOf,
      this.#maxResults,
    );
    for (const claim of this.#dirty) {
      const alone = this.#alone.has(claim);
      if (batch.full || (alone && !batch.empty)) break;
      const overdue = this.#overdue(claim);
      if (overdue) this.d.gate.waitNoMore(claim);
      const left = batch.take(claim, overdue ? this.d.lanes : null);
      if (left && batch.taken.at(-1)?.claim !== claim) break; // it finds room in the next one, as the first
      this.#dirty.delete(claim);
      if (left) this.#dirty.add(claim);
      if (alone) break;
    }
    return batch;
  }

  /** Fanout jobs whose attempts are open for 2 s give them to jobs of their own. */
  #overdue(claim: OpenClaim): boolean {
    return claim.job.kind === "fanout" && !claim.opening && claim.open.size > 0 &&
      this.d.now() - claim.takenAt >= HANDOVER_AFTER_MS;
  }

  /** Forgets a claim that is gone. What is still under way for it is not recorded. */
  #lose(claim: OpenClaim): void {
    this.#dirty.delete(claim);
    this.#alone.delete(claim);
    claim.open.clear();
    claim.results = [];
    this.d.gate.lost(claim);
    this.d.released(claim);
  }

  /** The store takes nothing now: gives every result back to its claim, but for claims that run out. Somebody else answers for those. */
  async #keep(batch: RecordBatch): Promise<void> {
    for (const claim of batch.restore()) {
      if (claim.until <= this.d.now() + REFUSED_MS) this.#lose(claim);
      else this.#dirty.add(claim);
    }
    await new Promise<void>((resolve) => {
      const timer = this.d.timers.after(REFUSED_MS, resolve);
      this.#endPause = () => (this.d.timers.cancel(timer), resolve());
    });
  }

  #committed(record: RecordCommit, versionstamp: string): void {
    this.#health.keep(versionstamp);
    for (const claim of record.keptOpen) claim.versionstamp = versionstamp;
    for (const due of record.jobs.dues) this.d.noteDue(due);
    for (const endpoint of record.jobs.early) this.d.stored(endpoint);
    for (const { from, to } of record.jobs.moved) {
      to.versionstamp = versionstamp;
      this.d.adopt(to);
      for (const delivery of to.open) {
        delivery.claim = to;
        delivery.state ??= NO_STATE; // from here on somebody else may try it, too (D1)
        if (from.open.delete(delivery)) continue;
        to.open.delete(delivery); // it ended during the commit
        const index = from.results.findIndex((result) => result.delivery === delivery);
        to.results.push(...from.results.splice(index, 1));
        this.touch(to);
      }
    }
    for (const claim of record.closed) {
      this.#dirty.delete(claim);
      this.#alone.delete(claim);
      this.d.released(claim);
    }
    if (record.endpoints.hasChanges) this.d.endpointsChanged();
    record.lines.committed(versionstamp);
    record.outages.committed(this.d.outages);
    this.#maxLines = Math.ceil(this.#maxLines * 1.5);
    this.#maxResults = Math.min(MAX_RESULTS, Math.ceil(this.#maxResults * 1.1));
    for (const claim of record.jobs.begun) this.d.open({ ...claim, versionstamp });
    this.d.gate.recorded(record.lines.done);
    for (const { endpoint, reason } of record.endpoints.disabled) this.d.disabled(endpoint, reason);
    for (const { result, gaveUp, row: { exchange } } of record.recorded) {
      this.d.recorded(result, gaveUp);
      if (exchange?.id === undefined || result.kind !== "failed") continue;
      const { target, event } = result.delivery;
      void this.d.exchanges.keep(target.row.id, exchange.id, event!, result.exchange!);
    }
  }
}

/** Clocks of instances may differ by so much. */
const SKEW_MS = 5 * SECOND_MS;

/**
 * Whether a fan-out may have called the delivery missed though a job row had it. That takes a fan-out that was done once more, or a replay
 * beside it, and an endpoint that has changed since the event.
 */
const mayBeCalledMissed = ({ item, state, target }: Delivery): boolean =>
  state !== null && item.attempt === item.first && target.row.updated_at > ulidTime(item.event) - SKEW_MS;

/** One record commit under construction: what each result becomes. */
class RecordCommit {
  readonly jobs: RecordJobs;
  readonly lines: RecordLines;
  readonly outages = new RecordOutages();
  readonly closed: OpenClaim[] = [];
  readonly keptOpen: OpenClaim[] = [];
  readonly endpoints: EndpointChanges;
  readonly recorded: { result: Result; gaveUp: boolean; row: AttemptRow }[] = [];
  #checks = new Map<string, Check>();
  #writes: Write[] = [];
  /** First attempts that are the state of their deliveries themselves, by endpoint. */
  #firsts = new Map<EndpointId, { named: AttemptRow[]; late: AttemptRow[] }>();
  #health = new Map<EndpointId, HealthRow>();
  #deliveries = new Set<string>();

  /** @param spare checks left for changes of endpoints. */
  constructor(readonly d: RecorderDeps, readonly healthCache: HealthCache, spare: number) {
    this.jobs = new RecordJobs(d);
    this.lines = new RecordLines(d.kv, this.jobs, d.linesRevision);
    this.endpoints = new EndpointChanges(d, spare);
  }

  async add({ claim, results, handover, close }: Taken): Promise<void> {
    this.#check({ key: claim.key, versionstamp: claim.versionstamp });
    for (const result of results) {
      const counts = result.delivery.line === undefined || this.lines.take(result.delivery);
      if (counts !== true && !await counts) {
        this.#unmark(result.delivery);
        continue;
      }
      // Most results change no endpoint, and wait for nothing: what is built at once shares the next commit.
      const cause = this.#result(result);
      if (cause !== null) await this.endpoints.add(cause);
    }
    this.jobs.handOver(claim, handover);
    for (const delivery of handover) this.lines.handOver(delivery);
    if (!close) return this.#keepOpen(claim);
    this.#writes.push({ op: "delete", key: claim.key });
    for (const event of claim.platform) {
      this.#writes.push({ op: "delete", key: eventKeys.platformPending(event) });
    }
    for (const job of claim.again) this.jobs.again(job);
    for (const job of claim.putOff) this.jobs.putOff(job);
    if (claim.refused.size > 0) this.jobs.again({ v: 1, kind: "fanout", events: [...claim.refused] });
    this.closed.push(claim);
  }

  /**
   * Gives the job row a new version, which the claim's next commit checks. If a failover loses this commit, that check
   * fails, and the row stays to cover the results and retries that were lost with it (J1).
   */
  #keepOpen(claim: OpenClaim): void {
    if (!this.d.kv.onFailover) return;
    this.#writes.push(setRow(claim.key as Key<Job>, claim.job));
    this.keptOpen.push(claim);
  }

  unit(): Unit {
    this.jobs.end();
    for (const [endpoint, { named, late }] of this.#firsts) {
      if (named.length > 0) this.#writes.push(...firstWrites(endpoint, named));
      if (late.length > 0) this.#writes.push(...lateWrites(endpoint, late));
    }
    const health = this.healthCache.write(this.#health), endpoints = this.endpoints.end();
    return {
      checks: [...this.#checks.values(), ...this.lines.checks, ...health.checks, ...endpoints.checks],
      writes: [
        ...this.#writes,
        ...this.jobs.writes,
        ...this.lines.writes,
        ...health.writes,
        ...this.outages.writes,
        ...endpoints.writes,
      ],
      carry: this.endpoints.events,
    };
  }

  #check(...checks: Check[]): void {
    for (const check of checks) this.#checks.set(checkName(check), check);
  }

  /** @returns what changes the endpoint, or null. */
  #result(result: Result): Cause | null {
    const { delivery } = result;
    switch (result.kind) {
      case "succeeded":
      case "failed":
      case "dead":
      case "skipped":
        return this.#attempted(result);
      case "parked":
        this.jobs.park(this.#goingOn(delivery), result.code);
        return null;
      case "behind":
        this.lines.wait(delivery);
        return null;
      case "missed":
        this.lines.failed(delivery);
        this.#check(...recordChecks(delivery));
        if ((delivery.state?.row ?? null) === null) this.#missed(delivery); // else a replay has opened it, and answers for it
        return null;
      case "later":
        this.jobs.postpone(delivery.target.row.id, this.lines.goOn(delivery), result.due, result.early);
        return null;
      case "threw":
        this.jobs.threw(this.#goingOn(delivery));
        return null;
      case "nothing":
        this.#dropped(delivery);
        return null;
      default:
        unreachable(result);
    }
  }

  #goingOn(delivery: Delivery): Delivery {
    return { ...delivery, item: this.lines.goOn(delivery) };
  }

  /** What is left of a run goes when a replay has begun a newer one. */
  #dropped(delivery: Delivery): void {
    if (delivery.item.first < (delivery.state?.row?.first ?? 0)) this.#unmark(delivery);
  }

  #unmark({ item, target }: Delivery): void {
    this.#writes.push({ op: "delete", key: recoveryKeys.superseded(target.row.id, item.event, item.first) });
  }

  /** The attempt's row, the delivery's new state, the next attempt's job, and what it says of the endpoint's health. */
  #attempted(result: Recorded): Cause | null {
    const { delivery } = result, { item, target } = delivery, endpoint = target.row.id;
    if (isSuperseded(delivery)) { // found out after the attempt, when a check failed
      this.#dropped(delivery);
      return null;
    }
    const name = `${endpoint} ${item.event}`;
    if (this.#deliveries.has(name)) return null; // D1: two jobs for one delivery ended together, and the first result stands
    this.#deliveries.add(name);
    this.#check(...recordChecks(delivery));

    invariant(scheduledAttemptOfItem(item) >= 1, "D1");
    const retry = result.kind === "failed" ? this.#retryOf(result) : null;
    const named = isNamedByEvent(result);
    const id = named ? firstAttemptId(endpoint, item.event) : idAt(this.d.ids, "delivery", result.at);
    const row = attemptRow(result, id, retry?.due ?? null);
    let health = this.#health.get(endpoint) ?? this.healthCache.of(endpoint);
    if (result.kind === "failed" && result.exchange !== undefined) {
      health = this.d.exchanges.count(endpoint, row, result.exchange, health, result.requestIds);
    }
    if (row.status === "succeeded" && (named || item.attempt === 1 && onlyReplaysInterfere(delivery))) {
      // Such a first attempt is the delivery's state itself: it needs no state row.
      let firsts = this.#firsts.get(endpoint);
      if (firsts === undefined) this.#firsts.set(endpoint, firsts = { named: [], late: [] });
      (named ? firsts.named : firsts.late).push(row);
    } else {
      const before = delivery.state?.row ?? null;
      this.#writes.push(attemptWrite(endpoint, row), stateWrite(endpoint, item.event, before, row));
    }
    if (row.error === "endpoint_disabled" && !delivery.state?.row?.succeeded) this.#missed(delivery);
    else if (mayBeCalledMissed(delivery)) {
      this.#writes.push({ op: "delete", key: recoveryKeys.missed(endpoint, item.event) });
    }
    const gaveUp = row.status === "dead" && (result.kind === "failed" || row.error === "filter_too_costly");
    this.recorded.push({ result, gaveUp, row });
    if (result.kind === "skipped") return null;
    if (gaveUp || row.error === "endpoint_disabled") this.lines.failed(delivery);
    if (retry !== null) this.jobs.postpone(endpoint, this.lines.goOn(delivery, retry.item), retry.due);
    if (result.kind !== "dead") {
      const before = health;
      this.#health.set(endpoint, health = observe(before, result));
      if (before.failing_since !== null || result.kind === "failed") {
        this.outages.add(endpoint, before, health);
      }
    } else if (!gaveUp) return null;
    const now = this.d.now(), reason = result.kind === "dead" ? null : judge(health, result, now);
    const changes = reason !== null || noticesOf(target.row, health, row, now).length > 0 ||
      mayAlert(target.row, { attempt: row, health }, now);
    return changes ? { target, attempt: row, health, reason } : null;
  }

  /** Null: it was the last attempt. */
  #retryOf(result: Result & { kind: "failed" }): Retry | null {
    const { delivery: { item, target }, at, retryAfterMs } = result, now = this.d.now();
    if (isEarly(item, at)) return retryAfterEarly(result, now);
    const delay = this.d.nextDelayMs(target.row, scheduledAttemptOfItem(item), retryAfterMs);
    return delay === null ? null : retryAt(result, now + delay, now);
  }

  #missed({ target, item }: Delivery): void {
    this.#writes.push(setRow(recoveryKeys.missed(target.row.id, item.event), true));
  }
}
