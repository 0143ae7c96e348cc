/** Builds one commit of the recorder: the rows that each result becomes, and the checks that they need. */
import { isGivenUpUnsent } from "../../../lib/failures/attempt_errors.ts";
import { invariant, unreachable } from "../../../lib/errors.ts";
import { type EndpointId, firstAttemptId, idAt, ulidTime } from "../../../lib/ids.ts";
import { SECOND_MS } from "../../../lib/limits.ts";
import type { Unit } from "../../../lib/store/commit/committer.ts";
import type { Key } from "../../../lib/store/key.ts";
import { type Check, type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import type { EndpointRow, HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import type { Job } from "../../../lib/store/rows/jobs.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { attemptRow } from "../attempts/attempt_row.ts";
import {
  isNamedByEvent,
  isResentSince,
  isSuperseded,
  onlyReplaysInterfere,
  recordChecks,
} from "../attempts/delivery_state.ts";
import {
  isEarly,
  type Retry,
  retryAfterEarly,
  retryAt,
  withSingledOutCounted,
} from "../attempts/early_retries.ts";
import { scheduledAttemptOfItem } from "../attempts/early_budget.ts";
import { AWAY_AFTER_MS, withReturn } from "../attempts/returns.ts";
import { firstWrites } from "../attempts/first_attempts.ts";
import { indexedAttemptWrites } from "../attempts/failure_index.ts";
import { lateWrites } from "../attempts/late_writes.ts";
import type { OptInDeps } from "../endpoints/svix_events.ts";
import type { Delivery, Failed, OpenClaim, Recorded, Result } from "../model/delivery.ts";
import { type Attempted, type Cause, EndpointChanges } from "../endpoints/endpoint_changes.ts";
import { mayAlert } from "../endpoints/alert_notices.ts";
import { noticesOf } from "../endpoints/notices.ts";
import type { Exchanges } from "../attempts/responses/exchange_store.ts";
import { judge, observe, withoutStreak } from "../endpoints/health.ts";
import type { HealthCache } from "../endpoints/health_cache.ts";
import { RecordLines } from "./record_lines.ts";
import type { LinesRevision } from "../order/revision.ts";
import type { Lanes } from "../scheduling/lanes.ts";
import { checkName, type Taken } from "./record_batch.ts";
import { RecordJobs, type RecordJobsDeps } from "./record_jobs.ts";
import { RecordOutages } from "./record_outages.ts";
import { isAborted } from "../model/delivery_control.ts";
import {
  type ClockDoubt,
  retryAfterStale,
  retryIfClockInDoubt,
  retryIfLimited,
  withLimitCounted,
} from "../attempts/excused_attempts.ts";
import { isStale } from "../model/failure_kind.ts";
import { RecordLosses } from "./record_losses.ts";
import {
  type TroubleEntry,
  troubleEntryOf,
  troubleKeys,
  UNEXPLAINED,
} from "../../../lib/store/rows/troubles.ts";
import { begunWrites } from "../endpoints/resolved_incidents.ts";

export interface RecordCommitDeps extends RecordJobsDeps {
  kv: Kv;
  directory: OptInDeps["directory"];
  horizon(): number;
  clockDoubt(): ClockDoubt | null;
  hashKey: Uint8Array;
  /** When the attempt after the k-th failure of a run to the endpoint comes, ms from now; null after the last. */
  nextDelayMs(endpoint: EndpointRow, k: number, retryAfterMs?: number): number | null;
  linesRevision: LinesRevision;
  lanes: Pick<Lanes, "sawSuccess">;
  exchanges: Pick<Exchanges, "count" | "recorded">;
}

/** Clocks of instances may differ by so much. */
const SKEW_MS = 5 * SECOND_MS;

/**
 * Whether a fan-out may have called the delivery missed though a job row had it. That takes a fan-out that was done once more, or a replay
 * beside it, and an endpoint that has changed since the event.
 */
const mayBeCalledMissed = ({ item, state, target }: Delivery): boolean =>
  state !== null && item.attempt === item.first && target.row.updated_at > ulidTime(item.event) - SKEW_MS;

/** A job that continues a Fanout job keeps what that one tells the statistics, and of its events' dates. */
const continuing = (from: Job, job: Job): Job =>
  from.kind === "fanout"
    ? {
      ...job,
      ...from.repeated && { repeated: true },
      ...from.resent && { resent: true },
      ...from.rewound && { rewound: true },
    }
    : job;

export class RecordCommit {
  readonly jobs: RecordJobs;
  readonly lines: RecordLines;
  readonly outages = new RecordOutages();
  readonly losses = new RecordLosses();
  readonly closed: OpenClaim[] = [];
  readonly keptOpen: OpenClaim[] = [];
  readonly endpoints: EndpointChanges;
  readonly recorded: { result: Result; gaveUp: boolean; row: AttemptRow }[] = [];
  /** The attempts that may change their endpoints. Most commits have none, and are built without a read. */
  readonly causes: Cause[] = [];
  /** The deliveries of applications' events that were given up. */
  readonly exhausted: Attempted[] = [];
  #checks = new Map<string, Check>();
  #writes: Write[] = [];
  /** First attempts that are the state of their deliveries themselves, by endpoint. */
  #firsts = new Map<EndpointId, { named: AttemptRow[]; late: AttemptRow[] }>();
  #health = new Map<EndpointId, HealthRow>();
  #troubles = new Map<EndpointId, TroubleEntry>();
  #deliveries = new Set<string>();

  /** @param spare checks left for changes of endpoints. */
  constructor(readonly d: RecordCommitDeps, readonly healthCache: HealthCache, spare: number) {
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
      const requestIds = result.kind === "failed" && result.requestIds ? await result.requestIds : undefined;
      const cause = this.#result(result, requestIds);
      if (cause !== null) this.causes.push(cause);
    }
    this.jobs.handOver(claim, handover);
    for (const delivery of handover) this.lines.handOver(delivery);
    if (!close) return this.#keepOpen(claim);
    this.#writes.push({ op: "delete", key: claim.key });
    for (const event of claim.platform) {
      this.#writes.push({ op: "delete", key: eventKeys.platformPending(event) });
    }
    for (const job of claim.again) this.jobs.again(continuing(claim.job, job));
    for (const job of claim.putOff) this.jobs.putOff(continuing(claim.job, job));
    if (claim.refused.size > 0) {
      this.jobs.again(continuing(claim.job, { v: 1, kind: "fanout", events: [...claim.refused] }));
    }
    this.losses.addUnrouted(claim);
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
    for (const [endpoint, entry] of this.#troubles) {
      this.#writes.push(setRow(troubleKeys.entry(endpoint), entry));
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
        ...this.losses.writes(this.d.ids.ulid),
        ...endpoints.writes,
      ],
      carry: this.endpoints.events,
    };
  }

  #check(...checks: Check[]): void {
    for (const check of checks) this.#checks.set(checkName(check), check);
  }

  /** @returns what changes the endpoint, or null. */
  #result(result: Result, requestIds?: string): Cause | null {
    const { delivery } = result;
    switch (result.kind) {
      case "succeeded":
      case "failed":
      case "dead":
      case "skipped":
        return this.#attempted(result, requestIds);
      case "parked":
        this.jobs.park(this.#goingOn(delivery), result.code);
        return null;
      case "behind":
        this.lines.wait(delivery);
        this.outages.mayNeedProbe.add(delivery.target.row.id);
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
  #attempted(result: Recorded, requestIds?: string): Cause | null {
    const { delivery } = result, { item, target } = delivery, endpoint = target.row.id;
    if (isSuperseded(delivery)) { // found out after the attempt, when a check failed
      this.#dropped(delivery);
      return null;
    }
    if (result.kind === "dead" && result.error === "cancelled" && isResentSince(delivery)) return null;
    const name = `${endpoint} ${item.event}`;
    if (this.#deliveries.has(name)) return null; // D1: two jobs for one delivery ended together, and the first result stands
    this.#deliveries.add(name);
    this.#check(...recordChecks(delivery));

    invariant(scheduledAttemptOfItem(item) >= 1, "D1");
    let health = this.#health.get(endpoint) ?? this.healthCache.of(endpoint);
    const retry = result.kind === "failed" ? this.#retryOf(result, health) : null;
    const named = isNamedByEvent(result);
    const id = named ? firstAttemptId(endpoint, item.event) : idAt(this.d.ids, "delivery", result.at);
    const row = attemptRow(result, id, retry?.due ?? null);
    if (retry?.item.backoff?.excused) {
      Object.assign(row, { early: true, early_attempts: retry.item.early_attempts });
    }
    if (result.kind === "failed" || result.kind === "succeeded") {
      health = this.d.exchanges.count(result, row, health, requestIds);
    }
    // Erasure and retention find a stored response through its delivery's state row.
    const isBare = row.status === "succeeded" && row.exchange === undefined;
    if (isBare && (named || item.attempt === 1 && onlyReplaysInterfere(delivery))) {
      // Such a first attempt is the delivery's state itself: it needs no state row.
      const firsts = this.#firsts.getOrInsert(endpoint, { named: [], late: [] });
      (named ? firsts.named : firsts.late).push(row);
    } else {
      const before = delivery.state?.row ?? null;
      this.#writes.push(...indexedAttemptWrites(endpoint, before, row));
    }
    if (row.error === "endpoint_disabled" && !delivery.state?.row?.succeeded) this.#missed(delivery);
    else if (mayBeCalledMissed(delivery)) {
      this.#writes.push({ op: "delete", key: recoveryKeys.missed(endpoint, item.event) });
    }
    const gaveUp = row.status === "dead" && (result.kind === "failed" || isGivenUpUnsent(row.error));
    if (result.kind === "dead") this.losses.addEnded(result);
    this.recorded.push({ result, gaveUp, row });
    if (gaveUp && delivery.event?.kind !== "platform") this.exhausted.push({ target, attempt: row });
    if (result.kind === "skipped") return null;
    if (gaveUp || row.error === "endpoint_disabled") this.lines.failed(delivery);
    const next = retry && result.kind === "failed" && withReturn(retry, result, this.d.now());
    if (next) this.jobs.postpone(endpoint, this.lines.goOn(delivery, next.item), next.due);
    if (result.kind !== "dead") {
      const before = health;
      this.#health.set(endpoint, health = observe(before, result));
      if (result.kind === "failed") this.#troubles.set(endpoint, troubleEntryOf(health, row));
      if (before.failing_since !== null || result.kind === "failed") {
        this.outages.add(endpoint, before, health);
        this.#writes.push(...begunWrites(target.row, before, health, row));
      }
      if (result.partial && result.kind === "succeeded" && !result.disables) return null;
      if (result.partial) health = withoutStreak(health); // it neither reports nor disables the endpoint
    } else if (!gaveUp) return null;
    else if (health.consecutive_failures === 0) this.#troubles.set(endpoint, troubleEntryOf(health, row));
    const now = this.d.now(),
      reason = result.kind === "dead" ? null : judge(health, result, this.#disablesAt(result));
    if (reason !== null && result.kind !== "failed") this.#troubles.set(endpoint, UNEXPLAINED);
    const changes = reason !== null || noticesOf(target.row, health, row, now).length > 0 ||
      mayAlert(target.row, { attempt: row, health }, now);
    return changes ? { target, attempt: row, health, reason } : null;
  }

  /** Null: it was the last attempt. */
  #retryOf(failed: Failed, { last_success_at, failing_since }: HealthRow): Retry | null {
    const result = withSingledOutCounted(failed, last_success_at);
    const { delivery: { item, target }, at, retryAfterMs } = result, now = this.d.now();
    if (last_success_at !== null) this.d.lanes.sawSuccess(target.row.id, now - last_success_at);
    if (now - (failing_since ?? now) > AWAY_AFTER_MS) delete failed.returns;
    if (isAborted(result)) return null;
    if (isEarly(item, at)) return retryAfterEarly(result, now);
    if (isStale(result)) return retryAfterStale(result, now);
    const scheduled = scheduledAttemptOfItem(item),
      delay = this.d.nextDelayMs(target.row, scheduled, retryAfterMs);
    const doubt = this.d.clockDoubt(),
      excused = doubt && retryIfClockInDoubt(result, doubt, delay === null, now);
    if (excused) return excused;
    const counted = withLimitCounted(result, last_success_at, now);
    if (delay !== null) return retryAt(counted, now + delay, now);
    return scheduled > 1 ? retryIfLimited(counted, now) : null; // an empty schedule asks for no retry at all
  }

  /** The time by which a streak of failures is judged. No streak is long enough while the clock is in doubt (K1). */
  #disablesAt({ kind }: Recorded): number {
    return kind === "failed" && this.d.clockDoubt() === null ? this.d.horizon() : 0;
  }

  #missed({ target, item }: Delivery): void {
    this.#writes.push(setRow(recoveryKeys.missed(target.row.id, item.event), true));
  }
}
