/** The routes that manage sources. All need a platform key. */
import * as z from "zod";
import { tenantInReach } from "../../actors/accounts/tenants/in_reach.ts";
import { DEFAULT_OVERLAP_HOURS } from "../../actors/accounts/keys/key_rules.ts";
import { principalOf } from "../../actors/accounts/model/principal.ts";
import { holds } from "../../actors/accounts/model/reach.ts";
import { newSource, sourcePatch } from "../../actors/accounts/sources/input.ts";
import { listSources, readSource, sourcesOfTenant } from "../../actors/accounts/sources/read.ts";
import {
  checkNewSource,
  createSource,
  deleteSource,
  rotateSourceUrl,
  type SourceDeps,
  updateSource,
} from "../../actors/accounts/sources/sources.ts";
import { SOURCE_PATH } from "../../actors/accounts/sources/token.ts";
import { sourceWarnings } from "../../actors/accounts/sources/warnings.ts";
import { tenantOf } from "../../actors/accounts/tenants/tenancy.ts";
import { openSecrets } from "../../actors/delivery/endpoints/source_cache.ts";
import { endpointReader } from "../../actors/incidents/source_status.ts";
import { DUPLICATE } from "../../actors/ingest/rejections/describe.ts";
import { rejectionsIn, seesRejections } from "../../actors/ingest/rejections/read.ts";
import { parseId, type TenantId } from "../../lib/ids.ts";
import { tenantRef } from "../../lib/json/id_schemas.ts";
import { MAX_OVERLAP_HOURS } from "../../lib/limits.ts";
import { customProvider } from "../../lib/sources/custom_provider.ts";
import { PROVIDER_NAMES, type ProviderName, providerOf } from "../../lib/sources/providers.ts";
import { type Listed, listScanned } from "../../lib/store/listing.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import type { SourceRow } from "../../lib/store/rows/sources.ts";
import { page, type PageDeps } from "../server/cursor.ts";
import { instantShown, iso, listOf, listQuery } from "../server/schemas.ts";
import { idOf, type Route, route, type Uses } from "../server/table.ts";
import { showSourceStatus, sourceStatusShown } from "./source_status.ts";

const MAX_DUPLICATES = 10;

const sourceShown = z.object({
  id: idOf("source"),
  tenant_id: idOf("tenant"),
  tenant_external_id: z.string().nullable().meta({ description: "Your own id of the tenant." }),
  name: z.string(),
  provider: z.enum(PROVIDER_NAMES),
  custom: customProvider.nullable(),
  forward_headers: z.array(z.string()).optional().meta({
    description: "Absent: only the provider's own headers are forwarded.",
  }),
  handshake_token: z.string().optional().meta({
    description:
      "A token to paste at the provider: Meta's verify token, or the verification token that Notion has sent. " +
      "Notion's is shown until you set it as the secret. Needs `webhooks:manage`.",
  }),
  url: z.string().nullable().meta({
    description: "The URL to give the provider. Keep it secret. It is a path until `PM_PUBLIC_URL` is set. " +
      "Null: the key lacks `webhooks:manage`, or the master key does not decrypt it.",
  }),
  previous_url_expires_at: instantShown.nullable().meta({
    description: "When the last of the earlier URLs stops working. Null: only the current URL works.",
  }),
  secret_count: z.int().meta({ description: "With 0, every request gets 503." }),
  created_at: instantShown,
  updated_at: instantShown,
  ...sourceStatusShown.shape,
});
export type SourceShown = z.infer<typeof sourceShown>;

const sourceSaved = sourceShown.extend({
  warnings: z.array(z.object({ path: z.string(), message: z.string() })).optional().meta({
    description: "What was accepted, but is probably a mistake. Absent: nothing.",
  }),
});
export type SourceSaved = z.infer<typeof sourceSaved>;

const sourceRead = sourceShown.extend({
  duplicates: z.array(
    z.object({ at: instantShown, count: z.int(), event_id: z.string().nullable(), reason: z.string() }),
  )
    .optional().meta({
      description: "The last repeats of stored events, newest first. Needs `events:read`.",
    }),
});
export type SourceRead = z.infer<typeof sourceRead>;

interface Viewer {
  key: KeyRow;
  services: Uses<"kv" | "sealer" | "config" | "now" | "sourceActivity" | "rejections">;
}

export async function showSource(
  { key, services }: Viewer,
  row: SourceRow,
  endpointsOf: ReturnType<typeof endpointReader> = endpointReader(services.kv),
): Promise<SourceShown> {
  const { secrets_enc: _, previous_url_expires_at: previousEnd, ...shown } = row;
  const [opened, activity, endpoints] = await Promise.all([
    openSecrets(services.sealer, row),
    services.sourceActivity.read(row.id),
    endpointsOf(row),
  ]);
  const end = Math.max(previousEnd ?? 0, ...opened?.older_tokens?.map(({ expires_at }) => expires_at) ?? []);
  const secrets = holds(key, "webhooks:manage") ? opened : null;
  const handshake_token = providerOf(row).handshakes?.some(({ token }) => token)
    ? secrets?.token
    : secrets?.offered;
  return {
    ...shown,
    tenant_external_id: (await tenantOf(services.kv, row.tenant_id))?.external_id ?? null,
    provider: row.provider as ProviderName,
    custom: row.custom ?? null,
    ...handshake_token && { handshake_token },
    url: secrets && `${services.config.apiUrl ?? ""}${SOURCE_PATH}${secrets.token}`,
    previous_url_expires_at: end > services.now() ? iso(end) : null,
    created_at: iso(row.created_at),
    updated_at: iso(row.updated_at),
    ...showSourceStatus(
      { row, activity, endpoints, isDecrypted: opened !== null },
      services.now(),
    ),
  };
}

const showEach = (c: Viewer) => (rows: Listed<SourceRow | null>[]): Promise<(SourceShown | null)[]> => {
  const endpointsOf = endpointReader(c.services.kv);
  return Promise.all(rows.map(({ value }) => value && showSource(c, value, endpointsOf)));
};

/** Adds the warnings about its settings. */
async function showSaved(
  c: Viewer,
  row: SourceRow,
): Promise<SourceSaved> {
  const warnings = sourceWarnings(row, c.services.config.hasPublicUrl);
  return { ...await showSource(c, row), ...warnings.length > 0 && { warnings } };
}

const common = { scope: "platform", tag: "sources", status: 200 } as const;
const reads = { ...common, method: "GET", permission: "webhooks:read" } as const;
const writes = { ...common, permission: "webhooks:manage" } as const;
const ofTenant = { path: "/v1/tenants/{tenant_id}/sources", params: { tenant_id: tenantRef } };
const one = { path: "/v1/sources/{source_id}", params: { source_id: idOf("source") } };
const list = { query: listQuery, response: listOf(sourceShown) };

export const sourceRoutes: Route<SourceDeps & PageDeps & Viewer["services"] & Uses<"tenantNames">>[] = [
  route({
    ...writes,
    ...ofTenant,
    method: "POST",
    summary:
      "Create a source: a URL that verifies a provider's webhooks and appends them as the tenant's events.",
    body: newSource,
    response: sourceSaved,
    status: 201,
    oneTime: ["url", "handshake_token"],
    async handler(c) {
      const { services, key, body, params: { tenant_id: name } } = c;
      checkNewSource(services, body);
      const id = parseId("tenant", name) ?? await services.tenantNames.idOrMade(principalOf(key), name);
      const tenant = await tenantInReach(services.kv, id, key);
      return { body: await showSaved(c, await createSource(services, tenant, body, key)) };
    },
  }),
  route({
    ...reads,
    ...list,
    path: "/v1/sources",
    summary: "List the sources of all tenants, newest first.",
    handler: async (c) => ({ body: await page(c, { list: listSources(c.services.kv), show: showEach(c) }) }),
  }),
  route({
    ...reads,
    ...list,
    ...ofTenant,
    summary: "List a tenant's sources, newest first.",
    async handler(c) {
      const { kv } = c.services, tenant = await tenantInReach(kv, c.params.tenant_id as TenantId, c.key);
      const rows = await sourcesOfTenant(kv, tenant.id);
      const listing = listScanned<SourceRow>(async function* ({ to }) {
        yield* rows.filter(({ id }) => to === undefined || id < to).map((value) => ({ id: value.id, value }));
      });
      return { body: await page(c, { list: listing, show: showEach(c) }) };
    },
  }),
  route({
    ...reads,
    ...one,
    summary: "Read a source, with its URL, its status and its last duplicates.",
    response: sourceRead,
    async handler(c) {
      const source = await showSource(c, (await readSource(c.services.kv, c.params.source_id)).value);
      if (!seesRejections(c.key)) return { body: source };
      const { entries } = await rejectionsIn(c.services, { level: "platform" }, 0, c.params.source_id);
      const duplicates = entries.filter(({ code }) => code === DUPLICATE).slice(0, MAX_DUPLICATES)
        .map(({ at, count, event_id, reason }) => ({ at: iso(at), count, event_id, reason }));
      return { body: { ...source, duplicates } };
    },
  }),
  route({
    ...writes,
    ...one,
    method: "PATCH",
    summary:
      "Replace a source's secrets or `forward_headers`, or change fields of `custom`. Its endpoints follow from their next attempt.",
    body: sourcePatch,
    response: sourceSaved,
    handler: async (c) => ({
      body: await showSaved(
        c,
        await updateSource(c.services, c.params.source_id, c.body, c.key),
      ),
    }),
  }),
  route({
    ...writes,
    ...one,
    method: "POST",
    path: `${one.path}/rotate-url`,
    summary: "Give a source a new URL.",
    body: z.strictObject({
      overlap_hours: z.int().min(0).max(MAX_OVERLAP_HOURS).default(DEFAULT_OVERLAP_HOURS).meta({
        description:
          "How long the current URL still works. Each earlier one works until its own expiry, and 0 ends them all.",
      }),
    }),
    response: sourceShown,
    oneTime: ["url", "handshake_token"],
    async handler(c) {
      const row = await rotateSourceUrl(c.services, c.params.source_id, c.body.overlap_hours, c.key);
      return { body: await showSource(c, row) };
    },
  }),
  route({
    ...writes,
    ...one,
    method: "DELETE",
    summary: "Delete a source that has no endpoints. Its events stay.",
    status: 204,
    async handler({ services, params, key }) {
      await deleteSource(services, params.source_id, key);
      return {};
    },
  }),
];
