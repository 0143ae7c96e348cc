/**
 * Cancels what waits for an endpoint. Its rows become due at once, with a mark. The pipeline then ends each delivery with a dead attempt
 * `cancelled`, without a request (J1). So a retry that was hours away ends now, and can be replayed.
 */
import { type EndpointId, type EventKey, ulidTime } from "../../../lib/ids.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import type { Kv, Write } from "../../../lib/store/kv.ts";
import type { DeliverItem, DeliverJob } from "../../../lib/store/rows/jobs.ts";
import { orderKeys } from "../../../lib/store/rows/order.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import { takes } from "../../../lib/events/match.ts";
import { type JobRange, type PendingDeps, pendingJobs } from "../../../lib/store/jobs/pending_jobs.ts";
import type { Directory } from "../endpoints/directory.ts";
import { cancelPlaces, mayLeave } from "../order/cancel_places.ts";
import { type LineDeps, placesIn } from "../order/changes.ts";
import { asCancelled, makeDue, mayEnd, type WaitingDeps } from "../scheduling/make_due.ts";
import type { IncidentMonitor } from "../degradation/monitor.ts";

/** Events of these types that occurred from `since` until before `until`, Unix ms. Absent: all. */
export interface CancelChoice {
  types?: string[] | undefined;
  since?: number | undefined;
  until?: number | undefined;
  /** Only these events. */
  keys?: ReadonlySet<EventKey> | undefined;
}

export interface CancelDeps extends WaitingDeps, LineDeps {
  directory: Pick<Directory, "endpoint">;
}

export interface Cancelled {
  count: number;
  /** Deliveries that fit, but are being sent at this moment, or begin within seconds. They go on. */
  under_way: number;
  /** Present if a preview ended at its limit. */
  exact?: false;
}

const MAX_SUPERSEDED = 100_000, PAGE = 500;

/** `extra` rows (audit) are written first. */
export async function cancel(
  endpoint: EndpointId,
  choice: CancelChoice,
  d: CancelDeps & { incidents: Pick<IncidentMonitor, "cancelled"> },
  extra: Write[] = [],
): Promise<Cancelled> {
  if (extra.length > 0) await d.committer.commit({ checks: [], writes: extra });
  const fits = chosenBy(choice, await supersededAt(endpoint, d.kv, MAX_SUPERSEDED));
  // Those in lines first: they would be sent once the ones before them have ended.
  const count = await cancelPlaces(endpoint, fits, d) + await cancelJobs(endpoint, fits, d);
  // Also what began while its row was looked at.
  const left = await previewCancel(endpoint, choice, d);
  const ended = await failingTypesEnded(endpoint, choice, d);
  if (ended.length > 0) await d.incidents.cancelled(endpoint, ended);
  return { count, under_way: left.count + left.under_way };
}

/** The types of the endpoint's incident, or `*` for a share, of which the cancellation has left nothing waiting. */
async function failingTypesEnded(
  endpoint: EndpointId,
  choice: CancelChoice,
  d: CancelDeps,
): Promise<string[]> {
  const named = (await d.directory.endpoint(endpoint))?.row.degraded?.types;
  if (named === undefined) return [];
  const types = (named.length > 0 ? named : ["*"]).filter((type) => takes(choice.types ?? ["*"], type));
  if (types.length === 0 || (choice.since ?? choice.until ?? choice.keys) === undefined) return types;
  return (await previewCancel(endpoint, { types }, d)).count === 0 ? types : [];
}

/** Those that job rows hold. @returns how many. */
export async function cancelJobs(endpoint: EndpointId, fits: Fits, d: CancelDeps): Promise<number> {
  const waiting = (job: DeliverJob, key: KvKey) =>
    mayEnd(job, key, d.now()) ? itemsOf(endpoint, job).filter(fits) : [];
  return await makeDue(rangesOf(endpoint, d), d, waiting, asCancelled);
}

/** What `cancel` would come to now. @param limit how many deliveries it examines */
export async function previewCancel(
  endpoint: EndpointId,
  choice: CancelChoice,
  d: Pick<CancelDeps, "kv" | "now" | "jobs" | "directory">,
  limit: number = Infinity,
): Promise<Cancelled> {
  const found: Cancelled = { count: 0, under_way: 0 };
  const superseded = await supersededAt(endpoint, d.kv, Math.min(limit + 1, MAX_SUPERSEDED));
  if (superseded.size > limit) return { ...found, exact: false };
  const fits = chosenBy(choice, superseded);
  for await (const { place } of placesIn(d.kv, orderKeys.placesOf(endpoint))) {
    if (limit-- <= 0) return { ...found, exact: false };
    if (place.state === "waits" && fits(place.item)) {
      found[mayLeave(place, d.now()) ? "count" : "under_way"]++;
    }
  }
  for (const range of rangesOf(endpoint, d)) {
    for await (const { key, value: job } of range) {
      if (job.kind !== "deliver") continue;
      if (limit <= 0) return { ...found, exact: false };
      limit -= itemsOf(endpoint, job).length;
      found[mayEnd(job, key, d.now()) ? "count" : "under_way"] += itemsOf(endpoint, job).filter(fits).length;
    }
  }
  return found;
}

const rangesOf = (id: EndpointId, d: PendingDeps): JobRange[] => pendingJobs(d, [{ row: { id } }]);

type Fits = (item: DeliverItem) => boolean;

/** The retries that a resend has overtaken. They keep their job rows, but are never sent. */
async function supersededAt(endpoint: EndpointId, kv: Kv, limit: number): Promise<Set<string>> {
  const marks = kv.list({ prefix: recoveryKeys.supersededOf(endpoint) }, { limit, batchSize: PAGE });
  return new Set(await Array.fromAsync(marks, ({ key }) => key.slice(2).join(" ")));
}

const chosenBy =
  ({ types, since = 0, until = Infinity, keys }: CancelChoice, superseded: ReadonlySet<string>): Fits =>
  ({ type, event, first }) => {
    if (superseded.has(`${event} ${first}`) || keys?.has(event) === false) return false;
    const at = ulidTime(event);
    return at >= since && at < until && (types === undefined || takes(types, type));
  };

const itemsOf = (endpoint: EndpointId, job: DeliverJob): DeliverItem[] =>
  job.endpoint === endpoint && !job.cancelled ? job.items : [];
