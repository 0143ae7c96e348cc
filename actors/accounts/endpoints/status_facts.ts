/** Reads what the statuses of some endpoints depend on, in one batch. */
import { getValues, type Kv } from "../../../lib/store/kv.ts";
import { catchUpKeys } from "../../../lib/store/rows/catch_up.ts";
import { endpointKeys, type EndpointRow, type HealthRow } from "../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { mayCatchUp, type StatusFacts } from "../../delivery/endpoints/status.ts";
import type { Backlog } from "../../delivery/stats/backlog.ts";
import { eventsWaiting } from "../../delivery/transform/waiting_for_code.ts";
import { readPartners, readTenantsOf } from "../tenants/lists.ts";

export interface SelectedEndpoint {
  row: EndpointRow;
  tenant: TenantRow | null;
  health: HealthRow | null;
}

export async function withTenantAndHealth(kv: Kv, rows: readonly EndpointRow[]): Promise<SelectedEndpoint[]> {
  const keys = rows.map(({ id }) => endpointKeys.health(id));
  const [tenants, healths] = await Promise.all([readTenantsOf(kv, rows), getValues(kv, keys)]);
  return rows.map((row, i) => ({ row, tenant: tenants.get(row.tenant_id) ?? null, health: healths[i]! }));
}

/** @param counted the endpoints' backlog. Without it, each endpoint with a transformation costs a read. */
export async function withStatusFacts(
  kv: Kv,
  endpoints: readonly SelectedEndpoint[],
  counted?: Pick<Backlog, "endpoints">,
): Promise<(SelectedEndpoint & StatusFacts)[]> {
  const partnerIds = endpoints.map(({ row, tenant }) => row.partner_id ?? tenant?.partner_id ?? null);
  const recovered = endpoints.filter(({ health }) => mayCatchUp(health));
  const [partners, runs] = await Promise.all([
    readPartners(kv, partnerIds),
    getValues(kv, recovered.map(({ row }) => catchUpKeys.run(row.id))),
  ]);
  return await Promise.all(endpoints.map(async (one, i) => ({
    ...one,
    suspended: partners.some(({ id, status }) => status === "suspended" && id === partnerIds[i]),
    catchUp: runs[recovered.indexOf(one)] ?? null,
    codeFails: counted
      ? counted.endpoints.get(one.row.id)?.for_code !== undefined
      : (await eventsWaiting(kv, one.row)).length > 0,
  })));
}
