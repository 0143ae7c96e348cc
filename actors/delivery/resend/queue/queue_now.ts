/** Queues a few events within their request. A recovery paces all others. */
import { ApiError } from "../../../../lib/errors.ts";
import { SECOND_MS, VISIBILITY_MS } from "../../../../lib/limits.ts";
import { dueOf } from "../../../../lib/store/jobs/jobs.ts";
import { queuedJobs } from "../../../../lib/store/jobs/pending_jobs.ts";
import type { Write } from "../../../../lib/store/kv.ts";
import { orderOf } from "../../../../lib/store/orders.ts";
import { MAX_STATE_CHECKS } from "../../attempts/delivery_state.ts";
import { throttledUntil } from "../../endpoints/throttle.ts";
import type { Target } from "../../model/target.ts";
import { setHold } from "../../order/holds.ts";
import { deadLetteredEvents } from "../redrive/dead_letters.ts";
import {
  findAll,
  isQueued,
  isRetryDue,
  isSendable,
  type SearchDeps,
  type Sendable,
} from "../select/search.ts";
import { SELECTORS } from "../select/selection.ts";
import { makeUrgent, makeUrgentInLine } from "./make_urgent.ts";
import { type NewRun, newRuns, type QueueDeps, takeCommit } from "./new_runs.ts";

export interface QueueOptions {
  /** The request names one event. It passes the endpoint's backlog, and its throttle, which stays for all others. */
  isSingle: boolean;
  /** Leaves out what a job is about to send, so that a repeated request sends nothing twice. */
  onlyIdle: boolean;
  /** Audit rows, which join the first commit. */
  extra: readonly Write[];
}

/** For so long lines stay held when the process dies meanwhile. */
const HOLD_MS = VISIBILITY_MS;
const MAX_TRIES = 12;
/** Enough for one delivery and its line. */
const MIN_CHECKS = MAX_STATE_CHECKS + 1;

type Run = Sendable & NewRun;

/** @throws ApiError 503 if others keep changing the deliveries */
export async function queueNow(
  target: Target,
  found: readonly Sendable[],
  { isSingle, onlyIdle, extra }: QueueOptions,
  d: QueueDeps & SearchDeps,
): Promise<void> {
  let runs: Run[] = [...found];
  if (isSingle && runs.length === 1) {
    runs = !isCancelled(target, runs[0]!) && await moveAhead(target, runs[0]!, d)
      ? []
      : [{ ...runs[0]!, urgent: true }];
  }
  if (onlyIdle) runs = await idleOf(target, runs, d);
  const endpoint = target.row.id,
    hold = orderOf(target.row) !== null && runs.length > 0 ? d.ids.ulid() : null;
  try {
    for (let conflicts = 0, heldUntil = 0; runs.length + extra.length > 0;) {
      if (hold !== null && heldUntil - d.now() < HOLD_MS / 2) {
        await setHold(endpoint, hold, heldUntil = d.now() + HOLD_MS, d);
      }
      // After a conflict, fewer deliveries are likelier to stay as they were read.
      const batch = takeCommit(target, runs, Math.max(MIN_CHECKS, d.checksPerCommit >> conflicts));
      const commit = async (): Promise<boolean> => {
        const { checks, writes } = await newRuns(target, batch, d);
        return (await d.committer.commit({ checks, writes: [...writes, ...extra] })).ok;
      };
      if (await (hold !== null && conflicts > 0 ? d.betweenRecords(commit) : commit())) {
        conflicts = 0;
        extra = [];
      } else if (++conflicts < MAX_TRIES) runs.unshift(...await readAgain(target, batch, onlyIdle, d));
      else {
        const message = "Cannot queue the replay now: its deliveries keep changing.";
        throw new ApiError("unavailable", message, "Retry in a moment.");
      }
    }
  } finally {
    if (hold !== null) await setHold(endpoint, hold, 0, d);
    d.poke();
  }
}

/** @param onlyUnchanged leaves out the deliveries that were attempted or queued meanwhile */
async function readAgain(
  target: Target,
  batch: Run[],
  onlyUnchanged: boolean,
  d: SearchDeps,
): Promise<Run[]> {
  const before = new Map(batch.map((run) => [run.key, run]));
  const { found } = await findAll(
    target,
    { standings: SELECTORS.all, keys: [...before.keys()] },
    Infinity,
    d,
  );
  return found.filter(isSendable).flatMap(({ key, state }) => {
    const run = before.get(key)!;
    return onlyUnchanged && state.versionstamp !== run.state.versionstamp ? [] : { ...run, state };
  });
}

/** @returns whether the delivery only waited for its turn, and so needs no new run */
async function moveAhead({ row }: Target, { event, state }: NewRun, d: QueueDeps): Promise<boolean> {
  // The line comes first, because a delivery moves from there to a job row.
  return await makeUrgentInLine(row, event, d) || await makeUrgent(row.id, event.key, state.row, d);
}

/** Whether a job that still has the delivery would end it as cancelled. */
const isCancelled = ({ cancellations }: Target, { event: { key, type }, state: { row } }: Run): boolean =>
  cancellations?.selects({ event: key, type, after_cancellation: row?.after_cancellation }) ?? false;

/** The deliveries that no job is about to send. A job that is a dead letter sends nothing. */
async function idleOf(target: Target, wanted: Run[], d: QueueDeps): Promise<Run[]> {
  const busy = new Set<Run>();
  for (const one of wanted) {
    if (isCancelled(target, one)) continue;
    if (isQueued(one) || isRetryDue(one, d.now()) && !(one.urgent && await isHeldUp(target, one, d))) {
      busy.add(one);
    }
  }
  const stuck = busy.size > 0 ? await deadLetteredEvents(target.row.id, d) : null;
  return wanted.filter((one) => !busy.has(one) || stuck!.has(one.key));
}

/** Whether a retry that is due waits for a throttle or a backlog, and so is not in flight. */
async function isHeldUp({ row }: Target, { key: event, state }: Sendable, d: QueueDeps): Promise<boolean> {
  if (throttledUntil(row, d.now()) !== null) return true;
  for await (const { key, value: job } of queuedJobs(d, [row.id])[0]!) {
    const item = job.kind === "deliver" && job.items.find((item) => item.event === event);
    if (!item || job.cancelled || item.attempt !== state.row!.attempt + 1) continue;
    return job.early === true || dueOf(key) < d.now() - SECOND_MS;
  }
  return false;
}
