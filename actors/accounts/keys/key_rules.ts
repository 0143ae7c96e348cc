/**
 * What a new key may be: it has the ids that its level needs, and is no wider than the key that makes it. And which
 * keys a key may end.
 */
import { ApiError, invalidRequest, notFound } from "../../../lib/errors.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { ownerKeys } from "../../../lib/store/rows/owners.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import type { KeySpec } from "./api_keys.ts";
import { holds, reachesTenant } from "../model/reach.ts";
import { tenantOf } from "../tenants/tenancy.ts";

export const DEFAULT_OVERLAP_HOURS = 24;

/**
 * The ids that a level needs. They must exist and be within reach. An id that the level
 * does not need is refused.
 */
export async function subjectOf(kv: Kv, spec: KeySpec, by: KeyRow | null) {
  const none = { partner_id: null, tenant_id: null, identity_id: null, tenant: null };
  const allowed =
    { platform: [], partner: ["partner_id"], tenant: ["tenant_id"], identity: ["identity_id"] }[spec.level];
  for (const field of ["partner_id", "tenant_id", "identity_id"] as const) {
    if (spec[field] !== undefined && !(allowed as string[]).includes(field)) {
      throw invalidRequest([{ path: field, message: `is not allowed for the level ${spec.level}` }]);
    }
  }
  switch (spec.level) {
    case "platform":
      return none;
    case "partner": {
      const id = wanted(spec.partner_id ?? by?.partner_id, "partner_id");
      const partner = await kv.get(tenantKeys.partner(id));
      if (partner.value === null || by?.level === "partner" && by.partner_id !== id) {
        throw notFound("partner");
      }
      return { ...none, partner_id: id };
    }
    case "tenant": {
      const id = wanted(spec.tenant_id ?? by?.tenant_id, "tenant_id");
      const { value: tenant } = await kv.get(tenantKeys.tenant(id));
      if (tenant === null || by !== null && !reachesTenant(by, tenant)) throw notFound("tenant");
      return { ...none, tenant_id: id, tenant };
    }
    case "identity": {
      const id = wanted(spec.identity_id ?? by?.identity_id, "identity_id");
      const { value: owner } = await kv.get(ownerKeys.ownerOf(id));
      const tenant = await tenantOf(kv, owner?.tenant);
      if (owner === null || owner.kind !== "mailbox") throw notFound("identity");
      if (tenant === null || by !== null && !reachesTenant(by, tenant)) throw notFound("identity");
      if (by?.level === "identity" && by.identity_id !== id) throw notFound("identity");
      return { ...none, tenant_id: tenant.id, identity_id: id, tenant };
    }
  }
}

function wanted<T>(id: T | null | undefined, path: string): T {
  if (id === null || id === undefined) throw invalidRequest([{ path, message: "is needed for this level" }]);
  return id;
}

/** What is done to a key. */
type Act = "make" | "revoke" | "rotate" | "sign out";

/** A key does nothing to one that may do more. @throws ApiError 403 `key_scope_exceeded` */
export function refuseStronger(act: Act, key: Pick<KeyRow, "permissions">, by: KeyRow): void {
  const missing = key.permissions.filter((permission) => !holds(by, permission));
  if (missing.length > 0) throw exceeded(act, "its permissions exceed yours", { permissions: missing });
}

/** @throws ApiError 403 `key_scope_exceeded` */
export function refuseWider(
  act: Act,
  draft: Pick<KeyRow, "permissions" | "expires_at">,
  by: KeyRow,
): void {
  refuseStronger(act, draft, by);
  if (by.expires_at !== null && (draft.expires_at === null || draft.expires_at > by.expires_at)) {
    throw exceeded(act, "it would outlive yours", { expires_at: new Date(by.expires_at).toISOString() });
  }
}

export const exceeded = (act: Act, why: string, details: Record<string, unknown> = {}) =>
  new ApiError(
    "key_scope_exceeded",
    `Cannot ${act} this key: ${why}.`,
    act === "make" ? "Ask for no more than your own key has." : "Use a key that may do as much as this one.",
    details,
  );
