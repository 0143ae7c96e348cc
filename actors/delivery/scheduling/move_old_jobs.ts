/**
 * Moves the Deliver jobs of store format 7 under their endpoints, once format 8 may be written. Only keys change, and each
 * row moves in one checked commit (J2). What is left to move is the progress, so any instance resumes after a crash.
 * The pump takes jobs from both places meanwhile.
 */
import type { JobId } from "../../../lib/ids.ts";
import type { Run } from "../../../lib/runtime/background/task.ts";
import { queueOf } from "../../../lib/store/jobs/job_queues.ts";
import { dueOf } from "../../../lib/store/jobs/jobs.ts";
import { type KvEntry, setRow, type Write } from "../../../lib/store/kv.ts";
import {
  isPartner,
  type JobRange,
  parkedHolders,
  parkedUnder,
  shardedJobs,
} from "../../../lib/store/jobs/pending_jobs.ts";
import { type DeliverJob, jobKeys } from "../../../lib/store/rows/jobs.ts";
import type { Schema } from "../../../lib/store/versions/schema.ts";
import type { WaitingDeps } from "./make_due.ts";
import { replaceRows } from "./pump/claims.ts";

export interface MoveDeps extends WaitingDeps {
  schema: Pick<Schema, "noteJobsQueued" | "versionEverywhere"> | undefined;
  /** Monotonic ms. */
  clock(): number;
}

type Row = KvEntry<DeliverJob>;

/** Each commit is followed by a pause so many times as long, within these bounds. */
const PAUSE_PER_COMMIT = 2, MIN_PAUSE_MS = 2, MAX_PAUSE_MS = 1_000;
/** The next sweep continues if an instance that has not switched yet keeps writing old rows. */
const MAX_PASSES = 3;

export async function moveOldJobs(d: MoveDeps, run: Run): Promise<void> {
  if (d.schema !== undefined && d.schema.versionEverywhere < 8) return;
  for (let pass = 0; pass < MAX_PASSES && d.jobs.layout() === "moving"; pass++) {
    let found = await moveRange(d, run, shardedJobs(d.kv), (rows) => toQueues(d, rows));
    for await (const holder of parkedHolders(d.kv)) {
      if (run.checkpoint()) return;
      if (isPartner(holder)) found += await moveRange(d, run, parkedUnder(d.kv, holder), toEndpoints);
    }
    if (run.stopping()) return;
    if (found === 0) await d.schema?.noteJobsQueued();
  }
}

/** @returns how many old rows it has found. The rows of a commit that conflicts are left to the next pass. */
async function moveRange(
  d: MoveDeps,
  run: Run,
  range: JobRange,
  writesOf: (rows: Row[]) => Write[],
): Promise<number> {
  const rows: Row[] = [];
  let found = 0;
  const commit = async (): Promise<void> => {
    const some = rows.splice(0), began = d.clock();
    await replaceRows(d.committer, some.map((row) => ({ row })), writesOf(some));
    d.poke();
    await run.sleep(Math.min(MAX_PAUSE_MS, MIN_PAUSE_MS + Math.ceil((d.clock() - began) * PAUSE_PER_COMMIT)));
  };
  for await (const row of range) {
    if (run.checkpoint()) return found;
    if (row.value.kind !== "deliver" || row.value.by !== undefined) continue;
    found++;
    // Half of a commit's checks are left to events and results.
    if (rows.push(row as Row) >= d.checksPerCommit / 2) await commit();
  }
  if (rows.length > 0) await commit();
  return found;
}

/** A job keeps its id, which tells when a retry of an early release failed. */
const toQueues = (d: MoveDeps, rows: Row[]): Write[] => [
  ...rows.map(({ key, value }) => setRow(jobKeys.queued(queueOf(value), dueOf(key), key[3] as JobId), value)),
  ...Array.from(
    new Set(rows.map(({ value }) => value.endpoint)),
    (endpoint) => d.jobs.wakeup(endpoint, d.now()),
  ),
];

const toEndpoints = (rows: Row[]): Write[] =>
  rows.map(({ key, value }) => setRow(jobKeys.parked(value.endpoint, key[2] as JobId), value));
