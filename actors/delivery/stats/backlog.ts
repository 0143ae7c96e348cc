/**
 * What waits and what was missed, counted from the rows themselves, so that no figure can be wrong for long (T1).
 *
 * - An event waits for an endpoint while a Deliver or a parked row has it, or a dead letter, or while it waits in a line.
 *   A delivery that was replayed while its retry waited has two such items, and a `superseded` row. It counts once.
 * - It was missed when the endpoint was disabled: such events have `missed` rows.
 * - Events of Fanout rows are not fanned out yet: nobody knows their endpoints. They are a number of their own.
 *
 * `backlog_reader.ts` decides when to count, and which endpoints.
 */
import { type EndpointId, type EventKey, ulidTime } from "../../../lib/ids.ts";
import { dueOf } from "../../../lib/store/jobs/jobs.ts";
import { DeadLetters } from "../../../lib/store/jobs/pending_jobs.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import { BULK_READS, getAll, type Kv, type KvEntry } from "../../../lib/store/kv.ts";
import { catchUpKeys, type CatchUpRow, isCatchUpRow } from "../../../lib/store/rows/catch_up.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { type DeliverItem, type DeliverJob, type Job, jobKeys } from "../../../lib/store/rows/jobs.ts";
import { orderKeys } from "../../../lib/store/rows/order.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { hasEarlyAttemptsLeft } from "../attempts/early_budget.ts";
import { backoffOf, covers } from "../attempts/early_retries.ts";
import { listPlaces } from "../order/changes.ts";
import { failedVersionOf } from "../transform/waiting_for_code.ts";
import { type BacklogRows, rowsOfAll } from "./backlog_rows.ts";
import { addWait, type Holder, type Waits } from "./waits.ts";
import { delayKeys } from "../../../lib/store/rows/delays.ts";
import { listIncidents } from "../degradation/read.ts";

/** Times are Unix ms. `oldest_waiting_at` and `missed_since`: when the oldest event occurred, or null. */
export interface EndpointBacklog {
  waiting: number;
  /** Of those, the ones on which the endpoint's code has failed. Absent: none. */
  for_code?: number;
  /** Of those, the ones that have had an attempt, whether or not the next one is due. Absent: none. */
  retrying?: number;
  /** Of those, the ones that wait for a scheduled retry, and the ones that are due or being sent. */
  in_backoff: number;
  due: number;
  /** Of those in backoff, the ones that the running catch-up will bring forward. */
  catching_up: number;
  /** What has begun the catch-up that runs. Null: none runs. */
  catch_up: CatchUpRow["cause"] | null;
  /** Of those in backoff, the ones that have had all their automatic early attempts. Absent: none. */
  exhausted?: number;
  /** Its catch-up as the count found it, in any state. */
  run?: CatchUpRow;
  /** When the first and the last of its job rows are due; `Backlog.at` for what is due. Null: it has none. */
  next_attempt_at: number | null;
  last_attempt_at: number | null;
  oldest_waiting_at: number | null;
  missed: number;
  missed_since: number | null;
}

/** The first delivery of a line, if others wait for it or it has stopped its owner. */
export interface Head {
  item: DeliverItem;
  stopped: boolean;
  /** How many wait for it. */
  behind: number;
}

/** The owners that wait at an ordered endpoint. */
export interface Lines {
  owners: number;
  stopped: number;
  /** Those that are stopped first, then the oldest. */
  heads: Head[];
}

export interface Backlog {
  /** When it was counted, Unix ms. */
  at: number;
  /** Endpoints with something, and all that are degraded or delayed. */
  endpoints: ReadonlyMap<EndpointId, EndpointBacklog>;
  lines: ReadonlyMap<EndpointId, Lines>;
  /** `waiting` by event type. Null stands for all types beyond the first `MAX_TYPES`. */
  types?: ReadonlyMap<EndpointId, ReadonlyMap<string | null, number>>;
  /** `waiting` by what it waits for, without parked deliveries. */
  waits?: ReadonlyMap<EndpointId, Waits>;
  /** The endpoints that had a delay (`actors/delivery/delays/`). A deleted one may be among them. */
  delayed?: ReadonlySet<EndpointId>;
  /** Events that are not fanned out yet, though they are due. Dead letters are left out: those wait for an operator. */
  unrouted: { events: number; oldest_at: number | null };
}

export const NOTHING: EndpointBacklog = {
  waiting: 0,
  in_backoff: 0,
  due: 0,
  catching_up: 0,
  catch_up: null,
  next_attempt_at: null,
  last_attempt_at: null,
  oldest_waiting_at: null,
  missed: 0,
  missed_since: null,
};

const MAX_TYPES = 100;
export const MAX_HEADS = 100;
/**
 * A claimed row keeps all its deliveries until the last one is done, and those that go on have another row by then. So many are compared, to
 * count none twice. Of more, those under way may be.
 */
const MAX_COMPARED = 100_000;

export const sizeOf = ({ endpoints, unrouted }: Backlog): number =>
  endpoints.values().reduce((sum, { waiting, missed }) => sum + waiting + missed, unrouted.events);

/** @param at now, Unix ms */
export async function countBacklog(
  kv: Kv,
  at: number,
  { only, jobs, family: rows }: BacklogRows = rowsOfAll(kv),
): Promise<Backlog> {
  const endpoints = new Map<EndpointId, EndpointBacklog>();
  const of = (endpoint: EndpointId): EndpointBacklog =>
    endpoints.getOrInsertComputed(endpoint, () => ({ ...NOTHING }));
  const unrouted: Backlog["unrouted"] = { events: 0, oldest_at: null };
  const superseded = new Set<string>();
  for await (const { key: [, ...name] } of rows(recoveryKeys.allSuperseded())) {
    if (superseded.add(name.join(" ")).size === MAX_COMPARED) break;
  }
  const seen = new Set<string>(), types = new Map<EndpointId, Map<string | null, number>>();
  const catchUps = new Map<EndpointId, CatchUpRow>();
  for await (const { key, value } of rows(catchUpKeys.all())) {
    if (isCatchUpRow(value)) catchUps.set(key[1] as EndpointId, value);
  }
  const waits = new Map<EndpointId, Waits>();
  /** @param key of a job row. Absent: it waits for something else than a time. */
  const add = (job: Job, key?: KvKey, holder?: Holder) => {
    if (job.kind === "deliver") {
      if (only !== null && job.endpoint !== only) return;
      const backlog = of(job.endpoint), run = catchUps.get(job.endpoint);
      if (run !== undefined) backlog.run = run;
      if (!waits.has(job.endpoint)) waits.set(job.endpoint, {});
      for (const item of job.items) {
        const { event, first } = item;
        const name = job.endpoint + event;
        if (seen.has(name) || superseded.has(`${job.endpoint} ${event} ${first}`)) continue;
        if (seen.size < MAX_COMPARED) seen.add(name);
        backlog.waiting++;
        if (item.attempt > first) backlog.retrying = (backlog.retrying ?? 0) + 1;
        addType(types, job.endpoint, item.type);
        if (key !== undefined) addTimes(backlog, item, job, key, at);
        if (holder === "code") backlog.for_code = (backlog.for_code ?? 0) + 1;
        addWait(waits.get(job.endpoint)!, item, key === undefined ? holder! : { job, key, at });
        backlog.oldest_waiting_at = earlier(backlog.oldest_waiting_at, event);
      }
    } else if (key === undefined || dueOf(key) <= at) {
      unrouted.events += job.events.length;
      for (const event of job.events) unrouted.oldest_at = earlier(unrouted.oldest_at, event);
    }
  };
  // Claims come last: a delivery that is also in another row has moved on to that row.
  const claims: KvEntry<Job>[] = [];
  for (const range of jobs) {
    for await (const row of range) {
      if (row.value.by === undefined) add(row.value, row.key);
      else claims.push(row);
    }
  }
  for (const { key, value } of claims) add(value, key);
  for await (const { key, value } of rows(jobKeys.parkedAll())) {
    add(value, undefined, failedVersionOf(key) === undefined ? "pause" : "code");
  }
  for await (const { job } of new DeadLetters(kv, Infinity)) {
    if (job.kind === "deliver") add(job, undefined, "dead_letter");
  }
  const lines = new Map<EndpointId, Lines>();
  let head: Head | null = null;
  for await (
    const { ref: { endpoint }, place: { item, state }, first } of listPlaces(rows(orderKeys.places()))
  ) {
    // A first place that waits does so for a Fanout job, and is not what holds up its owner.
    if (first) head = state === "waits" ? null : { item, stopped: state === "stopped", behind: 0 };
    if (state === "waits") add({ v: 1, kind: "deliver", endpoint, items: [item] }, undefined, { head });
    if (head === null) continue;
    if (!first) head.behind++;
    if (head.behind !== (head.stopped ? 0 : 1)) continue; // each is noted once
    const found = lines.getOrInsert(endpoint, { owners: 0, stopped: 0, heads: [] });
    found.owners++;
    if (head.stopped) found.stopped++;
    if (found.heads.push(head) === 2 * MAX_HEADS) keepFirst(found.heads);
  }
  for (const { heads } of lines.values()) keepFirst(heads);
  for await (const { key } of rows(recoveryKeys.allMissed())) {
    const backlog = of(key[1] as EndpointId);
    backlog.missed++;
    backlog.missed_since ??= ulidTime(key[2] as EventKey); // the first row of an endpoint has its oldest event
  }
  const counted = new Set(endpoints.keys());
  for (const endpoint of only === null ? (await listIncidents(kv)).keys() : [only]) of(endpoint);
  const delayed = new Set<EndpointId>();
  for await (const { key } of only === null ? rows(delayKeys.entries()) : []) {
    delayed.add(key[1] as EndpointId);
  }
  delayed.forEach(of);
  const stored = await getAll(kv, [...endpoints.keys()].map(endpointKeys.endpoint), BULK_READS);
  for (const { key, value } of stored) {
    const id = key[1] as EndpointId;
    if (value?.delayed) delayed.add(id);
    // What is left of a deleted endpoint waits for nothing. Nobody will send it.
    const isGone = value === null || value.deleted_at !== null;
    if (isGone) waits.delete(id);
    if (isGone || !counted.has(id) && !value.degraded && !value.delayed) endpoints.delete(id);
  }
  return { at, endpoints, lines, types, waits, delayed, unrouted };
}

function addType(
  types: Map<EndpointId, Map<string | null, number>>,
  endpoint: EndpointId,
  type: string,
): void {
  const counts = types.getOrInsertComputed(endpoint, () => new Map());
  const name = counts.size < MAX_TYPES || counts.has(type) ? type : null;
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

/** Counts a delivery of a job row as due or in backoff. */
function addTimes(
  backlog: EndpointBacklog,
  item: DeliverItem,
  job: DeliverJob,
  key: KvKey,
  at: number,
): void {
  const backoff = backoffOf(item, job, key, at);
  const catchUp = backlog.run?.state === "running" ? backlog.run : undefined;
  const comesForward = backoff !== null && catchUp !== undefined && covers(catchUp, item, backoff, at);
  backlog[backoff === null ? "due" : "in_backoff"]++;
  if (comesForward) backlog.catching_up++;
  if (backoff && !hasEarlyAttemptsLeft(item, backoff)) backlog.exhausted = (backlog.exhausted ?? 0) + 1;
  if (comesForward || item.forward !== undefined) backlog.catch_up = catchUp?.cause ?? null;
  // The time in the key of a claimed row, or of one that waits for room, says nothing of its attempt.
  const planned = backoff && !item.forward ? backoff.due : dueOf(key);
  const scheduled = job.by !== undefined || job.early ? at : planned;
  const due = Math.max(at, comesForward ? Math.min(scheduled, catchUp.not_before) : scheduled);
  backlog.next_attempt_at = Math.min(backlog.next_attempt_at ?? Infinity, due);
  backlog.last_attempt_at = Math.max(backlog.last_attempt_at ?? 0, due);
}

function keepFirst(heads: Head[]): void {
  heads.sort((a, b) => Number(b.stopped) - Number(a.stopped) || (a.item.event < b.item.event ? -1 : 1))
    .splice(MAX_HEADS);
}

const earlier = (time: number | null, event: EventKey): number => Math.min(time ?? Infinity, ulidTime(event));
