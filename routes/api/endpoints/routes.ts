/** Endpoints: the rows of `/v1/webhooks` and `/v1/tenants/{tenant_id}/webhooks`. */
import * as z from "zod";
import { checkSettings } from "../../../actors/accounts/endpoints/settings/apply.ts";
import { createsTenantOfPath, principalOf } from "../../../actors/accounts/model/principal.ts";
import { notFound } from "../../../lib/errors.ts";
import { tenantRef } from "../../../lib/json/id_schemas.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { DEFAULT_OVERLAP_HOURS } from "../../../actors/accounts/keys/key_rules.ts";
import { MAX_OVERLAP_HOURS } from "../../../lib/limits.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";
import { scopeOf } from "../../../actors/accounts/model/reach.ts";
import { createEndpoint, deleteEndpoint, live } from "../../../actors/accounts/endpoints/endpoints.ts";
import { rotateSecret } from "../../../actors/accounts/endpoints/credentials/rotation.ts";
import { createBody, updateBody } from "../../../actors/accounts/endpoints/settings/all.ts";
import { ownSecret } from "../../../actors/accounts/endpoints/settings/credentials.ts";
import { firstCodeOf, resolveNewUrl } from "../../../actors/accounts/endpoints/settings/url.ts";
import { endpointCreated, endpointShown, type ShowDeps, shown } from "./shown.ts";
import { changeWarnings, type WarningDeps, warnings, warningsOf } from "./warnings.ts";
import { type ChangeDeps, changeEndpoint } from "./change.ts";
import { allEndpointsQuery, endpointListed, endpointsPage, endpointsQuery } from "./list.ts";
import { readBackRoutes, secretReadable } from "./read_back.ts";
import type { PageContext } from "../../server/cursor.ts";
import { listOf } from "../../server/schemas.ts";
import { scopeDenied } from "../../server/scope.ts";
import { idOf, type Route, route, type Uses } from "../../server/table.ts";
import { verifyRoute } from "./verify.ts";
import type { IncidentDeps } from "../../../actors/incidents/deps.ts";

type Deps = ChangeDeps & ShowDeps & WarningDeps & PageContext["services"] & Uses<"tenantNames" | "budgetOf">;

interface Create {
  body: z.output<typeof createBody>;
  key: KeyRow;
  budget: Budget;
  services: Deps;
}

async function create(ctx: Create, scope: Scope) {
  const { body, key, budget, services } = ctx;
  const readable = await secretReadable(services.kv, scope.level === "tenant" ? scope.tenant : null);
  const { row, secret } = await createEndpoint(
    { ...services, filterReviewer: key },
    scope,
    body,
    key,
    budget,
  );
  if (row.ordering) await services.deliveries.orderKnown();
  const endpoint = await shown(services, row, key, { endpoints: new Map(), at: row.created_at });
  const warned = await warningsOf(ctx, row, firstCodeOf(body.transformation), body);
  return { body: { ...endpoint, secret, ...readable, ...warned } };
}

const endpointRoutes: Route<Deps & IncidentDeps>[] = [
  route({
    method: "POST",
    path: "/v1/tenants/{tenant_id}/webhooks",
    permission: "webhooks:manage",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Create an endpoint for one customer. It receives only this tenant's events. " +
      "A key that lists `tenants:create` creates an unknown tenant.",
    params: { tenant_id: tenantRef },
    body: createBody,
    response: endpointCreated.extend({ warnings }),
    status: 201,
    oneTime: ["secret"],
    async missingTenant({ params, body, key, services }) {
      if (!createsTenantOfPath(key)) throw notFound("tenant");
      // First, so that a refused URL or filter creates no tenant.
      const input = resolveNewUrl(body), budget = services.budgetOf(key.id);
      await checkSettings(input, { d: services, scope: scopeOf(key), by: key, budget, input });
      return await services.tenantNames.idOrMade(principalOf(key), params.tenant_id);
    },
    handler: (ctx) => create(ctx, { level: "tenant", tenant: ctx.tenant.id }),
  }),
  route({
    method: "GET",
    path: "/v1/tenants/{tenant_id}/webhooks",
    permission: "webhooks:read",
    scope: { by: "tenant", param: "tenant_id", identityKeys: true },
    summary: "List a tenant's endpoints, newest first.",
    params: { tenant_id: tenantRef },
    query: endpointsQuery,
    response: listOf(endpointShown),
    status: 200,
    handler: async (ctx) => ({ body: await endpointsPage(ctx, { level: "tenant", tenant: ctx.tenant.id }) }),
  }),
  route({
    method: "POST",
    path: "/v1/webhooks",
    permission: "webhooks:manage",
    scope: { by: "caller" },
    summary:
      "Create an endpoint that receives all events of the calling key's scope: of its own tenant with a tenant key, " +
      "of all the partner's tenants with a partner key, and of every tenant with a platform key, future ones included. " +
      "For one customer's URL with a wider key use `POST /v1/tenants/{tenant_id}/webhooks`.",
    body: createBody,
    response: endpointCreated.extend({ warnings }),
    status: 201,
    oneTime: ["secret"],
    handler: (ctx) => {
      if (ctx.key.level === "identity") throw scopeDenied("an endpoint belongs to a whole tenant");
      return create(ctx, scopeOf(ctx.key));
    },
  }),
  route({
    method: "GET",
    path: "/v1/webhooks",
    permission: "webhooks:read",
    scope: { by: "caller" },
    summary:
      "List the endpoints of the calling key's own scope, newest first. With `include_tenants=true` it lists your customers' endpoints too.",
    query: allEndpointsQuery,
    response: listOf(endpointListed),
    status: 200,
    handler: async (ctx) => ({ body: await endpointsPage(ctx, scopeOf(ctx.key)) }),
  }),
  route({
    method: "GET",
    path: "/v1/webhooks/{webhook_id}",
    permission: "webhooks:read",
    scope: { by: "endpoint", param: "webhook_id", identityKeys: true },
    summary: "Read an endpoint.",
    params: { webhook_id: idOf("endpoint") },
    response: endpointShown,
    status: 200,
    handler: async ({ endpoint, key, services }) => ({ body: await shown(services, live(endpoint), key) }),
  }),
  route({
    method: "PATCH",
    path: "/v1/webhooks/{webhook_id}",
    permission: "webhooks:operate",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "Update, pause or resume an endpoint. Enabling resets its failures and its reason. " +
      "Anything but `paused` and `enabled: true` needs `webhooks:manage`.",
    params: { webhook_id: idOf("endpoint") },
    body: updateBody,
    response: endpointShown.extend({ warnings }),
    status: 200,
    handler: async ({ body, endpoint, key, budget, services }) => {
      const row = await changeEndpoint(
        { key, budget, services: { ...services, filterReviewer: key } },
        endpoint,
        body,
      );
      if (body.payload_version) await services.deliveries.pinBegun(row);
      const warned = await changeWarnings({ key, budget, services }, row, body);
      return { body: { ...await shown(services, row, key), ...warned } };
    },
  }),
  route({
    method: "DELETE",
    path: "/v1/webhooks/{webhook_id}",
    permission: "webhooks:manage",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "Delete an endpoint. What is pending for it is dropped; its log stays readable.",
    params: { webhook_id: idOf("endpoint") },
    status: 204,
    handler: async ({ params, key, services }) => {
      await deleteEndpoint(services, params.webhook_id, key);
      return {};
    },
  }),
  route({
    method: "POST",
    path: "/v1/webhooks/{webhook_id}/rotate-secret",
    permission: "webhooks:manage",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "Rotate the signing secret. Requests are also signed with the old one during the overlap.",
    params: { webhook_id: idOf("endpoint") },
    body: z.strictObject({
      overlap_hours: z.int().min(0).max(MAX_OVERLAP_HOURS).default(DEFAULT_OVERLAP_HOURS).meta({
        description:
          "How long requests are also signed with the replaced secret. Earlier ones keep their own expiry, but 0 ends them all.",
      }),
      secret: ownSecret,
    }),
    response: endpointCreated,
    status: 200,
    oneTime: ["secret"],
    handler: async ({ body, endpoint, key, services }) => {
      const readable = await secretReadable(services.kv, endpoint.tenant_id);
      const { row, secret, outcome } = await rotateSecret(
        services,
        endpoint.id,
        body.overlap_hours,
        key,
        body.secret,
      );
      return { body: { ...await shown(services, row, key), secret, rotation: outcome, ...readable } };
    },
  }),
];

export const webhookRoutes: Route[] = [...endpointRoutes, verifyRoute, ...readBackRoutes];
