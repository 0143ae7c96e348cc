/**
 * Job rows: due work. Everything else only says when to look at them.
 *
 *   ["job", 3, 1790000060000, "01K6…"]
 *     { kind: "deliver", endpoint: "whk_1", items: [{ event: "01K6…", attempt: 2, … }], by: "01K6…", … }
 *
 * The key holds the shard and when the job is due, Unix ms. While an instance works on the job, `by` names it
 * and the due time lies a minute ahead: that is the claim (J3). A job holds pointers, never content (P1).
 * A Deliver job that nobody has claimed has a queue of its endpoint in place of the shard (`job_queues.ts`).
 */
import type { EndpointId, JobId } from "../../ids.ts";
import { type KvKey, type Prefix, within } from "../key.ts";
import { type Kv, type KvEntry, setRow, type Write } from "../kv.ts";
import { type DeliverJob, type Job, jobKeys, MAX_ITEMS_PER_JOB } from "../rows/jobs.ts";
import { MINUTE_MS, SECOND_MS, VISIBILITY_MS } from "../../limits.ts";
import { queueOf } from "./job_queues.ts";

/** A job that this instance works on. `versionstamp` proves that the claim is still ours. */
export interface Claim<J extends Job = Job> {
  key: KvKey;
  versionstamp: string;
  /** Until when nobody else may take it, Unix ms. */
  until: number;
  /** In which life of this instance it was written (`Heartbeat.life`). Its commit may be answered in a later one. */
  life: number;
  job: J;
  /** This is its first claim. */
  untouched?: true;
}

export interface JobRow {
  key: KvKey;
  due: number;
  job: Job;
}

export interface Jobs {
  readonly instance: string;
  readonly shards: number;
  /** Where the Deliver rows of an endpoint are that are in no queue. Rows of others are there, too. */
  shardOf(endpoint: EndpointId): number;
  /**
   * A row due at `due`, not claimed. `untouched` stays as the job says. With it goes a doorbell, if none was
   * rung for that time.
   * @param isWoken the commit already has a Deliver job of this endpoint that is due no later, and so its wake-up
   */
  write(job: Job, due: number, isWoken?: boolean): { row: JobRow; writes: Write[]; undo(): void };
  /**
   * A row that this instance has claimed already, for a commit whose events go on in memory. It is untouched
   * no more, and waits for no room.
   */
  writeClaimed<J extends Job>(job: J): { row: JobRow; writes: Write[]; undo(): void };
  /** The first rows of a shard in due order. One that came out of order may be missing for a minute. */
  head(kv: Kv, shard: number, limit: number): Promise<KvEntry<Job>[]>;
  /** The same for wake-ups. */
  wakeups(kv: Kv, limit: number): Promise<KvEntry<true>[]>;
  /** Makes the pump look at the endpoint's queues at `due` or earlier. */
  wakeup(endpoint: EndpointId, due: number): Write;
}

export interface JobsDeps {
  now(): number;
  ulid(): string;
  instance: string;
  shards: number;
  doorbell: boolean;
}

/** A new wake-up is due within this time, and is then merged. So wake-ups do not pile up with a backlog. */
const MERGE_WITHIN_MS = MINUTE_MS;
/** A row may become visible so much later than it is due. */
const LATE_MS = 10 * SECOND_MS;

/** FNV-1a with 32 bits. */
export function hashOf(name: string): number {
  let hash = 2166136261;
  for (let i = 0; i < name.length; i++) hash = Math.imul(hash ^ name.charCodeAt(i), 16777619);
  return hash >>> 0;
}

export function makeJobs(deps: JobsDeps): Jobs {
  const rung = new Set<number>();
  /** By shard: a due time before which nothing was found, and when that was last looked for, both Unix ms. */
  const heads = new Map<number | "wakeups", { from: number; lookedAt: number }>();

  /** @param name the endpoint of a Deliver job. Of a Fanout job whose it is, so that a tenant's are found in order, or else its id. */
  const shardOf = (name: string): number => hashOf(name) % deps.shards;

  function wakeup(endpoint: EndpointId, due: number, id: string = deps.ulid()): Write {
    const now = deps.now(), latest = Math.floor((now + MERGE_WITHIN_MS) / SECOND_MS) * SECOND_MS;
    return setRow(jobKeys.wakeup(Math.min(Math.max(due, now), latest), endpoint, id), true, { fresh: true });
  }

  function put(job: Job, due: number, isWoken = false) {
    const jobId = deps.ulid() as JobId;
    const isQueued = job.kind === "deliver" && job.by === undefined;
    const key = isQueued
      ? jobKeys.queued(queueOf(job), due, jobId)
      : jobKeys.job(shardOf(job.kind === "deliver" ? job.endpoint : job.whose ?? jobId), due, jobId);
    const writes: Write[] = [setRow(key, job)];
    if (isQueued && !isWoken) writes.push(wakeup(job.endpoint, due, jobId));
    const bucket = ring(due, writes);
    return { row: { key, due, job }, writes, undo: () => void (bucket !== null && rung.delete(bucket)) };
  }

  /**
   * Rings once for each second within the next two minutes, and once for each minute beyond: the queue crawls
   * under many messages. What is due now rings with the next second: this instance knows of it, others may have room.
   */
  function ring(due: number, writes: Write[]): number | null {
    const now = deps.now();
    if (!deps.doorbell) return null;
    const size = due - now <= 2 * MINUTE_MS ? SECOND_MS : MINUTE_MS;
    const bucket = Math.ceil(Math.max(due, now + 1) / size) * size;
    if (rung.has(bucket)) return null;
    if (rung.size > 4_096) { for (const at of rung) if (at < now) rung.delete(at); }
    rung.add(bucket);
    // The queue takes delays of at most 30 days; every due time here is within hours.
    writes.push({ op: "enqueue", value: { v: 1, kind: "doorbell", due: bucket }, delay: bucket - now });
    return bucket;
  }

  /**
   * PostgreSQL goes through every deleted row that some transaction might still see, and job rows are deleted all the
   * time. So a look begins where the first row was, and only once a minute at the very beginning: an instance whose
   * clock is behind writes rows there.
   */
  async function head<T>(
    kv: Kv,
    shard: number | "wakeups",
    prefix: Prefix<T>,
    limit: number,
  ): Promise<KvEntry<T>[]> {
    const now = deps.now(), last = heads.get(shard);
    const goesOn = last !== undefined && now >= last.lookedAt && now < last.lookedAt + MINUTE_MS;
    const known = goesOn ? last : { from: 0, lookedAt: now };
    heads.set(shard, known);
    const rows = await firstRows(kv, prefix, limit, within(prefix, known.from));
    known.from = Math.min(now - LATE_MS, rows.length > 0 ? rows[0]!.key[prefix.length] as number : now);
    return rows;
  }

  return {
    head: (kv, shard, limit) => head(kv, shard, jobKeys.jobsOfShard(shard), limit),
    wakeups: (kv, limit) => head(kv, "wakeups", jobKeys.wakeups(), limit),
    wakeup,
    instance: deps.instance,
    shards: deps.shards,
    shardOf,
    write: ({ by: _, ...job }, due, isWoken) => put(job as Job, due, isWoken),
    writeClaimed: (job) => {
      const { untouched: _, early: __, ...rest }: Job & { untouched?: true; early?: true } = job;
      return put({ ...rest, by: deps.instance } as Job, deps.now() + VISIBILITY_MS);
    },
  };
}

/** As many Deliver rows as the items need. */
export function deliverWrites(
  jobs: Jobs,
  { items, ...rest }: Omit<DeliverJob, "v" | "kind">,
  due: number,
): Write[] {
  const writes: Write[] = [];
  for (let i = 0; i < items.length; i += MAX_ITEMS_PER_JOB) {
    const job = { v: 1, kind: "deliver", ...rest, items: items.slice(i, i + MAX_ITEMS_PER_JOB) } as const;
    writes.push(...jobs.write(job, due, i > 0).writes);
  }
  return writes;
}

export const dueOf = (key: KvKey): number => key[2] as number;
export const dueOfWakeup = (key: KvKey): number => key[1] as number;

/** Rows of a shard in due order, from its head or from a key on. */
export const headOfShard = (kv: Kv, shard: number, limit: number, start?: KvKey): Promise<KvEntry<Job>[]> =>
  firstRows(kv, jobKeys.jobsOfShard(shard), limit, start);

async function firstRows<T>(kv: Kv, prefix: Prefix<T>, limit: number, start?: KvKey): Promise<KvEntry<T>[]> {
  const rows: KvEntry<T>[] = [];
  const batchSize = Math.min(limit, 500);
  const selector = start === undefined ? { prefix } : { prefix, start };
  for await (const row of kv.list(selector, { limit, batchSize })) rows.push(row);
  return rows;
}

/** When the earliest wake-up or job row of any shard is due, Unix ms. Infinity: there is none. */
export async function firstDue(kv: Kv, shards: number): Promise<number> {
  const heads = await Promise.all(Array.from({ length: shards }, (_, shard) => headOfShard(kv, shard, 1)));
  const wakeups = await firstRows(kv, jobKeys.wakeups(), 1);
  return Math.min(
    ...heads.flat().map(({ key }) => dueOf(key)),
    ...wakeups.map(({ key }) => dueOfWakeup(key)),
  );
}

/** Whether there is any job or wake-up. The two families are adjacent, so this is one read. */
export async function hasJobs(kv: Kv): Promise<boolean> {
  const range = { start: jobKeys.jobs(), end: within(jobKeys.wakeups(), Number.MAX_SAFE_INTEGER) };
  return (await Array.fromAsync(kv.list<unknown>(range, { limit: 1 }))).length > 0;
}
