/** Tells an endpoint that serves many tenants what the application calls the tenant of an event. */
import { ApiError } from "../../../lib/errors.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import type { EventForEndpoint } from "./event_request.ts";

/** A chat reads no headers, and a queue's few attributes belong to the event. */
export const getsTenantHeader = (row: EndpointRow): boolean =>
  row.tenant_id === null && !row.integration && !row.destination;

/** @param tenantOf the cache that accepting the event has filled. It rejects with 404 for a deleted tenant. */
export async function withTenantHeader(
  event: EventForEndpoint,
  tenantOf: (tenant: TenantId) => Promise<TenantRow>,
): Promise<EventForEndpoint> {
  if (event.tenant === null) return event;
  const tenant = await tenantOf(event.tenant).catch((error) =>
    error instanceof ApiError && error.status === 404 ? undefined : skipDamaged(error)
  );
  return tenant?.external_id ? { ...event, tenantHeader: encodeURIComponent(tenant.external_id) } : event;
}
