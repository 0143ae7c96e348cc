/**
 * Tenants by what an application calls its customers: `customer_42` beside `ten_01K6…`.
 *
 * Such a name is unique among the tenants of a partner, or among those of no partner, and nobody else can ask for
 * it. So a platform key names its own customers by it, and those of its partners by `ten_…`. On `/api/v1`
 * it may also have a view of the partners' imports (`imports/import_view.ts`). Requests that bring events use what was
 * found before, as long as the cached row of that tenant has the name.
 */
import { ApiError, notFound } from "../../../lib/errors.ts";
import { parseExternalId, parseId, type TenantId } from "../../../lib/ids.ts";
import { makeLru } from "../../../lib/lru.ts";
import { type Scope, tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { ulidOfSvixId } from "../../../lib/svix/ids.ts";
import { fitted, type MemoryDeps } from "../../../lib/memory.ts";
import type { Owners } from "../../outbox/owner.ts";
import { type FirstUseDeps, firstUseRefusal } from "./first_use.ts";
import { importViewOf } from "./imports/import_view.ts";
import { partnerOf, type Principal } from "../model/principal.ts";
import { createTenant, type NewTenant, type TenancyDeps } from "./tenancy.ts";

type TenantSettings = Pick<
  NewTenant,
  "name" | "policy" | "svix_id" | "svix_token_digest" | "separate" | "metadata"
>;

const MAX_KEPT = 50_000;

export interface TenantNames {
  /** For a log line, which may not hold the application's id (P1): ours, if it is known without a read. */
  knownIdOf(by: Principal, named: string | null): TenantId | null;
  /**
   * The id of the tenant that a caller names by either of its ids. A text that names none is returned as it is: no
   * tenant will be found under it.
   */
  idOf(by: Principal, named: string): Promise<TenantId>;
  /**
   * The same without a read, so it may be a deleted tenant's id. Only for events: their commit checks the tenant, and
   * after a refusal the caller asks `idOf`.
   */
  cachedIdOf(by: Principal, named: string): Promise<TenantId>;
  /**
   * The same for a name that nobody had a moment ago: the tenant is made. @throws ApiError 404 when the caller may make
   * none, and what `firstUseRefusal` returns
   */
  idOrMade(by: Principal, named: string): Promise<TenantId>;
  /** Makes the tenant. Null: it is there already. @throws ApiError 404 when the caller may make none */
  make(by: Principal, named: string, like?: TenantSettings): Promise<TenantRow | null>;
}

export function makeTenantNames(
  d: TenancyDeps & FirstUseDeps & MemoryDeps & { owners: Pick<Owners, "tenantOf"> },
): TenantNames {
  const kept = makeLru<string, TenantId>(fitted(MAX_KEPT, d));

  const cachedTenant = (id: TenantId): Promise<TenantRow | null> =>
    d.owners.tenantOf(id).catch((error) => {
      if (error instanceof ApiError && error.status === 404) return null;
      throw error;
    });

  async function idOf(by: Principal, named: string, mayBeCached = false): Promise<TenantId> {
    const { scope } = by, external = parseExternalId(named);
    if (external === null) return named as TenantId;
    const ulid = ulidOfSvixId("app", named), aliased = ulid === null ? null : await reached(scope, ulid);
    if (aliased !== null) return aliased;
    if (scope.level === "tenant") {
      const own = await d.owners.tenantOf(scope.tenant);
      return own.external_id === external || own.svix_id === external ? own.id : named as TenantId;
    }
    const row = tenantKeys.tenantExternal(scope, external), view = importViewOf(by.key);
    const name = view === undefined ? row.join(" ") : `${view.serial} ${external}`;
    const known = mayBeCached ? kept.get(name) : undefined;
    if (known !== undefined) {
      const tenant = await cachedTenant(known);
      if (tenant?.external_id === external || tenant?.svix_id === external) return known;
    }
    const value = view === undefined ? (await d.kv.get(row)).value : await view.find(d.kv, external);
    if (value === null) kept.delete(name);
    else kept.set(name, value);
    return value ?? named as TenantId;
  }

  /** `/api/v1` shows `ten_01K6…` as `app_001K6…`. A tenant imported from another instance has such a `svix_id`. */
  async function reached(scope: Scope, ulid: string): Promise<TenantId | null> {
    const id = `ten_${ulid}` as TenantId;
    if (scope.level === "tenant") return scope.tenant === id ? id : null;
    const tenant = await cachedTenant(id);
    return tenant !== null && (scope.level === "platform" || tenant.partner_id === scope.partner) ? id : null;
  }

  async function make(by: Principal, named: string, like: TenantSettings = {}) {
    const external = parseExternalId(named);
    if (external === null) return null; // it is ours
    if (ulidOfSvixId("app", named) !== null && await idOf(by, named) !== named) return null;
    if (!by.mayCreateTenants) throw notFound("tenant");
    try {
      const tenant = { ...like, external_id: external, idPath: "tenant_id", partner: partnerOf(by) };
      return await createTenant(d, tenant, by);
    } catch (error) {
      if (error instanceof ApiError && error.details?.field === "external_id") return null; // another was faster
      throw error;
    }
  }

  async function checkFirstUse(by: Principal, named: string): Promise<void> {
    const external = parseExternalId(named);
    if (!by.mayCreateTenants || external === null) return;
    const refusal = await firstUseRefusal(d, by.scope, external);
    // Another request may have created the tenant meanwhile.
    if (refusal !== null && await idOf(by, named) === named) throw refusal;
  }

  return {
    knownIdOf({ scope }, named) {
      if (scope.level === "tenant") return scope.tenant;
      const external = named === null ? null : parseExternalId(named);
      if (external === null) return parseId("tenant", named);
      return kept.get(tenantKeys.tenantExternal(scope, external).join(" ")) ?? null;
    },
    idOf: (by, named) => idOf(by, named),
    cachedIdOf: (by, named) => idOf(by, named, true),
    make,
    async idOrMade(by, named) {
      await checkFirstUse(by, named);
      return (await make(by, named))?.id ?? await idOf(by, named);
    },
  };
}
