/**
 * Moves the Deliver jobs of store format 7 under their endpoints. Only keys change, and each
 * row moves in one checked commit (J2).
 */
import { type JobId, parseId } from "../../lib/ids.ts";
import { queueOf } from "../../lib/store/jobs/job_queues.ts";
import { dueOf, makeJobs } from "../../lib/store/jobs/jobs.ts";
import { type KvEntry, setRow, type Write } from "../../lib/store/kv.ts";
import { parkedHolders } from "../../lib/store/jobs/pending_jobs.ts";
import { type DeliverJob, type Job, jobKeys } from "../../lib/store/rows/jobs.ts";
import { replaceRows } from "../../actors/delivery/scheduling/pump/claims.ts";
import { after, type KvKey } from "../../lib/store/key.ts";
import { hasFlag } from "../background_flags.ts";
import type { Migration, MigrationDeps } from "../runner.ts";

type Row = KvEntry<DeliverJob>;

/** Enough to get past the claims and Fanout jobs that a busy service adds between two steps. */
const ROWS_PER_STEP = 1_000;
/** More of them may exceed the size of a commit. */
const MAX_JOBS_PER_COMMIT = 100;

/** The cursor is a key in the shards, and after those `parked`. A step whose commit conflicts is repeated. */
export const queueJobs: Migration<KvKey | "parked"> = {
  name: "job_queues",
  isNeedless: (row) => hasFlag(row, "jobs_queued"),
  async step(d, cursor) {
    const limit = Math.min(MAX_JOBS_PER_COMMIT, d.checksPerCommit);
    if (cursor !== "parked") {
      const start = cursor ?? jobKeys.jobsOfShard(0);
      const old: Row[] = [];
      let next: KvKey | "parked" = "parked", rows = 0;
      for await (const row of d.kv.list<Job>({ prefix: jobKeys.jobs(), start })) {
        if (row.value.kind === "deliver" && row.value.by === undefined) old.push(row as Row);
        if (++rows < ROWS_PER_STEP && old.length < limit) continue;
        next = after(row.key);
        break;
      }
      return { next: old.length === 0 || await move(d, old, toQueues(d, old)) ? next : start, rows };
    }
    for await (const holder of parkedHolders(d.kv)) {
      if (parseId("partner", holder) === null) break; // Partners sort before endpoints.
      const page = await Array.fromAsync(d.kv.list({ prefix: jobKeys.parkedOf(holder) }, { limit }));
      await move(d, page, toEndpoints(page));
      return { next: cursor, rows: page.length };
    }
    return null;
  },
};

const move = async (d: MigrationDeps, rows: Row[], writes: Write[]): Promise<boolean> =>
  (await replaceRows(d.committer, rows.map((row) => ({ row })), writes)).ok;

/** A job keeps its id, which tells when a retry of an early release failed. */
function toQueues({ now, ids: { ulid }, jobShards }: MigrationDeps, rows: Row[]): Write[] {
  const jobs = makeJobs({ now, ulid, instance: ulid(), shards: jobShards, doorbell: false });
  return [
    ...rows.map(({ key, value }) =>
      setRow(jobKeys.queued(queueOf(value), dueOf(key), key[3] as JobId), value)
    ),
    ...Array.from(
      new Set(rows.map(({ value }) => value.endpoint)),
      (endpoint) => jobs.wakeup(endpoint, now()),
    ),
  ];
}

const toEndpoints = (rows: Row[]): Write[] =>
  rows.map(({ key, value }) => setRow(jobKeys.parked(value.endpoint, key[2] as JobId), value));
