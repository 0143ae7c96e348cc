/** A page of tenants for a person to choose from: newest first, and optionally those that match a search. */
import { parseId, type TenantId } from "../../../lib/ids.ts";
import { fold } from "../../../lib/search/fold.ts";
import { getValues, type Kv } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { readTenants } from "./lists.ts";
import { principalOf } from "../model/principal.ts";
import { reachesTenant, scopeOf } from "../model/reach.ts";
import { scanTenants } from "./scan.ts";
import type { TenantNames } from "./tenant_names.ts";

export const TENANTS_PER_PAGE = 50;
/** A search that has read so many tenants returns what it has, and can be continued. */
const MAX_SCANNED = 5_000;
const MAX_LEADING = 10;

export interface TenantQuery {
  /** Words that must all occur in the name, the slug or the application's own id. Or our id. */
  search: string;
  /** The last tenant of the previous page. */
  after: TenantId | null;
  /** Only these, in this order. The key reaches them. */
  among?: readonly TenantId[] | undefined;
  /** Without a search, the first few of these lead the first page. */
  urgent?: readonly TenantId[] | undefined;
}

export async function browseTenants(
  { kv, tenantNames }: { kv: Kv; tenantNames: TenantNames },
  key: KeyRow,
  { search, after, among, urgent = [] }: TenantQuery,
): Promise<{ tenants: TenantRow[]; next: TenantId | null }> {
  const words = fold(search).split(/\s+/), tenants: TenantRow[] = [];
  // An exact id comes first, however old its tenant is.
  const id = search && !among ? parseId("tenant", await tenantNames.idOf(principalOf(key), search)) : null;
  const leading = id !== null ? [id] : search || among ? [] : urgent.slice(0, MAX_LEADING);
  for (const tenant of after === null ? await readTenants(kv, leading) : []) {
    if (tenant !== null && reachesTenant(key, tenant)) tenants.push(tenant);
  }
  const candidates = among ? readInPages(kv, among) : scanTenants(kv, scopeOf(key), after, true);
  let scanned = 0;
  for await (const tenant of candidates) {
    if (tenant === null || leading.includes(tenant.id)) continue;
    const text = fold([tenant.name, tenant.slug, tenant.external_id, tenant.svix_id].join(" "));
    if (tenant.id === search || words.every((word) => text.includes(word))) {
      if (tenants.length === TENANTS_PER_PAGE) return { tenants, next: tenants.at(-1)!.id };
      tenants.push(tenant);
    }
    if (++scanned === MAX_SCANNED) return { tenants, next: tenant.id };
  }
  return { tenants, next: null };
}

async function* readInPages(kv: Kv, ids: readonly TenantId[]): AsyncGenerator<TenantRow | null> {
  const size = TENANTS_PER_PAGE + 1;
  for (let i = 0; i < ids.length; i += size) yield* await readTenants(kv, ids.slice(i, i + size));
}

/** How many endpoints each tenant has. */
export async function countEndpoints(kv: Kv, tenants: readonly TenantRow[]): Promise<number[]> {
  const keys = tenants.map(({ id }) => endpointKeys.endpointCount({ level: "tenant", tenant: id }));
  return (await getValues(kv, keys)).map((count) => count ?? 0);
}
