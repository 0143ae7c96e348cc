/** How many endpoints a scope may have. Only creating one asks, so a lower limit leaves the existing ones alone. */
import { ApiError } from "../../../lib/errors.ts";
import { MAX_ENDPOINTS_PER_SCOPE_OWNER } from "../../../lib/limits.ts";
import { type Kv, setRow } from "../../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { tenantOf } from "../tenants/tenancy.ts";
import type { Commit } from "./settings/setting.ts";

export interface EndpointLimitDeps {
  kv: Kv;
  /** `PM_ENDPOINTS_PER_TENANT`. */
  endpointsPerTenant?: number;
}

export async function endpointLimitOf(d: EndpointLimitDeps, scope: Scope): Promise<number> {
  if (scope.level !== "tenant") return MAX_ENDPOINTS_PER_SCOPE_OWNER;
  const tenant = await tenantOf(d.kv, scope.tenant);
  return tenant?.policy.max_endpoints ?? d.endpointsPerTenant ?? MAX_ENDPOINTS_PER_SCOPE_OWNER;
}

/**
 * @param count how many the scope has
 * @throws ApiError 422 `webhook_limit_reached`
 */
export async function requireRoom(d: EndpointLimitDeps, scope: Scope, count: number): Promise<void> {
  const limit = await endpointLimitOf(d, scope);
  if (count >= limit) {
    throw new ApiError(
      "webhook_limit_reached",
      `Cannot create another endpoint: there ${count === 1 ? "is" : "are"} ${count} already` +
        (count > limit ? `, and the limit is ${limit}.` : "."),
      (count > limit ? `Delete ${count - limit + 1}` : "Delete one") +
        ", or subscribe one to more event types." +
        (scope.level === "tenant"
          ? " The operator can raise the tenant's policy.max_endpoints, or PM_ENDPOINTS_PER_TENANT for tenants without it."
          : ""),
      { limit },
    );
  }
}

/** Counts a new endpoint in its commit. @throws as `requireRoom` */
export async function takeRoom(row: EndpointRow, { d, scope, checks, writes }: Commit): Promise<EndpointRow> {
  const key = endpointKeys.endpointCount(scope), { value, versionstamp } = await d.kv.get(key);
  await requireRoom(d, scope, value ?? 0);
  checks.push({ key, versionstamp });
  writes.push(setRow(key, (value ?? 0) + 1));
  return row;
}

/** How many endpoints the scope has, and how many it may have. */
export async function endpointUsage(
  d: EndpointLimitDeps,
  scope: Scope,
): Promise<{ used: number; limit: number }> {
  const [limit, { value }] = await Promise.all([
    endpointLimitOf(d, scope),
    d.kv.get(endpointKeys.endpointCount(scope)),
  ]);
  return { used: value ?? 0, limit };
}
