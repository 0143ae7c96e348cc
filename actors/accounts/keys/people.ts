/**
 * People who sign in through the identity provider. A person acts as a platform key that is not stored, so every check of
 * the API holds for them. The role is derived from the settings on each request.
 */
import { createHash } from "node:crypto";
import { type Id, parseId, PREFIX, readUlid } from "../../../lib/ids.ts";
import { entriesOf, type Identity } from "../../../lib/oidc/identity.ts";
import type { OidcSettings } from "../../../lib/settings/oidc.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { consoleKeys, type SignInRow } from "../../../lib/store/rows/console.ts";
import { controlKeys, type KeyRow } from "../../../lib/store/rows/control.ts";
import { ROLE_NAMES, ROLES } from "./roles.ts";

export interface PeopleDeps {
  kv: Kv;
  /** Absent: single sign-on is off, and no person has access. */
  oidc?: { settings: Pick<OidcSettings, "issuer" | "roles"> } | undefined;
}

/** The same at every sign-in and instance. An address has no part in it, because addresses change owners. */
export function personId(issuer: string, subject: string): Id<"person"> {
  const digest = createHash("sha256").update(JSON.stringify([new URL(issuer).href, subject])).digest();
  return `${PREFIX.person}_${readUlid(digest, 0)}` as Id<"person">;
}

export const isPerson = ({ id }: { id: string }): boolean => parseId("person", id) !== null;

/** Null: the `lookup` of a session or link names an API key. */
export const personOfLookup = (lookup: string): Id<"person"> | null =>
  parseId("person", lookup.split(".")[0]);

/** One match gives the role. A few more keep it when the settings drop that entry. */
const MAX_MATCHES_PER_ROLE = 8;

/** The person's groups and verified address, as far as a role lists them. */
export function matchesOf(identity: Identity, roles: OidcSettings["roles"]): string[] {
  const own = entriesOf(identity);
  return Object.values(roles).flatMap((entries) =>
    entries.filter((entry) => own.has(entry)).slice(0, MAX_MATCHES_PER_ROLE)
  );
}

/** The key that a person acts as. Null when the settings give the person no role. */
export function personKey({ oidc }: PeopleDeps, { id, person, signed_in_at }: SignInRow): KeyRow | null {
  if (person === null || person.issuer !== oidc?.settings.issuer) return null;
  const { roles } = oidc.settings;
  const role = ROLE_NAMES.findLast((one) => person.matches.some((entry) => roles[one].includes(entry)));
  return role === undefined ? null : {
    id: id as KeyRow["id"],
    hash: "",
    name: person.name,
    ...person.email !== null && { email: person.email },
    level: "platform",
    partner_id: null,
    tenant_id: null,
    identity_id: null,
    permissions: [...ROLES[role]],
    // An admin's API keys may outlive the session.
    expires_at: null,
    revoked_at: null,
    created_at: signed_in_at,
  };
}

/** The API key or the person behind a session or link. Without a cache, an API key is read from the store. */
export async function keyOfLookup(
  d: PeopleDeps,
  lookup: string,
  cache?: { get(lookup: string): Promise<KeyRow | null> },
): Promise<KeyRow | null> {
  const person = personOfLookup(lookup);
  if (person === null) {
    return cache ? await cache.get(lookup) : (await d.kv.get(controlKeys.apiKey(lookup))).value;
  }
  const { value: row } = await d.kv.get(consoleKeys.signIn(person));
  return row?.lookup === lookup ? personKey(d, row) : null;
}

/** What a link stores of its creator. Null: the key stands for a portal session. */
export async function lookupOfKey(kv: Kv, key: KeyRow): Promise<string | null> {
  return isPerson(key)
    ? (await kv.get(consoleKeys.signIn(key.id))).value?.lookup ?? null
    : (await kv.get(controlKeys.apiKeyById(key.id))).value;
}
