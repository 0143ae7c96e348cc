/** What users of Svix's API get of the events about endpoints: their own ids in each, and the `OPT_IN_EVENTS`. */
import { rfc3339 } from "../../../lib/events/envelope.ts";
import { filtered } from "../../../lib/events/match.ts";
import type { PartnerId } from "../../../lib/ids.ts";
import { givenIds } from "../../../lib/store/events/event_ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { AttemptRow } from "../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { deliveryRulesOf, tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { svixIdOf } from "../../../lib/svix/ids.ts";
import type { SvixIds, SvixMessageIds } from "../../outbox/platform/platform_types.ts";
import type { Directory } from "./directory.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";

export interface OptInDeps {
  directory: Pick<Directory, "candidates">;
}

export const tenantOfEndpoint = async (kv: Kv, { tenant_id }: EndpointRow): Promise<TenantRow | null> =>
  tenant_id && ((await kv.get(tenantKeys.tenant(tenant_id)).catch(skipDamaged))?.value ?? null);

export const svixIdsOf = (tenant: TenantRow, row: EndpointRow): SvixIds => ({
  appId: tenant.svix_id ?? svixIdOf("app", tenant.id),
  appUid: tenant.external_id ?? null,
  endpointId: row.svix_id ?? svixIdOf("ep", row.id),
  endpointUid: row.external_id ?? null,
});

/** Null if nothing shows that the endpoint is used through Svix's API. Its events then have no such fields. */
export function svixIdsIfUsed(tenant: TenantRow | null, row: EndpointRow): SvixIds | null {
  if (tenant === null) return null;
  const isUsed = row.svix_headers || tenant.svix_id !== undefined ||
    deliveryRulesOf(tenant.policy) === "svix";
  return isUsed ? svixIdsOf(tenant, row) : null;
}

/** Reads the `eventId`s of the attempts' events at once. */
export async function readMessageIds(
  kv: Kv,
  attempts: readonly AttemptRow[],
): Promise<SvixMessageIds[]> {
  const given = await givenIds(
    kv,
    attempts.map(({ event, event_id }) => ({ key: event, id: event_id, given: true })),
  );
  return attempts.map(({ event, event_id }) => ({
    msgId: svixIdOf("msg", event_id),
    msgEventId: given.get(event) === event_id ? null : given.get(event) ?? null,
  }));
}

export const lastAttemptOf = ({ id, http_status, created_at }: AttemptRow): object => ({
  id: svixIdOf("atmpt", id),
  responseStatusCode: http_status ?? 0,
  timestamp: rfc3339(created_at),
});

/**
 * Whether an opt-in event about the endpoint is written: only for a subscriber, so that nobody else pays for it. A
 * disabled subscriber counts, because it can recover what it missed.
 */
export async function hasSubscriber(
  d: OptInDeps,
  type: string,
  { tenant_id: tenant }: EndpointRow,
  partner: PartnerId | null,
): Promise<boolean> {
  if (tenant === null) return false;
  const event = { type, tenant, partner, identity: null, about: null };
  return (await d.directory.candidates({ tenant: null, partner })).some(({ row }) =>
    filtered(event, row) === null
  );
}
