/**
 * The one reader of pending work for everything but the pump: counts, traces, cancellations, catch-ups, erasures,
 * deletions and the repair. It hides where jobs are stored (`job_queues.ts`).
 *
 * An endpoint's Deliver jobs are in its queues, and in its shard while they are claimed. Claims are bounded by the
 * instances' memory, so no read for an endpoint grows with a neighbour's backlog.
 *
 * A scan is no snapshot. Ranges come in the order in which jobs move between them, and each is read when it is iterated.
 */
import { type EndpointId, type EventKey, parseId, type PartnerId } from "../../ids.ts";
import { SECOND_MS, VISIBILITY_MS } from "../../limits.ts";
import { endpointOfKey } from "./job_queues.ts";
import { dueOf, type Jobs } from "./jobs.ts";
import { after, type Bound, type KvKey, type Prefix, within } from "../key.ts";
import type { Kv, KvEntry, KvListSelector } from "../kv.ts";
import { type DeadLetter, type DeliverJob, type Job, jobKeys } from "../rows/jobs.ts";

export interface PendingDeps {
  kv: Kv;
  jobs: Pick<Jobs, "shards" | "shardOf">;
  now(): number;
}

/** A range of job rows. A shard also has rows of other endpoints, which the caller leaves out. */
export type JobRange = AsyncIterable<KvEntry<Job>>;

/** An endpoint, as the delivery's `Target` has it. */
export interface Recipient {
  row: { id: EndpointId };
}

interface Bounds {
  start: Bound<Job>;
  end: Bound<Job>;
}

const PAGE = 500, PARKED_PAGE = 50;
/** The clocks of instances may differ by so much. */
const SKEW_MS = SECOND_MS;
/** The overdue rows of a shard in which expired claims are looked for. More than that is a backlog of Fanout jobs. */
const OVERDUE_ROWS = 32;

async function* read<T>(kv: Kv, selector: KvListSelector<T>, batchSize = PAGE): AsyncGenerator<KvEntry<T>> {
  yield* kv.list(selector, { batchSize });
}

const shardsOf = ({ jobs }: PendingDeps, endpoints: readonly EndpointId[]): number[] =>
  Array.from(new Set(endpoints.map((endpoint) => jobs.shardOf(endpoint))));

/** The end of an endpoint's range, in a family whose keys begin with the endpoint or the name of its queue. */
export const pastEndpoint = <T>(family: Prefix<T>, id: EndpointId | PartnerId): Bound<T> =>
  within(family, `${id}/~`);

/** The range of all queues of an endpoint. */
export const queuesOf = (endpoint: EndpointId): Bounds => ({
  start: jobKeys.queue(endpoint),
  end: pastEndpoint(jobKeys.jobs(), endpoint),
});

/** The rows of a shard that may be Deliver jobs. */
async function* deliverJobsOfShard(d: PendingDeps, shard: number): JobRange {
  const prefix = jobKeys.jobsOfShard(shard);
  const head = await Array.fromAsync(d.kv.list({ prefix }, { limit: OVERDUE_ROWS }));
  yield* head;
  if (head.length < OVERDUE_ROWS) return;
  const last = head.at(-1)!.key;
  yield* read(d.kv, { prefix, start: pastOverdue(d, last) ?? after(last) });
}

/** Where the claims of a shard begin, if `key` is an overdue row of it and no backlog of Deliver jobs can follow. */
export function pastOverdue(d: PendingDeps, key: KvKey): Bound<Job> | null {
  const from = d.now() + 1, shard = key[1];
  const maySkip = typeof shard === "number" && dueOf(key) < from;
  return maySkip ? within(jobKeys.jobsOfShard(shard), from) : null;
}

/** The endpoints' jobs that are claimed or wait for a time. */
export const scheduledJobs = (d: PendingDeps, endpoints: readonly EndpointId[]): JobRange[] => [
  ...shardsOf(d, endpoints).map((shard) => deliverJobsOfShard(d, shard)),
  ...queuedJobs(d, endpoints),
];

export const queuedJobs = (d: Pick<PendingDeps, "kv">, endpoints: readonly EndpointId[]): JobRange[] =>
  endpoints.map((endpoint) => read(d.kv, queuesOf(endpoint)));

/** The endpoints' current claims. After `scheduledJobs`, it finds the jobs that were claimed during that scan. */
export const claimedJobs = (d: PendingDeps, endpoints: readonly EndpointId[]): JobRange[] =>
  shardsOf(d, endpoints).map((shard) => claimsOfShard(d, shard));

async function* claimsOfShard(d: PendingDeps, shard: number): JobRange {
  const prefix = jobKeys.jobsOfShard(shard), now = d.now();
  // Twice the length of a claim, because clocks differ.
  yield* read(d.kv, { start: within(prefix, now + 1), end: within(prefix, now + 2 * VISIBILITY_MS) });
}

/** What is parked under one endpoint, oldest event first. */
export const parkedUnder = (kv: Kv, holder: EndpointId): JobRange =>
  read<DeliverJob>(kv, { prefix: jobKeys.parkedOf(holder) });

/** All that is parked. The caller may add holders to `skipped` as it goes, and the rest of their rows is not read. */
export async function* allParked(kv: Kv, skipped: ReadonlySet<unknown>): JobRange {
  const prefix: Prefix<Job> = jobKeys.parkedAll();
  for (let start = within(prefix, "");;) {
    const rows = await Array.fromAsync(kv.list({ prefix, start }, { limit: PARKED_PAGE }));
    for (const row of rows) if (!skipped.has(row.key[1])) yield row;
    if (rows.length < PARKED_PAGE) return;
    const last = rows.at(-1)!.key;
    start = skipped.has(last[1]) ? pastQueue(last) : after(last);
  }
}

export const parkedJobs = (d: Pick<PendingDeps, "kv">, recipients: readonly Recipient[]): JobRange[] =>
  recipients.map(({ row }) => parkedUnder(d.kv, row.id));

/** A parked row holds one delivery, and its id begins with the event's key. */
export async function isParked(kv: Kv, recipient: Recipient, event: EventKey): Promise<boolean> {
  const prefix = jobKeys.parkedOf(recipient.row.id);
  const range = { start: within(prefix, event), end: within(prefix, `${event}~`) };
  return (await Array.fromAsync(kv.list(range, { limit: 1 }))).length > 0;
}

/** All Deliver jobs of the endpoints, except dead letters. */
export const pendingJobs = (d: PendingDeps, recipients: readonly Recipient[]): JobRange[] => [
  ...parkedJobs(d, recipients),
  ...scheduledJobs(d, recipients.map(({ row }) => row.id)),
];

export const MAX_DEAD_LETTERS = 10_000;

/** One scan of all tenants' dead letters, oldest first. A caller that must act on every one passes `Infinity`. */
export class DeadLetters {
  /** Whether the scan has ended at its limit, and left some out. */
  isCut = false;

  constructor(readonly kv: Kv, readonly limit: number = MAX_DEAD_LETTERS) {}

  async *[Symbol.asyncIterator](): AsyncGenerator<DeadLetter> {
    let seen = 0;
    for await (const { value } of read(this.kv, { prefix: jobKeys.deadLetters() })) {
      this.isCut = seen++ === this.limit;
      if (this.isCut) return;
      yield value;
    }
  }
}

/** All rows of all shards, among them every Fanout job. */
export const shardedJobs = (kv: Kv): JobRange =>
  read(kv, { prefix: jobKeys.jobs(), start: jobKeys.jobsOfShard(0) });

/**
 * The rows that may be the Fanout job of an event that occurred at `since` or later, Unix ms. A job is not due before
 * its events, and stays at their time until it is claimed. The shards take turns, so that job comes early.
 */
export const fanoutJobsSince = (d: PendingDeps, since: number, page: number = PAGE): JobRange =>
  inTurns(
    d.kv,
    Array.from({ length: d.jobs.shards }, (_, shard) => jobKeys.jobsOfShard(shard)),
    since - SKEW_MS,
    Math.min(page, PAGE),
  );

/** The same for the Deliver jobs in an endpoint's queues. */
export async function* queuedJobsSince(kv: Kv, endpoint: EndpointId, since: number, page = PAGE): JobRange {
  const queues = await Array.fromAsync(firstKeys(kv, queuesOf(endpoint)), (key) => key.slice(0, 2));
  yield* inTurns(kv, queues, since - SKEW_MS, page);
}

/** The endpoint's jobs that are not due yet. */
export const futureJobs = (d: PendingDeps, endpoint: EndpointId, page = PAGE): JobRange =>
  queuedJobsSince(d.kv, endpoint, d.now(), page);

async function* inTurns(kv: Kv, prefixes: readonly Prefix<Job>[], from: number, page = PAGE): JobRange {
  const open = new Set(prefixes.map((prefix) => read(kv, { prefix, start: within(prefix, from) }, page)));
  while (open.size > 0) {
    for (const rows of open) {
      const { done, value } = await rows.next();
      if (done) open.delete(rows);
      else yield value;
    }
  }
}

/** A family whose keys begin with an endpoint, without reading the ranges of the `skipped` endpoints. */
export async function* rowsExcept<T>(
  kv: Kv,
  prefix: Prefix<T>,
  skipped: Iterable<EndpointId>,
  batchSize: number,
): AsyncGenerator<KvEntry<T>> {
  let start: Bound<T> | null = null;
  for (const endpoint of [...skipped].sort()) {
    const end = within(prefix, endpoint);
    yield* read(kv, start === null ? { prefix, end } : { start, end }, batchSize);
    start = pastEndpoint(prefix, endpoint);
  }
  yield* read(kv, start === null ? { prefix } : { prefix, start }, batchSize);
}

/** The queues or holders of a family, without its shards. */
const namedIn = (family: Prefix<Job>): Bounds => ({ start: within(family, ""), end: within(family, "~") });

/** A skip scan: the first key of each queue or holder in a range. */
async function* firstKeys(kv: Kv, { start, end }: Bounds): AsyncGenerator<KvKey> {
  while (true) {
    const [row] = await Array.fromAsync(kv.list({ start, end }, { limit: 1 }));
    if (row === undefined) return;
    yield row.key;
    start = pastQueue(row.key);
  }
}

/** The position after all rows of the queue or holder that has this key. */
export const pastQueue = (key: KvKey): Bound<Job> => within(key.slice(0, 1), `${key[1] as string} `);

/** When the first job of each queue is due, Unix ms. */
export async function* queueHeads(kv: Kv): AsyncGenerator<{ endpoint: EndpointId; due: number }> {
  for await (const key of firstKeys(kv, namedIn(jobKeys.jobs()))) {
    yield { endpoint: endpointOfKey(key)!, due: dueOf(key) };
  }
}

/** Every endpoint under which something is parked. */
export async function* parkedHolders(kv: Kv): AsyncGenerator<EndpointId> {
  for await (const key of firstKeys(kv, namedIn(jobKeys.parkedAll()))) yield key[1] as EndpointId;
}

export const isPartner = (holder: EndpointId | PartnerId): holder is PartnerId =>
  parseId("partner", holder) !== null;
