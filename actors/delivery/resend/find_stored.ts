/** Finds the events of a resend that needs a replay: events named by id, or a window that includes delivered ones. */
import type { EndpointId, EventKey } from "../../../lib/ids.ts";
import { payloadsPerRead } from "../../../lib/memory.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import { ProgressReader } from "../history/progress.ts";
import { type DeliveryStatus, endingOf, isUntried } from "../history/status.ts";
import { dueRetries } from "./replay/due_retries.ts";
import {
  MAX_ATTEMPTS_OF_DELIVERY,
  type Queued,
  receivable,
  type ReplayDeps,
  withState,
} from "./replay/replay.ts";
import { candidates, type Search } from "./candidates.ts";
import {
  type CountedStatus,
  type Found,
  type FoundEvent,
  type StatusSelector,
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
  cancelled: ["other", ["cancelled"]],
  unsent: ["other", []],
};

const PAGE = 250;

export async function findStored(search: Search, d: ReplayDeps): Promise<Found<StoredFind>> {
  const progress = new ProgressReader(d, [search.target]);
  const { keys, exact } = await candidates(search, d), events: StoredFind[] = [];
  while (keys.length > 0) {
    events.push(...await selectStored(search, keys.splice(0, payloadsPerRead(PAGE, d)), progress, d));
  }
  return { events: events.sort((a, b) => a.key < b.key ? -1 : 1), exact };
}

/** The events of `keys` that have a selected type and status, and can still be sent. Oldest first. */
export async function selectStored(
  { target, selection }: Omit<Search, "limit">,
  keys: EventKey[],
  progress: ProgressReader,
  d: ReplayDeps,
): Promise<StoredFind[]> {
  const stored = await receivable(target, keys, d);
  const page = await withState(target, stored.filter(({ type }) => takesType(selection, type)), d);
  const unsettled = page.filter(({ state }) => !isDelivered(state)).map(({ event }) => event.key);
  const listed = Array.from(await readRows(d.kv, unsettled), ([key, row]) => ({ key, row }));
  const statuses = new Map(
    (await progress.at(target.row.id, listed)).map((one, i) => [listed[i]!.key, one?.status]),
  );
  return page.flatMap(({ event, state }) => {
    const { key } = event, first = (state.row?.attempt ?? 0) + 1;
    const [status, selectors] = STATUSES[isDelivered(state) ? "succeeded" : statuses.get(key) ?? "unsent"];
    const isSelected = selection.status === "all" || selectors.includes(selection.status);
    return isSelected && first <= MAX_ATTEMPTS_OF_DELIVERY ? { key, status, first, event, state } : [];
  });
}

/** The events that no job is about to send. A new run of any other would send it twice. */
export async function withoutQueued(
  endpoint: EndpointId,
  events: readonly StoredFind[],
  d: ReplayDeps,
): Promise<StoredFind[]> {
  // The retry of an urgent one may be due, but waits for the throttle.
  const due = await dueRetries(endpoint, events.filter(({ urgent }) => !urgent), d);
  return events.filter(({ key, status, state: { row } }) =>
    status !== "pending" && !due.has(key) && (row === null || row.attempt >= row.first)
  );
}

const isDelivered = ({ row }: Queued["state"]): boolean => !isUntried(row) && endingOf(row!) === "delivered";
