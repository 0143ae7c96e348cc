/** An endpoint's `tls` as responses show it, with its warnings. */
import * as z from "zod";
import { tlsWarnings } from "../../../actors/accounts/endpoints/credentials/tls_warnings.ts";
import type { FieldError } from "../../../lib/errors.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { CertificateFacts } from "../../../lib/x509/certificates.ts";
import { instantShown, iso } from "../../server/schemas.ts";
import type { Services } from "../../server/services.ts";

const certificateShown = z.object({
  subject: z.string(),
  issuer: z.string(),
  fingerprint: z.string().meta({ description: "SHA-256, as `openssl x509 -fingerprint -sha256` prints it." }),
  expires_at: instantShown,
});

export const tlsShown = z.object({
  client_certificate: certificateShown.nullable(),
  ca: z.array(certificateShown).nullable(),
}).nullable().meta({ description: "The key is never shown." });

export const tlsWarningsShown = z.array(z.object({ path: z.string(), message: z.string() })).optional().meta({
  description: "Certificates of `tls` that have expired, or do within 30 days. Absent when there is none.",
});

const showCertificate = (
  { subject, issuer, fingerprint, expires_at }: CertificateFacts,
): z.infer<typeof certificateShown> => ({
  subject,
  issuer,
  fingerprint,
  expires_at: iso(expires_at),
});

export const showTls = ({ tls }: EndpointRow): z.infer<typeof tlsShown> =>
  tls === undefined ? null : {
    client_certificate: tls.client_certificate && showCertificate(tls.client_certificate),
    ca: tls.ca?.map(showCertificate) ?? null,
  };

export function tlsWarningsOf(services: Services, row: EndpointRow): { warnings?: FieldError[] } {
  const found = tlsWarnings(row, services.now(), services.guard.whyNoTls);
  return found.length === 0 ? {} : { warnings: found.map(({ path, message }) => ({ path, message })) };
}
