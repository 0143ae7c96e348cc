/** How the portal looks to whoever came through one of its links: as the application says, and never like the operators' console. */
import { brandingOf } from "../../actors/accounts/portal/branding.ts";
import type { TenantId } from "../../lib/ids.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { Appearance, BrandingRow } from "../../lib/store/rows/console.ts";
import { tenantKeys } from "../../lib/store/rows/tenants.ts";

export type Look = Omit<BrandingRow, "updated_at"> & Pick<Appearance, "scheme">;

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

/** Whether the page goes into a frame. Browsers say so themselves. */
export const isInFrame = (request: Request): boolean => request.headers.get("sec-fetch-dest") === "iframe";

/** Whether the page goes into a frame, and the application allows frames. */
export const isFramed = (request: Request, { embed_origins }: Look): boolean =>
  embed_origins.length > 0 && isInFrame(request);
