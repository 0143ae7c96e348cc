/**
 * The deliveries that wait for some endpoints, from the rows that answer for them (J1): job rows, parked rows, dead
 * letters and places in lines. The scan is bounded and says if it saw all.
 */
import type { EndpointId, EventKey } from "../../../lib/ids.ts";
import {
  claimedJobs,
  DeadLetters,
  parkedJobs,
  type PendingDeps,
  queuedJobs,
  scheduledJobs,
  shardedJobs,
} from "../../../lib/store/jobs/pending_jobs.ts";
import type { DeliverItem, Job } from "../../../lib/store/rows/jobs.ts";
import { orderKeys } from "../../../lib/store/rows/order.ts";
import { recoveryKeys } from "../../../lib/store/rows/recoveries.ts";
import type { Target } from "../model/target.ts";

export interface OpenDeliveries {
  /** For each endpoint: its waiting events, each with the attempt to come. */
  byEndpoint: Map<EndpointId, Map<EventKey, DeliverItem>>;
  /** Events of Fanout jobs. Their first attempts may be under way. */
  unrouted: Set<EventKey>;
  complete: boolean;
}

/** Rows and deliveries that are looked at in each family of rows. */
const MAX_ROWS = 5_000, MAX_DELIVERIES = 100_000;
const PAGE = 100;

/**
 * Each family of rows that may hold deliveries of these endpoints. A row is given as a job, or as null if it holds none.
 * Nothing is read until a family is iterated, and the caller bounds each.
 */
export function* holderFamilies(
  d: PendingDeps,
  targets: readonly Target[],
  batchSize: number,
  withFanouts = true,
): Generator<AsyncIterable<Job | null>> {
  async function* read<T>(rows: AsyncIterable<T>, jobOf: (row: T) => Job | null): AsyncGenerator<Job | null> {
    for await (const row of rows) yield jobOf(row);
  }
  const ids = targets.map(({ row }) => row.id);
  const scheduled = withFanouts ? [shardedJobs(d.kv), ...queuedJobs(d, ids)] : scheduledJobs(d, ids);
  yield* [...scheduled, ...claimedJobs(d, ids), ...parkedJobs(d, targets)].map((rows) =>
    read(rows, ({ value }) => value)
  );
  yield read(new DeadLetters(d.kv, Infinity), ({ job }) => job);
  for (const { row: { id: endpoint, order } } of targets) {
    if (order === undefined) continue;
    yield read(
      d.kv.list({ prefix: orderKeys.placesOf(endpoint) }, { batchSize }),
      ({ value: { state, item } }) =>
        state === "waits" ? { v: 1, kind: "deliver", endpoint, items: [item] } : null,
    );
  }
}

/** @param withFanouts false: `unrouted` is not needed, so the Fanout jobs of all tenants are not read */
export async function readOpenDeliveries(
  d: PendingDeps,
  targets: readonly Target[],
  withFanouts = true,
): Promise<OpenDeliveries> {
  const open: OpenDeliveries = {
    byEndpoint: new Map(targets.map(({ row }) => [row.id, new Map()])),
    unrouted: new Set(),
    complete: true,
  };
  // A retry that a replay has overtaken keeps its job row, and is never made.
  const superseded = new Set<string>();
  for (const { row } of targets) {
    const marks = d.kv.list({ prefix: recoveryKeys.supersededOf(row.id) }, { batchSize: PAGE });
    await scan(marks, ({ key: [, ...name] }) => superseded.add(name.join(" ")) && 1);
  }
  for (const family of holderFamilies(d, targets, PAGE, withFanouts)) {
    await scan(family, (job) => job ? note(job) : 0);
  }
  return open;

  /** @param visit returns how many deliveries it has kept */
  async function scan<T>(family: AsyncIterable<T>, visit: (row: T) => number): Promise<void> {
    let rows = 0, deliveries = 0;
    for await (const row of family) {
      if (rows++ === MAX_ROWS || deliveries >= MAX_DELIVERIES) return void (open.complete = false);
      deliveries += visit(row);
    }
  }

  function note(job: Job): number {
    if (job.kind === "deliver") return noteItems(job.endpoint, job.items);
    for (const event of job.events) open.unrouted.add(event);
    return job.events.length;
  }

  function noteItems(endpoint: EndpointId, items: readonly DeliverItem[]): number {
    const waiting = open.byEndpoint.get(endpoint);
    if (waiting === undefined) return 0;
    for (const item of items) {
      if (superseded.has(`${endpoint} ${item.event} ${item.first}`)) continue;
      if (item.attempt > (waiting.get(item.event)?.attempt ?? 0)) waiting.set(item.event, item);
    }
    return items.length;
  }
}
