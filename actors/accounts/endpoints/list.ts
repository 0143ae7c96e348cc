/** Lists the live endpoints of a scope, or also those of the tenants and partners below it, newest first. */
import type { EndpointId } from "../../../lib/ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { type Listing, listRows, resolved } from "../../../lib/store/listing.ts";
import { endpointKeys, type EndpointRow, type HealthRow } from "../../../lib/store/rows/endpoints.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { eventsWaiting } from "../../delivery/transform/waiting_for_code.ts";
import { listEndpointIds, readTenantsOf } from "../lists.ts";
import { readHealth } from "./endpoints.ts";
import type { SelectedEndpoint } from "./status_facts.ts";
import { readEndpointRows } from "./summaries.ts";

export interface EndpointFilter {
  scope: Scope;
  includesTenants: boolean;
  onlyFailing: boolean;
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
  { scope, onlyFailing }: EndpointFilter,
): Promise<(SelectedEndpoint | null)[]> {
  const live = batch.flatMap((row) => row?.deleted_at === null ? [row] : []),
    tenants = await readTenantsOf(kv, live);
  const inScope = live.filter((row) => {
    const owner = row.tenant_id === null ? row : tenants.get(row.tenant_id);
    return owner !== undefined && (scope.level !== "partner" || owner.partner_id === scope.partner);
  });
  const healths = await readHealth(kv, inScope.map(({ id }) => id));
  const selected = new Map<EndpointRow | null, SelectedEndpoint>();
  await Promise.all(inScope.map(async (row, i) => {
    const health = healths[i] ?? null;
    if (onlyFailing && !await isFailing(kv, row, health)) return;
    selected.set(row, { row, health, tenant: tenants.get(row.tenant_id) ?? null });
  }));
  return batch.map((row) => selected.get(row) ?? null);
}

async function isFailing(kv: Kv, row: EndpointRow, health: HealthRow | null): Promise<boolean> {
  if (!row.enabled) return (row.disabled_reason ?? "manual") !== "manual";
  if (row.degraded !== undefined || (health?.consecutive_failures ?? 0) > 0) return true;
  return (await eventsWaiting(kv, row)).length > 0;
}
