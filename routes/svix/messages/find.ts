/** Finds the message that a path names, by its id or by its `eventId`, within one application. */
import * as z from "zod";
import { notFound } from "../../../lib/errors.ts";
import type { GivenId } from "../../../lib/ids.ts";
import { findTenantEvent } from "../../../lib/store/events/find_event.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import type { Services } from "../../server/services.ts";
import { NAME } from "./show.ts";

/** The path parameter `msg_id`. */
export const messageRef = z.string().regex(NAME, "must be 1 to 256 of A-Z, a-z, 0-9 and - _ .");

export interface FoundMessage {
  event: StoredEvent;
  eventId: GivenId | null;
}

/** @throws ApiError 404, the same for a message that is missing and for one of another application */
export async function messageOf(
  { services, tenant, params }: {
    services: Pick<Services, "kv">;
    tenant: Pick<TenantRow, "id">;
    params: { msg_id: string };
  },
): Promise<FoundMessage> {
  const found = await findTenantEvent(services.kv, tenant.id, params.msg_id);
  if (found === null) throw notFound("message");
  return { event: found.event, eventId: found.given };
}
