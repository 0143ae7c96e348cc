/**
 * One step of a recovery: count the results of the events that it has queued, and queue the next ones. They go out behind
 * new events, at the endpoint's pace. Only a window of them is queued, and the rest stay where they are.
 *
 * Each commit checks the recovery's row and the deliveries' states. So of two instances that do the same step one fails, and
 * two recoveries queue no event twice.
 *
 * At an ordered endpoint new events wait behind past ones of their owner (Q1). So there a recovery holds the lines and queues
 * everything. After that it only counts.
 */
import { ApiError } from "../../../../lib/errors.ts";
import type { StopReason } from "../../../../lib/failures/stop_reasons.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import type { PipelineSettings } from "../../../../lib/settings/pipeline.ts";
import type { Unit } from "../../../../lib/store/commit/committer.ts";
import { storeFault } from "../../../../lib/store/faults/store_fault.ts";
import { type Check, type KvEntryMaybe, setRow } from "../../../../lib/store/kv.ts";
import { catchUpKeys, type CatchUpRow } from "../../../../lib/store/rows/catch_up.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { MAX_ITEMS_PER_JOB } from "../../../../lib/store/rows/jobs.ts";
import { recoveryKeys, type RecoveryRow } from "../../../../lib/store/rows/recoveries.ts";
import { heldBy, type Target } from "../../model/target.ts";
import { setHold, withHold } from "../../order/holds.ts";
import type { Pump } from "../../scheduling/pump/pump.ts";
import { FAILURES_TO_STOP, FIRST_WINDOW, KEPT_MS } from "../limits.ts";
import { inWholeJobs, newRuns, type QueueDeps, takeCommit } from "../queue/new_runs.ts";
import { failoverCheck, withSharedCheck } from "../queue/shared_check.ts";
import { isSendable, type SearchDeps } from "../select/search.ts";
import { nextRuns } from "./next_runs.ts";
import { endOf, readResults, recoveryWrites, withResults } from "./row.ts";
import { FIRST_LOOK_MS, windowOf } from "./window.ts";

export type StepDeps =
  & QueueDeps
  & SearchDeps
  & Pick<PipelineSettings, "recordLingerMs">
  & { flow: { pump: Pick<Pump, "queued"> } };

/**
 * `moved`: go on. `conflict`: a delivery or a line has changed, so repeat the step. `waits`: look again later. A number: the
 * window is full, so look again in so many ms. `over`: nothing is left to do, or another instance does it.
 */
export type Outcome = "moved" | "conflict" | "waits" | number | "over";

/** The events of an ordered endpoint that are watched at once. Some of them may wait for long. */
const MAX_WATCHED = 150;
/** Beside the deliveries, a commit checks the recovery, the catch-up, the `replays` row and the newest state. */
const OWN_CHECKS = 4;
const NOTHING: Unit = { checks: [], writes: [] };

/** @param afterConflict each delivery is checked by itself, so that other resends of the endpoint cannot starve this one */
export async function step(
  { endpoint, id }: Pick<RecoveryRow, "endpoint" | "id">,
  afterConflict: boolean,
  d: StepDeps,
): Promise<Outcome> {
  // `replays` is read before the states that its check stands for.
  const [[{ value: row, versionstamp }, replays, catchUp]] = await Promise.all([
    d.kv.getMany([
      recoveryKeys.recovery(endpoint, id),
      recoveryKeys.replays(endpoint),
      catchUpKeys.run(endpoint),
    ]),
    d.directory.refresh(),
  ]);
  if (row === null || !hasWork(row)) return "over";
  const next = new Step(row, versionstamp!, { afterConflict, replays, catchUp }, d);
  return await (row.state === "running" ? next.run(await d.directory.endpoint(endpoint)) : next.countRest());
}

/** After a pause, a stop or a cancellation the queued events are still sent, and their results are counted. */
const hasWork = ({ state, open }: RecoveryRow): boolean => state === "running" || open.length > 0;

interface Context {
  afterConflict: boolean;
  replays: Check;
  catchUp: KvEntryMaybe<CatchUpRow>;
}

class Step {
  /** @param row as it is stored, which each commit of the step brings up to date */
  constructor(
    private row: RecoveryRow,
    private versionstamp: string,
    readonly context: Context,
    readonly d: StepDeps,
  ) {}

  get #isAllQueued(): boolean {
    return this.row.from >= endOf(this.row);
  }

  async run(target: Target | null): Promise<Outcome> {
    const { row, d } = this, isDeleted = target === null || target.row.deleted_at !== null;
    const isOff = isDeleted || !target.row.enabled;
    if (target?.row.holds?.[row.id] !== undefined && (this.#isAllQueued || isOff)) {
      await setHold(row.endpoint, row.id, 0, d);
      d.poke();
    }
    if (isOff) return await this.#commit(stopped(row, isDeleted ? "deleted" : "disabled"));
    if (row.pages === undefined) return await this.#refill(target);
    return await (this.#isAllQueued ? this.#watchPages() : this.#queueInOrder(target));
  }

  async countRest(): Promise<Outcome> {
    const current = await withResults(this.row, this.d.kv);
    if (current.open.length === this.row.open.length) return "waits";
    return await this.#commit(current) === "over" ? "over" : SECOND_MS;
  }

  /** Fills the window again, once half of it is free. */
  async #refill(target: Target): Promise<Outcome> {
    const { row, d } = this, results = await readResults(row, d.kv), { current } = results;
    const window = windowOf(row, results, target, d.now());
    if (current.failures >= FAILURES_TO_STOP && await isFailing(target, d)) {
      return await this.#commit(stopped(current, "failing"));
    }
    if (current.open.length > (this.#isAllQueued ? 0 : window.size / 2)) {
      const hasNews = current.open.length < row.open.length && d.now() - row.updated_at >= SECOND_MS;
      if (hasNews) await this.#commit(current);
      return "waits";
    }
    if (this.#isAllQueued) return await this.#commit(done(current));
    if (heldBy(target) !== null) return "waits";
    const guards: Check[] = [];
    if (row.resend && row.what.includes("failing")) {
      // The recovery's first success may begin a catch-up, which sends the same retries.
      const { key, value, versionstamp } = this.context.catchUp;
      if (value?.state === "running" && value.not_before <= d.now()) return "waits";
      guards.push({ key, versionstamp });
    }
    const outcome = await this.#queue(
      target,
      current,
      inWholeJobs(window.size - current.open.length),
      guards,
    );
    const isFull = this.row.open.length > (this.#isAllQueued ? 0 : window.size / 2);
    // Results that linger cannot be seen yet.
    return outcome === "moved" && isFull
      ? Math.max(window.lookInMs, FIRST_LOOK_MS + d.recordLingerMs)
      : outcome;
  }

  async #queueInOrder(target: Target): Promise<Outcome> {
    const { row, d } = this;
    if (target.row.holds?.[row.id] === undefined) {
      const hold = await withHold(NOTHING, row.endpoint, row.id, d.now() + KEPT_MS, d);
      return await this.#commit(row, hold).finally(d.directory.invalidate);
    }
    try {
      const queue = (): Promise<Outcome> => this.#queue(target, row, FIRST_WINDOW, []);
      return await (this.context.afterConflict ? d.betweenRecords(queue) : queue());
    } catch (error) {
      // A fault of ours that may never pass must not hold up a whole endpoint. The next step holds the lines again.
      if (storeFault(error) === null && !(error instanceof ApiError)) {
        await setHold(row.endpoint, row.id, 0, d);
      }
      throw error;
    }
  }

  /** Counts the results at an ordered endpoint, a few pages of events at a time. */
  async #watchPages(): Promise<Outcome> {
    const { row, d } = this, { written, read } = row.pages!;
    if (read < written && row.open.length < MAX_WATCHED) {
      const { key, value } = await d.kv.get(recoveryKeys.recoveryPage(row.endpoint, row.id, read));
      const after = { ...row, open: [...row.open, ...value ?? []], pages: { written, read: read + 1 } };
      return await this.#commit(after, { checks: [], writes: [{ op: "delete", key }] });
    }
    const current = await withResults(row, d.kv);
    if (current.open.length === 0 && read === written) return await this.#commit(done(current));
    return current.open.length < row.open.length ? await this.#commit(current) : "waits";
  }

  /** Queues up to `room` events, in as many commits as they need. Each commit moves the recovery's position. */
  async #queue(target: Target, row: RecoveryRow, room: number, guards: Check[]): Promise<Outcome> {
    const { d } = this, { endpoint, id } = row, { afterConflict, replays } = this.context;
    const next = await nextRuns(target, row, room, d), { gone } = next;
    const runs = afterConflict ? next.runs : next.runs.map((run) => withSharedCheck(target, run, d.now()));
    const jobRows = Math.ceil(runs.length / MAX_ITEMS_PER_JOB);
    let outcome: Outcome, replaysVersion = replays.versionstamp;
    do {
      const batch = takeCommit(target, runs, d.checksPerCommit - OWN_CHECKS);
      const from = runs[0]?.key ?? next.from, unit = await newRuns(target, batch, d);
      const lost = gone.splice(0, gone.findLastIndex(({ key }) => key < from) + 1);
      for (const { key, event } of lost) {
        if (event === undefined) unit.writes.push({ op: "delete", key: recoveryKeys.missed(endpoint, key) });
      }
      unit.checks.push(...guards, ...failoverCheck(endpoint, batch));
      if (!afterConflict) unit.checks.push({ key: replays.key, versionstamp: replaysVersion });
      const opened = batch.filter(isSendable).map(({ key }) => key);
      row = { ...row, from, queued: row.queued + opened.length, gone: row.gone + lost.length };
      row.count = Math.max(row.count, row.queued + row.gone);
      if (row.pages === undefined) row.open = [...row.open, ...opened];
      else {
        const page = recoveryKeys.recoveryPage(endpoint, id, row.pages.written);
        unit.writes.push(setRow(page, opened, { expireIn: KEPT_MS }));
        row.pages = { ...row.pages, written: row.pages.written + 1 };
      }
      outcome = await this.#commit(row, unit);
      replaysVersion = this.versionstamp;
    } while (outcome === "moved" && runs.length > 0);
    if (jobRows > 0) d.flow.pump.queued(endpoint, jobRows);
    return outcome;
  }

  async #commit(after: RecoveryRow, { checks, writes }: Unit = NOTHING): Promise<Outcome> {
    const { d } = this, key = recoveryKeys.recovery(after.endpoint, after.id);
    const row = { ...after, updated_at: d.now() };
    const settled = await d.committer.commit({
      checks: [{ key, versionstamp: this.versionstamp }, ...checks],
      writes: [...writes, ...recoveryWrites(row)],
    });
    // If the recovery itself has changed, somebody else goes on with it.
    if (!settled.ok) return (await d.kv.get(key)).versionstamp === this.versionstamp ? "conflict" : "over";
    this.row = row;
    this.versionstamp = settled.versionstamp;
    return hasWork(row) ? "moved" : "over";
  }
}

/** Requests that were in flight when the receiver asked for a pause have failed together. Its health counts them once. */
async function isFailing({ row }: Target, d: StepDeps): Promise<boolean> {
  if (row.throttle === undefined) return true;
  const health = await d.kv.get(endpointKeys.health(row.id));
  return (health.value?.consecutive_failures ?? 0) >= FAILURES_TO_STOP;
}

const stopped = (row: RecoveryRow, stopped_by: StopReason): RecoveryRow => ({
  ...row,
  state: "stopped",
  stopped_by,
});

/** What others have delivered meanwhile was none of its events. */
const done = (row: RecoveryRow): RecoveryRow => ({ ...row, state: "done", count: row.queued + row.gone });
