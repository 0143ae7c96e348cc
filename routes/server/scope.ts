/**
 * Finds the thing a request names by its row's scope rule, and checks that the key reaches it. A missing
 * thing and one out of reach throw the same error, so that their answers are the same bytes.
 */
import { ApiError, notFound, type NotFoundThing } from "../../lib/errors.ts";
import {
  type EndpointId,
  EVENT_SOURCES,
  type OwnedThing,
  type PartnerId,
  type TenantId,
} from "../../lib/ids.ts";
import { tenantOf } from "../../actors/accounts/tenants/tenancy.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { endpointKeys, type EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { ownerKeys } from "../../lib/store/rows/owners.ts";
import { type PartnerRow, tenantKeys, type TenantRow } from "../../lib/store/rows/tenants.ts";
import { reachesEndpoint, reachesTenant } from "../../actors/accounts/reach.ts";
import { tenantNotFound } from "../../lib/json/lookalike_ids.ts";
import type { ScopeRule } from "./table.ts";

/** What was found, and the tenant the request counts against (its rate and its idempotency keys). */
export interface Found {
  context: Record<string, unknown>;
  tenant: TenantId | null;
}

/** Whether the key reaches the tenant, as far as nothing is read. The time of an answer then need not hide whether it is there. */
export const surelyReaches = (key: KeyRow, tenant: TenantId): boolean =>
  key.level === "platform" || key.tenant_id === tenant;

/**
 * @param named the ids of the request: path parameters, or the body's fields for `in: "body"`
 * @param known finds a tenant where its row may be a few seconds old
 */
export async function resolveScope(
  kv: Kv,
  rule: ScopeRule,
  named: Record<string, unknown>,
  key: KeyRow,
  known?: (tenant: TenantId) => Promise<TenantRow>,
): Promise<Found> {
  if (rule === "any") return { context: {}, tenant: key.tenant_id };
  if (rule === "platform") {
    if (key.level !== "platform") throw scopeDenied("it needs a platform-level key");
    return { context: {}, tenant: null };
  }
  switch (rule.by) {
    case "tenant": {
      const id = named[rule.param] as TenantId;
      const cached = known && surelyReaches(key, id) && id.startsWith("ten_");
      const tenant = await (cached ? known(id) : tenantInReach(kv, id, key));
      if (key.level === "identity" && !rule.identityKeys) {
        throw scopeDenied("an identity-level key is too narrow");
      }
      if (key.level === "tenant" && rule.tenantKeys === false) {
        throw scopeDenied("it needs a platform or partner key");
      }
      return { context: { tenant }, tenant: tenant.id };
    }
    case "owner":
      return await resolveOwner(kv, rule.thing, String(named[rule.param]), key);
    case "endpoint": {
      const endpoint = await endpointInReach(kv, named[rule.param] as EndpointId, key);
      if (key.level === "identity" && !rule.identityKeys) {
        throw scopeDenied("an identity-level key only reads here");
      }
      return { context: { endpoint }, tenant: endpoint.tenant_id };
    }
    case "partner": {
      const partner = await partnerInReach(kv, named[rule.param] as PartnerId, key);
      return { context: { partner }, tenant: null };
    }
    case "key":
    case "event":
    case "caller":
      return { context: {}, tenant: key.tenant_id };
  }
}

export async function tenantInReach(kv: Kv, id: TenantId, key: KeyRow): Promise<TenantRow> {
  const { value } = await kv.get(tenantKeys.tenant(id));
  if (value === null || !reachesTenant(key, value)) throw tenantNotFound(id);
  return value;
}

export async function partnerInReach(kv: Kv, id: PartnerId, key: KeyRow): Promise<PartnerRow> {
  const { value } = await kv.get(tenantKeys.partner(id));
  const reached = key.level === "platform" || key.level === "partner" && key.partner_id === id;
  if (value === null || !reached) throw notFound("partner");
  return value;
}

async function endpointInReach(kv: Kv, id: EndpointId, key: KeyRow): Promise<EndpointRow> {
  const { value } = await kv.get(endpointKeys.endpoint(id));
  const tenant = await tenantOf(kv, value?.tenant_id);
  if (value === null || value.tenant_id !== null && tenant === null) throw notFound("webhook");
  if (!reachesEndpoint(key, value, tenant)) throw notFound("webhook");
  return value;
}

async function resolveOwner(kv: Kv, thing: OwnedThing, id: string, key: KeyRow): Promise<Found> {
  const missing: NotFoundThing = thing;
  const { value: owner } = await kv.get(ownerKeys.ownerOf(id));
  const tenant = await tenantOf(kv, owner?.tenant);
  if (owner === null || EVENT_SOURCES[owner.kind] !== thing) throw notFound(missing);
  if (tenant === null || !reachesTenant(key, tenant)) throw notFound(missing);
  if (key.level === "identity" && key.identity_id !== owner.id) throw notFound(missing);
  return { context: { tenant, owner }, tenant: tenant.id };
}

export const scopeDenied = (why: string): ApiError =>
  new ApiError("scope_denied", `Cannot do this with this key: ${why}.`, "Use a key of a wider level.");
