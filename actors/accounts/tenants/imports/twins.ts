/**
 * Refuses a twin: a second tenant for an application that was imported with another key. It would have no endpoints, so
 * its events would be accepted and reach nobody.
 *
 * A partner learns nothing of another partner's uids, and is not hindered by them. Only Svix's random ids are compared
 * across partners.
 */
import { ApiError } from "../../../../lib/errors.ts";
import type { ExternalId } from "../../../../lib/ids.ts";
import type { Kv } from "../../../../lib/store/kv.ts";
import type { TenantRow } from "../../../../lib/store/rows/tenants.ts";
import {
  environmentOf,
  isApplication,
  isSvixAppId,
  type Namespace,
  namespaceOf,
  oldestTenants,
  partnerIds,
  tenantsNamed,
} from "./environments.ts";

/**
 * @param old the tenant before this change, or null for a new one
 * @param path where the request has the `external_id`
 * @throws ApiError 400. Programs take a 409 to mean that all is well already.
 */
export async function refuseTwin(
  kv: Kv,
  tenant: TenantRow,
  old: TenantRow | null,
  path = "external_id",
): Promise<void> {
  for (const field of ["svix_id", "external_id"] as const) {
    const name = tenant[field];
    if (name === undefined || name === old?.[field]) continue;
    const original = await (isSvixAppId(name) ? originalById : originalByUid)(kv, tenant, name);
    if (original !== undefined) throw twinRefused(tenant, original, field === "svix_id" ? field : path);
  }
}

async function originalById(kv: Kv, tenant: TenantRow, id: ExternalId): Promise<TenantRow | undefined> {
  const all: Namespace[] = ["platform", ...await partnerIds(kv)];
  const namesakes = await tenantsNamed(kv, all.filter((one) => one !== namespaceOf(tenant)), id);
  return namesakes.find(({ svix_id }) => svix_id === id);
}

async function originalByUid(kv: Kv, tenant: TenantRow, uid: ExternalId): Promise<TenantRow | undefined> {
  // Two environments of Svix may use the same uids.
  if (tenant.svix_id !== undefined) return undefined;
  const own = namespaceOf(tenant);
  for (const other of await tenantsNamed(kv, own === "platform" ? await partnerIds(kv) : ["platform"], uid)) {
    // Only the platform is told of an application that joined an import later.
    const isOfImport = other.svix_id !== undefined ||
      own === "platform" && isApplication(other) && await environmentOf(kv, namespaceOf(other)) !== null;
    if (!isOfImport) continue;
    if (await environmentOf(kv, own) !== null) return undefined;
    if (isApplication(tenant) || !await hadOwnCustomers(kv, own, other)) return other;
  }
  return undefined;
}

/** Whoever used `/v1` before the import has customers of their own, whose ids may be the same by chance. */
const hadOwnCustomers = async (kv: Kv, namespace: Namespace, imported: TenantRow): Promise<boolean> =>
  (await oldestTenants(kv, namespace)).some((one) =>
    namespaceOf(one) === namespace && one.id < imported.id && !isApplication(one)
  );

function twinRefused(tenant: TenantRow, original: TenantRow, path: string): ApiError {
  const which = tenant.partner_id === null ? ` (${original.id} of the partner ${original.partner_id})` : "";
  const message = `names an application that was imported from Svix with another key${which}`;
  return new ApiError(
    "invalid_request",
    `Cannot use this name: it ${message}. A second tenant would reach none of its endpoints.`,
    'Use the key of that import. If you mean another customer, create them first: POST /v1/tenants with "separate": true.',
    { errors: [{ path, message }], imported_with_another_key: true },
  );
}
