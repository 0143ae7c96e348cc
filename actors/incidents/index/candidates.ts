/** Finds the endpoints of a scope that may be in trouble, and reads their rows in bulk. */
import { mapInBatches } from "../../../lib/batches.ts";
import type { EndpointId, PartnerId } from "../../../lib/ids.ts";
import type { Key } from "../../../lib/store/key.ts";
import { BULK_READS, BULK_ROWS, getAll, type Kv, type KvEntry, setRow } from "../../../lib/store/kv.ts";
import { catchUpKeys, type CatchUpRow } from "../../../lib/store/rows/catch_up.ts";
import { endpointKeys, type EndpointRow, type HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { incidentKeys, type IncidentRow } from "../../../lib/store/rows/incidents.ts";
import { type Scope, tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { type TroubleEntry, troubleEntryOf, troubleKeys } from "../../../lib/store/rows/troubles.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";
import type { SelectedEndpoint } from "../../accounts/endpoints/status_facts.ts";
import { incidentOf } from "../../delivery/endpoints/alert_notices.ts";
import { throttledUntil } from "../../delivery/endpoints/throttle.ts";
import type { Scoped } from "../deps.ts";
import { lastFailure } from "../last_failure.ts";
import type { Unit } from "../../../lib/store/commit/committer.ts";

/** Null: the scope is not a tenant. */
export type TenantEndpoints = readonly EndpointId[] | null;

export async function tenantEndpoints(kv: Kv, { scope }: Scoped): Promise<TenantEndpoints> {
  if (scope.level !== "tenant") return null;
  const rows = kv.list({ prefix: endpointKeys.endpointsOfScope(scope) });
  return await Array.fromAsync(rows, ({ key }) => key.at(-1) as EndpointId);
}

/** The rows that exist, by their ids. */
export async function readById<Id, T>(
  kv: Kv,
  ids: readonly Id[],
  keyOf: (id: Id) => Key<T>,
): Promise<Map<Id, KvEntry<T>>> {
  const rows = await getAll(kv, ids.map(keyOf), BULK_READS);
  return new Map(rows.flatMap((row, i) => row.versionstamp === null ? [] : [[ids[i]!, row]]));
}

export async function readEntries(
  kv: Kv,
  own: TenantEndpoints,
): Promise<Map<EndpointId, KvEntry<TroubleEntry>>> {
  if (own !== null) return await readById(kv, own, troubleKeys.entry);
  const rows = kv.list({ prefix: troubleKeys.entries() }, { batchSize: BULK_ROWS });
  return new Map(await Array.fromAsync(rows, (row) => [row.key[1] as EndpointId, row] as const));
}

/** Whether these rows alone show a trouble. The index has every such endpoint. */
export const belongsInIndex = (row: EndpointRow, health: HealthRow | null, now: number): boolean =>
  row.deleted_at === null &&
  (Boolean(health?.consecutive_failures) || !row.enabled || row.degraded !== undefined ||
    Boolean(incidentOf(row)) || throttledUntil(row, now) !== null);

export interface Candidate extends SelectedEndpoint {
  suspended: boolean;
  catchUp: CatchUpRow | null;
  degraded: IncidentRow | null;
}

/** Those of `ids` that are live and in the scope. */
export async function readCandidates(kv: Kv, scope: Scope, ids: readonly EndpointId[]): Promise<Candidate[]> {
  const rows = Array.from((await readById(kv, ids, endpointKeys.endpoint)).values(), ({ value }) => value)
    .filter(({ deleted_at }) => deleted_at === null);
  const tenants = await readById(
    kv,
    [...new Set(rows.flatMap((row) => row.tenant_id ?? []))],
    tenantKeys.tenant,
  );
  const inScope = rows.flatMap((row) => {
    const tenant = row.tenant_id && tenants.get(row.tenant_id)?.value;
    if (tenant === undefined) return []; // The endpoints of a deleted tenant are removed later.
    const partner = (tenant ?? row).partner_id;
    return scope.level === "partner" && partner !== scope.partner ? [] : [{ row, tenant, partner }];
  });
  const found = inScope.map(({ row }) => row.id);
  const [healths, runs, incidents, suspended] = await Promise.all([
    readById(kv, found, endpointKeys.health),
    readById(kv, found, catchUpKeys.run),
    readById(kv, found.filter((_, i) => inScope[i]!.row.degraded), incidentKeys.incident),
    suspendedAmong(kv, new Set(inScope.flatMap(({ partner }) => partner ?? []))),
  ]);
  return inScope.map(({ row, tenant, partner }) => ({
    row,
    tenant,
    health: healths.get(row.id)?.value ?? null,
    suspended: partner !== null && suspended.has(partner),
    catchUp: runs.get(row.id)?.value ?? null,
    degraded: incidents.get(row.id)?.value ?? null,
  }));
}

/** Each partner is a read of its own, so that a damaged one harms no other (K3). */
async function suspendedAmong(kv: Kv, partners: ReadonlySet<PartnerId>): Promise<Set<PartnerId>> {
  const rows = await Promise.all(
    Array.from(partners, (id) => kv.get(tenantKeys.partner(id)).catch(skipDamaged)),
  );
  return new Set(rows.flatMap((row) => row?.value?.status === "suspended" ? [row.value.id] : []));
}

/** Builds a missing or outdated entry from the endpoint's attempts. The `repair` that stores it yields to a newer entry. */
export async function lookUpEntry(
  kv: Kv,
  id: EndpointId,
  health: HealthRow | null,
  stored: KvEntry<TroubleEntry> | undefined,
): Promise<{ entry: TroubleEntry; repair: Unit }> {
  const key = troubleKeys.entry(id),
    entry = troubleEntryOf(health, health?.last_failure_at ? await lastFailure(kv, id) : null);
  return {
    entry,
    repair: { checks: [{ key, versionstamp: stored?.versionstamp ?? null }], writes: [setRow(key, entry)] },
  };
}

const LOOKUPS_AT_ONCE = 10;

/** Runs work that costs reads for each endpoint, a few at a time. */
export async function lookUpEach<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  await mapInBatches(items, LOOKUPS_AT_ONCE, work);
}
