/** Which of a recovery's selected deliveries get a new run: how many in all, and which ones next. */
import { type EventKey, ulidTime } from "../../../../lib/ids.ts";
import type { RecoveryRow } from "../../../../lib/store/rows/recoveries.ts";
import { MAX_FIRST_LAG_MS } from "../../attempts/delivery_state.ts";
import { ProgressReader } from "../../history/progress.ts";
import type { Target } from "../../model/target.ts";
import { MAX_QUEUED_EVENTS } from "../limits.ts";
import type { NewRun } from "../queue/new_runs.ts";
import { type Found, isQueued, isRetryDue, isSendable, search, type SearchDeps } from "../select/search.ts";
import { endOf, selectionOf } from "./row.ts";

export interface NextRuns {
  /** Oldest first. Those that cannot be sent are queued only to be ended. */
  runs: (Found & NewRun)[];
  /** Undelivered events that cannot be sent, whether or not they have a run. */
  gone: Found[];
  /** Where the recovery goes on once all of them are queued. */
  from: string;
}

/** A step that finds nothing among so many candidates commits its position. */
const MAX_EXAMINED = 500;

/** How many events the recovery would take from its beginning. It reads the events only if it selects by type. */
export async function countRuns(target: Target, row: RecoveryRow, d: SearchDeps): Promise<number> {
  const options = { limit: Infinity, pageSize: MAX_QUEUED_EVENTS, skipsEvents: true };
  let count = 0;
  for await (const { found } of search(target, selectionOf(row), options, d)) {
    count += (await unserved(target, row, found, d)).filter((one) => !row.types || isSendable(one)).length;
  }
  return count;
}

/** @param room the most runs that are wanted */
export async function nextRuns(
  target: Target,
  row: RecoveryRow,
  room: number,
  d: SearchDeps,
): Promise<NextRuns> {
  const options = { from: row.from, limit: Math.max(room, MAX_EXAMINED), pageSize: room };
  let found: Found[] = [], next: EventKey | null = null;
  for await (const page of search(target, selectionOf(row), options, d)) {
    const due = (one: Found): boolean => row.resend === true && isRetryDue(one, d.now());
    found = await unserved(target, row, page.found.filter((one) => !due(one)), d);
    if (row.stored) found = found.filter(isSendable);
    next = page.next;
    if (found.length > 0) break;
  }
  return {
    runs: found.flatMap(runOf),
    gone: found.filter((one) => !isSendable(one)),
    from: next ?? endOf(row),
  };
}

/** A missed event needs an end even if it cannot be sent (J1). Without a payload it ends as `event_unavailable`. */
function runOf(one: Found): NextRuns["runs"] {
  const { event, verdict, standing } = one;
  if (event === undefined) return [];
  if (verdict === "sendable" || standing === "missed" && verdict === "erased") return [{ ...one, event }];
  // What the filter cannot judge stays missed, until the filter is simpler.
  return standing === "missed" && verdict === "unwanted" ? [{ ...one, event, cancelled: true }] : [];
}

/** Leaves out what is queued, or was sent since the recovery began: by its job, a catch-up, or this recovery before a pause. */
async function unserved(target: Target, row: RecoveryRow, found: Found[], d: SearchDeps): Promise<Found[]> {
  const idle = found.filter((one) => !isQueued(one));
  // A first attempt's id may have its event's time, so only the attempt's row tells when it began.
  const recent = idle.flatMap(({ state }) => state.row?.ids.at(-1) ?? [])
    .filter((id) => ulidTime(id) + MAX_FIRST_LAG_MS > row.created_at);
  const attempts = await new ProgressReader(d, [target]).attempts(row.endpoint, recent);
  const sent = new Set(
    attempts.flatMap((one) =>
      one && one.created_at > row.created_at && one.error !== "endpoint_disabled" ? one.event : []
    ),
  );
  return idle.filter(({ key }) => !sent.has(key));
}
