/**
 * Who there is: the names of all tenants and endpoints, newest first, for pages that search and list them. One pass reads
 * the rows, and whoever asks shares it.
 */
import { maskedUrl } from "../../lib/destinations/chat/masking.ts";
import type { EndpointId, PartnerId, TenantId } from "../../lib/ids.ts";
import { sharedPass, type SharedPassDeps } from "../../lib/runtime/shared_pass.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { endpointKeys } from "../../lib/store/rows/endpoints.ts";
import { tenantKeys } from "../../lib/store/rows/tenants.ts";
import { fitted, type MemoryDeps } from "../../lib/memory.ts";

export interface Roster {
  tenants: readonly ListedTenant[];
  /** Without those that are deleted. */
  endpoints: readonly ListedEndpoint[];
  deleted?: readonly Pick<ListedEndpoint, "id" | "partner">[];
  /** False: there are more, and the oldest are left out. */
  complete: boolean;
}

export interface ListedTenant {
  id: TenantId;
  partner: PartnerId | null;
  name: string;
  slug: string;
  /** What the application calls it. */
  external: string | null;
  svix_id?: string | undefined;
}

export interface ListedEndpoint {
  id: EndpointId;
  tenant: TenantId | null;
  /** Its own, or its tenant's. */
  partner: PartnerId | null;
  /** A chat's is masked. */
  url: string;
  description: string | null;
  external_id?: string | undefined;
  svix_id?: string | undefined;
}

/** So many tenants and so many endpoints are read at the most. */
const MAX_LISTED = 20_000;
const PAGE = 500;

export const makeRoster = (d: SharedPassDeps & MemoryDeps & { kv: Kv }): { read(): Promise<Roster> } =>
  sharedPass(
    () => readRoster(d.kv, fitted(MAX_LISTED, d)),
    d,
    ({ tenants, endpoints }) => tenants.length + endpoints.length,
  );

async function readRoster(kv: Kv, limit: number): Promise<Roster> {
  const newest = { reverse: true, limit, batchSize: PAGE };
  const partners = new Map<TenantId, PartnerId | null>();
  const tenants: ListedTenant[] = [], endpoints: ListedEndpoint[] = [];
  for await (const { value } of kv.list({ prefix: tenantKeys.tenants() }, newest)) {
    const { id, partner_id: partner, name, slug, external_id: external = null, svix_id } = value;
    partners.set(id, partner);
    tenants.push({ id, partner, name, slug, external, ...svix_id && { svix_id } });
  }
  const deleted: Pick<ListedEndpoint, "id" | "partner">[] = [];
  let read = 0;
  for await (const { value } of kv.list({ prefix: endpointKeys.endpoints() }, newest)) {
    read++;
    const { id, tenant_id: tenant, partner_id, description, external_id, svix_id } = value;
    if (tenant !== null && !partners.has(tenant) && tenants.length < limit) continue; // being deleted
    const partner = partner_id ?? (tenant === null ? null : partners.get(tenant) ?? null);
    if (value.deleted_at !== null) {
      deleted.push({ id, partner });
      continue;
    }
    endpoints.push({
      id,
      tenant,
      partner,
      url: maskedUrl(value),
      description,
      ...external_id && { external_id },
      ...svix_id && { svix_id },
    });
  }
  return { tenants, endpoints, deleted, complete: tenants.length < limit && read < limit };
}
