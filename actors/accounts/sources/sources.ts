/** Sources: create, change, rotate the URL, delete. Each change is audited in its commit. */
import { ApiError, invalidRequest, invalidState } from "../../../lib/errors.ts";
import type { SourceId } from "../../../lib/ids.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import type { Random } from "../../../lib/runtime/ports.ts";
import type { Sealer } from "../../../lib/runtime/seal.ts";
import { isKnownProvider, type ProviderChoice, providerOf } from "../../../lib/sources/providers.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import { activityKeys } from "../../../lib/store/rows/source_activity.ts";
import { sourceKeys, type SourceRow, type SourceSecrets } from "../../../lib/store/rows/sources.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { requireVersion, type StoreFormat } from "../../../lib/store/versions/formats.ts";
import type { By } from "../../audit/actor.ts";
import { changesOf } from "../../audit/changes.ts";
import { type AuditedDeps, auditWrites } from "../../audit/write.ts";
import { openSecrets, sealSecrets } from "../../delivery/endpoints/source_cache.ts";
import { clashingHeader } from "./endpoint_rules.ts";
import { mergeCustom, type NewSource, type SourcePatch, sourceProblems } from "./input.ts";
import { endpointsOfSource, readSource, sourceNames } from "./read.ts";
import { newToken, pastTokens } from "./token.ts";

export const MAX_SOURCES_PER_TENANT = 100;
const MAX_PAST_URLS = 10;
const PUBLIC_FIELDS = ["name", "provider", "custom.*", "forward_headers", "secret_count"];

export interface SourceDeps extends AuditedDeps {
  random: Random;
  schema?: StoreFormat;
  sealer: Pick<Sealer, "seal" | "open">;
}

/** A source with its secrets in plain text. */
type Unsealed = Omit<SourceRow, "secrets_enc" | "secret_count"> & SourceSecrets;

/** @throws ApiError 409 while an earlier release, which does not know the provider, may be running */
function requireKnownProvider(d: SourceDeps, source: ProviderChoice): void {
  const { since, title } = providerOf(source);
  if (since !== undefined) requireVersion(d.schema, since, `sources for ${title}`);
}

/** @throws ApiError 400, 409 */
async function sealed(
  d: SourceDeps,
  { token, previous_token, older_tokens, secrets, offered, ...row }: Unsealed,
): Promise<SourceRow> {
  const errors = sourceProblems(row, secrets);
  if (errors.length > 0) throw invalidRequest(errors);
  requireKnownProvider(d, row);
  // An offered secret is shown, so it must go as soon as it verifies requests.
  const plain = {
    token,
    previous_token,
    older_tokens,
    secrets,
    offered: secrets.includes(offered!) ? undefined : offered,
  };
  return { ...row, secrets_enc: await sealSecrets(d.sealer, row.id, plain), secret_count: secrets.length };
}

type Audited = SourceRow & Partial<SourceSecrets> | null;

function audit(
  d: SourceDeps,
  action: string,
  by: By,
  tenant: TenantRow,
  old: Audited,
  next: Audited,
): Write[] {
  const fieldsOf = (source: Audited): object | null => {
    if (source === null) return null;
    const { name, provider, custom, forward_headers, secret_count, secrets, token } = source;
    return {
      name,
      provider,
      custom,
      forward_headers,
      secret_count,
      secrets: secrets?.join("\n") || null,
      url: token,
    };
  };
  const changes = changesOf(fieldsOf(old), fieldsOf(next), PUBLIC_FIELDS), subject = (old ?? next)!.id;
  return auditWrites(d, { action, by, tenant: tenant.id, partner: tenant.partner_id, subject, changes });
}

/** What needs no tenant, so that a refused request creates none. @throws ApiError 400, 409 */
export function checkNewSource(d: SourceDeps, given: NewSource): void {
  requireKnownProvider(d, given);
  const errors = sourceProblems(given, given.secrets ?? []);
  if (errors.length > 0) throw invalidRequest(errors);
}

/** @throws ApiError 400, 409 */
export async function createSource(
  d: SourceDeps,
  tenant: TenantRow,
  given: NewSource,
  by: By,
): Promise<SourceRow> {
  checkNewSource(d, given);
  const id = d.ids.next("source"), now = d.now(), { name, secrets = [] } = given;
  const times = { previous_url_expires_at: null, created_at: now, updated_at: now };
  const row = await sealed(d, {
    id,
    tenant_id: tenant.id,
    ...given,
    ...times,
    secrets,
    token: newToken(id, d.random),
  });
  return await change(d.committer, `sources ${tenant.id}`, async () => {
    const names = await sourceNames(d.kv, tenant.id), key = sourceKeys.sourceNamed(tenant.id, name);
    if (names.has(name)) {
      throw new ApiError(
        "already_exists",
        `Cannot create the source: this tenant already has one named "${name}".`,
        "Choose another name, or change the existing source.",
        { source_id: names.get(name) },
      );
    }
    if (names.size >= MAX_SOURCES_PER_TENANT) {
      throw invalidState(
        `Cannot create the source: a tenant may have ${MAX_SOURCES_PER_TENANT}.`,
        "Delete a source, or use another tenant.",
      );
    }
    const writes = [
      setRow(sourceKeys.source(id), row),
      setRow(key, id),
      ...audit(d, "source.created", by, tenant, null, row),
    ];
    return { unit: { checks: [{ key, versionstamp: null }], writes }, result: row };
  });
}

/** @param edit gets null if the master key does not decrypt the source's secrets */
function editSource(
  d: SourceDeps,
  id: SourceId,
  action: string,
  by: By,
  edit: (old: SourceSecrets | null, row: SourceRow) => SourceSecrets & Partial<Unsealed>,
): Promise<SourceRow> {
  return change(d.committer, id, async () => {
    const { key, value: old, versionstamp, tenant } = await readSource(d.kv, id);
    if (!isKnownProvider(old.provider)) {
      throw invalidState(
        `Cannot change the source: this release does not know the provider ${old.provider}.`,
        "Upgrade every instance.",
      );
    }
    const before = await openSecrets(d.sealer, old), edited = edit(before, old);
    const row = await sealed(d, { ...old, ...edited, updated_at: d.now() });
    for (
      const endpoint of edited.custom || edited.forward_headers ? await endpointsOfSource(d.kv, row) : []
    ) {
      const name = clashingHeader(row, endpoint);
      if (name) {
        const path = edited.forward_headers?.includes(name) ? "forward_headers" : "custom";
        throw invalidRequest([{ path, message: `has ${name}, which ${endpoint.id} sets itself` }]);
      }
    }
    const writes = [
      setRow(key, row),
      ...audit(d, action, by, tenant, { ...old, ...before }, { ...row, ...edited }),
    ];
    return { unit: { checks: [{ key, versionstamp }], writes }, result: row };
  });
}

const undecryptable = (): ApiError =>
  invalidState(
    "Cannot change the source: the master key does not decrypt its URL and secrets.",
    "Restore the master key. If it is lost, rotate the URL with overlap_hours 0, and set the secrets again.",
  );

/** @throws ApiError 400, 404, 409 */
export const updateSource = (d: SourceDeps, id: SourceId, patch: SourcePatch, by: By): Promise<SourceRow> =>
  editSource(d, id, "source.updated", by, (old, row) => {
    if (old === null) throw undecryptable();
    const custom = patch.custom && mergeCustom(row.custom, patch.custom), { forward_headers } = patch;
    return {
      ...old,
      secrets: patch.secrets ?? old.secrets,
      ...custom && { custom },
      ...forward_headers && { forward_headers },
    };
  });

/** The current URL works for `overlapHours` more, and each earlier one until its own expiry. 0 ends them all. @throws ApiError 404, 409 */
export const rotateSourceUrl = (
  d: SourceDeps,
  id: SourceId,
  overlapHours: number,
  by: By,
): Promise<SourceRow> =>
  editSource(d, id, "source.url_rotated", by, (old, row) => {
    if (old === null && overlapHours > 0) throw undecryptable();
    const older_tokens = overlapHours === 0
      ? []
      : pastTokens(row, old!).filter((past) => past.expires_at > d.now());
    if (older_tokens.length >= MAX_PAST_URLS) {
      throw invalidState(
        `Cannot rotate the URL: ${MAX_PAST_URLS} earlier ones still work.`,
        "Wait until one has expired, or end them all with overlap_hours 0.",
      );
    }
    return {
      secrets: old?.secrets ?? [],
      token: newToken(id, d.random),
      previous_token: old?.token,
      older_tokens,
      previous_url_expires_at: overlapHours === 0 ? null : d.now() + overlapHours * HOUR_MS,
    };
  });

/** Its events stay. @throws ApiError 404; 409 while an endpoint needs its secret */
export function deleteSource(d: SourceDeps, id: SourceId, by: By): Promise<void> {
  return change(d.committer, id, async () => {
    const { key, value: row, versionstamp, tenant } = await readSource(d.kv, id);
    const webhook_ids = (await endpointsOfSource(d.kv, row)).map((endpoint) => endpoint.id);
    if (webhook_ids.length > 0) {
      throw new ApiError(
        "invalid_state",
        `Cannot delete the source: it signs the deliveries to ${webhook_ids.join(", ")}.`,
        "Delete the source's endpoints first.",
        { webhook_ids },
      );
    }
    const writes: Write[] = [
      { op: "delete", key },
      { op: "delete", key: sourceKeys.sourceNamed(tenant.id, row.name) },
      { op: "delete", key: activityKeys.activity(id) },
      { op: "delete", key: activityKeys.refusing(tenant.id, id) },
      ...audit(d, "source.deleted", by, tenant, row, null),
    ];
    return { unit: { checks: [{ key, versionstamp }], writes }, result: undefined };
  });
}
