/**
 * How many endpoints a scope may have. Only adding one asks, so a lower limit leaves the existing ones alone.
 *
 * An endpoint whose receiver responded with 410 does not count, because that is how REST hooks unsubscribe. The scope
 * keeps as many of those as its limit, and `createEndpoint` deletes the oldest beyond that.
 */
import { ApiError } from "../../../lib/errors.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import { MAX_ENDPOINTS_PER_SCOPE_OWNER } from "../../../lib/limits.ts";
import { type Kv, setRow } from "../../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { liveEndpointsOf } from "../tenants/lists.ts";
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

export const isGone = (row: EndpointRow): boolean => row.disabled_reason === "gone";

/**
 * Those of the scope's `all` endpoints that are gone, the one that has been gone for longest first. Below the limit they
 * do not matter, and the rows are not read.
 */
const uncounted = async (
  d: EndpointLimitDeps,
  scope: Scope,
  all: number,
  limit: number,
): Promise<EndpointRow[]> =>
  all < limit
    ? []
    : (await liveEndpointsOf(d, scope)).filter(isGone).sort((a, b) => a.updated_at - b.updated_at);

/**
 * @param all how many the scope has
 * @returns the endpoint that has been gone for longest, if the scope has more of those than it keeps
 * @throws ApiError 422 `webhook_limit_reached`
 */
async function requireRoom(
  d: EndpointLimitDeps,
  scope: Scope,
  all: number,
  action: string,
): Promise<EndpointId | null> {
  const limit = await endpointLimitOf(d, scope), gone = await uncounted(d, scope, all, limit);
  const count = all - gone.length;
  if (count >= limit) {
    throw new ApiError(
      "webhook_limit_reached",
      `Cannot ${action} another endpoint: there ${count === 1 ? "is" : "are"} ${count} already` +
        (count > limit ? `, and the limit is ${limit}.` : "."),
      (count > limit ? `Delete ${count - limit + 1}` : "Delete one") +
        ", or subscribe one to more event types." +
        (scope.level === "tenant"
          ? " The operator can raise the tenant's policy.max_endpoints, or PM_ENDPOINTS_PER_TENANT for tenants without it."
          : ""),
      { limit },
    );
  }
  return gone.length > limit ? gone[0]!.id : null;
}

/** Counts a new endpoint in its commit, and one that was gone and is not any more. @throws as `requireRoom` */
export async function takeRoom(
  row: EndpointRow,
  { d, scope, old, checks, writes, surplus }: Commit,
): Promise<EndpointRow> {
  if (old !== undefined && (!isGone(old) || isGone(row))) return row;
  const key = endpointKeys.endpointCount(scope), { value, versionstamp } = await d.kv.get(key);
  const oldest = await requireRoom(d, scope, value ?? 0, old === undefined ? "create" : "enable");
  if (oldest !== null) surplus?.add(oldest);
  checks.push({ key, versionstamp });
  writes.push(setRow(key, (value ?? 0) + (old === undefined ? 1 : 0)));
  return row;
}

/** How many endpoints of the scope count, and how many may. */
export async function endpointUsage(
  d: EndpointLimitDeps,
  scope: Scope,
): Promise<{ used: number; limit: number }> {
  const [limit, { value }] = await Promise.all([
    endpointLimitOf(d, scope),
    d.kv.get(endpointKeys.endpointCount(scope)),
  ]);
  const all = value ?? 0;
  return { used: all - (await uncounted(d, scope, all, limit)).length, limit };
}
