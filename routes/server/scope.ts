/**
 * Finds the thing a request names by its row's scope rule, and checks that the key reaches it. A missing
 * thing and one out of reach throw the same error, so that their answers are the same bytes.
 */
import {
  endpointInReach,
  ownerInReach,
  partnerInReach,
  tenantInReach,
} from "../../actors/accounts/tenants/in_reach.ts";
import { ApiError } from "../../lib/errors.ts";
import type { EndpointId, PartnerId, TenantId } from "../../lib/ids.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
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
    case "owner": {
      const context = await ownerInReach(kv, rule.thing, String(named[rule.param]), key);
      return { context, tenant: context.tenant.id };
    }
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

export const scopeDenied = (why: string): ApiError =>
  new ApiError("scope_denied", `Cannot do this with this key: ${why}.`, "Use a key of a wider level.");
