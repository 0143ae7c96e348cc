/** The lists of partners, tenants, API keys and endpoints, newest first. Null stands for an entry whose row is gone. */
import type { EndpointId, PartnerId, TenantId } from "../../../lib/ids.ts";
import { getValues, type Kv } from "../../../lib/store/kv.ts";
import { type Listed, type Listing, listRows, resolved } from "../../../lib/store/listing.ts";
import { controlKeys, type KeyRow } from "../../../lib/store/rows/control.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import {
  type PartnerRow,
  type Scope,
  scopeName,
  tenantKeys,
  type TenantRow,
} from "../../../lib/store/rows/tenants.ts";
import { endpointsWithFailures } from "../../delivery/history/failures/failed_attempts.ts";
import { type TenancyDeps, tenantOf } from "./tenancy.ts";

type ListDeps = Pick<TenancyDeps, "kv">;

export const listPartners = ({ kv }: ListDeps): Listing<PartnerRow> => listRows(kv, tenantKeys.partners());

export const readTenants = (kv: Kv, ids: readonly TenantId[]): Promise<(TenantRow | null)[]> =>
  getValues(kv, ids.map(tenantKeys.tenant));

/** The tenants of these endpoints, without deleted tenants. */
export async function readTenantsOf(
  kv: Kv,
  rows: readonly EndpointRow[],
): Promise<Map<TenantId | null, TenantRow>> {
  const tenants = await readTenants(kv, [...new Set(rows.flatMap((row) => row.tenant_id ?? []))]);
  return new Map(tenants.flatMap((tenant) => tenant === null ? [] : [[tenant.id, tenant]]));
}

/** Each of the named partners once. */
export async function readPartners(kv: Kv, ids: readonly (PartnerId | null)[]): Promise<PartnerRow[]> {
  const keys = [...new Set(ids)].filter((id) => id !== null).map(tenantKeys.partner);
  return (await getValues(kv, keys)).filter((row) => row !== null);
}

/** @param partner null: all tenants */
export function listTenants({ kv }: ListDeps, partner: PartnerId | null): Listing<TenantRow | null> {
  if (partner === null) return listRows(kv, tenantKeys.tenants());
  const index = listRows(kv, tenantKeys.tenantsOfPartner(partner));
  return resolved(index, (entries) => readTenants(kv, entries.map(({ id }) => id as TenantId)));
}

const keyRowsOf = (kv: Kv, entries: Listed<string>[]): Promise<(KeyRow | null)[]> =>
  getValues(kv, entries.map(({ value }) => controlKeys.apiKey(value)));

export const listKeys = ({ kv }: ListDeps, scope: Scope): Listing<KeyRow | null> =>
  resolved(listRows(kv, controlKeys.apiKeysOfScope(scopeName(scope))), (entries) => keyRowsOf(kv, entries));

/** The keys of all scopes, without those of deleted tenants, whose rows are removed later. */
export const listAllKeys = ({ kv }: ListDeps): Listing<KeyRow | null> =>
  resolved(listRows(kv, controlKeys.apiKeysById()), async (entries) => {
    const keys = await keyRowsOf(kv, entries), ids = new Set(keys.flatMap((row) => row?.tenant_id ?? []));
    const tenants = new Set((await getValues(kv, Array.from(ids, tenantKeys.tenant))).map((row) => row?.id));
    return keys.map((row) => row?.tenant_id && !tenants.has(row.tenant_id) ? null : row);
  });

/** The positions are the ids of the scope's own endpoints. */
export const listEndpointIds = ({ kv }: ListDeps, scope: Scope): Listing<true> =>
  listRows(kv, endpointKeys.endpointsOfScope(scope));

/** All live endpoints of the scope itself, oldest first. The limit on their number keeps this small. */
export async function liveEndpointsOf({ kv }: Pick<ListDeps, "kv">, scope: Scope): Promise<EndpointRow[]> {
  const index = kv.list({ prefix: endpointKeys.endpointsOfScope(scope) });
  const keys = await Array.fromAsync(index, ({ key }) => endpointKeys.endpoint(key.at(-1) as EndpointId));
  return (await getValues(kv, keys)).flatMap((row) => row?.deleted_at === null ? [row] : []);
}

/** The live endpoints in or below the scope that may have failed attempts. Each other one that is read yields null. */
export async function* scanEndpointsWithFailures(
  d: ListDeps,
  scope: Scope,
): AsyncGenerator<EndpointRow | null> {
  for await (const id of candidateIds(d, scope)) {
    const { value: endpoint } = await d.kv.get(endpointKeys.endpoint(id));
    const tenant = await tenantOf(d.kv, endpoint?.tenant_id);
    const isLive = endpoint?.deleted_at === null && (endpoint.tenant_id === null || tenant !== null);
    const isInScope = scope.level !== "partner" || (tenant ?? endpoint)?.partner_id === scope.partner;
    yield isLive && isInScope ? endpoint : null;
  }
}

/** For a partner these include endpoints outside its scope. */
async function* candidateIds(d: ListDeps, scope: Scope): AsyncGenerator<EndpointId> {
  if (scope.level !== "tenant") return yield* endpointsWithFailures(d.kv);
  const prefix = endpointKeys.endpointsOfScope(scope);
  for await (const { key } of d.kv.list({ prefix }, { reverse: true })) {
    yield key.at(-1) as EndpointId;
  }
}

/** The ids of all endpoints, ascending, deleted ones included. With a `partner`, only its own and those of `tenants`. */
export async function scanEndpointIds(
  kv: Kv,
  partner: PartnerId | null,
  tenants: ReadonlySet<TenantId | null>,
): Promise<EndpointId[]> {
  const ids: EndpointId[] = [];
  for await (const { value } of kv.list({ prefix: endpointKeys.endpoints() }, { batchSize: 100 })) {
    if (partner === null || value.partner_id === partner || tenants.has(value.tenant_id)) ids.push(value.id);
  }
  return ids;
}
