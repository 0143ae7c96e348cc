/**
 * Requests that meet a deleted tenant. A request reads the tenant of its key, unless it brings events. Those go by
 * caches, and their commit checks the tenant; so only after a refusal is it asked what the caches have missed.
 */
import { principalOf } from "../../actors/accounts/model/principal.ts";
import { tenantOf } from "../../actors/accounts/tenants/tenancy.ts";
import { mayBeOfDeletedTenant } from "../../actors/ingest/resolve_tenants.ts";
import { ApiError } from "../../lib/errors.ts";
import type { TenantId } from "../../lib/ids.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import type { Services } from "./services.ts";
import type { PlainRequest } from "../../lib/listen/plain_messages.ts";

/** Whether a key, or a session that acts as one, belongs to a tenant that is deleted. */
export async function hasLostItsTenant(kv: Kv, { tenant_id }: Pick<KeyRow, "tenant_id">): Promise<boolean> {
  return tenant_id !== null && await tenantOf(kv, tenant_id) === null;
}

/** @throws ApiError 401 */
export async function refuseIfTenantDeleted(kv: Kv, key: KeyRow): Promise<void> {
  if (!await hasLostItsTenant(kv, key)) return;
  const challenge = { "www-authenticate": "Bearer" };
  const message = "Cannot use this key: its tenant was deleted.";
  throw new ApiError("unauthenticated", message, "Use another key.", undefined, challenge);
}

/** How far a request came that names a tenant in its path by the application's own id. */
export interface NamedTenant {
  name: string;
  /** What the cache had for it. */
  id: TenantId;
  /** Null until it is read. */
  body: Uint8Array<ArrayBuffer> | null;
}

/**
 * For a request with events that was refused.
 * @returns the same request to serve again, if its tenant's name has been freed or has moved to a new tenant
 * @throws ApiError 401 if the key's tenant is deleted
 */
export async function requestToRepeat(
  { request, key, named }: { request: PlainRequest; key: KeyRow; named: NamedTenant | undefined },
  thrown: unknown,
  { kv, tenantNames }: Services,
): Promise<PlainRequest | null> {
  if (!mayBeOfDeletedTenant(thrown)) return null;
  await refuseIfTenantDeleted(kv, key);
  if (named === undefined || key.tenant_id !== null) return null;
  if (await tenantNames.idOf(principalOf(key), named.name) === named.id) return null;
  if (named.body === null) {
    return request.body instanceof ReadableStream && request.body.locked ? null : request;
  }
  return { method: request.method, url: request.url, headers: request.headers, body: named.body };
}
