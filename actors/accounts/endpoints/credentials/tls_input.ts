/** What may be given as an endpoint's `tls`, parsed and checked. Pure. No message repeats a key. */
import type { Buffer } from "node:buffer";
import type { KeyObject, X509Certificate } from "node:crypto";
import * as z from "zod";
import { type ApiError, invalidRequest, invariant } from "../../../../lib/errors.ts";
import { MAX_VALUE_BYTES } from "../../../../lib/store/kv.ts";
import { readAuthorities, readChain } from "../../../../lib/x509/certificates.ts";
import { ENCRYPTED_KEY, type PemContent, PemError, readPem } from "../../../../lib/x509/pem.ts";
import { readPrivateKey } from "../../../../lib/x509/private_key.ts";

/** A field of an endpoint's `tls`, as it is given. A bundle of all public authorities fits, so that it gets its own error. */
const MAX_PEM_CHARS = 262_144;
/** Bytes of DER: a client certificate with its issuers, and an endpoint's authorities. */
const MAX_CHAIN_BYTES = 14_336;
const MAX_AUTHORITIES_BYTES = 30_720;
invariant(
  1.4 * (MAX_CHAIN_BYTES + MAX_AUTHORITIES_BYTES) < MAX_VALUE_BYTES,
  "the certificates fit one row as PEM",
);

const pem = (description: string): z.ZodOptional<z.ZodNullable<z.ZodString>> =>
  z.string().max(MAX_PEM_CHARS).nullish().meta({ description });

export const tlsGiven = z.strictObject({
  client_certificate: pem(
    "PEM: the certificate and its intermediates, in any order. It may hold the key, too. Alone it renews the certificate of the stored key. Null removes both.",
  ),
  client_key: pem("PEM, without a passphrase. Never shown."),
  ca: pem(
    "PEM: the authorities to trust instead of the public ones, or the receiver's self-signed certificate.",
  ),
});
export type TlsGiven = z.infer<typeof tlsGiven>;
type Field = keyof TlsGiven;

/** What is undefined stays as it is, and what is null is removed. */
export interface TlsChange {
  chain?: X509Certificate[] | null | undefined;
  key?: KeyObject | null | undefined;
  authorities?: X509Certificate[] | null | undefined;
}

export const refuseTls = (field: Field, message: string): ApiError =>
  invalidRequest([{ path: `tls.${field}`, message }]);

/** @param now Unix ms @throws ApiError 400 */
export function readTls(given: TlsGiven, now: number): TlsChange {
  const { ca } = given;
  return {
    ...readPair(given, now),
    authorities: typeof ca === "string" ? at("ca", () => readCa(ca, now)) : ca,
  };
}

function readPair(given: TlsGiven, now: number): TlsChange {
  const contentOf = (field: Field): PemContent | undefined => {
    const text = given[field];
    return typeof text === "string" ? at(field, () => readPem(text)) : undefined;
  };
  const first = contentOf("client_certificate"), second = contentOf("client_key");
  if (given.client_certificate === null || given.client_key === null) {
    if (first === undefined && second === undefined) return { chain: null, key: null };
    // A client that sends every field gives null for the one that a combined file makes needless.
  }
  if (first?.certificates.length === 0) {
    const isSwapped = hasKey(first) && second !== undefined && second.certificates.length > 0;
    throw refuseTls(
      "client_certificate",
      isSwapped
        ? "is a private key, and the key is a certificate: the two are swapped"
        : whyNoCertificate(first),
    );
  }
  if (second !== undefined && !hasKey(second)) {
    const instead = second.certificates.length > 0 ? "is a certificate, not a private key" : second.other;
    throw refuseTls("client_key", instead ?? "has no private key");
  }
  const certificates = (first ?? second)?.certificates ?? [], keyed = second ?? first;
  return {
    key: keyed !== undefined && hasKey(keyed)
      ? at(second ? "client_key" : "client_certificate", () => readPrivateKey(onlyKey(keyed)))
      : given.client_key as null | undefined,
    chain: certificates.length > 0
      ? at(
        first ? "client_certificate" : "client_key",
        () => readChain(within(MAX_CHAIN_BYTES, certificates), now),
      )
      : given.client_certificate as null | undefined,
  };
}

function readCa(text: string, now: number): X509Certificate[] {
  const content = readPem(text);
  if (content.certificates.length === 0) throw new PemError(whyNoCertificate(content));
  return readAuthorities(within(MAX_AUTHORITIES_BYTES, content.certificates), now);
}

const hasKey = ({ keys, hasEncryptedKey }: PemContent): boolean => keys.length > 0 || hasEncryptedKey;

const whyNoCertificate = (content: PemContent): string =>
  content.other ?? (hasKey(content) ? "is a private key, not a certificate" : "has no certificate");

function onlyKey({ keys: [key, ...others] }: PemContent): Buffer {
  if (key === undefined) throw new PemError(ENCRYPTED_KEY);
  if (others.some((other) => !other.equals(key))) {
    throw new PemError("has several private keys: give only one");
  }
  return key;
}

function within(maxBytes: number, certificates: Buffer[]): Buffer[] {
  const bytes = certificates.reduce((sum, { length }) => sum + length, 0);
  if (bytes <= maxBytes) return certificates;
  throw new PemError(
    `has ${bytes} bytes of certificates, and ${maxBytes} are allowed. Give only those that this receiver needs, not a bundle of public authorities`,
  );
}

function at<T>(field: Field, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof PemError ? refuseTls(field, error.message) : error;
  }
}
