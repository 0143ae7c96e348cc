/**
 * Finds the old events that retention must keep, because a retry schedule outlasts the tenant's period: those whose
 * retry waits, and those that wait for their turn at an ordered endpoint.
 */
import { type EventKey, ulidTime } from "../../../lib/ids.ts";
import { readRows } from "../../../lib/store/events/event_store.ts";
import { getValues, type Kv } from "../../../lib/store/kv.ts";
import { orderOf } from "../../../lib/store/orders.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { orderKeys } from "../../../lib/store/rows/order.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { heldBy } from "../model/target.ts";
import { inLine } from "../order/line.ts";
import { OPEN_DELIVERY_MS, statesOf } from "./endpoint_ranges.ts";
import { horizonOf, type RangeDeps } from "./range.ts";

/** A disabled or paused endpoint keeps nothing, because it may stay so for ever. @param sorted the oldest first */
export async function retriedEvents(
  d: RangeDeps,
  tenant: TenantRow | null,
  sorted: readonly EventKey[],
): Promise<Set<EventKey>> {
  const retried = new Set<EventKey>();
  const recent = sorted.filter((event) => ulidTime(event) > horizonOf(d) - OPEN_DELIVERY_MS);
  if (tenant === null || recent.length === 0) return retried;
  await d.directory.refresh();
  for (const target of await d.directory.candidates({ tenant: tenant.id, partner: tenant.partner_id })) {
    const { row } = target;
    if (!row.enabled || row.deleted_at !== null || heldBy(target) !== null) continue;
    for (const [event, { status }] of await statesOf(d.kv, row.id, recent)) {
      if (status === "failed") retried.add(event);
    }
    for (const event of await waitingInOrder(d.kv, row, recent)) retried.add(event);
  }
  return retried;
}

async function waitingInOrder(kv: Kv, row: EndpointRow, events: readonly EventKey[]): Promise<EventKey[]> {
  const order = orderOf(row);
  if (order === null) return [];
  const lined = [...await readRows(kv, events)].flatMap(([event, stored]) => {
    const line = inLine(stored, order);
    return line === null ? [] : [{ event, key: orderKeys.place({ ...line, endpoint: row.id }, line.seq) }];
  });
  const places = await getValues(kv, lined.map(({ key }) => key));
  return lined.filter((_, i) => (places[i]?.state ?? "stopped") !== "stopped").map(({ event }) => event);
}
