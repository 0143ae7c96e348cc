/** Finds the message that a path names, by its id or by its `eventId`, within one application. */
import { notFound } from "../../../lib/errors.ts";
import { type GivenId, idOfKey, ulidOfEventId } from "../../../lib/ids.ts";
import { findTenantEvent } from "../../../lib/store/events/find_event.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import type { Uses } from "../../server/table.ts";
import { uid } from "../dialect/schemas.ts";

/** The path parameter `msg_id`. */
export const messageRef = uid;

export interface FoundMessage {
  event: StoredEvent;
  eventId: GivenId | null;
}

/** @throws ApiError 404, the same for a message that is missing and for one of another application */
export async function messageOf(
  { services, tenant, params }: {
    services: Uses<"kv">;
    tenant: Pick<TenantRow, "id">;
    params: { msg_id: string };
  },
): Promise<FoundMessage> {
  const find = (id: string) => findTenantEvent(services.kv, tenant.id, id);
  // An event whose id was computed is known by that id alone.
  const ulid = ulidOfEventId(params.msg_id);
  const found = await find(params.msg_id) ?? (ulid && await find(idOfKey(ulid)));
  if (!found) throw notFound("message");
  return { event: found.event, eventId: found.given };
}
