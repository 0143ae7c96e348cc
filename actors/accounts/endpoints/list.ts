/** Lists the live endpoints of a scope, or also those of the tenants and partners below it, newest first. */
import type { EndpointId } from "../../../lib/ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { type Listing, listRows, resolved } from "../../../lib/store/listing.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { listEndpointIds, readTenantsOf } from "../lists.ts";
import { readHealth } from "./endpoints.ts";
import type { SelectedEndpoint } from "./status_facts.ts";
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
  const live = batch.flatMap((row) => row?.deleted_at === null ? [row] : []),
    tenants = await readTenantsOf(kv, live);
  const inScope = live.filter((row) => {
    const owner = row.tenant_id === null ? row : tenants.get(row.tenant_id);
    return owner !== undefined && (scope.level !== "partner" || owner.partner_id === scope.partner);
  });
  const healths = await readHealth(kv, inScope.map(({ id }) => id));
  const selected = new Map<EndpointRow | null, SelectedEndpoint>();
  for (const [i, row] of inScope.entries()) {
    selected.set(row, { row, health: healths[i] ?? null, tenant: tenants.get(row.tenant_id) ?? null });
  }
  return batch.map((row) => selected.get(row) ?? null);
}
