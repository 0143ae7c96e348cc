/** A tenant's events for who cannot be reached from here. `pylota listen` asks for them on a developer's machine. */
import * as z from "zod";
import { tenantInReach } from "../../actors/accounts/tenants/in_reach.ts";
import type { TypeDeps } from "../../actors/accounts/subscriptions/check_subscriptions.ts";
import { channelsText } from "../../lib/events/channels.ts";
import { invalidRequest } from "../../lib/errors.ts";
import { MAX_GIVEN_ID_BYTES, parseId, type TenantId } from "../../lib/ids.ts";
import { tenantRef } from "../../lib/json/id_schemas.ts";
import { MAX_URL_BYTES } from "../../lib/limits.ts";
import {
  checkSubscriptions,
  withoutRedundant,
} from "../../actors/accounts/subscriptions/check_subscriptions.ts";
import { isOfPortal } from "../../actors/accounts/model/reach.ts";
import { requestFormat } from "../../actors/accounts/endpoints/settings/request_format.ts";
import type { Listener } from "../../actors/delivery/listeners/listeners.ts";
import { idOf, type Route, route, type Uses } from "../server/table.ts";
import { versionName, versionNamed } from "../../lib/events/payload_versions.ts";
import { sourceRef } from "../../actors/accounts/endpoints/settings/source.ts";
import { sourceNamed, sourceNames } from "../../actors/accounts/sources/read.ts";
import { seesRejections } from "../../actors/ingest/rejections/read.ts";
import { SOURCES_TENANT } from "../../actors/accounts/sources/default_tenant.ts";
import { principalOf } from "../../actors/accounts/model/principal.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { foreignTypes } from "../../actors/accounts/sources/endpoint_rules.ts";

/** The longest place names a hundred events. */
const MAX_AFTER = 4_096;

/** Null: no source has been created without a tenant. */
async function defaultTenant({ tenantNames }: Uses<"tenantNames">, key: KeyRow): Promise<TenantId | null> {
  return parseId("tenant", await tenantNames.idOf(principalOf(key), SOURCES_TENANT));
}

export const listenRoutes: Route<TypeDeps & Uses<"guard" | "listeners" | "tenantNames" | "versionList">>[] = [
  route({
    method: "GET",
    path: "/v1/listen",
    permission: "events:read",
    scope: { by: "caller" },
    summary:
      "Long-poll for up to 25 s for a tenant's new events. Each is returned as the request that an endpoint would get, signed " +
      "with a secret that is fixed for this key.",
    tag: "events",
    query: {
      tenant_id: tenantRef.optional().meta({
        description:
          "The tenant. Optional for a tenant-level key, and for a source that was created without one.",
      }),
      after: z.string().max(MAX_AFTER).optional().meta({
        description:
          "The `after` of the previous response. Without it the response comes at once, with the current position.",
      }),
      events: z.string().min(1).max(MAX_URL_BYTES).default("*").meta({
        description: "Comma-separated event types, as an endpoint has them. Default: all.",
      }),
      channels: channelsText.optional().meta({
        description: "Comma-separated channels, as an endpoint has them. Default: any or none.",
      }),
      body: requestFormat.body.optional().meta({
        description: "As an endpoint has it. Default: what a new endpoint of the tenant gets.",
      }),
      svix_headers: z.enum(["true", "false"]).optional().meta({
        description: "As an endpoint has it. Default: what a new endpoint of the tenant gets.",
      }),
      payload_version: versionName.optional().meta({
        description: "As an endpoint has it. Default: the last.",
      }),
      source: sourceRef.optional().meta({
        description: "As an endpoint has it, except that `signing_secret` replaces the provider's secret.",
      }),
      target: z.string().max(MAX_URL_BYTES).optional().meta({
        description:
          "The URL to which you hand the requests on. Only a provider that signs the URL needs it.",
      }),
      replay: z.string().min(1).max(MAX_GIVEN_ID_BYTES).optional().meta({
        description:
          "The `id` or `event_id` of a past event, in place of `after`. The response comes at once, with " +
          "that event's request and the current position. No endpoint gets the event again.",
      }),
    },
    response: z.object({
      requests: z.array(
        z.object({
          type: z.string(),
          headers: z.record(z.string(), z.string()),
          body: z.string(),
          body_base64: z.string().optional().meta({ description: "Replaces `body` if that is not UTF-8." }),
          query: z.string().optional().meta({
            description: "A parameter to append to `target`, which the signature covers.",
          }),
        }),
      ),
      duplicates: z.array(z.object({
        id: idOf("event").nullable().meta({
          description: "The event that it repeats. Null: it is erased or not found.",
        }),
        event_id: z.string().meta({ description: "The provider's id." }),
        type: z.string(),
      })).optional().meta({ description: "Requests that a source has dropped as repeats. Absent: none." }),
      needs_target: z.literal(true).optional().meta({
        description: "The source's provider signs the URL. Ask again with `target`.",
      }),
      keeps_signature: z.literal(true).optional().meta({
        description:
          "The provider has a signature that is forwarded as it came. Only the provider's own secret verifies that one.",
      }),
      after: z.string(),
      signing_secret: z.string().meta({ description: "Verifies the requests: `whsec_…`." }),
    }),
    status: 200,
    handler: async ({ query, key, budget, services }) => {
      const named = query.tenant_id ?? key.tenant_id ??
        (query.source && key.level === "platform" ? await defaultTenant(services, key) : null);
      if (named === null) {
        throw invalidRequest(
          [{ path: "tenant_id", message: "is required: the key reaches several tenants" }],
          "Name the tenant: tenant_id in the query, or --tenant after the listen command.",
        );
      }
      const tenant = await tenantInReach(services.kv, named as TenantId, key);
      const events = query.events.split(",");
      const source = query.source
        ? (await sourceNamed(services.kv, tenant.id, query.source)).value
        : undefined;
      if (source && query.body === "envelope") {
        throw invalidRequest([{ path: "body", message: "cannot be combined with source" }]);
      }
      if (query.replay !== undefined && query.after !== undefined) {
        throw invalidRequest([{ path: "replay", message: "cannot be combined with after" }]);
      }
      // As an endpoint's types are judged when it is made. Later questions are asked by a program.
      if (query.after === undefined) {
        const scope = { level: "tenant", tenant: tenant.id } as const;
        const errors = source ? foreignTypes(source.name, events, services.catalogue) : [];
        if (errors.length === 0) {
          errors.push(...await checkSubscriptions(services, scope, events, [], budget));
        }
        if (errors.length > 0) throw invalidRequest(errors);
      }
      const defaults = tenant.policy.endpoint_defaults;
      const { payload_version: wanted } = query,
        listed = await services.versionList.withNames(wanted ? [wanted] : []);
      const listener: Listener = {
        tenant: tenant.id,
        name: isOfPortal(key) ? "portal" : key.id,
        events: withoutRedundant(events),
        channels: query.channels?.split(","),
        identity: key.identity_id,
        format: {
          ...(source || (query.body ?? defaults?.body) === "data") && { body: "data" },
          ...(query.svix_headers ?? String(defaults?.svix_headers)) === "true" && { svix_headers: true },
        },
        version: wanted ? versionNamed(listed, wanted) : listed.at(-1),
        source,
        target: query.target,
        serviceEvents: tenant.policy.endpoint_events,
        hearsDuplicates: query.after !== undefined && seesRejections(key) &&
          (source !== undefined || (await sourceNames(services.kv, tenant.id)).size > 0),
      };
      if (query.replay !== undefined) {
        return { body: await services.listeners.replay(listener, query.replay) };
      }
      return { body: await services.listeners.hear(listener, query.after ?? null) };
    },
  }),
];
