/**
 * The deliveries that wait for some endpoints, from the rows that answer for them (J1): job rows, parked rows, dead
 * letters and places in lines. Job rows have no index by endpoint, so the scan is bounded and says if it saw all.
 */
import type { EndpointId, EventKey, PartnerId } from "../../../lib/ids.ts";
import type { Prefix } from "../../../lib/store/key.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { type DeliverItem, type Job, jobKeys } from "../../../lib/store/rows/jobs.ts";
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
 * Nothing is read until a family is iterated.
 */
export function* holderFamilies(
  kv: Kv,
  targets: readonly Target[],
  batchSize: number,
): Generator<AsyncIterable<Job | null>> {
  async function* read<T>(prefix: Prefix<T>, jobOf: (value: T) => Job | null): AsyncGenerator<Job | null> {
    for await (const { value } of kv.list({ prefix }, { batchSize })) yield jobOf(value);
  }
  const holders = new Set<EndpointId | PartnerId>(
    targets.flatMap(({ row, partner }) => partner === null ? [row.id] : [row.id, partner]),
  );
  yield read(jobKeys.jobs(), (job) => job);
  for (const holder of holders) yield read(jobKeys.parkedOf(holder), (job) => job);
  yield read(jobKeys.deadLetters(), ({ job }) => job);
  for (const { row: { id: endpoint, order } } of targets) {
    if (order === undefined) continue;
    yield read(
      orderKeys.placesOf(endpoint),
      ({ state, item }) => state === "waits" ? { v: 1, kind: "deliver", endpoint, items: [item] } : null,
    );
  }
}

export async function readOpenDeliveries(kv: Kv, targets: readonly Target[]): Promise<OpenDeliveries> {
  const open: OpenDeliveries = {
    byEndpoint: new Map(targets.map(({ row }) => [row.id, new Map()])),
    unrouted: new Set(),
    complete: true,
  };
  // A retry that a replay has overtaken keeps its job row, and is never made.
  const superseded = new Set<string>();
  for (const { row } of targets) {
    const marks = kv.list({ prefix: recoveryKeys.supersededOf(row.id) }, { batchSize: PAGE });
    await scan(marks, ({ key: [, ...name] }) => superseded.add(name.join(" ")) && 1);
  }
  for (const family of holderFamilies(kv, targets, PAGE)) await scan(family, (job) => job ? note(job) : 0);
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
