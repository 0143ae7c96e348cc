/** Hides the events of deleted tenants, whose rows are removed in the background. */
import type { TenantId } from "../../ids.ts";
import { getAll, type Kv } from "../kv.ts";
import { deletionKeys } from "../rows/tenants.ts";

/** Removes them from the map, and returns it. */
export async function withoutDeletedTenants<K, E extends { tenant: TenantId | null }>(
  kv: Kv,
  events: Map<K, E>,
): Promise<Map<K, E>> {
  const tenants = new Set(events.values().flatMap(({ tenant }) => tenant === null ? [] : [tenant]));
  const found = await getAll(kv, Array.from(tenants, deletionKeys.deletion));
  const deleted = new Set<unknown>(found.flatMap(({ value }) => value?.tenant_id ?? []));
  for (const [key, { tenant }] of events) if (deleted.has(tenant)) events.delete(key);
  return events;
}
