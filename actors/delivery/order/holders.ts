/** Which row has a delivery that its line has sent out. Nothing leads from a place to that row, so rows are looked through. It only reads. */
import type { EndpointId, EventKey } from "../../../lib/ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { claimedJobs, DeadLetters, type PendingDeps } from "../../../lib/store/jobs/pending_jobs.ts";
import type { DeliverItem } from "../../../lib/store/rows/jobs.ts";
import type { PlaceRow } from "../../../lib/store/rows/order.ts";
import { isOut } from "./line.ts";

/** Whether it is the item that this place has sent out. */
export const isItemOf = (place: PlaceRow) => ({ event, line }: DeliverItem): boolean =>
  event === place.item.event && line !== undefined && isOut(place, line);

/** @returns whether a request of a place may be under way: an instance has claimed its job. */
export async function beingSent(
  endpoint: EndpointId,
  d: PendingDeps,
): Promise<(place: PlaceRow) => boolean> {
  const claimed: DeliverItem[] = [];
  for await (const { value: job } of claimedJobs(d, [endpoint])[0]!) {
    if (job.kind === "deliver" && job.endpoint === endpoint && job.by) claimed.push(...job.items);
  }
  return (place) => claimed.some(isItemOf(place));
}

/** @param place null: the event has not left its Fanout job. */
export async function isDeadLetter(
  kv: Kv,
  endpoint: EndpointId,
  event: EventKey,
  place: PlaceRow | null,
): Promise<boolean> {
  for await (const { job } of new DeadLetters(kv, Infinity)) {
    const has = job.kind === "fanout"
      ? place === null && job.events.includes(event)
      : place !== null && job.endpoint === endpoint && job.items.some(isItemOf(place));
    if (has) return true;
  }
  return false;
}
