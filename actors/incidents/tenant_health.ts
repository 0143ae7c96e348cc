/** The health of tenants: the worst status among each one's troubled endpoints. It shares the reads of the incidents. */
import type { TenantId } from "../../lib/ids.ts";
import type { Scope } from "../../lib/store/rows/tenants.ts";
import type { IncidentDeps } from "./deps.ts";
import { nowOf } from "./incidents.ts";
import { type CauseStatus, statusOfTrouble, WORST_FIRST } from "./statuses.ts";
import { eventsOf, isIncident } from "./trouble.ts";
import { positionAt } from "./index/listing.ts";
import type { Listed } from "../../lib/store/listing.ts";

export interface TenantHealth {
  status: CauseStatus;
  /** At its troubled endpoints. */
  undelivered: number;
}

export interface TenantsHealth {
  /** Those that are not healthy, the newest incident first. */
  troubled: Listed<TenantId>[];
  of(tenant: TenantId): TenantHealth;
}

export async function healthOfTenants(d: IncidentDeps, scope: Scope): Promise<TenantsHealth> {
  const { found } = await nowOf(d, { scope });
  const health = new Map<TenantId, TenantHealth>(), troubled: Listed<TenantId>[] = [];
  for (const [tenant, troubles] of Map.groupBy(found, ({ row }) => row.tenant_id)) {
    if (tenant === null) continue;
    const incidents = troubles.filter(isIncident);
    if (incidents.length > 0) troubled.push({ id: positionAt(incidents[0]!.since, tenant), value: tenant });
    const statuses = new Set(incidents.map(statusOfTrouble));
    health.set(tenant, {
      status: WORST_FIRST.find((status) => statuses.has(status)) ?? "healthy",
      undelivered: troubles.reduce((sum, trouble) => sum + eventsOf(trouble), 0),
    });
  }
  return {
    troubled: troubled.sort((a, b) => a.id < b.id ? 1 : -1),
    of: (tenant) => health.get(tenant) ?? { status: "healthy", undelivered: 0 },
  };
}
