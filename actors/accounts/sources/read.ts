/** Finds sources. Only platform keys manage them, so there is no reach to check. */
import { invalidRequest, notFound } from "../../../lib/errors.ts";
import { type EndpointId, parseId, type SourceId, type TenantId } from "../../../lib/ids.ts";
import { getValues, type Kv, type KvEntry } from "../../../lib/store/kv.ts";
import { type Listing, listRows, resolved } from "../../../lib/store/listing.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { sourceKeys, type SourceRow } from "../../../lib/store/rows/sources.ts";
import { tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { tenantOf } from "../tenants/tenancy.ts";

export type FoundSource = KvEntry<SourceRow> & { tenant: TenantRow };

/** A deleted tenant's sources are gone at once, although their rows go later. @throws ApiError 404 */
export async function readSource(kv: Kv, id: SourceId): Promise<FoundSource> {
  const entry = await kv.get(sourceKeys.source(id)), tenant = await tenantOf(kv, entry.value?.tenant_id);
  if (entry.value === null || tenant === null) throw notFound("source");
  return { ...entry, tenant };
}

/** The ids of a tenant's sources, by name. */
export const sourceNames = async (kv: Kv, tenant: TenantId): Promise<Map<string, SourceId>> =>
  new Map(
    await Array.fromAsync(
      kv.list({ prefix: sourceKeys.sourceNames(tenant) }),
      ({ key, value }) => [key.at(-1) as string, value] as const,
    ),
  );

/** @param name a source's name or id @throws ApiError 400 at `source` */
export async function sourceNamed(
  kv: Kv,
  tenant: TenantId | null,
  name: string,
): Promise<KvEntry<SourceRow>> {
  const id = parseId("source", name) ??
    (tenant && (await kv.get(sourceKeys.sourceNamed(tenant, name))).value);
  const entry = id && await kv.get(sourceKeys.source(id));
  if (entry?.value && entry.value.tenant_id === tenant) return entry;
  const known = tenant === null ? [] : [...(await sourceNames(kv, tenant)).keys()];
  const has = known.length > 0 ? `. It has: ${known.join(", ")}` : "";
  throw invalidRequest(
    [{ path: "source", message: `must name a source of the same tenant${has}` }],
    "Name the source's tenant, or create the source with POST /v1/tenants/{tenant_id}/sources.",
  );
}

/** Newest first. Null stands for the source of a deleted tenant. */
export const listSources = (kv: Kv): Listing<SourceRow | null> =>
  resolved(listRows(kv, sourceKeys.sources()), async (entries) => {
    const tenants = await getValues(kv, entries.map(({ value }) => tenantKeys.tenant(value.tenant_id)));
    return entries.map(({ value }, i) => tenants[i] ? value : null);
  });

/** Newest first. */
export async function sourcesOfTenant(kv: Kv, tenant: TenantId): Promise<SourceRow[]> {
  const ids = [...(await sourceNames(kv, tenant)).values()].sort().reverse();
  return (await getValues(kv, ids.map(sourceKeys.source))).filter((row) => row !== null);
}

export async function endpointsOfSource(
  kv: Kv,
  { id, tenant_id: tenant }: SourceRow,
): Promise<EndpointRow[]> {
  const keys = await Array.fromAsync(
    kv.list({ prefix: endpointKeys.endpointsOfScope({ level: "tenant", tenant }) }),
    ({ key }) => endpointKeys.endpoint(key.at(-1) as EndpointId),
  );
  return (await getValues(kv, keys)).flatMap((row) => row?.source?.id === id ? row : []);
}
