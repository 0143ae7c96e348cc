/** What is wrong with an endpoint's stored TLS settings, or soon will be. For the API, the pages and `doctor`. Pure. */
import type { FieldError } from "../../../../lib/errors.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { type CertificateFacts, dateText } from "../../../../lib/x509/certificates.ts";

/** So long before a certificate expires, its endpoint warns of it. */
const CERTIFICATE_WARNING_MS = 30 * DAY_MS;

export interface TlsWarning extends FieldError {
  /** What `message` speaks of, for a sentence: `The client certificate`. */
  about: string;
  /** Deliveries probably fail, or wait, already. */
  isAcute: boolean;
}

/** @param now Unix ms @param whyNoTls as `GuardedHttp` has it */
export function tlsWarnings({ tls }: Pick<EndpointRow, "tls">, now: number, whyNoTls?: string): TlsWarning[] {
  if (tls === undefined) return [];
  const warnings: TlsWarning[] = [], { client_certificate: client } = tls, authorities = tls.ca ?? [];
  const ofClient = { path: "tls.client_certificate", about: "The client certificate" };
  if (whyNoTls !== undefined) {
    const message = `cannot be used on this service, because ${whyNoTls}. Deliveries wait`;
    warnings.push({ path: "tls", about: "TLS settings", message, isAcute: true });
  }
  if (client !== null && isEnding(client, now)) warnings.push({ ...ofClient, ...expiryOf(client, now) });
  if (client?.excludes_clients) {
    const message =
      "is not issued for client authentication (extended key usage), so most receivers reject it";
    warnings.push({ ...ofClient, message, isAcute: false });
  }
  for (const authority of authorities.filter((one) => isEnding(one, now))) {
    const isRenewed = authorities.some((other) =>
      other.subject === authority.subject && !isEnding(other, now)
    );
    if (!isRenewed) {
      warnings.push({ path: "tls.ca", about: "The trusted authority", ...expiryOf(authority, now) });
    }
  }
  return warnings;
}

const isEnding = ({ expires_at }: CertificateFacts, now: number): boolean =>
  expires_at - now < CERTIFICATE_WARNING_MS;

function expiryOf(
  { subject, expires_at }: CertificateFacts,
  now: number,
): Pick<TlsWarning, "message" | "isAcute"> {
  const date = dateText(expires_at), days = Math.round((expires_at - now) / DAY_MS);
  if (now > expires_at) return { message: `"${subject}" expired on ${date}`, isAcute: true };
  return { message: `"${subject}" expires ${days > 1 ? `in ${days} days, ` : ""}on ${date}`, isAcute: false };
}
