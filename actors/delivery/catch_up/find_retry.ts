/** Chooses one waiting retry of an endpoint, and brings it forward. Both kinds of probe use this. */
import type { EndpointId, EventKey } from "../../../lib/ids.ts";
import { deliverWrites } from "../../../lib/store/jobs/jobs.ts";
import { futureJobs, type PendingDeps } from "../../../lib/store/jobs/pending_jobs.ts";
import { type KvEntry, setRow, type Write } from "../../../lib/store/kv.ts";
import type { Unit } from "../../../lib/store/commit/committer.ts";
import type { Backoff, DeliverItem, DeliverJob } from "../../../lib/store/rows/jobs.ts";
import { backoffOf } from "../attempts/early_retries.ts";
import type { FeederDeps } from "./feeder.ts";
import { checkOf } from "./transitions.ts";

export interface WaitingRetry {
  entry: KvEntry<DeliverJob>;
  item: DeliverItem;
  backoff: Backoff;
}

/** Job rows that are read: to choose among suitable retries, and to find the first one. */
const ROWS_TO_CHOOSE = 100, ROWS_TO_FIND = 2_000;

/** Reads the endpoint's retries that are due soonest. @returns the suitable ones, and how many events it has seen */
export async function findRetries(
  endpoint: EndpointId,
  isSuitable: (retry: WaitingRetry) => boolean,
  d: PendingDeps,
): Promise<{ suitable: WaitingRetry[]; seen: number }> {
  const suitable: WaitingRetry[] = [], events = new Set<EventKey>();
  let read = 0;
  for await (const entry of futureJobs(d, endpoint, ROWS_TO_CHOOSE)) {
    const { key, value: job } = entry;
    if (job.kind !== "deliver" || job.endpoint !== endpoint) continue;
    for (const item of job.items) {
      const backoff = backoffOf(item, job, key, d.now());
      if (backoff === null) continue;
      const retry = { entry: entry as KvEntry<DeliverJob>, item, backoff };
      events.add(item.event); // a resent event also has the retry of its former run
      if (isSuitable(retry)) suitable.push(retry);
    }
    if (++read >= (suitable.length > 0 ? ROWS_TO_CHOOSE : ROWS_TO_FIND)) break;
  }
  return { suitable, seen: events.size };
}

/** The event that was tried least, and then the newest one, is the least likely to be a poison event. */
export const byLeastTried = ({ item: a }: WaitingRetry, { item: b }: WaitingRetry): number =>
  a.attempt - b.attempt || (a.event < b.event ? 1 : -1);

/** Moves the retry out of its row into one that is due now, as `forwarded`. The unit's own rows join the commit. */
export async function sendNow(
  { entry, item }: WaitingRetry,
  forwarded: DeliverItem,
  { checks, writes }: Unit,
  d: FeederDeps,
): Promise<void> {
  const { key, value: job } = entry, rest = job.items.filter((other) => other !== item);
  const left: Write = rest.length === 0 ? { op: "delete", key } : setRow(key, { ...job, items: rest });
  const due = deliverWrites(d.jobs, { endpoint: job.endpoint, items: [forwarded] }, d.now());
  const unit = { checks: [...checks, entry].map(checkOf), writes: [...writes, left, ...due] };
  if ((await d.committer.commit(unit)).ok) d.poke();
}
