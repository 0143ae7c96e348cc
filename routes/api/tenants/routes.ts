/** Tenants: the rows of `/v1/tenants`. */
import * as z from "zod";
import { partnerInReach } from "../../../actors/accounts/tenants/in_reach.ts";
import { listTenants } from "../../../actors/accounts/tenants/lists.ts";
import { principalOf } from "../../../actors/accounts/model/principal.ts";
import { idText, ruleError, tenantRef } from "../../../lib/json/id_schemas.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { MAX_TENANT_NAME_CHARS, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import {
  EXTERNAL_ID_RULE,
  type ExternalId,
  MAX_GIVEN_ID_BYTES,
  parseExternalId,
  type TenantId,
} from "../../../lib/ids.ts";
import { metadataChanges } from "../../../lib/metadata.ts";
import { scopeOf } from "../../../actors/accounts/model/reach.ts";
import type { Usage } from "../../../actors/outbox/storage/storage.ts";
import { createTenant, type TenancyDeps, updateTenant } from "../../../actors/accounts/tenants/tenancy.ts";
import { claimedOrganization } from "../../../lib/svix/tokens.ts";
import { page, type PageDeps } from "../../server/cursor.ts";
import { showEventOrNull } from "../owners.ts";
import { policyPatch } from "../../../lib/settings/tenant_policy.ts";
import { checkMaySet, policyShown, policyWarnings, showPolicy, warningsOfPolicy } from "./policy.ts";
import { platformEventCaused } from "../platform_events.ts";
import { instantShown, iso, listOf, listQuery, text } from "../../server/schemas.ts";
import { resolveScope, scopeDenied } from "../../server/scope.ts";
import { idOf, type Route, route, type Uses } from "../../server/table.ts";

/**
 * What is sent to a name goes to the tenant that has it. So no tenant takes one by itself: it could take that of
 * another customer, or learn who is one.
 */
function mayName(key: KeyRow): void {
  if (key.level !== "platform" && key.level !== "partner") {
    throw scopeDenied("a tenant's external_id needs a platform or partner key");
  }
}

const slug = z.string().regex(
  /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/,
  "must be 1 to 63 lower-case letters, digits or inner hyphens",
).meta({
  description: "A short name of 1 to 63 lower-case letters, digits or inner hyphens. It is not an id.",
});

const externalId = idText
  .refine((text) => parseExternalId(text) !== null, ruleError(EXTERNAL_ID_RULE))
  .meta({
    description:
      "Your own id of the tenant. It works wherever the tenant's id does, and `/v1` never changes it. A new one must not " +
      "start or end with white space, nor hold an invisible character.",
    minLength: 1,
    maxLength: MAX_GIVEN_ID_BYTES,
  }) as unknown as z.ZodType<ExternalId, string>;

/** What every request that creates or changes a tenant may have. */
const settable = {
  svix_id: externalId.optional().meta({
    description:
      "Its id in the Svix that it is imported from. It names the tenant like `external_id`, and never changes.",
  }),
  svix_token_digest: z.string()
    .refine((text) => claimedOrganization(text) !== null, "must be the digest of an organization's token")
    .optional().meta({
      description:
        "Set by `pylota-webhooks import svix`, so that the organization's tokens find the tenant. It is never shown.",
    }),
  separate: z.boolean().optional().meta({
    description:
      "Accept its names although an application that was imported from Svix with another key has them.",
  }),
  metadata: metadataChanges.nullable().optional(),
  policy: policyPatch.optional(),
};

export const tenantShown = z.object({
  id: idOf("tenant"),
  external_id: z.string().nullable().meta({ description: "Your own id of the tenant." }),
  partner_id: idOf("partner").nullable(),
  slug,
  name: z.string(),
  svix_id: z.string().nullable().meta({ description: "Its id in the Svix that it was imported from." }),
  svix_organization: z.string().optional().meta({
    description: "The Svix organization that its import named, if any.",
  }),
  metadata: z.record(z.string(), z.string()),
  policy: policyShown,
  storage: z.object({
    bytes: z.int().meta({
      description: "The storage that the tenant's events and event types use. It may be a few minutes old.",
    }),
    quota_bytes: z.int().nullable().meta({ description: "Null: none." }),
    full: z.boolean().meta({ description: "New events are refused now, with `storage_full`." }),
  }),
  created_at: instantShown,
  updated_at: instantShown,
});

type Needs = TenancyDeps & PageDeps & Uses<"storage" | "tenantNames" | "scheduleOf">;

/** Tenants as answers show them, with what they store. */
async function shown(storage: Needs["storage"], rows: readonly (TenantRow | null)[]) {
  const usages = await storage.usageOf(rows.filter((row) => row !== null));
  let next = 0;
  return rows.map((row) => row === null ? null : showTenant(row, usages[next++]!));
}

const showTenant = (row: TenantRow, { bytes, quota, refusal }: Usage) => ({
  id: row.id,
  external_id: row.external_id ?? null,
  partner_id: row.partner_id,
  slug: row.slug,
  name: row.name,
  svix_id: row.svix_id ?? null,
  ...row.svix_token_digest && { svix_organization: claimedOrganization(row.svix_token_digest)! },
  metadata: row.metadata ?? {},
  policy: showPolicy(row.policy),
  storage: { bytes, quota_bytes: quota, full: refusal !== null },
  created_at: iso(row.created_at),
  updated_at: iso(row.updated_at),
});

const tenantSaved = tenantShown.extend({ warnings: policyWarnings });
const tenantChanged = tenantSaved.extend({ event: platformEventCaused.nullable() });

/** Changes a tenant that the key reaches, and answers with the event that it caused. */
async function changed(
  services: Needs,
  id: TenantId,
  patch: Parameters<typeof updateTenant>[2],
  key: KeyRow,
) {
  const { row, event } = await updateTenant(services, id, patch, key);
  const [tenant] = await shown(services.storage, [row]);
  return { ...tenant, event: showEventOrNull(event), ...warningsOfPolicy(services, patch.policy) };
}

export const tenantRoutes: Route<Needs>[] = [
  route({
    method: "POST",
    path: "/v1/tenants",
    permission: "tenants:manage",
    scope: { by: "caller" },
    summary: "Create a tenant. A partner key's tenants belong to its partner permanently.",
    body: z.strictObject({
      slug,
      name: text(MAX_TENANT_NAME_CHARS),
      external_id: externalId.optional(),
      partner_id: idOf("partner").optional().meta({
        description:
          "The partner that it belongs to. It cannot be changed. Default: the calling key's partner, if any. " +
          "A platform key names a partner's tenant by its `ten_` id, not by `external_id`.",
      }),
      ...settable,
    }),
    response: tenantSaved,
    status: 201,
    handler: async ({ body, key, services }) => {
      if (key.level !== "platform" && key.level !== "partner") {
        throw scopeDenied("it needs a platform or partner key");
      }
      checkMaySet(key, body.policy);
      const partner = body.partner_id === undefined
        ? key.partner_id
        : (await partnerInReach(services.kv, body.partner_id, key)).id;
      const row = await createTenant(services, { ...body, partner }, key);
      return {
        body: { ...(await shown(services.storage, [row]))[0], ...warningsOfPolicy(services, body.policy) },
      };
    },
  }),
  route({
    method: "GET",
    path: "/v1/tenants",
    permission: "tenants:read",
    scope: { by: "caller" },
    summary: "List the tenants that the key can access, newest first.",
    query: listQuery,
    response: listOf(tenantShown),
    status: 200,
    handler: async (ctx) => {
      const { services } = ctx, scope = scopeOf(ctx.key);
      if (scope.level === "tenant") throw scopeDenied("it needs a platform or partner key");
      const body = await page(ctx, {
        list: listTenants(services, scope.level === "partner" ? scope.partner : null),
        show: (rows) => shown(services.storage, rows.map(({ value }) => value)),
      });
      return { body };
    },
  }),
  route({
    method: "GET",
    path: "/v1/tenants/{tenant_id}",
    permission: "tenants:read",
    scope: { by: "tenant", param: "tenant_id" },
    summary: "Read a tenant.",
    params: { tenant_id: tenantRef },
    response: tenantShown,
    status: 200,
    handler: async ({ tenant, services }) => ({ body: (await shown(services.storage, [tenant]))[0] }),
  }),
  route({
    method: "PUT",
    path: "/v1/tenants/{tenant_id}",
    permission: "tenants:manage",
    scope: { by: "caller" },
    summary: "Create or update a tenant by your own id.",
    params: { tenant_id: tenantRef },
    body: z.strictObject({ name: text(MAX_TENANT_NAME_CHARS).optional(), ...settable }),
    response: tenantChanged,
    status: 200,
    otherSuccesses: { 201: { description: "The tenant is new." } },
    handler: async ({ params, body, key, services }) => {
      checkMaySet(key, body.policy);
      if (body.svix_id ?? body.svix_token_digest) mayName(key);
      const made = await services.tenantNames.make(principalOf(key), params.tenant_id, body);
      if (made !== null) {
        const [tenant] = await shown(services.storage, [made]);
        return { status: 201, body: { ...tenant, event: null, ...warningsOfPolicy(services, body.policy) } };
      }
      const tenant_id = await services.tenantNames.idOf(principalOf(key), params.tenant_id);
      await resolveScope(services.kv, { by: "tenant", param: "tenant_id" }, { tenant_id }, key);
      return { body: await changed(services, tenant_id, body, key) };
    },
  }),
  route({
    method: "PATCH",
    path: "/v1/tenants/{tenant_id}",
    permission: "tenants:manage",
    scope: { by: "tenant", param: "tenant_id" },
    summary:
      "Change a tenant's name, metadata or policy. A changed policy sends tenant.policy_updated, and already applies to that event.",
    params: { tenant_id: tenantRef },
    body: z.strictObject({
      name: text(MAX_TENANT_NAME_CHARS).optional(),
      external_id: externalId.optional(),
      ...settable,
    }),
    response: tenantChanged,
    status: 200,
    handler: async ({ params, body, key, services }) => {
      checkMaySet(key, body.policy);
      if (body.external_id ?? body.svix_id ?? body.svix_token_digest) mayName(key);
      return { body: await changed(services, params.tenant_id, body, key) };
    },
  }),
];
