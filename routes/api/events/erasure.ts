/** Erasing the payload of one event, or of all events of an owner. */
import * as z from "zod";
import { auditWrites } from "../../../actors/audit/write.ts";
import { ownerKey } from "../../../actors/ingest/event_schema.ts";
import { invalidState, notFound } from "../../../lib/errors.ts";
import { type OwnerKind, parseId, type TenantId } from "../../../lib/ids.ts";
import { givenId, tenantRef } from "../../../lib/json/id_schemas.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { PayloadErasureRow } from "../../../lib/store/rows/erasures.ts";
import { instantShown, iso, isoOrNull } from "../../server/schemas.ts";
import { idOf, type Route, route, type Uses } from "../../server/table.ts";
import { eventNamed } from "./event_named.ts";
import { isExternal } from "../../../lib/events/match.ts";

export const payloadErasureShown = z.object({
  id: idOf("payloadErasure"),
  tenant_id: idOf("tenant"),
  status: z.enum(["running", "completed"]),
  events_erased: z.int().meta({
    description: "How many of the owner's events have no payload so far, including those erased earlier.",
  }),
  requested_at: instantShown,
  completed_at: instantShown.nullable(),
});
export type PayloadErasureShown = z.input<typeof payloadErasureShown>;

const showErasure = (row: PayloadErasureRow): PayloadErasureShown => ({
  id: row.id,
  tenant_id: row.tenant_id,
  status: row.completed_at === null ? "running" : "completed",
  events_erased: row.events,
  requested_at: iso(row.requested_at),
  completed_at: isoOrNull(row.completed_at),
});

const MAIL_FIX =
  "Mail has its own erasure: use POST /v1/erasure-requests for a message, a thread or an identity.";

/** An application's own events, those of sources, and test events. */
export const isErasable = ({ kind, type, tenant }: Pick<StoredEvent, "kind" | "type" | "tenant">): boolean =>
  tenant !== null && (isExternal({ kind }) || type === "webhook.test");

/** @throws ApiError 409 */
function requireErasable(event: StoredEvent): asserts event is StoredEvent & { tenant: TenantId } {
  if (isErasable(event)) return;
  throw event.kind === "mailbox"
    ? invalidState("Cannot erase this payload: the event belongs to the mail product.", MAIL_FIX)
    : invalidState(
      "Cannot erase this payload: it belongs to one of the service's own events.",
      "It is deleted when its retention ends, or with its tenant.",
    );
}

/** Safe to repeat. Only the first call is audited. @throws ApiError 409 */
export async function eraseEvent(
  services: Uses<"now" | "ids" | "erasures">,
  key: KeyRow,
  event: StoredEvent,
): Promise<void> {
  requireErasable(event);
  const { tenant, partner, id: subject } = event;
  const audit = auditWrites(services, { action: "event.payload_erased", by: key, tenant, partner, subject });
  await services.erasures.eraseEvent(tenant, event.key, audit);
}

/** Otherwise the id of a mailbox or a source would be reported as erased, with no events. @throws ApiError 409 */
function refuseOtherOwner(id: string, kinds: readonly OwnerKind[]): void {
  if (kinds.length === 0 && parseId("source", id) !== null) {
    throw invalidState(
      "Cannot erase these payloads: the owner is a source.",
      "Erase its events one by one, or delete its tenant.",
    );
  }
  if (kinds.length === 0 || kinds.includes("custom")) return;
  throw invalidState("Cannot erase these payloads: the owner belongs to the mail product.", MAIL_FIX);
}

export const erasureRoutes: Route<Uses<"kv" | "now" | "ids" | "erasures">>[] = [
  route({
    method: "DELETE",
    path: "/v1/events/{event_id}/payload",
    permission: "erasure:manage",
    scope: { by: "event", param: "event_id" },
    summary:
      "Erase an event's payload, its transformation outputs and its stored responses. This cannot be undone. " +
      "Its ids, type, owner and attempts stay, and its pending deliveries end.",
    params: { event_id: givenId },
    status: 204,
    handler: async ({ params, key, services }) => {
      await eraseEvent(services, key, (await eventNamed(services.kv, params.event_id, key)).event);
      return {};
    },
  }),
  route({
    method: "POST",
    path: "/v1/tenants/{tenant_id}/payload-erasures",
    permission: "erasure:manage",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Erase the payloads of all events that one owner has now. This cannot be undone.",
    tag: "events",
    params: { tenant_id: tenantRef },
    body: z.strictObject({
      owner_id: ownerKey.meta({ description: "The owner, exactly as its events name it." }),
      hashed: z.boolean().optional().meta({
        description:
          "True: `owner_id` is the `owner_hash` in the audit entry of an erasure that is repeated.",
      }),
    }).refine(({ owner_id, hashed }) => !hashed || /^[0-9a-f]{64}$/.test(owner_id), {
      path: ["owner_id"],
      message: "must be the owner_hash of an audit entry if hashed is true",
    }),
    response: payloadErasureShown,
    status: 200,
    otherSuccesses: { 202: { description: "The erasure continues in the background." } },
    handler: async ({ tenant: { id: tenant, partner_id: partner }, body, key, services }) => {
      const owner_hash = body.hashed ? body.owner_id : services.erasures.hashOfOwner(tenant, body.owner_id);
      // An unknown hash is an owner without events, as an unknown id is.
      const owner = body.hashed && await services.erasures.ownerOfHash(tenant, owner_hash) || body.owner_id;
      refuseOtherOwner(owner, await services.erasures.kindsOfOwner(tenant, owner));
      const changes = [{ field: "owner_hash", old: null, new: owner_hash }];
      // An owner's id may be personal data, so the audit trail names the erasure instead.
      const auditOf = (subject: string) =>
        auditWrites(services, {
          action: "owner.payloads_erased",
          by: key,
          tenant,
          partner,
          subject,
          changes,
        });
      const erasure = await services.erasures.eraseOwner(tenant, owner, auditOf);
      return { status: erasure.completed_at === null ? 202 : 200, body: showErasure(erasure) };
    },
  }),
  route({
    method: "GET",
    path: "/v1/tenants/{tenant_id}/payload-erasures/{payload_erasure_id}",
    permission: "erasure:manage",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Read the status of the erasure of an owner's payloads. It is kept for 30 days after its end.",
    tag: "events",
    params: { tenant_id: tenantRef, payload_erasure_id: idOf("payloadErasure") },
    response: payloadErasureShown,
    status: 200,
    handler: async ({ tenant, params, services }) => {
      const erasure = await services.erasures.status(tenant.id, params.payload_erasure_id);
      if (erasure === null) throw notFound("payload_erasure");
      return { body: showErasure(erasure) };
    },
  }),
];
