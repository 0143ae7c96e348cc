/**
 * Ends the pending deliveries of erased events now, as `event_unavailable`. Their next attempt may be hours away, and at
 * an ordered endpoint their owner would wait for it (Q1).
 */
import type { EventKey } from "../../../lib/ids.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import { getAll } from "../../../lib/store/kv.ts";
import { orderOf } from "../../../lib/store/orders.ts";
import { type JobRange, pendingJobs } from "../../../lib/store/jobs/pending_jobs.ts";
import type { DeliverJob } from "../../../lib/store/rows/jobs.ts";
import { orderKeys } from "../../../lib/store/rows/order.ts";
import type { Target } from "../model/target.ts";
import { cancelIn } from "../order/cancel_places.ts";
import type { LineDeps } from "../order/changes.ts";
import { inLine, lineName, lineOf, seqOf } from "../order/line.ts";
import { removePlace } from "../order/tend.ts";
import { asCancelled, makeDue, mayEnd, type WaitingDeps } from "../scheduling/make_due.ts";
import type { Events } from "./erase_content.ts";

/** Takes the events out of their lines: those that wait there, and those that have stopped their owner. */
export async function leaveLines(d: LineDeps, targets: readonly Target[], events: Events): Promise<void> {
  for (const { row } of targets) {
    const lines = [...events.values()].flatMap((event) => inLine(event, orderOf(row)) ?? []);
    const stored = await getAll(d.kv, lines.map((line) => orderKeys.place(lineOf(row.id, line), line.seq)));
    const found = stored.flatMap(({ value: place }, i) =>
      place ? { ref: lineOf(row.id, lines[i]!), place } : []
    );
    for (const ofLine of Map.groupBy(found, ({ ref }) => lineName(ref)).values()) {
      const { ref } = ofLine[0]!, waiting = ofLine.filter(({ place }) => place.state === "waits");
      if (waiting.length > 0) await cancelIn(ref, waiting.map(({ place }) => seqOf(place)), d);
      for (const { place } of ofLine) if (place.state === "stopped") await removePlace(ref, place, d);
    }
  }
}

/** Nothing leads from an event to its job rows, so this reads what waits for the endpoints, up to `maxDeliveries`. */
export async function endJobs(
  d: WaitingDeps,
  targets: readonly Target[],
  events: ReadonlySet<EventKey>,
  maxDeliveries = Infinity,
): Promise<void> {
  const ofErased = (job: DeliverJob, key: KvKey) =>
    job.cancelled || !mayEnd(job, key, d.now()) ? [] : job.items.filter(({ event }) => events.has(event));
  await makeDue([firstJobs(pendingJobs(d, targets), maxDeliveries)], d, ofErased, asCancelled);
}

async function* firstJobs(ranges: readonly JobRange[], maxDeliveries: number): JobRange {
  let read = 0;
  for (const range of ranges) {
    for await (const row of range) {
      yield row;
      read += row.value.kind === "deliver" ? row.value.items.length : 1;
      if (read >= maxDeliveries) return;
    }
  }
}
