/** A tenant's `external_id` and `svix_id`: names in one index, each unique among the tenants of a partner. */
import { ApiError, invalidState } from "../../../lib/errors.ts";
import type { ExternalId, PartnerId, TenantId } from "../../../lib/ids.ts";
import { refuseLookalike } from "../../../lib/json/lookalike_ids.ts";
import type { Key } from "../../../lib/store/key.ts";
import { type Check, type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { type Scope, scopeNamed, tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";

/** Whose names are unique among each other: a partner's tenants, or those of no partner. */
export const namesakesOf = (partner: PartnerId | null): Scope => scopeNamed(partner ?? "platform");

/** The tenant with this `external_id` or `svix_id`. A tenant without an `external_id` is also found by its slug. */
export async function tenantNamed(
  kv: Kv,
  partner: PartnerId | null,
  name: ExternalId,
): Promise<TenantRow | null> {
  const scope = namesakesOf(partner), { value: named } = await kv.get(tenantKeys.tenantExternal(scope, name));
  const id = named ?? (await kv.get(tenantKeys.tenantSlug(scope, name))).value;
  const row = id && (await kv.get(tenantKeys.tenant(id))).value;
  return named !== null || row?.external_id === undefined ? row : null;
}

const lowerCaseKeys = (partner: PartnerId | null, name: string): Key<TenantId>[] =>
  name === name.toLowerCase() ? [] : [tenantKeys.tenantLowerCase(namesakesOf(partner), name.toLowerCase())];

/** The index rows of one name. */
export const keysOfName = (partner: PartnerId | null, name: ExternalId): Key<TenantId>[] => [
  tenantKeys.tenantExternal(namesakesOf(partner), name),
  ...lowerCaseKeys(partner, name),
];

const NAME_FIELDS = ["external_id", "svix_id"] as const;
type Names = { [field in typeof NAME_FIELDS[number]]?: ExternalId | undefined };

/**
 * The index rows of the names that a tenant gets. It may get each one once.
 * @param path where the request has the `external_id`
 * @throws ApiError 409
 */
export async function claimNames(
  kv: Kv,
  tenant: Pick<TenantRow, "id" | "partner_id"> & Names,
  wanted: Names,
  path = "external_id",
): Promise<{ checks: Check[]; writes: Write[] }> {
  const checks: Check[] = [], writes: Write[] = [], held = new Set([tenant.external_id, tenant.svix_id]);
  for (const field of NAME_FIELDS) {
    const name = wanted[field];
    if (name === undefined || name === tenant[field]) continue;
    if (tenant[field] !== undefined) throw keepsItsId(field);
    if (held.has(name)) continue;
    held.add(name);
    const key = tenantKeys.tenantExternal(namesakesOf(tenant.partner_id), name);
    if ((await kv.get(key)).value !== null) throw taken(field);
    refuseLookalike(name, field === "external_id" ? path : field);
    checks.push({ key, versionstamp: null });
    writes.push(setRow(key, tenant.id));
    writes.push(...lowerCaseKeys(tenant.partner_id, name).map((key) => setRow(key, tenant.id)));
  }
  return { checks, writes };
}

/** The tenant without its `external_id`, and the write that frees that name. Null: there is none to free. */
export function releaseExternalId(
  { external_id: name, ...tenant }: TenantRow,
  wanted: Names,
): { tenant: TenantRow; writes: Write[] } | null {
  if (name === undefined || name === wanted.external_id) return null;
  const keys = name === tenant.svix_id ? [] : keysOfName(tenant.partner_id, name);
  return { tenant, writes: keys.map((key) => ({ op: "delete", key })) };
}

export const taken = (field: "slug" | keyof Names): ApiError =>
  new ApiError(
    "already_exists",
    `Cannot use this name for the tenant: its ${field} is taken.`,
    `Choose another ${field}.`,
    { field },
  );

const keepsItsId = (field: keyof Names): ApiError =>
  invalidState(
    `Cannot change the tenant's ${field}: others know it by the one it has.`,
    `Leave ${field} out.`,
  );
