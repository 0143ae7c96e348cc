/**
 * Repeats rotations. The old store has the new secret, sealed or hashed, and the restored store takes it over. An exported
 * audit log has no secret, so the replaced one is ended, and a person is told what to set.
 */
import { notFound } from "../../lib/errors.ts";
import { type EndpointId, type Id, parseId, type SourceId } from "../../lib/ids.ts";
import { change } from "../../lib/store/commit/change.ts";
import { type Kv, setRow } from "../../lib/store/kv.ts";
import { controlKeys, type KeyRow } from "../../lib/store/rows/control.ts";
import { endpointKeys, type EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { sourceKeys, type SourceRow } from "../../lib/store/rows/sources.ts";
import { rotateSecret } from "../accounts/endpoints/credentials/rotation.ts";
import { changed, live, updateEndpoint } from "../accounts/endpoints/endpoints.ts";
import { opener } from "../accounts/endpoints/seals.ts";
import { keyWrites, readKey } from "../accounts/keys/api_keys.ts";
import { readSource } from "../accounts/sources/read.ts";
import { rotateSourceUrl, updateSource } from "../accounts/sources/sources.ts";
import { auditWrites } from "../audit/write.ts";
import { openSecrets } from "../delivery/endpoints/source_cache.ts";
import type { PromotionDeps } from "./deps.ts";
import { valueOf } from "./later_changes.ts";
import type { LaterChange, Outcome } from "./protocol.ts";

const SIGNING_COLUMNS = [
  "secret_enc",
  "prev_secret_enc",
  "prev_secret_expires_at",
  "prev_older_enc",
  "prev_older_expire_at",
  "v1a_enc",
  "v1a_public",
  "prev_v1a_enc",
  "ed25519_versions",
] as const;

interface StoredKey {
  lookup: string;
  row: KeyRow;
}

export const changesSourceSecrets = (entry: LaterChange): boolean =>
  entry.action === "source.url_rotated" ||
  entry.action === "source.updated" && valueOf(entry, "secrets") !== undefined;

/** Reads `LaterChange.current` from the old store. Undefined: the entry is no rotation, or the row is gone. */
export async function currentIn(old: Kv, entry: LaterChange): Promise<unknown> {
  const { action, subject } = entry;
  if (action === "webhook.secret_rotated") {
    const { value: row } = await old.get(endpointKeys.endpoint(subject as EndpointId));
    return row === null ? undefined : Object.fromEntries(SIGNING_COLUMNS.map((name) => [name, row[name]]));
  }
  if (changesSourceSecrets(entry)) {
    return (await old.get(sourceKeys.source(subject as SourceId))).value ?? undefined;
  }
  const successor = action === "key.rotated" ? parseId("key", valueOf(entry, "replaced_by")) : null;
  const lookup = successor && (await old.get(controlKeys.apiKeyById(successor))).value;
  const row = lookup && (await old.get(controlKeys.apiKey(lookup))).value;
  return row ? { lookup, row } satisfies StoredKey : undefined;
}

/** The old key ends when the rotation said it would. The entry has no time if the key expired within the overlap anyway. */
function ended(old: KeyRow, entry: LaterChange): KeyRow {
  if (valueOf(entry, "revoked_at") !== undefined) return { ...old, revoked_at: old.revoked_at ?? entry.at };
  const until = Date.parse(`${valueOf(entry, "expires_at")}`) || (old.expires_at ?? entry.at);
  return { ...old, expires_at: Math.min(old.expires_at ?? Infinity, until) };
}

export async function repeatKeyRotation(d: PromotionDeps, entry: LaterChange): Promise<Outcome> {
  const successor = entry.current as StoredKey | undefined;
  await change(d.committer, entry.subject, async () => {
    const { row: old, lookup, versionstamp, tenant } = await readKey(d.kv, entry.subject as Id<"key">, null);
    const row = ended(old, entry);
    const { action, subject, changes } = entry, partner = old.partner_id ?? tenant?.partner_id ?? null;
    const writes = [
      setRow(controlKeys.apiKey(lookup), successor ? { ...row, replaced_by: successor.row.id } : row),
      ...successor ? keyWrites(successor.lookup, successor.row) : [],
      ...auditWrites(d, { action, by: null, tenant: old.tenant_id, partner, subject, changes }),
    ];
    return { unit: { checks: [{ key: controlKeys.apiKey(lookup), versionstamp }], writes }, result: null };
  });
  return successor ? { result: "repeated" } : {
    result: "needs_you",
    note: "The old key ends as it did, but this store lacks its successor. Create a new key for its users.",
  };
}

export async function repeatSecretRotation(d: PromotionDeps, entry: LaterChange): Promise<Outcome> {
  const id = entry.subject as EndpointId, key = endpointKeys.endpoint(id);
  const current = entry.current as Partial<EndpointRow> | undefined;
  const isTaken = current !== undefined && await change(d.committer, id, async () => {
    const { value, versionstamp } = await d.kv.get(key), old = live(value), row = { ...old, ...current };
    for (const name of SIGNING_COLUMNS) if (current[name] === undefined) delete row[name as "v1a_enc"];
    // The master key may have been rotated too.
    if (!await opener(d, row)("secret_enc").then(Boolean, () => false)) return { unit: null, result: false };
    const writes = await changed(d, old, { ...row, updated_at: d.now() }, { action: entry.action, by: null });
    return { unit: { checks: [{ key, versionstamp }], writes }, result: true };
  });
  if (isTaken) return { result: "repeated" };
  await updateEndpoint(d, id, { paused: true }, null);
  await rotateSecret(d, id, 0, null);
  return {
    result: "needs_you",
    note: "The old secret is ended, and the endpoint is paused. Set the receiver's secret with: " +
      `pylota-webhooks endpoints rotate ${id} --overlap-hours 0 --secret-file FILE. ${resumeAdvice(id)}`,
  };
}

export const resumeAdvice = (id: string): string =>
  `Then run: pylota-webhooks endpoints update ${id} --resume`;

export async function repeatSourceRotation(d: PromotionDeps, entry: LaterChange): Promise<Outcome> {
  const id = parseId("source", entry.subject), current = entry.current as SourceRow | undefined;
  if (id === null) throw notFound("source");
  if (current !== undefined && await openSecrets(d.sealer, current) !== null) {
    await change(d.committer, id, async () => {
      const { key, value: old, versionstamp, tenant } = await readSource(d.kv, id);
      const { secrets_enc, secret_count, previous_url_expires_at } = current, { action, changes } = entry;
      const writes = [
        setRow(key, { ...old, secrets_enc, secret_count, previous_url_expires_at, updated_at: d.now() }),
        ...auditWrites(d, {
          action,
          by: null,
          tenant: tenant.id,
          partner: tenant.partner_id,
          subject: id,
          changes,
        }),
      ];
      return { unit: { checks: [{ key, versionstamp }], writes }, result: null };
    });
    return { result: "repeated" };
  }
  if (entry.action === "source.url_rotated") {
    await rotateSourceUrl(d, id, 0, null);
    return { result: "needs_you", note: "The source has a new URL. Give it to the provider." };
  }
  await updateSource(d, id, { secrets: [] }, null);
  return {
    result: "needs_you",
    note: "The source's old secrets are removed. Set the provider's secret again.",
  };
}
