/**
 * Finds the things that a page names, by the API's own rules of reach (`routes/server/scope.ts`). What the
 * visitor's key does not reach is not found.
 */
import {
  type EndpointSummary as Endpoint,
  readEndpointRows,
  readEndpoints,
  readEndpointsOf,
  readHealth,
  summarize,
} from "../../actors/accounts/endpoints/summaries.ts";
import { partnerInReach, tenantInReach } from "../../actors/accounts/tenants/in_reach.ts";
import { readTenants } from "../../actors/accounts/tenants/lists.ts";
import { holds, scopeOf } from "../../actors/accounts/model/reach.ts";
import { notFound } from "../../lib/errors.ts";
import type { EndpointId, PartnerId, TenantId } from "../../lib/ids.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { type EndpointRow, scopeOfEndpoint } from "../../lib/store/rows/endpoints.ts";
import type { PartnerRow, Scope, TenantRow } from "../../lib/store/rows/tenants.ts";
import { demand } from "../server/auth.ts";
import { resolveScope } from "../server/scope.ts";

/**
 * A scope with the name people know it by. `path` stands for it in the console's addresses:
 * `platform`, `ptn_…` or `ten_…`.
 */
export interface Place {
  scope: Scope;
  path: string;
  name: string;
  tenant: TenantRow | null;
  partner: PartnerRow | null;
}

export interface Reach {
  kv: Kv;
  key: KeyRow;
}

const PLATFORM: Place = {
  scope: { level: "platform" },
  path: "platform",
  name: "Platform",
  tenant: null,
  partner: null,
};

/**
 * A tenant's or partner's name, or its id where the API would not tell the key that name. The audit log's export has
 * the names, too. Every visitor sees the name of their own scope.
 */
export function nameFor(key: KeyRow, { id, name }: { id: TenantId | PartnerId; name: string }): string {
  const manages = holds(key, id.startsWith("ten_") ? "tenants:read" : "partners:read");
  return manages || holds(key, "audit:read") || id === homeOf(key) ? name : id;
}

/** The place of a path's `{scope}`. @throws ApiError 404 */
export async function placeOf(r: Reach, path: string): Promise<Place> {
  if (path.startsWith("ten_")) {
    const tenant = await tenantInReach(r.kv, path as TenantId, r.key);
    return {
      scope: { level: "tenant", tenant: tenant.id },
      path,
      name: nameFor(r.key, tenant),
      tenant,
      partner: null,
    };
  }
  if (path.startsWith("ptn_")) {
    const partner = await partnerInReach(r.kv, path as PartnerId, r.key);
    return {
      scope: { level: "partner", partner: partner.id },
      path,
      name: nameFor(r.key, partner),
      tenant: null,
      partner,
    };
  }
  if (r.key.level !== "platform") throw notFound("route");
  return PLATFORM;
}

/** The place of a scope that the caller knows to be in reach. */
export const placeOfScope = (r: Reach, scope: Scope): Promise<Place> =>
  placeOf(
    r,
    scope.level === "tenant" ? scope.tenant : scope.level === "partner" ? scope.partner : "platform",
  );

/** The path of the place where a visitor starts. */
export const homeOf = (key: KeyRow): string => {
  const scope = scopeOf(key);
  return scope.level === "tenant" ? scope.tenant : scope.level === "partner" ? scope.partner : "platform";
};

export { type Endpoint, readEndpoints };

/** The rows of endpoints that a response of the API names by id. All are null for a key that may not read endpoints. */
export async function endpointRows(
  { kv, key }: Reach,
  ids: readonly string[],
): Promise<(EndpointRow | null)[]> {
  if (!holds(key, "webhooks:read")) return ids.map(() => null);
  return await readEndpointRows(kv, ids as EndpointId[]);
}

/** One endpoint, deleted ones included. @throws ApiError 403, 404 */
export async function endpointOf(r: Reach, id: string): Promise<Endpoint & { place: Place }> {
  demand(r.key, "webhooks:read");
  const rule = { by: "endpoint", param: "id", identityKeys: true } as const;
  const { context } = await resolveScope(r.kv, rule, { id }, r.key);
  const row = context.endpoint as EndpointRow;
  const [health, place] = await Promise.all([
    readHealth(r.kv, row.id),
    placeOfScope(r, scopeOfEndpoint(row)),
  ]);
  return { ...(await summarize(r.kv, [{ row, health, tenant: place.tenant }]))[0]!, place };
}

/** The endpoints of a place, newest first. @throws ApiError 403 */
export async function endpointsOf(r: Reach, place: Place): Promise<Endpoint[]> {
  demand(r.key, "webhooks:read");
  return await readEndpointsOf(r.kv, place.scope);
}

/** What the tenants of things in reach are called. */
export async function tenantNames(
  { kv, key }: Reach,
  tenants: Iterable<TenantId | null>,
): Promise<ReadonlyMap<TenantId, string>> {
  const ids = [...new Set(tenants)].filter((id) => id !== null);
  const rows = await readTenants(kv, ids);
  return new Map(ids.map((id, i) => [id, nameFor(key, rows[i] ?? { id, name: id })]));
}
