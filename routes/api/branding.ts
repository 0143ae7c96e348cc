/** Branding: the name, the logo and the colour that an application's customers see in their portal. */
import { Buffer } from "node:buffer";
import * as z from "zod";
import { type Branding, brandingOf, setBranding } from "../../actors/accounts/portal/branding.ts";
import { scopeOf } from "../../actors/accounts/model/reach.ts";
import { tenantOf } from "../../actors/accounts/tenants/tenancy.ts";
import { HEX } from "../../lib/colour.ts";
import type { PartnerId } from "../../lib/ids.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { instantShown, isoOrNull, text } from "../server/schemas.ts";
import { scopeDenied } from "../server/scope.ts";
import { type Route, route, type Uses } from "../server/table.ts";
import { embedOrigins, isPageUrl } from "../../actors/accounts/portal/embed_origins.ts";
import type { AuditedDeps } from "../../actors/audit/write.ts";

/** Characters of the data URL. The logo is part of every page, and of a row that the store has to take. */
export const MAX_LOGO_CHARS = 40_000;

const DATA_URL = /^data:image\/(png|webp|svg\+xml);base64,([A-Za-z0-9+/]+={0,2})$/;
/** How the bytes of each kind of image begin, or what they hold. */
const LOOKS: Record<string, (bytes: string) => boolean> = {
  png: (bytes) => bytes.startsWith("\x89PNG\r\n\x1a\n"),
  webp: (bytes) => bytes.startsWith("RIFF") && bytes.slice(8, 12) === "WEBP",
  "svg+xml": (bytes) =>
    bytes.includes("<svg") || /^(\xff\xfe|\xfe\xff)/.test(bytes) && bytes.includes("<\0s\0v\0g"), // UTF-16
};

/** A page shows it as an image, in which no script runs and nothing is loaded. */
function isImage(logo: string): boolean {
  const [, kind, data] = DATA_URL.exec(logo) ?? [];
  return kind !== undefined && LOOKS[kind]!(Buffer.from(data!, "base64").toString("latin1"));
}

const isHttps = (url: string): boolean => URL.canParse(url) && new URL(url).protocol === "https:";
const MAIL = /^[^\s@<>()[\]:;,"'?&%]{1,64}@[a-z0-9.-]{1,253}$/i;

const fields = {
  name: text(80).meta({ description: "Your application's name, as your customers know it." }),
  logo: z.string().max(MAX_LOGO_CHARS)
    .refine(isImage, "must be a PNG, WebP or SVG image as a data URL: data:image/png;base64,…")
    .nullable().meta({ description: "A PNG, WebP or SVG image as a data URL." }),
  color: z.string().max(7).transform((color) => color.toLowerCase())
    .refine((color) => HEX.test(color), "must be like #0f766e")
    .nullable()
    .meta({
      description: "The colour of buttons and links. It is darkened or lightened where contrast requires it.",
    }),
  back_url: z.string().max(2_000).refine(isPageUrl, "must be an https URL, or http on localhost").nullable()
    .meta({ description: "Where “Back to …” leads." }),
  support: z.string().max(2_000)
    .refine((text) => MAIL.test(text) || isHttps(text), "must be a mail address or an https URL")
    .nullable().meta({ description: "Your support contact, shown to customers." }),
  embed_origins: embedOrigins.nullable().meta({
    description:
      "The origins that may embed the portal in an iframe: `https://app.example.com`, or `https://*.example.com` for all subdomains.",
  }),
};

const brandingPatch = z.strictObject(fields).partial();

/** A whole branding, as a configuration file states it. */
export const brandingGiven = brandingPatch.required({ name: true }).transform((given) => ({
  ...NO_BRANDING,
  ...given,
  embed_origins: given.embed_origins ?? [],
}));

const brandingShown = z.object({
  name: z.string().nullable(),
  logo: z.string().nullable(),
  color: z.string().nullable(),
  back_url: z.string().nullable(),
  support: z.string().nullable(),
  embed_origins: z.array(z.string()),
  set_by: z.enum(["platform", "partner"]).nullable().meta({
    description: "A partner without branding of its own has the platform's. Null: there is none.",
  }),
  updated_at: instantShown.nullable(),
});

export const NO_BRANDING = {
  name: null,
  logo: null,
  color: null,
  back_url: null,
  support: null,
  embed_origins: [],
};

const shown = (found: Branding | null) => ({
  ...(found?.row ?? NO_BRANDING),
  set_by: found?.whose ?? null,
  updated_at: isoOrNull(found?.row.updated_at ?? null),
});

/** Whose branding a key sets. @throws ApiError 403 */
export function setterOf(key: KeyRow): PartnerId | null {
  const scope = scopeOf(key);
  if (scope.level === "tenant") throw scopeDenied("the platform and partners set what their customers see");
  return scope.level === "partner" ? scope.partner : null;
}

export async function partnerOf(kv: Kv, key: KeyRow): Promise<PartnerId | null> {
  if (key.tenant_id === null) return key.partner_id;
  return (await tenantOf(kv, key.tenant_id))?.partner_id ?? null;
}

const common = { path: "/v1/branding", scope: { by: "caller" } } as const;

export const brandingRoutes: Route<AuditedDeps & Uses<"kv">>[] = [
  route({
    ...common,
    method: "PUT",
    permission: "webhooks:manage",
    summary: "Set the portal's branding for the platform, or for the calling key's partner. " +
      "Absent fields stay, and null removes one. The first request needs `name`.",
    body: brandingPatch,
    response: brandingShown,
    status: 200,
    handler: async ({ body, key, services }) => {
      const partner = setterOf(key);
      await setBranding(services, partner, body, key);
      return { body: shown(await brandingOf(services.kv, partner)) };
    },
  }),
  route({
    ...common,
    method: "GET",
    permission: "webhooks:read",
    summary: "Read the portal's branding for the calling key's customers.",
    response: brandingShown,
    status: 200,
    handler: async ({ key, services }) => ({
      body: shown(await brandingOf(services.kv, await partnerOf(services.kv, key))),
    }),
  }),
  route({
    ...common,
    method: "DELETE",
    permission: "webhooks:manage",
    summary: "Remove the branding. A partner's customers then see the platform's.",
    status: 204,
    handler: async ({ key, services }) => {
      await setBranding(services, setterOf(key), null, key);
      return {};
    },
  }),
];
