/** Reads the certificates of an endpoint's TLS settings, and refuses those that would fail on Deno or on Node. Pure. */
import type { Buffer } from "node:buffer";
import { X509Certificate } from "node:crypto";
import { cleanLine } from "../text/text.ts";
import { childrenOf, extensionsOf, firstElement, publicKeyOf, signatureAlgorithmOf } from "./der.ts";
import { PemError, readPem, toPem } from "./pem.ts";

/** What may be shown of a certificate. */
export interface CertificateFacts {
  subject: string;
  issuer: string;
  /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
  fingerprint: string;
  /** Unix ms. */
  expires_at: number;
}

/** A client certificate with its issuers, and an endpoint's authorities. Deno parses them for each connection (L1). */
const MAX_CHAIN_CERTIFICATES = 8;
const MAX_AUTHORITIES = 20;
/** What is shown of a certificate's subject or issuer. */
const MAX_CERTIFICATE_NAME_CHARS = 160;
export const MIN_RSA_BITS = 2_048;
export const MAX_RSA_BITS = 4_096;
/** OIDs in hex. */
const RSA = "2a864886f70d010101", EXTENDED_KEY_USAGE = "551d25", CLIENT_AUTH = "2b06010505070302";
const SUBJECT_KEY_ID = "551d0e", AUTHORITY_KEY_ID = "551d23";
const WEAK_SIGNATURES = new Map([["2a864886f70d010104", "MD5"], ["2a864886f70d010105", "SHA-1"], [
  "2a8648ce3d0401",
  "SHA-1",
]]);

/** `2027-01-15 09:30 UTC` */
export const dateText = (ms: number): string =>
  `${new Date(ms).toISOString().slice(0, 16).replace("T", " ")} UTC`;

/** `O=Acme, CN=hooks`. Node escapes some characters and Deno does not. */
const nameText = (name: string | undefined): string =>
  cleanLine(
    (name ?? "").replaceAll("\n", ", ").replace(/\\([,+"<>;#\\ ])/g, "$1"),
    MAX_CERTIFICATE_NAME_CHARS,
  );

const named = ({ subject }: X509Certificate): string => `"${nameText(subject)}"`;

export const factsOf = (certificate: X509Certificate): CertificateFacts => ({
  subject: nameText(certificate.subject),
  issuer: nameText(certificate.issuer),
  fingerprint: certificate.fingerprint256,
  expires_at: certificate.validToDate.getTime(),
});

/** Whether its extended key usage leaves out client authentication. Most servers then reject it. */
export function excludesClients(certificate: X509Certificate): boolean {
  const usage = extensionsOf(certificate).get(EXTENDED_KEY_USAGE);
  return usage !== undefined &&
    childrenOf(usage.value).every(({ body }) => body.toString("hex") !== CLIENT_AUTH);
}

/** A client certificate, then its issuers, in whatever order they are given. @param now Unix ms @throws PemError */
export function readChain(ders: readonly Buffer[], now: number): X509Certificate[] {
  if (ders.length > MAX_CHAIN_CERTIFICATES) {
    throw new PemError(
      `has ${ders.length} certificates, and a chain may have ${MAX_CHAIN_CERTIFICATES}. Give only the client certificate and its intermediates`,
    );
  }
  const chain = sortChain(parseAll(ders));
  for (const certificate of chain) {
    const fault = dateFault(certificate, now) ?? keyFault(certificate) ?? signatureFault(certificate);
    if (fault !== null) throw new PemError(fault);
  }
  return chain;
}

/** Authorities to trust. Those that have expired or are too weak are left out, unless no other is usable. @throws PemError */
export function readAuthorities(ders: readonly Buffer[], now: number): X509Certificate[] {
  if (ders.length > MAX_AUTHORITIES) {
    throw new PemError(
      `has ${ders.length} certificates, and ${MAX_AUTHORITIES} are allowed. Give only the authority that signed the receiver's certificate; a public one needs no ca`,
    );
  }
  const all = parseAll(ders), faults = all.map((one) => dateFault(one, now) ?? keyFault(one));
  if (!faults.includes(null)) throw new PemError(faults[0]!);
  // The successor of an authority may begin later.
  return all.filter((one) => now <= one.validToDate.getTime() && keyFault(one) === null);
}

/** Each certificate once. */
function parseAll(ders: readonly Buffer[]): X509Certificate[] {
  const parsed = ders.map((der, i) => {
    try {
      // OpenSSL's TRUSTED CERTIFICATE has more bytes after the certificate.
      const certificate = new X509Certificate(firstElement(der).whole);
      // Whatever is read of it later must not throw.
      keyFault(certificate), signatureFault(certificate), excludesClients(certificate);
      dateText(factsOf(certificate).expires_at), dateText(certificate.validFromDate.getTime());
      return certificate;
    } catch {
      throw new PemError(
        `has a damaged certificate${ders.length > 1 ? ` (number ${i + 1})` : ""}: copy the file again`,
      );
    }
  });
  return [...new Map(parsed.map((certificate) => [certificate.fingerprint256, certificate])).values()];
}

/** The client certificate is the one whose issuers include all others. A cross-signed issuer may be there twice. */
function sortChain(given: readonly X509Certificate[]): X509Certificate[] {
  const chains = given.toSorted((a, b) => Number(a.ca) - Number(b.ca)).map((first) => {
    const chain = new Set([first]);
    for (const { issuer } of chain) for (const one of given) if (one.subject === issuer) chain.add(one);
    return [...chain];
  });
  const longest = chains.reduce((best, chain) => chain.length > best.length ? chain : best);
  const stranger = given.find((one) => !longest.includes(one));
  if (stranger === undefined) return longest;
  throw new PemError(
    `has a certificate that does not belong to the chain: ${
      named(stranger)
    }. Add the intermediate that links it, or remove it. The receiver's authority goes into ca`,
  );
}

/**
 * Appends the intermediates that a sorted chain lacks and `ca` has. Only OpenSSL would do so by itself. All three are PEM.
 * @param now Unix ms
 */
export function completeChain(chain: string, ca: string, now: number): string {
  const links = parseAll(readPem(chain).certificates);
  const usable = parseAll(readPem(ca).certificates).filter((one) =>
    one.subject !== one.issuer && (dateFault(one, now) ?? signatureFault(one)) === null
  );
  while (links.length < MAX_CHAIN_CERTIFICATES) {
    const next = usable.find((one) => isIssuerOf(one, links.at(-1)!));
    if (next === undefined || links.some(({ subject }) => subject === next.subject)) break;
    links.push(next);
  }
  return links.map(({ raw }) => toPem("CERTIFICATE", raw)).join("");
}

/** An authority may keep its name when it gets a new key, so key identifiers count where both certificates have one. */
function isIssuerOf(issuer: X509Certificate, certificate: X509Certificate): boolean {
  if (issuer.subject !== certificate.issuer) return false;
  const own = extensionsOf(issuer).get(SUBJECT_KEY_ID)?.value.body;
  const wanted = extensionsOf(certificate).get(AUTHORITY_KEY_ID)?.value.body;
  return own === undefined || wanted?.[0] !== 0x80 || wanted.includes(own); // 0x80 is the tag of `keyIdentifier`
}

function dateFault(certificate: X509Certificate, now: number): string | null {
  const from = certificate.validFromDate.getTime(), until = certificate.validToDate.getTime();
  if (now > until) {
    return `has a certificate that expired on ${dateText(until)}: ${named(certificate)}. Give a renewed one`;
  }
  return now < from
    ? `has a certificate that is not valid before ${dateText(from)}: ${named(certificate)}`
    : null;
}

function keyFault(certificate: X509Certificate): string | null {
  const { algorithm, key } = publicKeyOf(certificate);
  if (algorithm !== RSA) return null;
  const modulus = childrenOf(firstElement(key))[0]!.body;
  const bits = modulus.length * 8 - (Math.clz32(modulus[0]!) - 24);
  return bits >= MIN_RSA_BITS
    ? null
    : `has a certificate that is too weak: ${
      named(certificate)
    } has an RSA key of ${bits} bits, and ${MIN_RSA_BITS} are needed`;
}

/** Nobody checks the signature of a certificate that signs itself. */
function signatureFault(certificate: X509Certificate): string | null {
  const hash = WEAK_SIGNATURES.get(signatureAlgorithmOf(certificate));
  return hash === undefined || certificate.subject === certificate.issuer
    ? null
    : `has a certificate that is too weak: ${
      named(certificate)
    } is signed with ${hash}. Have it issued again with SHA-256`;
}
