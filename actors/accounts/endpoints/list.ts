/** Lists the live endpoints of a scope, or also those of the tenants and partners below it, newest first. */
import type { EndpointId } from "../../../lib/ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { type Listing, listRows, resolved } from "../../../lib/store/listing.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { listEndpointIds } from "../tenants/lists.ts";
import { type SelectedEndpoint, withTenantAndHealth } from "./status_facts.ts";
import { readEndpointRows } from "./summaries.ts";

export interface EndpointFilter {
  scope: Scope;
  includesTenants: boolean;
}

/** Null stands for an endpoint that the filter leaves out, so a page can bound how many rows it reads. */
export function listEndpoints(kv: Kv, filter: EndpointFilter): Listing<SelectedEndpoint | null> {
  const { scope, includesTenants } = filter;
  const rows: Listing<EndpointRow | null> = includesTenants && scope.level !== "tenant"
    ? listRows(kv, endpointKeys.endpoints())
    : resolved(
      listEndpointIds({ kv }, scope),
      (index) => readEndpointRows(kv, index.map(({ id }) => id as EndpointId)),
    );
  return resolved(rows, (batch) => select(kv, batch.map(({ value }) => value), filter));
}

async function select(
  kv: Kv,
  batch: readonly (EndpointRow | null)[],
  { scope }: EndpointFilter,
): Promise<(SelectedEndpoint | null)[]> {
  const live = await withTenantAndHealth(kv, batch.flatMap((row) => row?.deleted_at === null ? [row] : []));
  const inScope = live.filter(({ row, tenant }) => {
    const owner = row.tenant_id === null ? row : tenant;
    return owner !== null && (scope.level !== "partner" || owner.partner_id === scope.partner);
  });
  return batch.map((row) => inScope.find((one) => one.row === row) ?? null);
}
