/** The principal: who sends events or names a tenant, however they were authenticated. Pure. */
import type { Id, PartnerId } from "../../../lib/ids.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { Scope } from "../../../lib/store/rows/tenants.ts";
import { holds, scopeOf } from "./reach.ts";

export interface Principal {
  /** Names it in audit rows, rate limits and CPU budgets: the id of an API key or a source, or `outbox` for the relay. */
  id: Id<"key"> | Id<"source"> | "outbox";
  /** The key that it stands for, from which audit rows take their actor. */
  key?: KeyRow;
  /** The tenants it reaches: all, a partner's, or one. */
  scope: Scope;
  /** Whether a tenant that it names for the first time is created. */
  mayCreateTenants: boolean;
}

/** An identity-level key gets its tenant's scope: the route decides whether such a key is allowed. */
export const principalOf = (key: KeyRow): Principal => ({
  id: key.id,
  key,
  scope: scopeOf(key),
  mayCreateTenants: (key.level === "platform" || key.level === "partner") && holds(key, "tenants:create"),
});

/**
 * For the routes that send events or create endpoints under `/v1/tenants/{id}`. A program with `tenants:manage` may rely on their 404, to set the
 * tenant up by itself. So only a key that lists `tenants:create` creates a tenant there.
 */
export const createsTenantOfPath = (key: KeyRow): boolean =>
  key.permissions.includes("tenants:create") && principalOf(key).mayCreateTenants;

/** The partner of the tenants that a principal creates. */
export const partnerOf = ({ scope }: Principal): PartnerId | null =>
  scope.level === "partner" ? scope.partner : null;
