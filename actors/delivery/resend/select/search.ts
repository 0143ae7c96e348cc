/** Finds the deliveries of a selection, page by page. Counts, replays and recoveries all search this way. */
import { type EventKey, ulidTime } from "../../../../lib/ids.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { readRows } from "../../../../lib/store/events/event_store.ts";
import type { PendingDeps } from "../../../../lib/store/jobs/pending_jobs.ts";
import type { AttemptRow } from "../../../../lib/store/rows/attempts.ts";
import { MAX_FIRST_LAG_MS } from "../../attempts/delivery_state.ts";
import { MAX_ATTEMPTS_OF_DELIVERY } from "../../attempts/early_budget.ts";
import { ProgressReader } from "../../history/progress.ts";
import type { StateRead } from "../../model/delivery.ts";
import type { Target } from "../../model/target.ts";
import { MAX_QUEUED_EVENTS, MAX_SCANNED } from "../limits.ts";
import { candidates, type Scan } from "./candidates.ts";
import { isInWindow, type Selection, type Standing, takesType } from "./selection.ts";
import { type JudgedEvent, judgeEvents, type SendableDeps } from "./sendable.ts";
import { hasAttemptStatus, standingOf } from "./standing.ts";

export type SearchDeps = SendableDeps & PendingDeps;

/** A selected delivery. It has no event and no verdict if the event is no longer stored, or was not read. */
export interface Found extends Partial<JudgedEvent> {
  key: EventKey;
  standing: Standing;
  state: StateRead;
  /** Its latest attempt, if that has failed. */
  last: AttemptRow | null;
}
export type Sendable = Found & JudgedEvent;

export interface Page {
  found: Found[];
  /** The key at which the search would go on. Null: it is complete. */
  next: EventKey | null;
}

export interface SearchOptions extends Scan {
  /** The search ends after so many candidates. */
  limit: number;
  /** A count can do without the events, unless it selects by type. */
  skipsEvents?: boolean;
}

/** An entry that its index rules out costs so much less than a candidate. */
const ENTRIES_PER_CANDIDATE = 10;

export const isSendable = (one: Found): one is Sendable => one.verdict === "sendable";

/** Whether a job has the first attempt of the delivery, or of its latest resend. */
export const isQueued = ({ standing, state: { row } }: Found): boolean =>
  standing === "pending" || row !== null && row.attempt < row.first;

/** Whether its retry is in flight, or may begin before a new run is committed. A new run would then send it twice. */
export const isRetryDue = ({ standing, last }: Found, now: number): boolean =>
  standing === "failing" && (last?.next_attempt_at ?? Infinity) <= now + SECOND_MS;

/** Yields at least one page. */
export async function* search(
  target: Target,
  selection: Selection,
  options: SearchOptions,
  d: SearchDeps,
): AsyncGenerator<Page> {
  const { limit, pageSize, skipsEvents } = options, keys: EventKey[] = [];
  const maxEntries = limit === Infinity ? limit : Math.min(MAX_SCANNED, limit * ENTRIES_PER_CANDIDATE);
  // All pages share what this reader knows of the endpoint's jobs.
  const jobs = new ProgressReader(d, [target]);
  async function pageUpTo(next: EventKey | null): Promise<Page> {
    const found = await examine(target, selection, keys.splice(0), jobs, d);
    return {
      found: skipsEvents && !selection.types ? found : await withEvents(target, selection, found, d),
      next,
    };
  }
  let taken = 0, entries = 0;
  for await (const { key, isRuledOut } of candidates(target, selection, options, d)) {
    if (taken === limit || entries++ === maxEntries) return yield await pageUpTo(key);
    if (keys.length === pageSize) yield await pageUpTo(key);
    if (isRuledOut) continue;
    keys.push(key);
    taken++;
  }
  yield await pageUpTo(null);
}

/** All that a search of `limit` candidates finds, oldest first. It is `exact` unless more may match. */
export async function findAll(
  target: Target,
  selection: Selection,
  limit: number,
  d: SearchDeps,
): Promise<{ found: Found[]; exact: boolean }> {
  const pages = await Array.fromAsync(
    search(target, selection, { limit, pageSize: Math.min(limit, MAX_QUEUED_EVENTS), newestFirst: true }, d),
  );
  const found = pages.flatMap((page) => page.found).sort((a, b) => a.key < b.key ? -1 : 1);
  return { found, exact: pages.at(-1)!.next === null };
}

/** The candidates whose deliveries meet the selection. */
async function examine(
  target: Target,
  selection: Selection,
  keys: readonly EventKey[],
  jobs: ProgressReader,
  d: SearchDeps,
): Promise<Found[]> {
  const { standings, attempts } = selection, reader = new ProgressReader(d, [target]);
  const all = Array.from(
    await reader.facts(target, keys),
    ([key, facts]): Found => ({ key, standing: standingOf(facts), state: facts.read, last: facts.last }),
  );
  if (selection.keys || standings.includes("unsent")) await markUnsent(target, all, jobs);
  const found: Found[] = [];
  for (const one of all) {
    const { row } = one.state;
    if (!standings.includes(one.standing) || (row?.attempt ?? 0) >= MAX_ATTEMPTS_OF_DELIVERY) continue;
    if (attempts && !hasAttemptStatus(row, attempts)) continue;
    if (!selection.by_attempts || await hasAttemptInWindow(target, one, selection, reader)) found.push(one);
  }
  return found;
}

/** A delivery of which nothing is on record is pending only if the event was for this endpoint. */
async function markUnsent(target: Target, all: readonly Found[], jobs: ProgressReader): Promise<void> {
  const unsure = all.filter(({ standing, state }) => standing === "pending" && state.row === null);
  const rows = await readRows(jobs.d.kv, unsure.map(({ key }) => key));
  const listed = Array.from(rows, ([key, row]) => ({ key, row }));
  const progress = await jobs.at(target.row.id, listed);
  const pending = new Set(listed.flatMap(({ key }, i) => progress[i] === null ? [] : key));
  for (const one of unsure) if (!pending.has(one.key)) one.standing = "unsent";
}

/** A missed event has no attempt, and counts by its own time. */
async function hasAttemptInWindow(
  target: Target,
  { key, state: { row } }: Found,
  selection: Selection,
  reader: ProgressReader,
): Promise<boolean> {
  const times = (row?.ids ?? [key]).map((id) => ulidTime(id)), first = times[0]!;
  // A first attempt's id may have its event's time. Near a bound only its row tells on which side it began.
  const isNear = (bound: number): boolean => first < bound && bound <= first + MAX_FIRST_LAG_MS;
  if (row !== null && [selection.since ?? 0, selection.until ?? Infinity].some(isNear)) {
    times[0] = (await reader.attempts(target.row.id, row.ids.slice(0, 1)))[0]?.created_at ?? first;
  }
  return times.some((at) => isInWindow(selection, at));
}

/** Nobody knows the type of an event that is no longer stored, so a selection by type leaves it out. */
async function withEvents(
  target: Target,
  selection: Selection,
  found: readonly Found[],
  d: SearchDeps,
): Promise<Found[]> {
  const judged = await judgeEvents(target, found.map(({ key }) => key), d);
  return found.map((one) => ({ ...one, ...judged.get(one.key) }))
    .filter(({ event }) => event ? takesType(selection, event.type) : !selection.types);
}
