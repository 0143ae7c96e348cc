/** Resolves the tenants that events name: by our id or the application's own, within the principal's scope (S1). */
import { mapInBatches } from "../../lib/batches.ts";
import { ApiError, invalidRequest, notFound } from "../../lib/errors.ts";
import { parseId, type TenantId } from "../../lib/ids.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { TenantRow } from "../../lib/store/rows/tenants.ts";
import { refuseLookalike } from "../../lib/json/lookalike_ids.ts";
import { readDeletion } from "../accounts/deletion/delete_tenant.ts";
import type { Principal } from "../accounts/model/principal.ts";
import type { TenantNames } from "../accounts/tenants/tenant_names.ts";
import { tenantOf } from "../accounts/tenants/tenancy.ts";
import type { Owners } from "../outbox/owner.ts";
import type { Admission } from "./admission.ts";
import { refusal } from "./append_events.ts";

export interface TenantDeps {
  kv: Kv;
  owners: Pick<Owners, "tenantOf">;
  tenantNames: TenantNames;
  /** Fills the caches that a tenant's event needs, in the round trip that reads the tenant. */
  prefetchTenant?(tenant: TenantId): void;
}

/** A tenant as an event names it. Undefined: the principal's own. */
type TenantName = TenantId | undefined;

/** By name. A tenant that is missing or out of reach is a refusal. Null: it has yet to be created. */
export type Tenants = Map<TenantName, TenantRow | ApiError | null>;

/** Concurrent look-ups of one request. Other requests wait behind these reads (F1). */
const LOOKED_UP_AT_ONCE = 10;

/** Looks up each tenant that the events name, once. An `ApiError` from `find` becomes that tenant's refusal. */
export async function resolveTenants(
  events: Iterable<{ tenant?: TenantName }>,
  find: (name: TenantName) => Promise<TenantRow | null>,
): Promise<Tenants> {
  const found: Tenants = new Map(), names: TenantName[] = [];
  for (const { tenant } of events) {
    if (!found.has(tenant)) names.push(tenant);
    found.set(tenant, null);
  }
  if (names.length === 1) return found.set(names[0], await find(names[0]).catch(refusal));
  const lookUp = async (name: TenantName) => void found.set(name, await find(name).catch(refusal));
  await mapInBatches(names, LOOKED_UP_AT_ONCE, lookUp);
  return found;
}

/**
 * @returns null when there is no such tenant yet and the principal may create it
 * @throws ApiError 404, the same for a tenant that is missing and for one that is out of reach; 400 for an
 * unknown id with invisible characters
 */
export async function findTenant(
  d: TenantDeps,
  principal: Principal,
  name: TenantName,
): Promise<TenantRow | null> {
  const { scope } = principal, own = scope.level === "tenant" ? scope.tenant : null;
  // A partner may name a tenant that is out of its reach, and nothing more is read of such a tenant.
  const known = scope.level === "partner" ? null : d.tenantNames.knownIdOf(principal, name ?? null);
  if (known !== null) d.prefetchTenant?.(known);
  const id = name === undefined ? own : await d.tenantNames.cachedIdOf(principal, name);
  if (id === null) {
    throw invalidRequest([{ path: "tenant", message: "is required: the key reaches several tenants" }]);
  }
  if (parseId("tenant", id) === null) {
    refuseLookalike(id, "tenant");
    if (principal.mayCreateTenants) return null;
  } else if (id !== known && id !== name) d.prefetchTenant?.(id);
  try {
    if (scope.level === "platform" || id === own) return await d.owners.tenantOf(id);
    // Not from the cache: the response time must not reveal whether a tenant out of reach exists.
    const tenant = await tenantOf(d.kv, id);
    if (scope.level === "partner" && tenant?.partner_id === scope.partner) return tenant;
    throw notFound("tenant");
  } catch (error) {
    if (refusal(error).code !== "tenant_not_found" || name === undefined || own !== null) throw error;
    if (name !== id && await d.tenantNames.idOf(principal, name) !== id) {
      return await findTenant(d, principal, name);
    }
    throw await readDeletion(d.kv, id, scope) === null ? error : tenantDeleted();
  }
}

/** A relay drops an event with this refusal: nobody can correct it. */
const tenantDeleted = (): ApiError =>
  new ApiError(
    "tenant_not_found",
    "Cannot find this tenant: it was deleted.",
    "Drop the event, or send it to another tenant.",
    { deleted: true },
  );

/** Whether a refusal may come from a cached tenant that another instance has deleted. A 429 must stay cheap. */
export const mayBeOfDeletedTenant = (error: unknown): boolean =>
  error instanceof ApiError && error.status < 500 && error.code !== "rate_limited";

/** Those of the names whose tenant, as it was found, has been deleted since. */
export async function outdatedNames(
  d: TenantDeps,
  principal: Principal,
  found: Tenants,
  events: Iterable<{ tenant?: TenantName }>,
): Promise<Set<TenantName>> {
  const outdated = new Set<TenantName>();
  await resolveTenants(events, async (name) => {
    const used = found.get(name);
    if (name === undefined || !used || used instanceof ApiError || used.id === name) return null;
    if (await d.tenantNames.idOf(principal, name) !== used.id) outdated.add(name);
    return null;
  });
  return outdated;
}

/** Creates a tenant on first use. For a partner that counts as a request against its rate limit. */
export async function createNamedTenant(
  d: TenantDeps,
  admission: Admission,
  name: TenantId,
): Promise<TenantRow> {
  const { principal } = admission;
  if (principal.scope.level === "partner") admission.createsTenant();
  const create = async (): Promise<TenantRow> =>
    await d.owners.tenantOf(await d.tenantNames.idOrMade(principal, name));
  // A failover may lose the new tenant before it is read. A 404 would make the sender drop a valid event (V1).
  return await create().catch((error) =>
    refusal(error).code === "tenant_not_found" ? create() : Promise.reject(error)
  );
}
