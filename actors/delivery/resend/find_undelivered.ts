/**
 * Finds an endpoint's undelivered events without reading delivered ones: pending events in its jobs, and the others in
 * the failure index. Each search is bounded. The result is for counts and progress, and does not limit what is sent.
 */
import { type EventKey, ulidFloor } from "../../../lib/ids.ts";
import type { Prefix } from "../../../lib/store/key.ts";
import { attemptKeys } from "../../../lib/store/rows/attempts.ts";
import { failureKeys, type UndeliveredStage } from "../../../lib/store/rows/failures.ts";
import { type Loss, recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { hasNoAttempt, readStates } from "../attempts/delivery_state.ts";
import { isIndexComplete, stageOf } from "../attempts/failure_index.ts";
import { idsIn } from "../history/failures/failed_attempts.ts";
import { holderFamilies } from "../history/open_deliveries.ts";
import type { Search } from "./candidates.ts";
import { lossOf } from "./recovery/losses.ts";
import { MAX_ATTEMPTS_OF_DELIVERY, receivable, type ReplayDeps } from "./replay/replay.ts";
import { type Found, type FoundEvent, takesTime, takesType } from "./selection.ts";

/** Jobs also hold retries, and are cheaper to examine than states. */
const JOB_ITEMS_PER_DELIVERY = 3;
const PAGE = 500;

/** An event that is not fanned out yet has no endpoint, and is not found. */
export async function findPending({ target, selection, limit }: Search, d: ReplayDeps): Promise<Found> {
  const untried = new Set<EventKey>();
  const scan = async (): Promise<boolean> => {
    let left = limit * JOB_ITEMS_PER_DELIVERY;
    for (const family of holderFamilies(d, [target], PAGE, false)) {
      for await (const job of family) {
        const items = job?.kind === "deliver" && job.endpoint === target.row.id && !job.cancelled
          ? job.items
          : [];
        for (const { attempt, event, type } of items) {
          if (attempt > 1 || !takesTime(selection, event) || !takesType(selection, type)) continue;
          if (untried.size === limit && !untried.has(event)) return false;
          untried.add(event);
        }
        if ((left -= Math.max(1, items.length)) < 0) return false;
      }
    }
    return true;
  };
  // A claimed job keeps the deliveries that it has finished.
  const exact = await scan(), keys = [...untried], states = await readStates(d.kv, target.row.id, keys);
  const pending = keys.filter((_, i) => hasNoAttempt(states[i]!.row));
  return { events: pending.map((key) => ({ key, status: "pending", first: 1 })), exact };
}

/** @param isEarly they are retried early, which sends them even if the endpoint no longer subscribes to them */
export async function findRetrying(search: Search, isEarly: boolean, d: ReplayDeps): Promise<Found> {
  const { keys, exact } = await newestIn(indexOf(search, "open", d), search, d);
  const states = await readStates(d.kv, search.target.row.id, keys);
  const events = states.flatMap(({ row }, i): FoundEvent[] => {
    if (row === null || hasNoAttempt(row) || stageOf(row) !== "open") return [];
    if (row.attempt >= MAX_ATTEMPTS_OF_DELIVERY || row.succeeded && !isEarly) return [];
    return [{ key: keys[i]!, status: "retrying", first: row.attempt + 1 }];
  });
  return { events: isEarly ? events : await sendable(events, search, d), exact };
}

/** `hasMissed`: some were missed. They need a recovery to end them, even if none can be sent any more (J1). */
export async function findFailed(
  search: Search,
  what: readonly Loss[],
  d: ReplayDeps,
): Promise<Found & { hasMissed: boolean }> {
  const { id } = search.target.row;
  const [missed, ended] = await Promise.all([
    newestIn(recoveryKeys.missedOf(id), search, d),
    what.includes("dead") ? newestIn(indexOf(search, "ended", d), search, d) : { keys: [], exact: true },
  ]);
  const wasMissed = new Set(missed.keys), all = [...wasMissed.union(new Set(ended.keys))];
  const keys = all.sort().slice(-search.limit), states = await readStates(d.kv, id, keys);
  const events = states.flatMap(({ row }, i): FoundEvent[] => {
    const key = keys[i]!, attempts = row?.attempt ?? 0;
    const loss = lossOf(row, wasMissed.has(key), { created_at: Infinity });
    const isWanted = loss !== null && what.includes(loss) && attempts < MAX_ATTEMPTS_OF_DELIVERY;
    return isWanted ? [{ key, status: "failed", first: attempts + 1 }] : [];
  });
  return {
    events: await sendable(events, search, d),
    exact: missed.exact && ended.exact && all.length === keys.length,
    hasMissed: events.some(({ key }) => wasMissed.has(key)),
  };
}

const indexOf = ({ target: { row } }: Search, stage: UndeliveredStage, d: ReplayDeps): Prefix<unknown> =>
  isIndexComplete(d) ? failureKeys.undeliveredIn(row.id, stage) : attemptKeys.deliveryStatesOf(row.id);

async function newestIn(
  index: Prefix<unknown>,
  { selection: { since = 0, until }, limit }: Search,
  d: ReplayDeps,
): Promise<{ keys: EventKey[]; exact: boolean }> {
  const range = { from: ulidFloor(since), to: until === undefined ? until : ulidFloor(until), reverse: true };
  const keys: EventKey[] = [];
  for await (const { key } of idsIn<EventKey>(d.kv, index, range)) {
    if (keys.length === limit) return { keys, exact: false };
    keys.push(key);
  }
  return { keys, exact: true };
}

/** The events of the selected types that a recovery can still send. */
async function sendable(events: FoundEvent[], search: Search, d: ReplayDeps): Promise<FoundEvent[]> {
  const stored = await receivable(search.target, events.map(({ key }) => key), d);
  const keys = new Set(stored.filter(({ type }) => takesType(search.selection, type)).map(({ key }) => key));
  return events.filter(({ key }) => keys.has(key));
}
