/** Builds the accounts' part of the system. Their other commands are functions that take the system itself. */
import type { SourceId, TenantId } from "../../lib/ids.ts";
import { tenantKeys, type TenantRow } from "../../lib/store/rows/tenants.ts";
import type { By } from "../audit/actor.ts";
import type { Pipeline } from "../delivery/wire_pipeline.ts";
import type { Owners } from "../outbox/owner.ts";
import { deleteTenant } from "./deletion/delete_tenant.ts";
import { EnvironmentCache } from "./tenants/imports/environments.ts";
import { makeRoster } from "./roster.ts";
import { makeTenantNames } from "./tenants/tenant_names.ts";
import { sourceKeys } from "../../lib/store/rows/sources.ts";

export function wireAccounts(d: Pipeline, owners: Owners, flushRejections: () => Promise<void>) {
  const { kv, now, ids, memoryBytes, eventsDays, defaultPolicy } = d,
    tenancy = { kv, committer: d.watched, now, ids };
  const tenantCachesExpired = (): Promise<void> => d.heartbeat.tenantCachesExpired();
  const environments = new EnvironmentCache(d);
  d.watched.onWrite(tenantKeys.tenants(), (write) => {
    if (write.op !== "set" || (write.value as TenantRow).svix_id !== undefined) environments.forget();
  });
  d.watched.onWrite(sourceKeys.sources(), ({ key }) => d.sources.forget(key.at(-1) as SourceId));
  return {
    /** Sources with their secrets. */
    sources: d.sources,
    /** Where the imports from Svix are. */
    environments,
    /** Resolves when no other instance uses a tenant that it cached before now. */
    tenantCachesExpired,
    /** `PM_ENDPOINTS_PER_TENANT`. */
    endpointsPerTenant: d.endpointsPerTenant,
    /** `PM_RETENTION_DAYS`. */
    eventsDays,
    defaultPolicy,
    /** The names of all tenants and endpoints. */
    roster: makeRoster(d),
    /** Tenants by what the application calls them. */
    tenantNames: makeTenantNames({
      ...tenancy,
      hashKey: d.hashKey,
      owners,
      memoryBytes,
      eventsDays,
      defaultPolicy,
    }),
    /** Deletes a tenant, and begins to remove its rows. */
    async deleteTenant(tenant: TenantId, by: By) {
      const deletion = await deleteTenant(
        { ...tenancy, hashKey: d.hashKey, tenantCachesExpired, flushRejections },
        tenant,
        by,
      );
      d.background.request("tenant_deletions");
      return deletion;
    },
  };
}
