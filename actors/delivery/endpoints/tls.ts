/** An endpoint's TLS settings as the dialer takes them, and what they add to the cause of a failure. */
import type { Sent } from "../../../lib/http/guard/guarded_http.ts";
import type { Outcome } from "../../../lib/http/outcome.ts";
import type { TlsIdentity } from "../../../lib/runtime/ports.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { completeChain } from "../../../lib/x509/certificates.ts";
import { toPem } from "../../../lib/x509/pem.ts";
import type { OpenSecrets } from "./secrets.ts";

/** Kept as long as the opened secrets, whose cache tells revisions apart. */
const identities = new WeakMap<OpenSecrets, Promise<TlsIdentity | null>>();

/**
 * Null: the certificates cannot be read, or have changed since the row was. Never rejects.
 * @param row one with `tls`
 */
export function identityOf(
  kv: Kv,
  row: EndpointRow,
  secrets: OpenSecrets,
  now: number,
): Promise<TlsIdentity | null> {
  const known = identities.get(secrets);
  if (known !== undefined) return known;
  const reading = readIdentity(kv, row, secrets.clientKey, now).catch(() => null).then((identity) => {
    if (identity === null) identities.delete(secrets);
    return identity;
  });
  identities.set(secrets, reading);
  return reading;
}

/** Null: the certificates are not those of this row. @param key as PKCS #8 @param now Unix ms */
export async function readIdentity(
  kv: Kv,
  row: EndpointRow,
  key: Uint8Array | null,
  now: number,
): Promise<TlsIdentity | null> {
  const { value } = await kv.get(endpointKeys.certificates(row.id));
  if (value === null || value.revision !== row.tls?.revision) return null;
  const { client_certificate: chain, ca } = value;
  return {
    id: `${row.id} ${value.revision}`,
    ...key !== null &&
      { certificate: ca === null ? chain! : completeChain(chain!, ca, now), key: toPem("PRIVATE KEY", key) },
    ...ca !== null && { ca },
  };
}

/** A receiver says the same of a missing, an untrusted and an expired certificate, or nothing. We know which one we sent. */
export function withClientCause({ outcome, seen }: Sent, { tls }: EndpointRow, now: number): Outcome {
  if (outcome.kind !== "failed" || !tls?.client_certificate) return outcome;
  const isRejected = outcome.cause?.startsWith("client_certificate_");
  const isDropped = outcome.cause === "closed_before_request"
    ? typeof seen?.timing.connect_ms === "number"
    : outcome.cause === "closed_without_response" && typeof seen?.timing.tls_ms === "number";
  if (!isRejected && !isDropped) return outcome;
  if (now > tls.client_certificate.expires_at) return { ...outcome, cause: "client_certificate_expired" };
  return {
    ...outcome,
    cause: isRejected ? "client_certificate_rejected" : "closed_after_client_certificate",
  };
}
