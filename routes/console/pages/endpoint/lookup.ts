/** Finds the endpoint and the delivery that a URL names. */
import { reachesEvent } from "../../../../actors/accounts/model/reach.ts";
import type { DeliveryHistory } from "../../../../actors/delivery/history/read_delivery.ts";
import { ulidOfEventId } from "../../../../lib/ids.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { endpointOf } from "../../reach.ts";
import type { ConsoleContext } from "../../table.ts";

/** @throws ApiError 403, 404 */
export const endpointOfPath = (c: ConsoleContext): ReturnType<typeof endpointOf> =>
  endpointOf({ kv: c.services.kv, key: c.visitor.key }, c.params.webhook_id!);

/** Null also for an event that the visitor's key does not reach. */
export async function deliveryAt(
  c: ConsoleContext,
  row: EndpointRow,
  id: string,
): Promise<DeliveryHistory | null> {
  const delivery = ulidOfEventId(id) === null ? null : await c.services.history.delivery(row.id, id);
  return delivery && reachesEvent(c.visitor.key, delivery.row) ? delivery : null;
}
