/** Reads a thing for a key. A missing thing and one out of the key's reach throw the same 404. */
import { notFound } from "../../../lib/errors.ts";
import {
  type EndpointId,
  EVENT_SOURCES,
  type OwnedThing,
  type PartnerId,
  type TenantId,
} from "../../../lib/ids.ts";
import { tenantNotFound } from "../../../lib/json/lookalike_ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { ownerKeys, type OwnerRef } from "../../../lib/store/rows/owners.ts";
import { type PartnerRow, tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { reachesEndpoint, reachesTenant } from "../model/reach.ts";
import { tenantOf } from "./tenancy.ts";

export async function tenantInReach(kv: Kv, id: TenantId, key: KeyRow): Promise<TenantRow> {
  const { value } = await kv.get(tenantKeys.tenant(id));
  if (value === null || !reachesTenant(key, value)) throw tenantNotFound(id);
  return value;
}

export async function partnerInReach(kv: Kv, id: PartnerId, key: KeyRow): Promise<PartnerRow> {
  const { value } = await kv.get(tenantKeys.partner(id));
  const reached = key.level === "platform" || key.level === "partner" && key.partner_id === id;
  if (value === null || !reached) throw notFound("partner");
  return value;
}

export async function endpointInReach(kv: Kv, id: EndpointId, key: KeyRow): Promise<EndpointRow> {
  const { value } = await kv.get(endpointKeys.endpoint(id));
  const tenant = await tenantOf(kv, value?.tenant_id);
  if (value === null || value.tenant_id !== null && tenant === null) throw notFound("webhook");
  if (!reachesEndpoint(key, value, tenant)) throw notFound("webhook");
  return value;
}

export async function ownerInReach(
  kv: Kv,
  thing: OwnedThing,
  id: string,
  key: KeyRow,
): Promise<{ tenant: TenantRow; owner: OwnerRef }> {
  const { value: owner } = await kv.get(ownerKeys.ownerOf(id));
  const tenant = await tenantOf(kv, owner?.tenant);
  if (owner === null || EVENT_SOURCES[owner.kind] !== thing) throw notFound(thing);
  if (tenant === null || !reachesTenant(key, tenant)) throw notFound(thing);
  if (key.level === "identity" && key.identity_id !== owner.id) throw notFound(thing);
  return { tenant, owner };
}
