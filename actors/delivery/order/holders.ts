/** Which row has a delivery that its line has sent out. Nothing leads from a place to that row, so rows are looked through. It only reads. */
import type { EndpointId, EventKey } from "../../../lib/ids.ts";
import { VISIBILITY_MS } from "../../../lib/limits.ts";
import type { Jobs } from "../../../lib/store/jobs.ts";
import { within } from "../../../lib/store/key.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { type DeliverItem, jobKeys } from "../../../lib/store/rows/jobs.ts";
import type { PlaceRow } from "../../../lib/store/rows/order.ts";
import { isOut } from "./line.ts";

const MAX_ROWS = 5_000, SOME = { limit: MAX_ROWS, batchSize: 500 };

/** Whether it is the item that this place has sent out. */
export const isItemOf = (place: PlaceRow) => ({ event, line }: DeliverItem): boolean =>
  event === place.item.event && line !== undefined && isOut(place, line);

/** @returns whether a request of a place may be under way: an instance has claimed its job, or there are too many to tell. */
export async function beingSent(
  endpoint: EndpointId,
  d: { kv: Kv; jobs: Jobs; now(): number },
): Promise<(place: PlaceRow) => boolean> {
  const shard = jobKeys.jobsOfShard(d.jobs.shardOf(endpoint));
  const range = { start: within(shard, d.now()), end: within(shard, d.now() + 2 * VISIBILITY_MS) }; // clocks differ
  const jobs = await Array.fromAsync(d.kv.list(range, SOME), ({ value }) => value);
  const claimed = jobs.flatMap((job) =>
    job.kind === "deliver" && job.endpoint === endpoint && job.by ? job.items : []
  );
  return (place) => jobs.length === MAX_ROWS || claimed.some(isItemOf(place));
}

/** @param place null: the event has not left its Fanout job. */
export async function isDeadLetter(
  kv: Kv,
  endpoint: EndpointId,
  event: EventKey,
  place: PlaceRow | null,
): Promise<boolean> {
  for await (const { value: { job } } of kv.list({ prefix: jobKeys.deadLetters() }, SOME)) {
    const has = job.kind === "fanout"
      ? place === null && job.events.includes(event)
      : place !== null && job.endpoint === endpoint && job.items.some(isItemOf(place));
    if (has) return true;
  }
  return false;
}
