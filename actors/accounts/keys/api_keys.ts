/**
 * API keys: create, revoke, rotate. A key never makes a wider one: not in level, reach, permissions
 * or time. It ends none that may do more. `by` is the calling key. When it is null, the caller is a command on the machine itself,
 * which has no such bounds.
 */
import { invalidRequest, invalidState, notFound } from "../../../lib/errors.ts";
import type { Id, IdentityId, PartnerId, TenantId } from "../../../lib/ids.ts";
import { type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import type { FieldChange } from "../../../lib/store/rows/audit.ts";
import { controlKeys, type KeyLevel, type KeyRow, type Permission } from "../../../lib/store/rows/control.ts";
import { scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { scopeName, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import { actorOf } from "../../audit/actor.ts";
import { type AuditedDeps, type AuditEntry, auditWrites } from "../../audit/write.ts";
import { keyChanges } from "../model/audit_fields.ts";
import { exceeded, refuseStronger, refuseWider, subjectOf } from "./key_rules.ts";
import { reachesKey, wider } from "../model/reach.ts";
import { hashKey, type KeyMode, mintKey, type ParsedKey } from "../../../lib/api_key_text.ts";
import type { Random } from "../../../lib/runtime/ports.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { tenantOf } from "../tenants/tenancy.ts";
import { ROLES } from "./roles.ts";

export interface KeyDeps extends AuditedDeps {
  random: Pick<Random, "bytes">;
  /** `PM_KEY_PEPPER`. */
  pepper: Uint8Array;
  mode: KeyMode;
}

/** What a new key shall be. The id that its level needs defaults to the calling key's own. */
export interface KeySpec {
  name: string;
  level: KeyLevel;
  partner_id?: PartnerId | undefined;
  tenant_id?: TenantId | undefined;
  identity_id?: IdentityId | undefined;
  permissions: Permission[];
  /** Unix ms; null: never. */
  expires_at: number | null;
}

/** A row with its key string, which nobody sees again. */
export interface MintedKey {
  row: KeyRow;
  secret: string;
}

/** @throws ApiError 400, 403 `key_scope_exceeded`, 404 for what is out of the calling key's reach. */
export async function createKey(d: KeyDeps, spec: KeySpec, by: KeyRow | null): Promise<MintedKey> {
  if (by !== null && wider(spec.level, by.level)) {
    throw exceeded("make", `its level would be wider than ${by.level}`);
  }
  const { tenant, ...subject } = await subjectOf(d.kv, spec, by);
  if (spec.expires_at !== null && spec.expires_at <= d.now()) {
    throw invalidRequest([{ path: "expires_at", message: "must be in the future" }]);
  }
  const draft = {
    name: spec.name,
    level: spec.level,
    ...subject,
    permissions: [...new Set(spec.permissions)],
    expires_at: spec.expires_at,
  };
  if (by !== null) refuseWider("make", draft, by);
  const { row, secret, writes, lookup } = minted(d, draft, by);
  const checks = [{ key: controlKeys.apiKey(lookup), versionstamp: null }];
  writes.push(...auditOf(d, "key.created", row, by, tenant));
  const made = { unit: { checks, writes }, result: { row, secret } };
  return await change(d.committer, row.id, () => Promise.resolve(made));
}

/**
 * Revokes a key. Doing it twice changes nothing.
 * @returns the row, and its look-up part for the caches
 * @throws ApiError 403 when the key may do more than the caller, 404
 */
export async function revokeKey(
  d: AuditedDeps,
  id: Id<"key">,
  by: KeyRow | null,
): Promise<{ row: KeyRow; lookup: string }> {
  return await change(d.committer, id, async () => {
    const { row: old, lookup, versionstamp, tenant } = await readKey(d.kv, id, by);
    if (by !== null) refuseStronger("revoke", old, by);
    if (old.revoked_at !== null) return { unit: null, result: { row: old, lookup } };
    const row: KeyRow = { ...old, revoked_at: d.now() };
    const writes: Write[] = [
      setRow(controlKeys.apiKey(lookup), row),
      ...auditOf(d, "key.revoked", row, by, tenant, keyChanges(old, row)),
    ];
    return {
      unit: { checks: [{ key: controlKeys.apiKey(lookup), versionstamp }], writes },
      result: { row, lookup },
    };
  });
}

/**
 * A new key like the old one, which stays good for `overlapHours` (0 to 168).
 * @returns the new key, and the old one's look-up part, for the caches.
 * @throws ApiError 403 when the old key is wider than the caller, 404, 409 `invalid_state` when it was revoked or rotated.
 */
export async function rotateKey(
  d: KeyDeps,
  id: Id<"key">,
  overlapHours: number,
  by: KeyRow | null,
): Promise<MintedKey & { replaced: string }> {
  return await change(d.committer, id, async () => {
    const { row: old, lookup, versionstamp, tenant } = await readKey(d.kv, id, by);
    const now = d.now();
    if (old.revoked_at !== null || old.expires_at !== null && old.expires_at <= now) {
      throw invalidState(
        "Cannot rotate this key: it is no longer valid.",
        "Create a new key.",
      );
    }
    if (by !== null) refuseWider("rotate", old, by);
    // A second new key would inherit the end of the first overlap as its expiry.
    if (old.replaced_by !== undefined) {
      throw invalidState(
        `Cannot rotate this key: ${old.replaced_by} has replaced it already.`,
        "Rotate that key instead. To end this one now, revoke it.",
      );
    }
    const { row, secret, writes, lookup: fresh } = minted(d, old, by);
    const until = now + overlapHours * HOUR_MS;
    const ended: KeyRow = overlapHours === 0
      ? { ...old, revoked_at: now }
      : { ...old, replaced_by: row.id, expires_at: Math.min(old.expires_at ?? until, until) };
    writes.push(
      setRow(controlKeys.apiKey(lookup), ended),
      ...auditOf(d, "key.rotated", old, by, tenant, keyChanges(old, { ...ended, replaced_by: row.id })),
    );
    const checks = [
      { key: controlKeys.apiKey(lookup), versionstamp },
      { key: controlKeys.apiKey(fresh), versionstamp: null },
    ];
    return { unit: { checks, writes }, result: { row, secret, replaced: lookup } };
  });
}

/** The row of `PM_FIRST_KEY`: a platform key with all permissions. */
export const firstKey = (d: KeyDeps, key: ParsedKey): Promise<KeyRow> =>
  ensureKey(d, key, { name: "first key", permissions: [...ROLES.admin] });

/** The row of a platform key that the settings define. It is created if it is missing, by one of several instances. */
export async function ensureKey(
  d: KeyDeps,
  key: ParsedKey,
  spec: Pick<KeyRow, "name" | "permissions">,
): Promise<KeyRow> {
  return await change(d.committer, key.lookup, async () => {
    const { value } = await d.kv.get(controlKeys.apiKey(key.lookup));
    if (value !== null) return { unit: null, result: value };
    const { row, writes } = stored(d, key, {
      ...spec,
      level: "platform",
      partner_id: null,
      tenant_id: null,
      identity_id: null,
      expires_at: null,
    }, null);
    writes.push(...auditOf(d, "key.created", row, "service", null));
    return {
      unit: { checks: [{ key: controlKeys.apiKey(key.lookup), versionstamp: null }], writes },
      result: row,
    };
  });
}

/** A key by its id, within reach. @throws ApiError 404 `key_not_found` */
export async function readKey(kv: Kv, id: Id<"key">, by: KeyRow | null) {
  // The reads are the same whether the key is there or not: see `tenantOf`.
  const { value: lookup } = await kv.get(controlKeys.apiKeyById(id));
  const { value: row, versionstamp } = await kv.get(controlKeys.apiKey(lookup ?? ""));
  const tenant = await tenantOf(kv, row?.tenant_id);
  if (lookup === null || row === null || row.tenant_id !== null && tenant === null) throw notFound("key");
  if (by !== null && !reachesKey(by, row, tenant)) throw notFound("key");
  return { row, lookup, versionstamp, tenant };
}

type Draft = Pick<
  KeyRow,
  "name" | "level" | "partner_id" | "tenant_id" | "identity_id" | "permissions" | "expires_at"
>;

function minted(
  d: KeyDeps,
  draft: Draft,
  by: KeyRow | null,
): MintedKey & { lookup: string; writes: Write[] } {
  const key = mintKey(d.mode, d.random);
  return { ...stored(d, key, draft, by), secret: key.text, lookup: key.lookup };
}

/** What a store keeps of a key. */
function stored(
  d: KeyDeps,
  { text, lookup }: ParsedKey,
  draft: Draft,
  by: KeyRow | null,
): { row: KeyRow; writes: Write[] } {
  const row: KeyRow = {
    id: d.ids.next("key"),
    hash: hashKey(text, d.pepper),
    name: draft.name,
    level: draft.level,
    partner_id: draft.partner_id,
    tenant_id: draft.tenant_id,
    identity_id: draft.identity_id,
    permissions: draft.permissions,
    expires_at: draft.expires_at,
    revoked_at: null,
    created_by: actorOf(by),
    created_at: d.now(),
  };
  return { row, writes: keyWrites(lookup, row) };
}

export const keyWrites = (lookup: string, row: KeyRow): Write[] => [
  setRow(controlKeys.apiKey(lookup), row),
  setRow(controlKeys.apiKeyById(row.id), lookup),
  setRow(controlKeys.apiKeyOfScope(scopeName(scopeOfEndpoint(row)), row.id), lookup),
];

function auditOf(
  d: AuditedDeps,
  action: string,
  row: KeyRow,
  by: AuditEntry["by"],
  tenant: TenantRow | null,
  changes: FieldChange[] = keyChanges(null, row),
): Write[] {
  const partner = row.partner_id ?? tenant?.partner_id ?? null;
  return auditWrites(d, { action, by, tenant: row.tenant_id, partner, subject: row.id, changes });
}
