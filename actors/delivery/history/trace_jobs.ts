/** Finds the jobs that hold an event, for its trace. */
import type { EndpointId } from "../../../lib/ids.ts";
import { filtered } from "../../../lib/events/match.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { endpointOfKey } from "../../../lib/store/jobs/job_queues.ts";
import { dueOf } from "../../../lib/store/jobs/jobs.ts";
import type { KvEntry } from "../../../lib/store/kv.ts";
import {
  claimedJobs,
  DeadLetters,
  fanoutJobsSince,
  isParked,
  type JobRange,
  type PendingDeps,
  queuedJobsSince,
} from "../../../lib/store/jobs/pending_jobs.ts";
import type { Job } from "../../../lib/store/rows/jobs.ts";
import type { Target } from "../model/target.ts";
import { type DeliveryFacts, isUntried } from "./status.ts";

/** Job rows looked through for one trace: of each endpoint, and for its Fanout job. */
const MAX_JOBS = 5_000;

export interface Found {
  /** The Fanout job that still holds the event. A claimed one is being worked on. */
  fanout: { at: number; claimed: boolean } | null;
  deliver: Map<EndpointId, { at: number; claimed: boolean; deferred: boolean }>;
  /** How many deliveries of each endpoint are claimed or deferred, which is all but the retries that are not due. */
  ready: Map<EndpointId, number>;
  /** Endpoints for which it is parked, and those whose next attempt is in a dead letter. */
  parked: Set<EndpointId>;
  dead: Set<EndpointId>;
  /** Its Fanout job is a dead letter. */
  deadFanout: boolean;
  /** Endpoints for which some jobs or dead letters were left out. */
  unsure: Set<EndpointId>;
}

/** Job rows that answer for these open deliveries of the event. */
export async function lookThroughJobs(
  event: StoredEvent,
  open: readonly DeliveryFacts[],
  d: PendingDeps,
): Promise<Found> {
  const found: Found = {
    fanout: null,
    deliver: new Map(),
    ready: new Map(),
    parked: new Set(),
    dead: new Set(),
    deadFanout: false,
    unsure: new Set(),
  };
  if (open.length === 0) return found;
  // A retry's time is in its last attempt, unless a rate limit has deferred it.
  const targets = open.flatMap(({ state, target }) =>
    isUntried(state) || target.row.max_per_second ? target : []
  );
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
    if (items.some((item) => item.event === event.key)) {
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
  const scanEndpoints = async (some: readonly Target[]): Promise<void> => {
    for (const target of some) {
      const { id, max_per_second: rate } = target.row;
      if (await isParked(d.kv, target, event.key)) found.parked.add(id);
      const isDone = () => found.deliver.has(id) && (!rate || (found.ready.get(id) ?? 0) > Math.max(1, rate));
      if (!await scan(queuedJobsSince(d.kv, id, event.at), isDone)) found.unsure.add(id);
    }
    for (const range of claimedJobs(d, some.map(({ row }) => row.id))) await scan(range);
  };
  await scanEndpoints(targets);
  const missing = targets.filter(({ row }) =>
    !found.deliver.has(row.id) && !found.parked.has(row.id) && filtered(event, row) === null
  );
  if (missing.length > 0 && found.fanout === null) {
    const isComplete = await scan(fanoutJobsSince(d, event.at), () => found.fanout !== null);
    // A claim may have ended meanwhile, and left the delivery in a queue.
    if (found.fanout === null) await scanEndpoints(missing.filter(({ row }) => !found.unsure.has(row.id)));
    if (!isComplete) { for (const { row } of targets) found.unsure.add(row.id); }
  }
  const letters = new DeadLetters(d.kv);
  const next = new Map(open.map(({ target, state }) => [target.row.id, (state?.attempt ?? 0) + 1]));
  for await (const { job } of letters) {
    if (job.kind === "fanout") found.deadFanout ||= job.events.includes(event.key);
    else if (job.items.some((item) => item.event === event.key && item.attempt === next.get(job.endpoint))) {
      found.dead.add(job.endpoint);
    }
  }
  return letters.isCut ? { ...found, unsure: new Set(next.keys()) } : found;
}
