/** How the portal looks to whoever came through one of its links: as the application says, and never like the operators' console. */
import { brandingOf } from "../../actors/accounts/branding.ts";
import type { TenantId } from "../../lib/ids.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { BrandingRow } from "../../lib/store/rows/console.ts";
import { tenantKeys } from "../../lib/store/rows/tenants.ts";

export type Look = Omit<BrandingRow, "updated_at">;

/** Where nobody has said anything. */
export const PLAIN: Look = {
  name: "Webhooks",
  logo: null,
  color: null,
  back_url: null,
  support: null,
  embed_origins: [],
};

export async function lookOf(kv: Kv, tenant: TenantId): Promise<Look> {
  const { value } = await kv.get(tenantKeys.tenant(tenant));
  return (await brandingOf(kv, value?.partner_id ?? null))?.row ?? PLAIN;
}

/** Whether the page goes into a frame that the application allows. Browsers say so themselves. */
export const isFramed = (request: Request, { embed_origins }: Look): boolean =>
  embed_origins.length > 0 && request.headers.get("sec-fetch-dest") === "iframe";
