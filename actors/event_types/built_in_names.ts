/**
 * Who has a built-in name, such as `message.sent`: the application, or the feature of the service that sends it.
 * Whichever comes first in a scope keeps it, so that for a tenant one name always has one meaning.
 *
 * - An application cannot register the name where the feature is in use (`builtInUse`).
 * - A tenant that sees an application's type of the name cannot start to use the feature (`requireBuiltIn`).
 */
import { type ApiError, invalidState } from "../../lib/errors.ts";
import type { OwnerKind, PartnerId, TenantId } from "../../lib/ids.ts";
import { getAll, type Kv, setRow, type Write } from "../../lib/store/kv.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import { ownerKeys } from "../../lib/store/rows/owners.ts";
import { type Scope, type ScopeName, scopeName, tenantKeys } from "../../lib/store/rows/tenants.ts";
import type { Catalogue } from "./catalogue.ts";

interface Feature {
  /** The first words of its types. */
  families: readonly string[];
  /** In use from a tenant's first owner of this kind. Absent: from its first event, which leaves a marker row. */
  owner?: OwnerKind;
  /** Completes "a tenant …". */
  cause: string;
}

const FEATURES = {
  identities: {
    families: ["message", "identity", "verification", "suppression", "quota", "erasure"],
    owner: "mailbox",
    cause: "has created a mail identity",
  },
  domains: { families: ["domain"], owner: "domain", cause: "has added a mail domain" },
  exports: { families: ["export"], owner: "job", cause: "has requested an export or an erasure" },
  members: { families: ["member"], cause: "was sent a member.* platform event" },
  billing: { families: ["billing"], cause: "was sent a billing.* platform event" },
  policies: { families: ["tenant"], cause: "has had its policy changed" },
} as const satisfies Record<string, Feature>;

/** A tenant and whose types it sees. */
interface Tenant {
  id: TenantId;
  partner_id: PartnerId | null;
}

const firstWord = (name: string): string => name.slice(0, name.indexOf("."));
const scopesOf = ({ id, partner_id }: Tenant): ScopeName[] => [
  id,
  ...partner_id ? [partner_id] : [],
  "platform",
];

/** Why an application cannot have the name in a scope, or null. */
export async function builtInUse(
  { kv, catalogue }: { kv: Kv; catalogue: Catalogue },
  scope: Scope,
  name: string,
): Promise<string | null> {
  const family = firstWord(name);
  const feature = Object.values<Feature>(FEATURES).find(({ families }) => families.includes(family));
  if (feature === undefined || !catalogue.has(name)) return null;
  const used = feature.owner === undefined
    ? (await kv.get(eventKeys.builtInUse(scopeName(scope), family))).value !== null
    : await hasOwner(kv, scope, feature.owner);
  const who =
    { tenant: "this tenant", partner: "a tenant of this partner", platform: "a tenant" }[scope.level];
  return used ? `is the name of a built-in type that is in use: ${who} ${feature.cause}` : null;
}

/** An owner's counter outlives the owner. For a partner this takes two reads per tenant that has such an owner. */
async function hasOwner(kv: Kv, scope: Scope, kind: OwnerKind): Promise<boolean> {
  const prefix = scope.level === "tenant"
    ? ownerKeys.ownerMetasOf(kind, scope.tenant)
    : ownerKeys.ownerMetas(kind);
  let next = await kv.list({ prefix }, { limit: 1 }).next();
  while (!next.done && scope.level === "partner") {
    const tenant = next.value.key[2] as TenantId;
    if ((await kv.get(tenantKeys.tenantOfPartner(scope.partner, tenant))).value !== null) return true;
    const start = ownerKeys.ownerMeta({ kind, tenant, id: "\uffff" });
    next = await kv.list({ prefix, start }, { limit: 1 }).next();
  }
  return !next.done;
}

/** The marker rows for the commit of a tenant's platform event. None after the first of its family. */
export async function builtInUseWrites(kv: Kv, tenant: Tenant, type: string): Promise<Write[]> {
  const keys = scopesOf(tenant).map((whose) => eventKeys.builtInUse(whose, firstWord(type)));
  return (await kv.get(keys[0]!)).value === null ? keys.map((key) => setRow(key, true)) : [];
}

/** Those of the built-in names under which a tenant sees a type of the application. */
export async function takenNames(kv: Kv, tenant: Tenant, names: readonly string[]): Promise<string[]> {
  const scopes = scopesOf(tenant);
  const rows = await getAll(kv, names.flatMap((name) => scopes.map((of) => eventKeys.eventType(of, name))));
  return [...new Set(rows.flatMap(({ value }) => value === null ? [] : [value.name]))];
}

/**
 * Call it before a tenant creates an owner of a feature. Only the first one needs the check.
 * @param action completes "Cannot …"
 * @throws ApiError 409 when the application has one of the feature's names.
 */
export async function requireBuiltIn(
  { kv, catalogue }: { kv: Kv; catalogue: Catalogue },
  tenant: Tenant,
  featureName: "identities" | "domains" | "exports",
  action: string,
): Promise<void> {
  const { families, owner }: Required<Feature> = FEATURES[featureName];
  // An erasure is a job, too, so a job does not tell that an export has passed this check.
  if (owner !== "job" && await hasOwner(kv, { level: "tenant", tenant: tenant.id }, owner)) return;
  const names = [...catalogue.keys()].filter((name) => families.includes(firstWord(name)));
  const taken = await takenNames(kv, tenant, names);
  if (taken.length > 0) throw namesTaken(action, taken);
}

export const namesTaken = (action: string, names: readonly string[]): ApiError =>
  invalidState(
    `Cannot ${action}: the built-in events would be confused with your own type ${names.join(", ")}.`,
    "Register your type under another name, and delete this one: DELETE /v1/event-types/{name}, or " +
      "/v1/tenants/{tenant_id}/event-types/{name} for a tenant's own.",
  );
