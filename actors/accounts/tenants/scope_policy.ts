/** Reads the policy that an endpoint is under. */
import type { Kv } from "../../../lib/store/kv.ts";
import { type Policy, type Scope, tenantKeys } from "../../../lib/store/rows/tenants.ts";

/** Undefined for a partner and the platform, which have none. */
export async function policyOfScope(kv: Kv, scope: Scope): Promise<Policy | undefined> {
  return scope.level === "tenant" ? (await kv.get(tenantKeys.tenant(scope.tenant))).value?.policy : undefined;
}
