/** An endpoint as Svix's API shows it, also one that has settings which that API cannot express. */
import * as z from "zod";
import { withWholeUrl } from "../../../actors/accounts/endpoints/chat/sealed_url.ts";
import { maskedUrl } from "../../../lib/destinations/chat/masking.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { isFamily } from "../../../lib/events/type_names.ts";
import { seesWholeUrls } from "../../api/endpoints/chat.ts";
import { instantShown, iso } from "../../server/schemas.ts";
import type { Uses } from "../../server/table.ts";
import { endpointIdOf, isUid } from "./find.ts";
import { otherSettingsOf } from "./other_settings.ts";
import { eventTypesOf, subscriptionsOf } from "./subscriptions.ts";

export interface ShowContext {
  services: Uses<"catalogue" | "eventTypes" | "sealer">;
  tenant: TenantRow;
  key: KeyRow;
}

export const endpointOut = z.object({
  id: z.string(),
  uid: z.string().nullable(),
  url: z.string(),
  description: z.string(),
  disabled: z.boolean(),
  eventTypes: z.array(z.string()).nullable(),
  filterTypes: z.array(z.string()).nullable(),
  channels: z.array(z.string()).nullable(),
  throttleRate: z.int().nullable(),
  rateLimit: z.int().nullable(),
  metadata: z.record(z.string(), z.string()),
  version: z.int(),
  createdAt: instantShown,
  updatedAt: instantShown,
  /** Not in Svix. Absent if there are none. */
  otherSettings: z.array(z.string()).optional(),
});
export type EndpointOut = z.infer<typeof endpointOut>;

/** The names of the types that the tenant is offered, sorted, if one of the endpoints has a wildcard. */
export async function typesFor(ctx: ShowContext, rows: readonly EndpointRow[]): Promise<string[]> {
  if (!rows.some(({ events }) => events.some(isFamily))) return [];
  const { catalogue, eventTypes } = ctx.services;
  return [...new Set([...catalogue.keys(), ...await eventTypes.publicNames(ctx.tenant.id)])].sort();
}

export async function showEndpoints(ctx: ShowContext, rows: readonly EndpointRow[]): Promise<EndpointOut[]> {
  const types = await typesFor(ctx, rows);
  return await Promise.all(
    rows.map(async (row) => showWithTypes(await withWholeUrl(ctx.services, row), ctx.key, types)),
  );
}

export const showEndpoint = async (ctx: ShowContext, row: EndpointRow): Promise<EndpointOut> =>
  (await showEndpoints(ctx, [row]))[0]!;

/** @param types from `typesFor` */
export function showWithTypes(row: EndpointRow, key: KeyRow, types: readonly string[]): EndpointOut {
  const eventTypes = eventTypesOf(subscriptionsOf(row.events, types));
  // Typed SDKs read an integer. Rounded up, it is still a rate that is never exceeded.
  const throttleRate = row.max_per_second ? Math.ceil(row.max_per_second) : null;
  const otherSettings = otherSettingsOf(row);
  return {
    id: endpointIdOf(row),
    uid: isUid(row.external_id ?? "") ? row.external_id! : null,
    url: showUrl(row, key),
    description: row.description ?? "",
    disabled: !row.enabled,
    eventTypes,
    filterTypes: eventTypes,
    channels: row.channels ?? null,
    throttleRate,
    rateLimit: throttleRate,
    metadata: row.metadata ?? {},
    version: row.svix_version ?? 1,
    createdAt: iso(row.created_at),
    updatedAt: iso(row.updated_at),
    ...otherSettings.length > 0 && { otherSettings },
  };
}

/** Normalised, as in Svix. A chat service's URL is masked for a key that may not change it. */
export function showUrl(row: EndpointRow, key: KeyRow): string {
  const url = seesWholeUrls(key) ? row.url : maskedUrl(row);
  return URL.parse(url)?.href ?? url;
}
