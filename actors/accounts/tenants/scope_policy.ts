/** Reads the policies that endpoints are under. */
import { getAll, type Kv } from "../../../lib/store/kv.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { type Policy, type Scope, tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { type EffectiveEndpoint, withPolicy } from "../../delivery/model/endpoint_policy.ts";

/** Undefined for a partner and the platform, which have none. */
export async function policyOfScope(kv: Kv, scope: Scope): Promise<Policy | undefined> {
  return scope.level === "tenant" ? (await kv.get(tenantKeys.tenant(scope.tenant))).value?.policy : undefined;
}

/** The endpoints as deliveries see them, each under its tenant's policy. */
export async function withPolicies(kv: Kv, rows: readonly EndpointRow[]): Promise<EffectiveEndpoint[]> {
  const ids = [...new Set(rows.flatMap((row) => row.tenant_id ?? []))];
  const tenants = await getAll(kv, ids.map(tenantKeys.tenant));
  const policies = new Map(ids.map((id, i) => [id, tenants[i]!.value?.policy]));
  return rows.map((row) => row.tenant_id === null ? row : withPolicy(row, policies.get(row.tenant_id)));
}
