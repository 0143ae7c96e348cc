/** Lets one delivery that waits for a backlog or a throttle go ahead. It moves to another job row, so it is still sent once (T1). */
import type { EndpointId, EventKey } from "../../../../lib/ids.ts";
import type { StoredEvent } from "../../../../lib/store/events/event_store.ts";
import { scheduledJobs } from "../../../../lib/store/jobs/pending_jobs.ts";
import { orderOf } from "../../../../lib/store/orders.ts";
import type { DeliveryState } from "../../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { DeliverItem, DeliverJob } from "../../../../lib/store/rows/jobs.ts";
import { changeLine, type LineDeps } from "../../order/changes.ts";
import { inLine, lineOf } from "../../order/line.ts";
import { makeDue, mayEnd, type WaitingDeps } from "../../scheduling/make_due.ts";

const asUrgent = ({ early: _, ...job }: DeliverJob): DeliverJob => ({
  ...job,
  items: job.items.map((item) => ({ ...item, urgent: true })),
});

/**
 * Nothing leads from an event to its job row, so the endpoint's rows are read until it is found.
 * @returns false: no row waits with the first attempt of the delivery's latest run
 */
export async function makeUrgent(
  endpoint: EndpointId,
  event: EventKey,
  state: DeliveryState | null,
  d: WaitingDeps,
): Promise<boolean> {
  if (state !== null && state.attempt >= state.first) return false;
  const first = state?.first ?? 1;
  const isWanted = (item: DeliverItem): boolean =>
    item.event === event && item.first === first && item.attempt === first;
  let isFound = false;
  const moved = await makeDue(scheduledJobs(d, [endpoint]), d, (job, key) => {
    if (isFound) return null;
    if (job.endpoint !== endpoint || job.cancelled || !mayEnd(job, key, d.now())) return [];
    const items = job.items.filter(isWanted);
    // In a line only the latest copy of an item counts, and this may be an earlier one.
    isFound = items.some(({ line }) => line === undefined);
    return items;
  }, asUrgent);
  return moved > 0;
}

/**
 * The same for a delivery that waits behind others of its line, and so has no job row. It keeps its place (Q1).
 * @returns false: no place waits with the first attempt of a run
 */
export async function makeUrgentInLine(
  endpoint: EndpointRow,
  event: StoredEvent,
  d: LineDeps,
): Promise<boolean> {
  const line = inLine(event, orderOf(endpoint));
  return line !== null && await changeLine(lineOf(endpoint.id, line), d, async (edit) => {
    const place = await edit.place(line.seq);
    if (place?.state !== "waits" || place.item.attempt !== place.item.first) return null;
    edit.put({ ...place, item: { ...place.item, urgent: true } });
    return [];
  });
}
