/**
 * Cancels deliveries of an endpoint. The pipeline ends each with a dead attempt `cancelled`, without a request (J1), so it
 * can be replayed. Read this file first of its folder.
 *
 * - What waits in the store becomes due at once, with a mark. So a retry that was hours away ends now.
 * - The selection is stored for the rest: events in Fanout jobs, claimed deliveries, and retries of requests in flight. The
 *   directory gives it to the pipeline with the endpoint, and `cleaner.ts` removes it.
 */
import { notFound } from "../../../lib/errors.ts";
import { takes } from "../../../lib/events/match.ts";
import type { EndpointId, EventKey } from "../../../lib/ids.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import { pendingJobs } from "../../../lib/store/jobs/pending_jobs.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import type { Write } from "../../../lib/store/kv.ts";
import type { DeliverItem, DeliverJob } from "../../../lib/store/rows/jobs.ts";
import { withdrawEvents } from "../../outbox/relay/withdrawals.ts";
import type { IncidentMonitor } from "../degradation/monitor.ts";
import { type Directory, FRESH_MS } from "../endpoints/directory.ts";
import type { CancelChoice } from "../model/cancellations.ts";
import type { Target } from "../model/target.ts";
import { cancelPlaces } from "../order/cancel_places.ts";
import type { LineDeps } from "../order/changes.ts";
import { asCancelled, makeDue, mayEnd, type WaitingDeps } from "../scheduling/make_due.ts";
import { type Cancelled, chosenBy, countChosen, type CountDeps } from "./count.ts";
import { storeCancellation, type StoredDeps } from "./stored.ts";

export type CancelDeps = WaitingDeps & LineDeps & StoredDeps & CountDeps & {
  directory: Pick<Directory, "endpoint" | "refresh">;
  incidents: Pick<IncidentMonitor, "cancelled">;
  flow: { endCancelled(target: Target): void };
  timers: Timers;
  clock(): number;
  /** Instances that live on the store. */
  instances(): number;
};

/**
 * Once it returns, no request for a selected delivery starts. Later events and later resends are not selected.
 * @param extra audit rows, which are written first. They keep the repair from sending what has lost its job.
 * @throws ApiError 404 if the store has no such endpoint
 */
export async function cancel(
  endpoint: EndpointId,
  choice: CancelChoice,
  d: CancelDeps,
  extra: Write[] = [],
): Promise<Cancelled> {
  const target = await currentTarget(endpoint, d);
  if (extra.length > 0) await d.committer.commit({ checks: [], writes: extra });
  if (choice.keys?.size === 0) return { count: 0, under_way: 0 };
  const fits = (await chosenBy(target, choice, d.kv))!;
  // The backlog comes first. The pipeline would else end a part of it uncounted.
  const marked = await cancelWaiting(endpoint, fits, d), made = d.ids.ulid();
  await storeCancellation(endpoint, choice, made, d);
  if (d.deliveries && d.instances() > 1) await pause(FRESH_MS, d.timers);
  const chosen = new Set<EventKey>();
  const left = await countChosen(target, choice, (one) => fits(one) && one.event < made, d, Infinity, chosen);
  await withdrawEvents(d, chosen);
  if (left.count > 0) {
    const current = await currentTarget(endpoint, d);
    d.flow.endCancelled(current);
    await cancelWaiting(endpoint, (item) => current.cancellations?.selects(item) ?? false, d);
  }
  const ended = await failingTypesEnded(target, choice, d);
  if (ended.length > 0) await d.incidents.cancelled(endpoint, ended);
  return { ...left, count: marked + left.count };
}

/** For a caller that cancels at very many endpoints, while nothing is sent. A count reads all Fanout jobs each time. */
export async function cancelAllUncounted(
  endpoint: EndpointId,
  d: WaitingDeps & LineDeps & StoredDeps,
): Promise<void> {
  await cancelWaiting(endpoint, () => true, d);
  await storeCancellation(endpoint, {}, d.ids.ulid(), d);
}

/** What `cancel` would come to now. @param limit how many deliveries it examines */
export async function previewCancel(
  endpoint: EndpointId,
  choice: CancelChoice,
  d: CancelDeps,
  limit: number = Infinity,
): Promise<Cancelled> {
  const target = await currentTarget(endpoint, d), fits = await chosenBy(target, choice, d.kv, limit);
  return fits === null
    ? { count: 0, under_way: 0, exact: false }
    : await countChosen(target, choice, fits, d, limit);
}

async function currentTarget(endpoint: EndpointId, { directory }: CancelDeps): Promise<Target> {
  await directory.refresh();
  const target = await directory.endpoint(endpoint);
  if (target === null) throw notFound("webhook");
  return target;
}

/** The types of the endpoint's incident, or `*` for a share, of which the cancellation has left nothing waiting. */
async function failingTypesEnded({ row }: Target, choice: CancelChoice, d: CancelDeps): Promise<string[]> {
  const named = row.degraded?.types;
  if (named === undefined) return [];
  const types = (named.length > 0 ? named : ["*"]).filter((type) => takes(choice.types ?? ["*"], type));
  if (types.length === 0 || (choice.since ?? choice.until ?? choice.keys) === undefined) return types;
  return (await previewCancel(row.id, { types }, d)).count === 0 ? types : [];
}

type Fits = (item: DeliverItem) => boolean;

/** Marks those that wait in the store, and withdraws their events from outboxes. @returns how many. */
export async function cancelWaiting(
  endpoint: EndpointId,
  fits: Fits,
  d: WaitingDeps & LineDeps,
): Promise<number> {
  const events = new Set<EventKey>();
  const noted: Fits = (item) => fits(item) && Boolean(events.add(item.event));
  // Those in lines first: they would be sent once the ones before them have ended.
  const count = await cancelPlaces(endpoint, noted, d) + await cancelJobs(endpoint, noted, d);
  await withdrawEvents(d, events);
  return count;
}

/** Those that job rows hold. @returns how many. */
export async function cancelJobs(endpoint: EndpointId, fits: Fits, d: WaitingDeps): Promise<number> {
  const waiting = (job: DeliverJob, key: KvKey): DeliverItem[] =>
    job.endpoint === endpoint && !job.cancelled && mayEnd(job, key, d.now()) ? job.items.filter(fits) : [];
  return await makeDue(pendingJobs(d, [{ row: { id: endpoint } }]), d, waiting, asCancelled);
}
