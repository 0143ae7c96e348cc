/** The list of applications: the tenants that a key reaches. */
import { namespaceOf } from "../../../actors/accounts/tenants/imports/environments.ts";
import { importViewOf } from "../../../actors/accounts/tenants/imports/import_view.ts";
import { liveEndpointsOf } from "../../../actors/accounts/tenants/lists.ts";
import { principalOf } from "../../../actors/accounts/model/principal.ts";
import { scopeOf } from "../../../actors/accounts/model/reach.ts";
import { scanTenants } from "../../../actors/accounts/tenants/scan.ts";
import { parseId, type TenantId } from "../../../lib/ids.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { svixIdOf, ulidOfSvixId } from "../../../lib/svix/ids.ts";
import { type Page, pageOf, type PageQuery, unknownIterator } from "../dialect/pages.ts";
import { scopeOfApp } from "../endpoints/find.ts";
import type { Caller } from "./create.ts";

export interface ApplicationQuery extends PageQuery {
  exclude_apps_with_no_endpoints: boolean;
  exclude_apps_with_disabled_endpoints: boolean;
  exclude_apps_with_svix_play_endpoints: boolean;
}

/** Svix Play is Svix's receiver for trials. */
const isSvixPlay = ({ url }: EndpointRow): boolean =>
  /(^|\.)play\.svix\.com$/.test(URL.parse(url)?.hostname ?? "");

/** An iterator is the tenant's own id, also for an imported one, so it still works when that one is deleted. */
export function listApplications(caller: Caller, query: ApplicationQuery): Promise<Page<TenantRow>> {
  const { kv } = caller.services;
  const {
    exclude_apps_with_no_endpoints: needsAny,
    exclude_apps_with_disabled_endpoints: needsEnabled,
    exclude_apps_with_svix_play_endpoints: needsReal,
  } = query;
  return pageOf<TenantRow>(query, {
    defaultOrder: "ascending",
    idOf: ({ id }) => svixIdOf("app", id),
    async *scan(after, order) {
      const position = after === null ? null : await positionOf(caller, after);
      yield* scanTenants(kv, scopeOf(caller.key), position, order === "descending");
    },
    async matches(tenant) {
      if (importViewOf(caller.key)?.foreign.has(namespaceOf(tenant))) return false;
      if (!needsAny && !needsEnabled && !needsReal) return true;
      const endpoints = await liveEndpointsOf(caller.services, scopeOfApp(tenant));
      if (endpoints.length === 0) return !needsAny;
      if (needsReal && endpoints.every(isSvixPlay)) return false;
      return !needsEnabled || endpoints.some(({ enabled }) => enabled);
    },
  });
}

/** A loop that deletes what it lists sends the id of a deleted application. */
async function positionOf({ key, services }: Caller, iterator: string): Promise<TenantId> {
  const named = await services.tenantNames.idOf(principalOf(key), iterator);
  const position = parseId("tenant", named) ?? parseId("tenant", `ten_${ulidOfSvixId("app", iterator)}`);
  if (position === null) throw unknownIterator();
  return position;
}
