/**
 * How far an endpoint's resends are. The events of the latest resend are listed in one row, so its figures cover every
 * mechanism. A resend that is too large for the row has only the figures of its recovery.
 */
import type { StopReason } from "../../../lib/failures/stop_reasons.ts";
import type { EndpointId, Id } from "../../../lib/ids.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import { storedBytes } from "../../../lib/store/commit/measure.ts";
import { REPLAY_RUN_KEPT_MS } from "../../../lib/store/ends.ts";
import { type Kv, MAX_VALUE_BYTES, setRow, type Write } from "../../../lib/store/kv.ts";
import { catchUpKeys } from "../../../lib/store/rows/catch_up.ts";
import { consoleKeys, type ReplayRunRow } from "../../../lib/store/rows/console.ts";
import type { RecoveryRow, RecoveryState } from "../../../lib/store/rows/recoveries.ts";
import { readStates } from "../attempts/delivery_state.ts";
import { changesOf, type Recoveries, type RecoveryChange } from "./recovery/recoveries.ts";
import { endingOf, isUntried } from "../history/status.ts";
import { type Found, PROGRESS_OF } from "./selection.ts";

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

interface ProgressDeps {
  kv: Kv;
  now(): number;
  recoveries: Pick<Recoveries, "of">;
}

const LATEST = "latest";
const SHOWN_AFTER_END_MS = HOUR_MS;

export function progressWrites(
  endpoint: EndpointId,
  { events, exact }: Found,
  recovery: Id<"recovery"> | null,
  created_at: number,
): Write[] {
  const key = consoleKeys.replayRun(endpoint, LATEST);
  if (exact && events.length === 0) return [];
  const listed = events.map(({ key, first }) => ({ key, first }));
  const row = { endpoint, events: listed, created_at, ...recovery && { recovery } };
  if (!exact || storedBytes(row) > MAX_VALUE_BYTES) return [{ op: "delete", key }];
  return [setRow(key, row, { expireIn: REPLAY_RUN_KEPT_MS })];
}

/** Newest first. */
export async function readProgress(endpoint: EndpointId, d: ProgressDeps): Promise<ResendProgress[]> {
  const [{ value: latest }, recoveries] = await Promise.all([
    d.kv.get(consoleKeys.replayRun(endpoint, LATEST)),
    d.recoveries.of(endpoint),
  ]);
  // Each look reads the state of every listed event, so an older resend also has only the figures of its recovery.
  const run = latest !== null && d.now() - latest.created_at < SHOWN_AFTER_END_MS ? latest : null;
  const own = recoveries.find(({ id }) => id === run?.recovery);
  const all: ResendProgress[] = recoveries.filter((row) => row !== own).map((row) => ({
    ...row,
    count: row.stored?.exact === false && row.state !== "done" ? null : row.count,
    changes: changesOf(row),
  }));
  if (run !== null) all.unshift(await progressOfRun(run, own, d.kv));
  return all.sort((a, b) => b.created_at - a.created_at).filter(({ state, changes, updated_at }, i) =>
    state === "running" || state === "paused" ||
    i === 0 && (changes.length > 0 || d.now() - updated_at < SHOWN_AFTER_END_MS)
  );
}

export async function progressOfRun(
  { endpoint, events, created_at }: ReplayRunRow,
  recovery: RecoveryRow | undefined,
  kv: Kv,
): Promise<ResendProgress> {
  const [states, { value: catchUp }] = await Promise.all([
    readStates(kv, endpoint, events.map(({ key }) => key)),
    kv.get(catchUpKeys.run(endpoint)),
  ]);
  const tally = { delivered: 0, failed: 0, gone: 0 };
  let queued = 0, retrying = 0;
  for (const [i, { row }] of states.entries()) {
    if (row !== null && row.attempt >= events[i]!.first) tally[PROGRESS_OF[endingOf(row)]]++;
    else if (isUntried(row)) queued++;
    else if (row!.status === "failed") retrying++;
    else if (recovery?.state === "done") tally.gone++;
  }
  const figures = {
    ...tally,
    count: events.length,
    created_at,
    updated_at: recovery?.updated_at ?? created_at,
  };
  if (recovery && recovery.state !== "done") return { ...recovery, ...figures, changes: changesOf(recovery) };
  const isStopped = retrying > 0 && catchUp?.state === "stopped";
  const state = isStopped ? "stopped" : queued + retrying > 0 ? "running" : "done";
  return { ...figures, state, stopped_by: isStopped ? "failing" : null, id: null, changes: [] };
}
