/** The health of tenants: the worst status among each one's troubled endpoints. It shares the reads of the incidents. */
import type { TenantId } from "../../lib/ids.ts";
import type { Scope } from "../../lib/store/rows/tenants.ts";
import { type EndpointStatus, endpointStatus } from "../accounts/endpoints/status.ts";
import type { IncidentDeps } from "./deps.ts";
import { nowOf } from "./incidents.ts";
import { eventsOf, type Trouble } from "./trouble.ts";

const WORST_FIRST = ["failing", "disabled", "degraded", "paused", "recovering", "healthy"] as const;

export interface TenantHealth {
  status: typeof WORST_FIRST[number];
  undelivered: number;
}

export interface TenantsHealth {
  /** Those that are not healthy. */
  troubled: TenantId[];
  /** Null: too many endpoints are in trouble to tell. */
  of(tenant: TenantId): TenantHealth | null;
}

export async function healthOfTenants(d: IncidentDeps, scope: Scope): Promise<TenantsHealth> {
  const { found, complete } = await nowOf(d, { scope });
  const health = new Map<TenantId, TenantHealth>();
  for (const [tenant, troubles] of Map.groupBy(found, ({ row }) => row.tenant_id)) {
    if (tenant === null) continue;
    const statuses = new Set(troubles.map(statusOf));
    health.set(tenant, {
      status: WORST_FIRST.find((status) => statuses.has(status)) ?? "healthy",
      undelivered: troubles.reduce((sum, trouble) => sum + eventsOf(trouble), 0),
    });
  }
  return {
    troubled: [...health].filter(([, { status }]) => status !== "healthy").map(([tenant]) => tenant),
    of: (tenant) => health.get(tenant) ?? (complete ? { status: "healthy", undelivered: 0 } : null),
  };
}

const statusOf = ({ row, health, cause, countedAt }: Trouble): EndpointStatus =>
  cause === "catching_up"
    ? "recovering"
    : endpointStatus({ row, health, codeFails: cause === "code", catchUp: null }, countedAt);
