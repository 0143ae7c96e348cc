/** Finds the events of a resend that needs a replay: events named by id, or a window that includes delivered ones. */
import { takes } from "../../../lib/events/match.ts";
import { type EventKey, ulidFloor } from "../../../lib/ids.ts";
import { REPLAY_WINDOW_MS } from "../../../lib/limits.ts";
import { payloadsPerRead } from "../../../lib/memory.ts";
import { keysOfIds } from "../../../lib/store/events/event_ids.ts";
import { entriesOfScope } from "../../../lib/store/events/event_index.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import type { DeliveryState } from "../../../lib/store/rows/attempts.ts";
import { scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { type DeliveryStatus, ProgressReader } from "../history/progress.ts";
import {
  MAX_ATTEMPTS_OF_DELIVERY,
  MAX_REPLAY_EVENTS,
  MAX_SCANNED,
  type Queued,
  receivable,
  type ReplayDeps,
  seenBy,
  withState,
} from "../operator/replay.ts";
import type { Search } from "./find_undelivered.ts";
import {
  type CountedStatus,
  type Found,
  type FoundEvent,
  type StatusSelector,
  takesTime,
  takesType,
} from "./selection.ts";

export type StoredFind = FoundEvent & Queued;

/** What each status counts as, and the selectors besides `all` that take it. */
const STATUSES: Record<DeliveryStatus | "unsent", [CountedStatus, StatusSelector[]]> = {
  waiting: ["pending", ["undelivered"]],
  retrying: ["retrying", ["undelivered", "retrying"]],
  failed: ["failed", ["undelivered", "failed", "dead"]],
  missed: ["failed", ["undelivered", "failed", "missed"]],
  succeeded: ["delivered", ["delivered"]],
  skipped: ["other", ["skipped"]],
  cancelled: ["other", []],
  unsent: ["other", []],
};

/** An index entry of another type costs so much less than an event that is read. */
const ENTRIES_PER_EVENT = 10;
const PAGE = 250;

/** Ends early once it has more events than one replay takes. */
export async function findStored(search: Search, d: ReplayDeps): Promise<Found<StoredFind>> {
  const { target, selection } = search, progress = new ProgressReader(d, [target]);
  const { keys, exact } = await candidates(search, d), events: StoredFind[] = [];
  while (keys.length > 0 && events.length <= MAX_REPLAY_EVENTS) {
    const stored = await receivable(target, keys.splice(0, payloadsPerRead(PAGE, d)), d);
    const page = await withState(target, stored.filter(({ type }) => takesType(selection, type)), d);
    const unsettled = page.filter(({ state }) => !isDelivered(state.row)).map(({ event }) => event.key);
    const listed = Array.from(await readRows(d.kv, unsettled), ([key, row]) => ({ key, row }));
    const statuses = new Map(
      (await progress.at(target.row.id, listed)).map((one, i) => [listed[i]!.key, one?.status]),
    );
    for (const { event, state } of page) {
      const { key } = event, first = (state.row?.attempt ?? 0) + 1;
      const [status, selectors] =
        STATUSES[isDelivered(state.row) ? "succeeded" : statuses.get(key) ?? "unsent"];
      const isSelected = selection.status === "all" || selectors.includes(selection.status);
      if (isSelected && first <= MAX_ATTEMPTS_OF_DELIVERY) events.push({ key, status, first, event, state });
    }
  }
  return { events: events.sort((a, b) => a.key < b.key ? -1 : 1), exact: exact && keys.length === 0 };
}

const isDelivered = (state: DeliveryState | null): boolean =>
  state?.status === "succeeded" && state.attempt >= state.first;

async function candidates(
  { target, selection, limit }: Search,
  d: ReplayDeps,
): Promise<{ keys: EventKey[]; exact: boolean }> {
  const scope = scopeOfEndpoint(target.row), { event_ids, since = 0, until } = selection;
  if (event_ids !== undefined) {
    const named = new Set(await keysOfIds(d.kv, event_ids, scope, seenBy(target)));
    return { keys: [...named].filter((key) => takesTime(selection, key)), exact: true };
  }
  const from = Math.max(since, d.now() - REPLAY_WINDOW_MS), keys: EventKey[] = [];
  const to = until === undefined ? until : ulidFloor(Math.max(from, until));
  let entries = Math.min(MAX_SCANNED, limit * ENTRIES_PER_EVENT);
  for await (
    const { key, type } of entriesOfScope(d.kv, scope, { from: ulidFloor(from), to, reverse: true })
  ) {
    if (keys.length === limit || entries-- === 0) return { keys, exact: false };
    if (type === undefined || takes(target.row.events, type) && takesType(selection, type)) keys.push(key);
  }
  return { keys, exact: true };
}
