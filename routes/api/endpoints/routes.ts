/** Endpoints: the rows of `/v1/webhooks` and `/v1/tenants/{tenant_id}/webhooks`. */
import * as z from "zod";
import { withWholeUrl } from "../../../actors/accounts/chat/sealed_url.ts";
import { authChange, authGiven } from "../../../actors/accounts/endpoints/credentials/auth_input.ts";
import { tlsGiven } from "../../../actors/accounts/endpoints/credentials/tls_input.ts";
import { legacyGiven } from "../../../actors/accounts/endpoints/credentials/legacy_signature.ts";
import { DEFAULT_OVERLAP_HOURS, MAX_OVERLAP_HOURS } from "../../../actors/accounts/keys/key_rules.ts";
import { listEndpointIds } from "../../../actors/accounts/lists.ts";
import { endpointChannels } from "../../../lib/events/channels.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import { tenantRef } from "../../../lib/json/id_schemas.ts";
import { getAll } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { endpointKeys, MAX_ENDPOINT_TYPES } from "../../../lib/store/rows/endpoints.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { MAX_URL_BYTES } from "../../../lib/limits.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";
import { scopeOf } from "../../../actors/accounts/reach.ts";
import {
  createEndpoint,
  deleteEndpoint,
  live,
  rotateSecret,
} from "../../../actors/accounts/endpoints/endpoints.ts";
import { catchUpSetting } from "../../../actors/accounts/endpoints/settings/catch_up.ts";
import { deliverySettings } from "../../../actors/accounts/endpoints/settings/delivery_settings.ts";
import { requestFormat } from "../../../actors/accounts/endpoints/settings/request_format.ts";
import { findEndpoint } from "../../../actors/accounts/endpoints/names.ts";
import { policyOfScope } from "../../../actors/accounts/tenants/scope_policy.ts";
import { settings } from "../../../actors/accounts/endpoints/settings/plain.ts";
import { MAX_SECRET_CHARS, parseSecret, SIGNATURE_VERSIONS } from "../../../lib/signing/signing.ts";
import { MAX_TYPE_NAME_CHARS } from "../../../lib/events/type_names.ts";
import { endpointCreated, endpointShown, showEndpoint, shown, warnings, warningsOf } from "./shown.ts";
import { changeEndpoint } from "./change.ts";
import { chatGiven, firstCodeOf } from "./chat.ts";
import { labelsGiven, labelsQuery, svixIdGiven } from "./labels.ts";
import { readBackRoutes, secretReadable } from "./read_back.ts";
import { page, type PageContext } from "../../server/cursor.ts";
import { listOf, listQuery } from "../../server/schemas.ts";
import { scopeDenied } from "../../server/scope.ts";
import type { Services } from "../../server/services.ts";
import { idOf, type Route, route } from "../../server/table.ts";
import { deliveryControlSetting } from "../../../actors/accounts/endpoints/settings/delivery_control.ts";
import { verificationSetting } from "../../../actors/accounts/endpoints/verification/setting.ts";
import { verifyRoute } from "./verify.ts";

const url = z.string().min(1).max(MAX_URL_BYTES, `must be at most ${MAX_URL_BYTES} bytes`);
const events = z.array(z.string().min(1).max(MAX_TYPE_NAME_CHARS)).min(1).max(MAX_ENDPOINT_TYPES).meta({
  description:
    "`*` alone, or names of event types and of their families: `order.*` takes every type that begins with " +
    "`order.`, later ones, too, and so do `orders/*`, `jira:*` and `ORDER_*`. An endpoint of a partner or the platform may also name types that tenants " +
    "register later.",
});
const identityIds = z.array(idOf("identity")).min(1).max(100);
/** Judged by `lib/filter/compile.ts`. A record of zod's would drop a field named `__proto__`. */
const filter = z.unknown().meta({ type: "object", additionalProperties: {} }).nullish().meta({
  description:
    'Only events whose `data` passes it are sent: `{ "amount": { "$gte": 100 } }`. Null and `{}`: all.',
});
const settingsGiven = z.object({
  ...settings,
  ...deliverySettings,
  ...catchUpSetting,
  ...requestFormat,
  ...verificationSetting,
  ...deliveryControlSetting,
}).partial().shape;

/** Names and values are judged by `lib/http/endpoint_headers.ts`, each refused at its own path. */
const headers = z.record(z.string(), z.string()).nullish();
const signatureVersions = z.array(z.enum(SIGNATURE_VERSIONS)).min(1).max(SIGNATURE_VERSIONS.length)
  .refine((versions) => versions.includes("v1"), "must hold v1")
  .refine((versions) => new Set(versions).size === versions.length, "must not hold a version twice");

const legacySignature = legacyGiven.nullish().meta({
  description:
    "A second signature, in your previous system's format, until all receivers verify `webhook-signature`.",
});
const auth = authGiven.nullish().meta({
  description: "Credentials for the `Authorization` header. `user:password@` in `url` becomes `basic`.",
});

const changedAuth = authChange.nullish().meta({
  description:
    "With the same `type`, a field that is left out stays. Null removes the credentials. When `url` or " +
    "`token_url` moves to another origin, the secret must be given again.",
});
const tls = tlsGiven.nullish().meta({
  description:
    "Mutual TLS and private authorities. A field that is left out stays, and null removes it, or all of them. " +
    "When `url` moves to another origin, the key must be given again.",
});
const ownSecret = z.string().max(MAX_SECRET_CHARS, { abort: true }).refine(
  (text) => parseSecret(text) !== null,
  "must be whsec_ and then 24 to 75 bytes in base64",
).optional().meta({
  description:
    "A secret that the receiver has already: `whsec_` and 24 to 75 bytes in base64. Without it one is generated.",
});

const createBody = z.strictObject({
  url,
  events,
  ...chatGiven,
  secret: ownSecret,
  ...labelsGiven,
  svix_id: svixIdGiven,
  enabled: z.boolean().optional().meta({ description: "False creates it disabled. Default: true." }),
  identity_ids: identityIds.nullish(),
  channels: endpointChannels,
  filter,
  ...settingsGiven,
  headers,
  signature_versions: signatureVersions.optional(),
  legacy_signature: legacySignature,
  auth,
  tls,
});

interface Create {
  body: z.output<typeof createBody>;
  key: KeyRow;
  budget: Budget;
  services: Services;
}

async function create(ctx: Create, scope: Scope) {
  const { body, key, budget, services } = ctx;
  const input = { ...body, code: firstCodeOf(body.transformation) };
  const readable = await secretReadable(services.kv, scope.level === "tenant" ? scope.tenant : null);
  const { row, secret } = await createEndpoint(services, scope, input, key, budget);
  if (row.ordering) await services.deliveries.orderKnown();
  return {
    body: {
      ...showEndpoint(
        services,
        row,
        null,
        { endpoints: new Map(), at: row.created_at },
        key,
        await policyOfScope(services.kv, scope),
      ),
      secret,
      ...readable,
      ...await warningsOf(ctx, row, input.code),
    },
  };
}

type List = PageContext & { services: Services; key: KeyRow; query: { external_id?: string | undefined } };

async function list(ctx: List, scope: Scope) {
  const { services } = ctx, { kv } = services;
  if (ctx.query.external_id !== undefined) {
    const row = await findEndpoint(kv, scope, ctx.query.external_id);
    return { body: { data: row === null ? [] : [await shown(services, row, ctx.key)], next_cursor: null } };
  }
  return {
    body: await page<true>(ctx, {
      list: listEndpointIds(services, scope),
      show: async (rows) => {
        const ids = rows.map(({ id }) => id as EndpointId);
        const [found, health, backlog, policy] = await Promise.all([
          getAll(kv, ids.map(endpointKeys.endpoint)),
          getAll(kv, ids.map(endpointKeys.health)),
          services.backlog.read(ids),
          policyOfScope(kv, scope),
        ]);
        const whole = await Promise.all(found.map(({ value }) => value && withWholeUrl(services, value)));
        return whole.map((value, i) =>
          value === null ? null : showEndpoint(services, value, health[i]!.value, backlog, ctx.key, policy)
        );
      },
    }),
  };
}

export const webhookRoutes: Route[] = [
  route({
    method: "POST",
    path: "/v1/tenants/{tenant_id}/webhooks",
    permission: "webhooks:manage",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Create an endpoint for one customer. It receives only this tenant's events.",
    params: { tenant_id: tenantRef },
    body: createBody,
    response: endpointCreated.extend({ warnings }),
    status: 201,
    oneTime: ["secret"],
    handler: (ctx) => create(ctx, { level: "tenant", tenant: ctx.tenant.id }),
  }),
  route({
    method: "GET",
    path: "/v1/tenants/{tenant_id}/webhooks",
    permission: "webhooks:read",
    scope: { by: "tenant", param: "tenant_id", identityKeys: true },
    summary: "List a tenant's endpoints, newest first.",
    params: { tenant_id: tenantRef },
    query: { ...listQuery, ...labelsQuery },
    response: listOf(endpointShown),
    status: 200,
    handler: (ctx) => list(ctx, { level: "tenant", tenant: ctx.tenant.id }),
  }),
  route({
    method: "POST",
    path: "/v1/webhooks",
    permission: "webhooks:manage",
    scope: { by: "caller" },
    summary:
      "Create an endpoint that receives the events of all customers: of every tenant with a platform key, " +
      "of all the partner's tenants with a partner key, future ones included. Tenant and identity keys are refused. " +
      "For one customer's URL use `POST /v1/tenants/{tenant_id}/webhooks`.",
    body: createBody,
    response: endpointCreated.extend({ warnings }),
    status: 201,
    oneTime: ["secret"],
    handler: (ctx) => {
      const scope = scopeOf(ctx.key);
      if (scope.level === "tenant") {
        throw scopeDenied("a tenant's endpoints are created under /v1/tenants/{tenant_id}");
      }
      return create(ctx, scope);
    },
  }),
  route({
    method: "GET",
    path: "/v1/webhooks",
    permission: "webhooks:read",
    scope: { by: "caller" },
    summary: "List the endpoints of the calling key's own scope, newest first.",
    query: { ...listQuery, ...labelsQuery },
    response: listOf(endpointShown),
    status: 200,
    handler: (ctx) => list(ctx, scopeOf(ctx.key)),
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
    permission: "webhooks:manage",
    scope: { by: "endpoint", param: "webhook_id" },
    summary: "Update, pause or resume an endpoint. Enabling resets its failures and its reason.",
    params: { webhook_id: idOf("endpoint") },
    body: z.strictObject({
      url: url.optional(),
      events: events.optional(),
      ...labelsGiven,
      identity_ids: identityIds.nullish(),
      channels: endpointChannels,
      filter,
      ...settingsGiven,
      enabled: z.boolean().optional(),
      paused: z.boolean().optional().meta({
        description: "A paused endpoint gets nothing, loses nothing and uses up no attempts. " +
          "`false` also ends the wait that its receiver asked for (`throttled_until`).",
      }),
      headers,
      header_changes: z.record(z.string(), z.string().nullable()).optional().meta({
        description: "Sets these headers, or removes those that are null. The others stay.",
      }),
      signature_versions: signatureVersions.optional(),
      legacy_signature: legacySignature,
      auth: changedAuth,
      tls,
    }),
    response: endpointShown.extend({ warnings }),
    status: 200,
    handler: async ({ body, endpoint, key, budget, services }) => {
      const row = await changeEndpoint({ key, budget, services }, endpoint, body);
      const reviewed = body.filter !== undefined || body.events !== undefined ||
        Boolean(body.retry_schedule) ||
        body.url !== undefined;
      const warned = reviewed ? await warningsOf({ key, budget, services }, row) : {};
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
      overlap_hours: z.int().min(0).max(MAX_OVERLAP_HOURS).default(DEFAULT_OVERLAP_HOURS),
      secret: ownSecret,
    }),
    response: endpointCreated,
    status: 200,
    oneTime: ["secret"],
    handler: async ({ params, body, endpoint, key, services }) => {
      const { overlap_hours, secret: given } = body;
      const readable = await secretReadable(services.kv, endpoint.tenant_id);
      const { row, secret } = await rotateSecret(services, params.webhook_id, overlap_hours, key, given);
      return { body: { ...await shown(services, row, key), secret, ...readable } };
    },
  }),
  verifyRoute,
  ...readBackRoutes,
];
