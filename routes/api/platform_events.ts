/** Platform events that an application tells of: what happens to a tenant's members and to its plan. */
import * as z from "zod";
import { createsTenantOfPath } from "../../actors/accounts/model/principal.ts";
import { createNamedTenant, type TenantDeps } from "../../actors/ingest/resolve_tenants.ts";
import { invariant, notFound } from "../../lib/errors.ts";
import { membersOf } from "../../lib/json/json.ts";
import { appendPlatformEvent, type PlatformEventDeps } from "../../actors/outbox/platform/platform_event.ts";
import { emittable } from "../../actors/outbox/platform/platform_types.ts";
import { tenantRef } from "../../lib/json/id_schemas.ts";
import { emissionOf } from "../server/schemas.ts";
import { type Route, route } from "../server/table.ts";
import { eventCaused, showEvent } from "./owners.ts";

/** `eventCaused` of an event without an owner. */
export const platformEventCaused = eventCaused.extend({ sequence: z.null() });

const [first, ...others] = emittable.map(emissionOf);
invariant(first !== undefined, "O3 (there are platform events to send)");

export const platformEventRoutes: Route<PlatformEventDeps & TenantDeps>[] = [
  route({
    method: "POST",
    path: "/v1/tenants/{tenant_id}/platform-events",
    permission: "events:send",
    scope: { by: "tenant", param: "tenant_id", tenantKeys: false },
    summary: "Send an event about a tenant's members or billing. Needs a platform or partner key.",
    tag: "events",
    params: { tenant_id: tenantRef },
    body: z.discriminatedUnion("type", [first, ...others]),
    response: z.object({ event: platformEventCaused, duplicate: z.boolean() }),
    status: 201,
    otherSuccesses: {
      200: { description: "An event with this `event_id` exists already. Nothing is written." },
    },
    missingTenant: async ({ params, key, admission, services }) => {
      if (!createsTenantOfPath(key)) throw notFound("tenant");
      return (await createNamedTenant(services, admission!, params.tenant_id)).id;
    },
    handler: async ({ body, json, key, services, tenant }) => {
      const data = membersOf(json!)!.get("data"); // goes out as the producer wrote it
      const event = await appendPlatformEvent(services, tenant.id, { ...body, data }, key);
      return {
        status: event.duplicate ? 200 : 201,
        body: { event: showEvent(event), duplicate: event.duplicate },
      };
    },
  }),
];
