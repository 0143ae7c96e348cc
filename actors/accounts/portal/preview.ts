/** The session behind the console's preview of a portal. It is derived from the operator's, and never stored. */
import { type Id, type PartnerId, PREFIX, type TenantId } from "../../../lib/ids.ts";
import type { Prefix } from "../../../lib/store/key.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { SessionRow } from "../../../lib/store/rows/console.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { notFound } from "../../../lib/errors.ts";
import { tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { tenantInReach } from "../tenants/in_reach.ts";
import { readTenants } from "../tenants/lists.ts";
import { holds } from "../model/reach.ts";
import { grantedBy } from "./portal.ts";

/** What a link to manage would open. @throws ApiError 404 unless the operator could create that link */
export async function previewSession(
  kv: Kv,
  { key, session }: { key: KeyRow; session: SessionRow },
  tenant: TenantId,
): Promise<SessionRow> {
  if (session.portal || key.level === "identity" || !holds(key, "webhooks:operate")) throw notFound("route");
  await tenantInReach(kv, tenant, key);
  const link = key.id.replace(/^[a-z]+/, PREFIX.portalLink) as Id<"portalLink">;
  const permissions = grantedBy(key, "manage");
  return { ...session, portal: { link, tenant_id: tenant, permissions } };
}

/** The oldest tenant of the partner, or of the platform itself. Only the first few are read. */
export async function previewTenant(kv: Kv, partner: PartnerId | null): Promise<TenantRow | null> {
  const prefix: Prefix<unknown> = partner === null
    ? tenantKeys.tenants()
    : tenantKeys.tenantsOfPartner(partner);
  const ids = await Array.fromAsync(kv.list({ prefix }, { limit: 10 }), ({ key }) => key.at(-1) as TenantId);
  const tenants = await readTenants(kv, ids);
  return tenants.find((tenant) => tenant?.partner_id === partner) ?? tenants[0] ?? null;
}
