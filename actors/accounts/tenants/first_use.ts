/**
 * The names under which no tenant is created on first use, because the caller most likely means another tenant. An
 * explicit request may still create a tenant of such a name.
 */
import { createHmac } from "node:crypto";
import { ApiError } from "../../../lib/errors.ts";
import type { ExternalId } from "../../../lib/ids.ts";
import type { Key } from "../../../lib/store/key.ts";
import { getValues, type Kv } from "../../../lib/store/kv.ts";
import { deletionKeys, type Scope, tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { slugOf, tenantOf } from "./tenancy.ts";

export interface FirstUseDeps {
  kv: Kv;
  hashKey: Uint8Array;
}

/** The key that remembers a deleted tenant's name without holding it. */
export const deletedNameKey = (hashKey: Uint8Array, namesakes: Scope, name: string): Key<number> =>
  deletionKeys.deletedName(
    namesakes,
    createHmac("sha256", hashKey).update(`tenant ${name}`).digest("base64url"),
  );

const createFirst = (name: string): string => `PUT /v1/tenants/${encodeURIComponent(name)}`;

const refusal = (name: string, why: string, problem: string, way: string): ApiError =>
  new ApiError(
    "invalid_request",
    `Cannot create the tenant "${name}" on first use: ${why}.`,
    `${way} If you mean another customer, create them first: ${createFirst(name)}.`,
    { errors: [{ path: "tenant", message: problem }] },
  );

/** Why no tenant may be created under a name that none has. Null: one may. */
export async function firstUseRefusal(
  d: FirstUseDeps,
  scope: Scope,
  name: ExternalId,
): Promise<ApiError | null> {
  if ((await d.kv.get(deletedNameKey(d.hashKey, scope, name))).value !== null) {
    return new ApiError(
      "tenant_not_found",
      "Cannot find this tenant: a tenant of that name was deleted, so none is created on first use.",
      `Drop the request if it is a late one. If the customer is back, create them first: ${
        createFirst(name)
      }.`,
    );
  }
  // The events would reach none of the other tenant's endpoints.
  for (const other of await similarTenants(d.kv, scope, name)) {
    const { id, external_id, slug } = other, rename = `Name that tenant ${JSON.stringify(external_id)}.`;
    if (external_id?.toLowerCase() === name.toLowerCase()) {
      const why = `it differs only in case from ${JSON.stringify(external_id)}`;
      return refusal(name, why, `differs only in case from the id of ${id}`, rename);
    }
    // A slug that we derived proves nothing: `ann.lee` and `ann-lee` may be two customers.
    if (slug !== name || external_id !== undefined && slugOf(external_id) === name) continue;
    const way = external_id === undefined
      ? `Name that tenant ${id}, or give it your id: PATCH /v1/tenants/${id} with {"external_id":"${name}"}.`
      : rename;
    const why = `that is the slug of the tenant ${id}, and a slug is not an id`;
    return refusal(name, why, `is the slug of ${id}, and not its id`, way);
  }
  return null;
}

/** The derived slug also finds a tenant that has no row under its name in lower case, because it is older than those. */
async function similarTenants(kv: Kv, scope: Scope, name: ExternalId): Promise<TenantRow[]> {
  const lowerCase = name.toLowerCase() as ExternalId;
  const ids = await getValues(kv, [
    tenantKeys.tenantExternal(scope, lowerCase),
    tenantKeys.tenantLowerCase(scope, lowerCase),
    tenantKeys.tenantSlug(scope, name),
    tenantKeys.tenantSlug(scope, slugOf(name)),
  ]);
  const rows = await Promise.all([...new Set(ids)].map((id) => id && tenantOf(kv, id)));
  return rows.filter((row) => row !== null);
}
