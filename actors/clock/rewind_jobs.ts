/**
 * Reschedules the jobs that were written while the clock was ahead (K1). A job's id holds the time at which it was
 * written, so the job's wait is known and begins again.
 */
import { type EndpointId, ulidTime } from "../../lib/ids.ts";
import { MIN_STEP_MS } from "../../lib/store/clock/clock_state.ts";
import type { Unit } from "../../lib/store/commit/committer.ts";
import { dueOf, dueOfWakeup } from "../../lib/store/jobs/jobs.ts";
import type { KvKey } from "../../lib/store/key.ts";
import type { KvEntry } from "../../lib/store/kv.ts";
import { type DeliverItem, type Job, jobKeys } from "../../lib/store/rows/jobs.ts";
import { isFarAhead } from "../delivery/attempts/retry_schedule.ts";
import type { WaitingDeps } from "../delivery/scheduling/make_due.ts";
import { VISIBILITY_MS } from "../../lib/limits.ts";

const writtenAt = (key: KvKey): number => ulidTime(key[3] as string);

/** A cheap look for jobs of a writer whose step this instance has not seen, such as an application or an earlier release. */
export async function hasFutureJobs({ kv, jobs, now }: WaitingDeps): Promise<boolean> {
  const last = { limit: 1, reverse: true };
  for await (const { key } of kv.list({ prefix: jobKeys.wakeups() }, last)) {
    if (isFarAhead(dueOfWakeup(key), now())) return true;
  }
  for (let shard = 0; shard < jobs.shards; shard++) {
    for await (const { key } of kv.list({ prefix: jobKeys.jobsOfShard(shard) }, last)) {
      if (writtenAt(key) > now() + VISIBILITY_MS) return true;
    }
  }
  return false;
}

/** One change for each row of jobs and wake-ups. Null: the row stays as it is. */
export async function* rewindJobs(d: WaitingDeps): AsyncGenerator<Unit | null> {
  for await (const row of d.kv.list({ prefix: jobKeys.jobs() })) yield rewindJob(row, d);
  // A merged wake-up does not say when it was written. A visit replaces each by the right one.
  for await (const { key, versionstamp } of d.kv.list({ prefix: jobKeys.wakeups() })) {
    yield dueOfWakeup(key) <= d.now() + MIN_STEP_MS ? null : {
      checks: [{ key, versionstamp }],
      writes: [{ op: "delete", key }, d.jobs.wakeup(key[2] as EndpointId, d.now())],
    };
  }
}

function rewindJob({ key, value, versionstamp }: KvEntry<Job>, d: WaitingDeps): Unit | null {
  const now = d.now(), aheadMs = writtenAt(key) - now, isWrittenAhead = aheadMs > MIN_STEP_MS;
  if (!isWrittenAhead && !isFarAhead(dueOf(key), now)) return null;
  // A claim keeps its length too, so an attempt in flight ends before the job is taken again (J3).
  const due = isWrittenAhead ? Math.max(now, dueOf(key) - aheadMs) : now;
  const job = value.kind === "fanout"
    ? value
    : { ...value, items: value.items.map((item) => rewindItem(item, now)) };
  return {
    checks: [{ key, versionstamp }],
    writes: [{ op: "delete", key }, ...d.jobs.write(job, due).writes],
  };
}

function rewindItem(item: DeliverItem, now: number): DeliverItem {
  const { backoff, forward } = item;
  if (backoff === undefined || backoff.failed_at <= now) return item;
  const ms = backoff.failed_at - now, { due, not_before } = backoff;
  return {
    ...item,
    backoff: { ...backoff, failed_at: now, due: due - ms, ...not_before && { not_before: not_before - ms } },
    ...forward && { forward: Math.min(forward, now) },
  };
}
