/**
 * How far a resend is. Its recovery counts only what it has queued itself, whereas a job or a catch-up may send some of the
 * events. So a resend also lists the events that it has counted, and its progress is what became of their deliveries:
 *
 *   ["replay_run", "whk_1", "latest"]    { events: [{ key: "01K6…E", first: 3 }, …], … }   for the endpoint's page
 *   ["replay_run", "whk_1", "rsd_A.0"]   the same, in as many rows as it takes             for a caller that tracks it
 */
import { notFound } from "../../../lib/errors.ts";
import type { StopReason } from "../../../lib/failures/stop_reasons.ts";
import type { EndpointId, Id, Ids } from "../../../lib/ids.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { REPLAY_RUN_KEPT_MS } from "../../../lib/store/ends.ts";
import { within } from "../../../lib/store/key.ts";
import { type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { catchUpKeys } from "../../../lib/store/rows/catch_up.ts";
import { consoleKeys, type ReplayRunRow } from "../../../lib/store/rows/console.ts";
import { recoveryKeys, type RecoveryRow, type RecoveryState } from "../../../lib/store/rows/recoveries.ts";
import { isUntried } from "../history/status.ts";
import { changesOf, type RecoveryChange } from "./recovery/recoveries.ts";
import { readManyStates, resultOf } from "./recovery/row.ts";

export interface ResendProgress {
  state: RecoveryState;
  stopped_by: StopReason | null;
  /** Null: the events were too many to count. */
  count: number | null;
  delivered: number;
  /** Their latest attempt failed. */
  failed: number;
  /** Skipped, cancelled, erased or no longer subscribed to. */
  gone: number;
  /** Unix ms. */
  created_at: number;
  updated_at: number;
  /** The recovery that takes the `changes`. */
  id: Id<"recovery"> | null;
  changes: RecoveryChange[];
}

const LATEST = "latest";
const SHOWN_AFTER_END_MS = HOUR_MS;
/** So many fit a value, and their states are read without blocking the event loop (L1). */
const EVENTS_PER_ROW = 500;

const listWrite = (name: string, list: ReplayRunRow): Write =>
  setRow(consoleKeys.replayRun(list.endpoint, name), list, { expireIn: REPLAY_RUN_KEPT_MS });

/** A resend that is too large for one row has only the figures of its recovery. */
export const latestWrite = (list: ReplayRunRow, exact: boolean): Write =>
  exact && list.events.length <= EVENTS_PER_ROW
    ? listWrite(LATEST, list)
    : { op: "delete", key: consoleKeys.replayRun(list.endpoint, LATEST) };

/** Lists the events under an id of their own, by which a caller can poll, whichever resends follow. */
export async function track(list: ReplayRunRow, d: CommitDeps & { ids: Ids }): Promise<Id<"resend">> {
  const id = d.ids.next("resend");
  await Promise.all(Array.from({ length: Math.ceil(list.events.length / EVENTS_PER_ROW) || 1 }, (_, i) => {
    const events = list.events.slice(i * EVENTS_PER_ROW, (i + 1) * EVENTS_PER_ROW);
    return d.committer.commit({ checks: [], writes: [listWrite(`${id}.${i}`, { ...list, events })] });
  }));
  return id;
}

/** @throws ApiError 404 */
export async function readTracked(kv: Kv, endpoint: EndpointId, id: Id<"resend">): Promise<ResendProgress> {
  const all = consoleKeys.replayRunsOf(endpoint);
  const range = { start: within(all, `${id}.`), end: within(all, `${id}/`) };
  const lists = await Array.fromAsync(kv.list<ReplayRunRow>(range), ({ value }) => value);
  if (lists[0] === undefined) throw notFound("resend");
  const recovery = lists[0].recovery && await kv.get(recoveryKeys.recovery(endpoint, lists[0].recovery));
  return await progressOf(lists, recovery?.value ?? undefined, kv);
}

/** The endpoint's unfinished resends, and the latest one if it is recent. Newest first. */
export async function readProgress(
  endpoint: EndpointId,
  recoveries: readonly RecoveryRow[],
  d: { kv: Kv; now(): number },
): Promise<ResendProgress[]> {
  const { value: latest } = await d.kv.get(consoleKeys.replayRun(endpoint, LATEST));
  // Each look reads the state of every listed event, so an older resend also has only the figures of its recovery.
  const list = latest !== null && d.now() - latest.created_at < SHOWN_AFTER_END_MS ? latest : null;
  const own = recoveries.find(({ id }) => id === list?.recovery);
  const all: ResendProgress[] = recoveries.filter((row) => row !== own).map((row) => ({
    ...row,
    count: row.stored?.exact === false && row.state !== "done" ? null : row.count,
    changes: changesOf(row),
  }));
  if (list !== null) all.unshift(await progressOf([list], own, d.kv));
  return all.sort((a, b) => b.created_at - a.created_at).filter(({ state, changes, updated_at }, i) =>
    state === "running" || state === "paused" ||
    i === 0 && (changes.length > 0 || d.now() - updated_at < SHOWN_AFTER_END_MS)
  );
}

async function progressOf(
  lists: readonly ReplayRunRow[],
  recovery: RecoveryRow | undefined,
  kv: Kv,
): Promise<ResendProgress> {
  const { endpoint, created_at } = lists[0]!, updated_at = recovery?.updated_at ?? created_at;
  const figures = { count: 0, delivered: 0, failed: 0, gone: 0, created_at, updated_at };
  let queued = 0, retrying = 0;
  for (const { events } of lists) {
    figures.count += events.length;
    for (const [i, { row }] of (await readManyStates(kv, endpoint, events.map(({ key }) => key))).entries()) {
      if (row !== null && row.attempt >= events[i]!.first) figures[resultOf(row)]++;
      else if (isUntried(row)) queued++;
      else if (row!.status === "failed") retrying++;
      else if (recovery?.state === "done") figures.gone++;
    }
  }
  if (recovery && recovery.state !== "done") return { ...recovery, ...figures, changes: changesOf(recovery) };
  if (retrying > 0 && (await kv.get(catchUpKeys.run(endpoint))).value?.state === "stopped") {
    return { ...figures, state: "stopped", stopped_by: "failing", id: null, changes: [] };
  }
  return {
    ...figures,
    state: queued + retrying > 0 ? "running" : "done",
    stopped_by: null,
    id: null,
    changes: [],
  };
}
