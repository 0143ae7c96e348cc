/** The health of tenants: the worst status among each one's troubled endpoints. It shares the reads of the incidents. */
import type { TenantId } from "../../lib/ids.ts";
import type { Scope } from "../../lib/store/rows/tenants.ts";
import type { IncidentDeps } from "./deps.ts";
import { nowOf } from "./incidents.ts";
import { type CauseStatus, STATUS_BY_CAUSE, WORST_FIRST } from "./statuses.ts";
import { eventsOf, isIncident } from "./trouble.ts";

export interface TenantHealth {
  status: CauseStatus;
  /** At its troubled endpoints. */
  undelivered: number;
}

export interface TenantsHealth {
  /** Those that are not healthy, worst first. */
  troubled: TenantId[];
  /** Null: too many endpoints are in trouble to tell. */
  of(tenant: TenantId): TenantHealth | null;
}

export async function healthOfTenants(d: IncidentDeps, scope: Scope): Promise<TenantsHealth> {
  const { found, complete } = await nowOf(d, { scope });
  const health = new Map<TenantId, TenantHealth>();
  for (const [tenant, troubles] of Map.groupBy(found, ({ row }) => row.tenant_id)) {
    if (tenant === null) continue;
    const statuses = new Set(troubles.filter(isIncident).map(({ cause }) => STATUS_BY_CAUSE[cause]));
    health.set(tenant, {
      status: WORST_FIRST.find((status) => statuses.has(status)) ?? "healthy",
      undelivered: troubles.reduce((sum, trouble) => sum + eventsOf(trouble), 0),
    });
  }
  return {
    troubled: WORST_FIRST.slice(0, -1).flatMap((status) =>
      [...health.keys()].filter((id) => health.get(id)!.status === status)
    ),
    of: (tenant) => health.get(tenant) ?? (complete ? { status: "healthy", undelivered: 0 } : null),
  };
}
