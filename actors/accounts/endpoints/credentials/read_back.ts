/**
 * Reading an endpoint's signing secret and header values back. Only a tenant's policy (`readable_secrets`) allows it.
 * A value is returned after its audit row has committed, and is neither cached nor logged. The caller checks the key's
 * permission and reach.
 */
import { ApiError, notFound } from "../../../../lib/errors.ts";
import { type EndpointHeaders, isSent } from "../../../../lib/http/endpoint_headers.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import type { Sealer } from "../../../../lib/runtime/seal.ts";
import { formatSecret } from "../../../../lib/signing/signing.ts";
import { change } from "../../../../lib/store/commit/change.ts";
import { endpointKeys, type EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { tenantKeys, type TenantRow } from "../../../../lib/store/rows/tenants.ts";
import type { By } from "../../../audit/actor.ts";
import { type AuditedDeps, auditWrites } from "../../../audit/write.ts";
import { secretAad } from "../../../delivery/endpoints/secrets.ts";

export interface ReadBackDeps extends AuditedDeps {
  sealer: Pick<Sealer, "open">;
}

export interface HeadersRead {
  /** Lower-case name → value. */
  headers: EndpointHeaders;
  /** The names of the other headers. They hold the receiver's credentials, so their values are never returned. */
  sensitive: string[];
}

/** Those that Svix hides, and no more: a program that reads the headers and writes them back would lose the others. */
const SENSITIVE_NAMES = new Set(["authorization", "www-authenticate", "x-api-key", "x-auth-token"]);

/** @param tenant null for an endpoint of a partner or the platform */
export const hasReadableSecrets = (tenant: Pick<TenantRow, "policy"> | null): boolean =>
  tenant?.policy.readable_secrets === true;

/** The current signing secret, `whsec_…`. @throws ApiError 403 `permission_denied`, 404, 503 */
export function readSecret(d: ReadBackDeps, id: EndpointId, by: By): Promise<string> {
  const read = async (row: EndpointRow) => formatSecret(await open(d, row.id, "secret_enc", row.secret_enc));
  return audited(d, id, "secret", by, read);
}

/** The static headers that are sent. @throws ApiError 403 `permission_denied`, 404, 503 */
export function readHeaders(d: ReadBackDeps, id: EndpointId, by: By): Promise<HeadersRead> {
  return audited(d, id, "headers", by, async (row) => {
    if (row.headers_enc === undefined) return { headers: {}, sensitive: [] };
    const json = new TextDecoder().decode(await open(d, row.id, "headers_enc", row.headers_enc));
    const sent = Object.entries<string>(JSON.parse(json)).filter(([name]) => isSent(row, name));
    return {
      headers: Object.fromEntries(sent.filter(([name]) => !SENSITIVE_NAMES.has(name))),
      sensitive: sent.map(([name]) => name).filter((name) => SENSITIVE_NAMES.has(name)),
    };
  });
}

type Readable = "secret" | "headers";

/** The commit checks the tenant's row, so no read succeeds after the policy was switched off. */
function audited<T>(
  d: ReadBackDeps,
  id: EndpointId,
  what: Readable,
  by: By,
  read: (row: EndpointRow) => Promise<T>,
): Promise<T> {
  return change(d.committer, id, async () => {
    const { value: row } = await d.kv.get(endpointKeys.endpoint(id));
    if (row === null || row.deleted_at !== null) throw notFound("webhook");
    if (row.tenant_id === null) throw notReadable(what, false);
    const { key, value: tenant, versionstamp } = await d.kv.get(tenantKeys.tenant(row.tenant_id));
    if (tenant === null) throw notFound("webhook");
    if (!hasReadableSecrets(tenant)) throw notReadable(what, true);
    const entry = { action: `webhook.${what}_read`, by, tenant: tenant.id, partner: tenant.partner_id };
    const writes = auditWrites(d, { ...entry, subject: id });
    return { unit: { checks: [{ key, versionstamp }], writes }, result: await read(row) };
  });
}

async function open(
  d: ReadBackDeps,
  id: EndpointId,
  column: "secret_enc" | "headers_enc",
  sealed: string,
): Promise<Uint8Array<ArrayBuffer>> {
  try {
    return await d.sealer.open(sealed, secretAad(column, id));
  } catch {
    throw new ApiError(
      "unavailable",
      "Cannot read the value: no master key of this service decrypts it.",
      "Restore the master key, or replace the value.",
    );
  }
}

function notReadable(what: Readable, hasTenant: boolean): ApiError {
  const instead = what === "secret" ? "Rotate the secret to get a new one" : "Set the headers again";
  return new ApiError(
    "permission_denied",
    `Cannot read the ${what === "secret" ? "secret" : "header values"}: ` +
      (hasTenant
        ? "the tenant's policy does not have readable_secrets."
        : "only a tenant's policy can have readable_secrets, and this endpoint has no tenant."),
    hasTenant ? `${instead}, or set policy.readable_secrets with a platform or partner key.` : `${instead}.`,
    { required: "policy.readable_secrets" },
  );
}
