/**
 * The id of an event from an application's outbox. It is computed from the event, so the event keeps its id when it is
 * sent again to a store that has lost it, even if the outbox never saw a response.
 */
import { createHmac } from "node:crypto";
import { type EventId, PREFIX, ulidFrom } from "../ids.ts";
import type { JsonText } from "../json/json.ts";

/** The latest time that a ULID holds, in Unix ms. */
export const MAX_EMITTED_AT = 2 ** 48 - 1;

/**
 * A ULID of the time of emission and of an HMAC, which covers all that tells two events apart (O4). The tenant counts by
 * the application's id if it has one: a tenant that was lost too is created again under a new id of ours.
 * @param emittedAt Unix ms, by the application's clock
 */
export function emittedEventId(
  hashKey: Uint8Array,
  emittedAt: number,
  tenant: { id: string; partner_id: string | null; external_id?: string | null | undefined },
  event: { owner?: string | undefined; event_id: string; type: string; data: JsonText },
): EventId {
  const names = [tenant.partner_id, tenant.external_id ?? tenant.id, event.owner, event.event_id, event.type];
  const mac = createHmac("sha256", hashKey).update(JSON.stringify(["emitted", emittedAt, ...names]));
  return `${PREFIX.event}_${ulidFrom(emittedAt, mac.update(event.data.text).digest())}` as EventId;
}
