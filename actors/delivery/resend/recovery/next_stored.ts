/**
 * The next events of a recovery that also sends delivered ones. It walks the scope's event index, oldest first, where
 * another recovery walks the endpoint's losses.
 */
import { type EventKey, ulidFloor } from "../../../../lib/ids.ts";
import { REPLAY_WINDOW_MS } from "../../../../lib/limits.ts";
import { entriesOfScope } from "../../../../lib/store/events/event_index.ts";
import type { Check, Write } from "../../../../lib/store/kv.ts";
import { scopeOfEndpoint } from "../../../../lib/store/rows/endpoints.ts";
import type { RecoveryRow } from "../../../../lib/store/rows/recoveries.ts";
import { MAX_STATE_CHECKS } from "../../attempts/delivery_state.ts";
import { ProgressReader } from "../../history/progress.ts";
import type { Target } from "../../model/target.ts";
import { end } from "./losses.ts";
import { mayTake } from "../candidates.ts";
import { newRuns, type ReplayDeps } from "../replay/replay.ts";
import { selectStored, type StoredFind, withoutQueued } from "../find_stored.ts";

/** The recovery after it has queued some events, and what the commit needs for them. */
export type NextEvents = [RecoveryRow, Check[], Write[]];

/** A step that finds nothing in so many entries of the index commits its position. */
const MAX_ENTRIES = 500;
/** The step also checks the rows of the recovery and of the catch-up. */
const OTHER_CHECKS = 2;

export async function nextStored(
  row: RecoveryRow,
  target: Target,
  room: number,
  d: ReplayDeps,
): Promise<NextEvents> {
  const most = Math.min(room, Math.floor((d.checksPerCommit - OTHER_CHECKS) / (MAX_STATE_CHECKS + 1)));
  const search = { target, selection: { status: row.stored!.status, types: row.types ?? undefined } };
  const progress = new ProgressReader(d, [target]), keys: EventKey[] = [], found: StoredFind[] = [];
  const examine = async (): Promise<void> => {
    const selected = await selectStored(search, keys.splice(0), progress, d);
    found.push(...await withoutAttempted(row, await withoutQueued(row.endpoint, selected, d), progress));
  };
  let from = end(row), entries = 0;
  for await (const entry of entriesLeft(row, target, d)) {
    if (keys.length === most) await examine();
    if (found.length > 0 || entries++ === MAX_ENTRIES) {
      from = entry.key;
      break;
    }
    if (mayTake(search, entry)) keys.push(entry.key);
  }
  if (keys.length > 0) await examine();
  const { checks, writes } = await newRuns(target, found, d);
  const open = [...row.open, ...found.map(({ key }) => key)], queued = row.queued + found.length;
  return [{ ...row, from, open, queued, count: Math.max(row.count, queued + row.gone) }, checks, writes];
}

/** Events that occurred after the recovery began are none of its own, whatever its `until`. */
async function* entriesLeft(
  row: RecoveryRow,
  target: Target,
  d: ReplayDeps,
): ReturnType<typeof entriesOfScope> {
  const oldest = ulidFloor(d.now() - REPLAY_WINDOW_MS), from = row.from > oldest ? row.from : oldest;
  const to = ulidFloor(Math.min(row.until, row.created_at + 1));
  if (from < to) yield* entriesOfScope(d.kv, scopeOfEndpoint(target.row), { from, to });
}

/** Leaves out what was sent since the recovery began: by its job, a catch-up, or this recovery before a pause. */
async function withoutAttempted(
  { endpoint, created_at }: RecoveryRow,
  events: StoredFind[],
  progress: ProgressReader,
): Promise<StoredFind[]> {
  const latest = await progress.attempts(
    endpoint,
    events.flatMap(({ state }) => state.row?.ids.at(-1) ?? []),
  );
  const sent = latest.filter((one) =>
    one && one.created_at >= created_at && one.error !== "endpoint_disabled"
  );
  return events.filter(({ key }) => !sent.some((attempt) => attempt!.event === key));
}
