/** Finds the jobs that hold an event, for its trace. */
import type { EndpointId, EventKey } from "../../../lib/ids.ts";
import { mismatch } from "../../../lib/events/match.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { endpointOfKey } from "../../../lib/store/jobs/job_queues.ts";
import { dueOf } from "../../../lib/store/jobs/jobs.ts";
import type { KvEntry } from "../../../lib/store/kv.ts";
import {
  claimedJobs,
  fanoutJobsSince,
  type JobRange,
  type PendingDeps,
  queuedJobsSince,
} from "../../../lib/store/jobs/pending_jobs.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { type Job, jobKeys } from "../../../lib/store/rows/jobs.ts";

/** Job rows looked through for one trace: of each endpoint, and for its Fanout job. */
const MAX_JOBS = 5_000;
const MAX_DEAD_LETTERS = 1_000;

export interface Found {
  /** The Fanout job that still holds the event. A claimed one is being worked on. */
  fanout: { at: number; claimed: boolean } | null;
  deliver: Map<EndpointId, { at: number; claimed: boolean; deferred: boolean }>;
  /** How many deliveries of each endpoint are claimed or deferred, which is all but the retries that are not due. */
  ready: Map<EndpointId, number>;
  /** It is among the dead letters. */
  dead: boolean;
  /** Endpoints for which some jobs were left out. */
  unsure: Set<EndpointId>;
}

/** Job rows that answer for the event at these endpoints. */
export async function lookThroughJobs(
  event: StoredEvent,
  endpoints: readonly EndpointRow[],
  d: PendingDeps,
): Promise<Found> {
  const found: Found = { fanout: null, deliver: new Map(), ready: new Map(), dead: false, unsure: new Set() };
  if (endpoints.length === 0) return found;
  const seen = new Set<unknown>();
  const note = ({ key, value: job }: KvEntry<Job>): void => {
    if (seen.has(key[3])) return;
    seen.add(key[3]);
    const at = dueOf(key), mine = { at, claimed: job.by !== undefined && at > d.now() };
    if (job.kind === "fanout") {
      if (job.events.includes(event.key)) found.fanout = mine;
      return;
    }
    // A queued job that finds its lane full stays where it is.
    const { endpoint, items } = job, isOverdue = endpointOfKey(key) !== null && at < d.now();
    const deferred = job.early ?? isOverdue;
    if (holds(job, event.key)) {
      found.deliver.set(endpoint, { ...mine, deferred, ...isOverdue && { at: d.now() } });
    }
    if (mine.claimed || deferred) found.ready.set(endpoint, (found.ready.get(endpoint) ?? 0) + items.length);
  };
  /** @returns false if it has left rows out */
  const scan = async (range: JobRange, isDone = (): boolean => false): Promise<boolean> => {
    let left = MAX_JOBS;
    for await (const row of range) {
      note(row);
      if (isDone()) break;
      if (--left === 0) return false;
    }
    return true;
  };
  const hasQueues = d.jobs.layout() === "queues";
  const scanEndpoints = async (some: readonly EndpointRow[]): Promise<void> => {
    for (const { id, max_per_second: rate } of some) {
      const isDone = () => found.deliver.has(id) && (!rate || (found.ready.get(id) ?? 0) > Math.max(1, rate));
      if (!await scan(queuedJobsSince(d.kv, id, event.at), isDone)) found.unsure.add(id);
    }
    for (const range of claimedJobs(d, some.map(({ id }) => id))) await scan(range);
  };
  await scanEndpoints(endpoints);
  const missing = endpoints.filter((row) => !found.deliver.has(row.id) && mismatch(event, row) === null);
  if (!hasQueues || missing.length > 0 && found.fanout === null) {
    const isComplete = await scan(fanoutJobsSince(d, event.at), () => hasQueues && found.fanout !== null);
    // A claim may have ended meanwhile, and left the delivery in a queue.
    if (found.fanout === null) await scanEndpoints(missing.filter(({ id }) => !found.unsure.has(id)));
    if (!isComplete) { for (const { id } of endpoints) found.unsure.add(id); }
  }
  const letters = d.kv.list({ prefix: jobKeys.deadLetters() }, { limit: MAX_DEAD_LETTERS });
  for await (const { value: { job } } of letters) if (holds(job, event.key)) found.dead = true;
  return found;
}

const holds = (job: Job, event: EventKey): boolean =>
  job.kind === "fanout" ? job.events.includes(event) : job.items.some((item) => item.event === event);
