/** API keys: the rows of `/v1/keys`. A key's secret is shown once, when the key is made. */
import * as z from "zod";
import { partnerInReach, tenantInReach } from "../../actors/accounts/tenants/in_reach.ts";
import { DEFAULT_OVERLAP_HOURS } from "../../actors/accounts/keys/key_rules.ts";
import { MAX_OVERLAP_HOURS } from "../../lib/limits.ts";
import { permissionsOfRole, ROLE_NAMES, roleOf } from "../../actors/accounts/keys/roles.ts";
import { listAllKeys, listKeys } from "../../actors/accounts/tenants/lists.ts";
import { actorShown, showActor } from "../../actors/audit/actor.ts";
import { invalidRequest } from "../../lib/errors.ts";
import type { Id } from "../../lib/ids.ts";
import { tenantRef } from "../../lib/json/id_schemas.ts";
import { keyLevel, type KeyRow, permission } from "../../lib/store/rows/control.ts";
import type { Scope } from "../../lib/store/rows/tenants.ts";
import { reachesKey, scopeOf } from "../../actors/accounts/model/reach.ts";
import {
  createKey,
  type KeyDeps,
  readKey,
  revokeKey,
  rotateKey,
} from "../../actors/accounts/keys/api_keys.ts";
import { each, page, type PageDeps } from "../server/cursor.ts";
import { instant, instantShown, iso, isoOrNull, listOf, listQuery, text } from "../server/schemas.ts";
import { idOf, type Route, route, type Uses } from "../server/table.ts";

const keyFields = {
  id: idOf("key"),
  name: z.string(),
  level: keyLevel,
  partner_id: idOf("partner").nullable(),
  tenant_id: idOf("tenant").nullable(),
  identity_id: idOf("identity").nullable(),
  permissions: z.array(permission),
  role: z.enum(ROLE_NAMES).nullable().meta({
    description: "The role that has exactly these rights, if one has.",
  }),
  expires_at: instantShown.nullable(),
  revoked_at: instantShown.nullable(),
  created_by: actorShown.nullable().meta({ description: "Null if the creator was not recorded." }),
  created_at: instantShown,
};
const keyShown = z.object(keyFields);
const keyMinted = z.object({ ...keyFields, secret: z.string().meta({ description: "Shown once." }) });

const showKey = (row: KeyRow, viewer: KeyRow) => ({
  id: row.id,
  name: row.name,
  level: row.level,
  partner_id: row.partner_id,
  tenant_id: row.tenant_id,
  identity_id: row.identity_id,
  permissions: row.permissions,
  role: roleOf(row),
  expires_at: isoOrNull(row.expires_at),
  revoked_at: isoOrNull(row.revoked_at),
  created_by: row.created_by ? showActor(row.created_by, viewer) : null,
  created_at: iso(row.created_at),
});

export const keyRoutes: Route<KeyDeps & PageDeps & Uses<"keyCache">>[] = [
  route({
    method: "POST",
    path: "/v1/keys",
    permission: "keys:manage",
    scope: { by: "caller" },
    summary:
      "Create an API key with at most the calling key's scope and permissions. Its secret is shown once.",
    body: z.strictObject({
      name: text(200),
      level: keyLevel.meta({ description: "Whose data the key can access." }),
      partner_id: idOf("partner").optional(),
      tenant_id: tenantRef.optional(),
      identity_id: idOf("identity").optional(),
      permissions: z.array(permission).min(1).optional().meta({
        description: "What the key may do. Required, unless `role` is given.",
      }),
      role: z.enum(ROLE_NAMES).optional().meta({
        description: "Instead of `permissions`. Not for the level `identity`.",
      }),
      expires_at: instant.nullish().meta({ description: "When the key stops working." }),
    }).refine(({ role, permissions }) => role !== undefined || permissions !== undefined, {
      path: ["permissions"],
      message: "is required",
      when: ({ value }) => typeof value === "object" && value !== null && !Array.isArray(value), // also beside other errors
    }).refine(({ role, permissions }) => !(role && permissions), {
      path: ["role"],
      message: "cannot be combined with permissions",
    }),
    response: keyMinted,
    status: 201,
    oneTime: ["secret"],
    handler: async ({ body, key, services }) => {
      const permissions = body.permissions ?? permissionsOfRole(body.role!, body.level);
      const spec = { ...body, permissions, expires_at: body.expires_at ?? null };
      const { row, secret } = await createKey(services, spec, key);
      return { body: { ...showKey(row, key), secret } };
    },
  }),
  route({
    method: "GET",
    path: "/v1/keys",
    permission: "keys:manage",
    scope: { by: "caller" },
    summary: "List the API keys of the calling key's scope, or of a tenant or partner that it can access.",
    query: {
      ...listQuery,
      tenant_id: tenantRef.optional(),
      partner_id: idOf("partner").optional(),
      all_scopes: z.enum(["true", "false"]).optional().meta({
        description: "Also list the keys of all partners and tenants. Needs a platform key.",
      }),
    },
    response: listOf(keyShown),
    status: 200,
    handler: async (ctx) => {
      const { services, key } = ctx;
      const { scope, tenant } = await namedScope(services, key, ctx.query);
      if (ctx.query.all_scopes === "true") {
        if (scope.level === "platform") {
          return {
            body: await page(ctx, {
              list: listAllKeys(services),
              show: each((row: KeyRow) => showKey(row, key)),
            }),
          };
        }
        throw invalidRequest([{
          path: "all_scopes",
          message: "needs a platform key, and no tenant_id or partner_id",
        }]);
      }
      const show = each((row: KeyRow) => reachesKey(key, row, tenant) ? showKey(row, key) : null);
      return { body: await page(ctx, { list: listKeys(services, scope), show }) };
    },
  }),
  route({
    method: "GET",
    path: "/v1/keys/{key_id}",
    permission: "keys:manage",
    scope: { by: "key", param: "key_id" },
    summary: "Read a key.",
    params: { key_id: idOf("key") },
    response: keyShown,
    status: 200,
    handler: async ({ params, key, services }) => ({
      body: showKey((await readKey(services.kv, params.key_id, key)).row, key),
    }),
  }),
  route({
    method: "DELETE",
    path: "/v1/keys/{key_id}",
    permission: "keys:manage",
    scope: { by: "key", param: "key_id" },
    summary: "Revoke an API key. It stays in the list, with the time of revocation.",
    params: { key_id: idOf("key") },
    status: 204,
    handler: async ({ params, key, services }) => {
      const { lookup } = await revokeKey(services, params.key_id, key);
      services.keyCache.forget(lookup);
      return {};
    },
  }),
  route({
    method: "POST",
    path: "/v1/keys/{key_id}/rotate",
    permission: "keys:manage",
    scope: { by: "key", param: "key_id" },
    summary: "Rotate an API key. The old one stays valid for the overlap.",
    params: { key_id: idOf("key") },
    body: z.strictObject({
      overlap_hours: z.int().min(0).max(MAX_OVERLAP_HOURS).default(DEFAULT_OVERLAP_HOURS).meta({
        description: "How long the old key stays valid.",
      }),
    }),
    response: keyMinted,
    status: 201,
    oneTime: ["secret"],
    handler: async ({ params, body, key, services }) => {
      const minted = await rotateKey(services, params.key_id, body.overlap_hours, key);
      services.keyCache.forget(minted.replaced);
      return { body: { ...showKey(minted.row, key), secret: minted.secret } };
    },
  }),
];

/** The scope that a list's query names, if the key reaches it. Without one, the key's own scope. */
export async function namedScope(
  services: Uses<"kv">,
  key: KeyRow,
  named: { tenant_id?: Id<"tenant"> | undefined; partner_id?: Id<"partner"> | undefined },
): Promise<{ scope: Scope; tenant: Awaited<ReturnType<typeof tenantInReach>> | null }> {
  if (named.tenant_id !== undefined && named.partner_id !== undefined) {
    throw invalidRequest([{ path: "partner_id", message: "cannot be combined with tenant_id" }]);
  }
  if (named.partner_id !== undefined) {
    const partner = await partnerInReach(services.kv, named.partner_id, key);
    return { scope: { level: "partner", partner: partner.id }, tenant: null };
  }
  const own = scopeOf(key);
  const id = named.tenant_id ?? (own.level === "tenant" ? own.tenant : undefined);
  if (id === undefined) return { scope: own, tenant: null };
  const tenant = await tenantInReach(services.kv, id, key);
  return { scope: { level: "tenant", tenant: tenant.id }, tenant };
}
