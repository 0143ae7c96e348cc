/** Routes of identities. Their messages are in `messages.ts`, their suppressions in `mailbox_events.ts`. */
import * as z from "zod";
import { requireBuiltIn } from "../../actors/event_types/built_in_names.ts";
import { tenantRef } from "../../lib/json/id_schemas.ts";
import type { OwnerRef } from "../../lib/store/rows/owners.ts";
import {
  abuseMetrics,
  addressShape,
  emailAddress,
  identityShape,
  pauseReason,
} from "../../actors/mail/mailbox/payloads/shapes.ts";
import { markIdentityDeleted, requestOwner, startErasure } from "../../actors/mail/erasure/requests.ts";
import {
  createIdentity,
  pauseIdentity,
  resumeIdentity,
  updateIdentity,
} from "../../actors/mail/mailbox/identity.ts";
import { listIdentities, viewIdentity } from "../../actors/mail/mailbox/views.ts";
import { addressRoutes } from "./addresses.ts";
import { page, type PageDeps } from "../server/cursor.ts";
import { shownEvents, type StepDeps, takeFirstSteps } from "./requests.ts";
import { answer, withEvent, withEvents } from "../api/owner_answer.ts";
import { listOf, listQuery, text } from "../server/schemas.ts";
import { idOf, type Route, route, type Uses } from "../server/table.ts";

const identityPath = {
  scope: { by: "owner", param: "identity_id", thing: "identity" },
  params: { identity_id: idOf("identity") },
} as const;

const display_name = text(128);
const description = text(500).nullable();
const external_id = text(128).nullable();

const pauseInput = z.strictObject({
  reason: pauseReason.default("manual"),
  metrics: abuseMetrics.optional(),
}).refine(({ reason, metrics }) => (reason === "abuse_threshold") === (metrics !== undefined), {
  error: "go with the reason abuse_threshold, and only with it",
  path: ["metrics"],
});

export const identityRoutes: Route<StepDeps & PageDeps & Uses<"catalogue" | "ids">>[] = [
  route({
    method: "POST",
    path: "/v1/tenants/{tenant_id}/identities",
    permission: "events:write",
    scope: { by: "tenant", param: "tenant_id" },
    tag: "identities",
    summary: "Create an identity: a mailbox with a sequence of its own. Sends identity.created.",
    params: { tenant_id: tenantRef },
    body: z.strictObject({
      display_name,
      description: description.optional(),
      external_id: external_id.optional(),
      address: emailAddress.optional().meta({
        description: "Its first address, active and primary from the start.",
      }),
    }),
    response: withEvent("identity", identityShape),
    status: 201,
    handler: async ({ tenant, body, services }) => {
      await requireBuiltIn(services, tenant, "identities", "create a mail identity");
      const owner: OwnerRef = { kind: "mailbox", tenant: tenant.id, id: services.ids.next("identity") };
      return { body: answer("identity", await services.owners.run(owner, (tx) => createIdentity(tx, body))) };
    },
  }),
  route({
    method: "GET",
    path: "/v1/tenants/{tenant_id}/identities",
    permission: "events:read",
    scope: { by: "tenant", param: "tenant_id" },
    tag: "identities",
    summary: "List a tenant's identities, newest first.",
    params: { tenant_id: tenantRef },
    query: listQuery,
    response: listOf(identityShape),
    status: 200,
    handler: async (ctx) => ({
      body: await page(ctx, { list: listIdentities(ctx.services.kv, ctx.tenant.id) }),
    }),
  }),
  route({
    ...identityPath,
    method: "GET",
    path: "/v1/identities/{identity_id}",
    permission: "events:read",
    summary: "Read an identity with its addresses.",
    response: identityShape.extend({ addresses: z.array(addressShape) }),
    status: 200,
    handler: async ({ owner, services }) => ({ body: await viewIdentity(services.kv, owner) }),
  }),
  route({
    ...identityPath,
    method: "PATCH",
    path: "/v1/identities/{identity_id}",
    permission: "events:write",
    summary:
      "Change an identity. Sends identity.updated with the fields that changed; nothing when none did.",
    body: z.strictObject({
      display_name: display_name.optional(),
      description: description.optional(),
      external_id: external_id.optional(),
    }),
    response: withEvent("identity", identityShape),
    status: 200,
    handler: async ({ owner, body, services }) => ({
      body: answer("identity", await services.owners.run(owner, (tx) => updateIdentity(tx, body))),
    }),
  }),
  route({
    ...identityPath,
    method: "DELETE",
    path: "/v1/identities/{identity_id}",
    permission: "events:write",
    summary: "Delete an identity: starts its erasure, which sends identity.deleted once the mailbox is gone.",
    response: withEvents("identity", identityShape).extend({ erasure_request_id: idOf("erasure") }),
    status: 202,
    handler: async ({ owner, key, services }) => {
      const { identity, erasure } = await markIdentityDeleted(
        services.owners,
        owner,
        "identity_deleted",
        key,
      );
      // If the process dies here, the identity stays `deleting` and keeps the request's id.
      // A second DELETE then starts the request.
      await startErasure(services.owners, erasure);
      // A small mailbox is gone by the time of the answer.
      const events = shownEvents(await takeFirstSteps(services, requestOwner(erasure.tenant, erasure.id)));
      return { body: { identity, event: events[0] ?? null, events, erasure_request_id: erasure.id } };
    },
  }),
  route({
    ...identityPath,
    method: "POST",
    path: "/v1/identities/{identity_id}/pause",
    permission: "events:write",
    summary: "Pause an identity: it sends no mail. Sends identity.paused.",
    body: pauseInput,
    response: withEvent("identity", identityShape),
    status: 200,
    handler: async ({ owner, body, services }) => ({
      body: answer("identity", await services.owners.run(owner, (tx) => pauseIdentity(tx, body))),
    }),
  }),
  route({
    ...identityPath,
    method: "POST",
    path: "/v1/identities/{identity_id}/resume",
    permission: "events:write",
    summary: "Resume a paused identity. Sends identity.resumed.",
    response: withEvent("identity", identityShape),
    status: 200,
    handler: async ({ owner, services }) => ({
      body: answer("identity", await services.owners.run(owner, resumeIdentity)),
    }),
  }),
  ...addressRoutes,
];
