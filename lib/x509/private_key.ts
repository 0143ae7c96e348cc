/** Reads a client certificate's key. Only what both Deno and Node can use is accepted, since they may share a store. Pure. */
import { Buffer } from "node:buffer";
import { createPrivateKey, type KeyObject, sign, verify, type X509Certificate } from "node:crypto";
import { MAX_RSA_BITS, MIN_RSA_BITS } from "./certificates.ts";
import { childrenOf, firstElement, publicKeyOf } from "./der.ts";
import { PemError } from "./pem.ts";

const SUPPORTED =
  `Use RSA with ${MIN_RSA_BITS} to ${MAX_RSA_BITS} bits, EC on the named curve P-256, P-384 or P-521, or Ed25519`;
const CURVES = ["prime256v1", "secp384r1", "secp521r1"];
const OID = 0x06;
/** An RSA key holds about four and a half times its modulus. */
const MAX_KEY_BYTES = 5 * MAX_RSA_BITS / 8;
const MAX_EXPONENT_BYTES = 4;

/** @param der PKCS #8, PKCS #1 or SEC 1, whatever its PEM label said @throws PemError */
export function readPrivateKey(der: Buffer): KeyObject {
  // Checked before it is parsed: a larger key blocks the event loop in each handshake (L1).
  if (der.length > MAX_KEY_BYTES) throw new PemError(`has a key that is too large. ${SUPPORTED}`);
  const key = parse(der);
  if (key === null) throw new PemError(`has a key that is damaged, or of an unsupported kind. ${SUPPORTED}`);
  const fault = faultOf(key);
  if (fault !== null) throw new PemError(`has ${fault}. ${SUPPORTED}`);
  return key;
}

export const toPkcs8 = (key: KeyObject): Buffer => key.export({ type: "pkcs8", format: "der" });

/** Whether the certificate verifies what the key signs. That also finds a damaged key. @param key of `readPrivateKey` */
export function isKeyOf(certificate: X509Certificate, key: KeyObject): boolean {
  const hash = key.asymmetricKeyType === "ed25519" ? null : "sha512", message = Buffer.from("key check");
  try {
    const { parameters, key: publicKey } = publicKeyOf(certificate);
    const isComparable = key.asymmetricKeyType === "ec"
      ? parameters?.tag === OID
      : toPkcs8(key).includes(publicPart(key, publicKey));
    return isComparable && verify(hash, message, certificate.publicKey, sign(hash, message, key));
  } catch {
    return false; // a key of another kind
  }
}

/** What an RSA key repeats of its certificate's: modulus and exponent. So no other key's cost is ever paid (L1). */
const publicPart = (key: KeyObject, publicKey: Buffer): Buffer =>
  key.asymmetricKeyType === "rsa" ? firstElement(publicKey).body : Buffer.alloc(0);

function parse(der: Buffer): KeyObject | null {
  for (const type of ["pkcs8", "pkcs1", "sec1"] as const) {
    try {
      return createPrivateKey({ key: der, format: "der", type });
    } catch { /* it may be of the next type */ }
  }
  return null;
}

function faultOf(key: KeyObject): string | null {
  const type = key.asymmetricKeyType;
  if (type === "ed25519") return null;
  if (type !== "rsa" && type !== "ec") return `an unsupported key of type ${type}`;
  const { modulusLength: bits = 0, namedCurve = "unknown" } = key.asymmetricKeyDetails ?? {};
  if (type === "ec" && !CURVES.includes(namedCurve)) return `a key on the unsupported curve ${namedCurve}`;
  const [, algorithm, inner] = childrenOf(firstElement(toPkcs8(key)));
  if (type === "ec") {
    return childrenOf(algorithm!)[1]?.tag === OID ? null : "a key with explicit curve parameters";
  }
  if (bits < MIN_RSA_BITS) return `a key that is too weak: RSA with ${bits} bits`;
  if (bits > MAX_RSA_BITS) return "a key that is too large";
  const [, modulus, exponent, secret, ...halves] = childrenOf(firstElement(inner!.body)).map(({ body }) =>
    body.length
  );
  const isOrdinary = exponent! <= MAX_EXPONENT_BYTES && secret! <= modulus! && halves.length === 5 &&
    halves.every((length) => length <= modulus! / 2 + 2);
  return isOrdinary ? null : "an RSA key with unusual parameters, such as more than two primes";
}
