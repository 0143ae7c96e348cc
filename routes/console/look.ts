/** How the portal looks: as the application says, and never like the operators' console. */
import { brandingOfScope } from "../../actors/alerts/prepare.ts";
import type { TenantId } from "../../lib/ids.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { Appearance, BrandingRow } from "../../lib/store/rows/console.ts";
import { NO_BRANDING } from "../api/branding.ts";

export type Look = Omit<BrandingRow, "updated_at"> & Pick<Appearance, "scheme">;

export const PLAIN: Look = { ...NO_BRANDING, name: "Webhooks" };

export const lookOf = async (kv: Kv, tenant: TenantId): Promise<Look> =>
  await brandingOfScope(kv, tenant) ?? PLAIN;

/** Whether the page goes into a frame. Browsers say so themselves. */
export const isInFrame = (request: Request): boolean => request.headers.get("sec-fetch-dest") === "iframe";
