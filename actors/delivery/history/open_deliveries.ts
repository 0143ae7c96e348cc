/**
 * The deliveries that wait for some endpoints, from the rows that answer for them (J1): job rows, parked rows, dead
 * letters and places in lines. Job rows have no index by endpoint, so the scan is bounded and says if it saw all.
 */
import type { EndpointId, EventKey, PartnerId } from "../../../lib/ids.ts";
import type { KvKey, Prefix } from "../../../lib/store/key.ts";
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

export async function readOpenDeliveries(kv: Kv, targets: readonly Target[]): Promise<OpenDeliveries> {
  const open: OpenDeliveries = {
    byEndpoint: new Map(targets.map(({ row }) => [row.id, new Map()])),
    unrouted: new Set(),
    complete: true,
  };
  const holders = new Set<EndpointId | PartnerId>(
    targets.flatMap(({ row, partner }) => partner === null ? [row.id] : [row.id, partner]),
  );
  // A retry that a replay has overtaken keeps its job row, and is never made.
  const superseded = new Set<string>();
  for (const { row } of targets) {
    await scan(recoveryKeys.supersededOf(row.id), (_, [, ...name]) => superseded.add(name.join(" ")) && 1);
  }
  await scan(jobKeys.jobs(), note);
  for (const holder of holders) await scan(jobKeys.parkedOf(holder), note);
  await scan(jobKeys.deadLetters(), ({ job }) => note(job));
  for (const { row } of targets) {
    if (row.order === undefined) continue;
    await scan(
      orderKeys.placesOf(row.id),
      ({ state, item }) => state === "waits" ? noteItems(row.id, [item]) : 0,
    );
  }
  return open;

  /** @param visit returns how many deliveries it has kept */
  async function scan<T>(prefix: Prefix<T>, visit: (value: T, key: KvKey) => number): Promise<void> {
    let rows = 0, deliveries = 0;
    for await (const { key, value } of kv.list({ prefix }, { batchSize: PAGE })) {
      if (rows++ === MAX_ROWS || deliveries >= MAX_DELIVERIES) return void (open.complete = false);
      deliveries += visit(value, key);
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
