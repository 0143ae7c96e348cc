/** Looks up a search's text as the id of an event and as the id of a tenant. Both have rows of their own. */
import { ApiError } from "../../lib/errors.ts";
import { type EventKey, type ExternalId, parseId, type PartnerId, type TenantId } from "../../lib/ids.ts";
import { keysOfIds } from "../../lib/store/events/event_ids.ts";
import type { StoredRow } from "../../lib/store/events/event_row.ts";
import { getAll, type Kv } from "../../lib/store/kv.ts";
import { type Scope, tenantKeys } from "../../lib/store/rows/tenants.ts";
import { ulidOfSvixId } from "../../lib/svix/ids.ts";

/** The platform also finds the tenants of so many partners by the partners' own ids. */
const MAX_PARTNERS = 100;

/** The events that have one of the ids. Null: too many have, so it is a word rather than an id. */
export async function eventsWithId(
  kv: Kv,
  ids: readonly string[],
  scope: Scope,
  sees: (row: StoredRow) => boolean,
): Promise<EventKey[] | null> {
  try {
    return await keysOfIds(kv, ids, scope, sees);
  } catch (error) {
    if (error instanceof ApiError && error.code === "invalid_request") return null;
    throw error;
  }
}

/** The tenants of a scope that have one of the ids as ours, as their external id or as their slug. */
export async function tenantsWithId(kv: Kv, ids: readonly string[], scope: Scope): Promise<TenantId[]> {
  if (scope.level === "tenant") return await isTenantNamed(kv, ids, scope.tenant) ? [scope.tenant] : [];
  const found = new Set<TenantId>();
  for (const id of ids) {
    const ours = parseId("tenant", id) ?? parseId("tenant", `ten_${ulidOfSvixId("app", id)}`);
    if (ours !== null) found.add(ours);
  }
  const namespaces: Scope[] = [scope];
  if (scope.level === "platform") {
    for await (const { key } of kv.list({ prefix: tenantKeys.partners() }, { limit: MAX_PARTNERS })) {
      namespaces.push({ level: "partner", partner: key.at(-1) as PartnerId });
    }
  }
  const slugs = [...new Set(ids.map((id) => id.toLowerCase()))].filter((id) => /^[a-z0-9-]+$/.test(id));
  const names = namespaces.flatMap((namespace) => [
    ...ids.map((id) => tenantKeys.tenantExternal(namespace, id as ExternalId)),
    ...slugs.map((slug) => tenantKeys.tenantSlug(namespace, slug)),
  ]);
  for (const { value } of await getAll(kv, names)) if (value !== null) found.add(value);
  return (await getAll(kv, Array.from(found, tenantKeys.tenant))).flatMap(({ value }) =>
    value !== null && (scope.level === "platform" || value.partner_id === scope.partner) ? value.id : []
  );
}

async function isTenantNamed(kv: Kv, ids: readonly string[], tenant: TenantId): Promise<boolean> {
  const { value } = await kv.get(tenantKeys.tenant(tenant));
  return value !== null &&
    ids.some((id) =>
      [value.id, value.external_id, value.svix_id].includes(id as ExternalId) ||
      id.toLowerCase() === value.slug ||
      `ten_${ulidOfSvixId("app", id)}` === value.id
    );
}
