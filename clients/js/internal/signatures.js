/**
 * The signature schemes of Standard Webhooks. The key's prefix selects one, and signatures of the others are
 * ignored: `whsec_` checks `v1` (HMAC-SHA256), `whpk_` checks Ed25519: `v2a` with an endpoint id, else `v1a`.
 */
import { VerificationError } from "./verification_error.js";
import { checkVerifyOptions } from "./verify_options.js";

/** Each Ed25519 check hashes the whole body. The service sends one signature, and two during a rotation. */
const MAX_V1A_CHECKS = 8;
/** The one base64 text of 64 bytes. */
const V1A_BASE64 = /^[A-Za-z0-9+/]{85}[AQgw]==$/;

/** Ed25519's field prime and group order (RFC 8032). */
const P = 2n ** 255n - 19n;
const L = 2n ** 252n + 27742317777372353535851937790883648493n;
const ORDER_8_Y = 0x7a03ac9277fdc74ec6cc392cfa53202a0f67100d760b3cba4fd84d3d706a17c7n;
/** The y coordinates of the eight points of small order. Anybody can sign for such a key, and OpenSSL accepts it. */
const SMALL_ORDER_Y = [0n, 1n, P - 1n, ORDER_8_Y, P - ORDER_8_Y];

/**
 * @returns `check(header, content)`, which resolves if a signature in `webhook-signature` is valid for these bytes
 * @throws VerificationError
 */
export async function signatureCheck(secret, endpointId) {
  const { isPublic, bytes } = parseKey(secret);
  return isPublic ? await ed25519Check(bytes, endpointId) : hmacCheck(bytes);
}

export async function challengeResponse(secret, challenge, options) {
  checkVerifyOptions(options);
  const endpointId = options?.endpointId;
  const { isPublic, bytes } = parseKey(secret);
  if (isPublic && !endpointId) {
    throw malformedSecret("a public key needs the option endpointId to respond to a challenge.");
  }
  const key = isPublic ? concat(bytes, utf8(`.${endpointId}`)) : bytes;
  const proof = await hmac(await hmac(key, utf8("wev-v1")), utf8(challenge));
  return `${isPublic ? "v2a" : "v1"},${btoa(String.fromCharCode(...proof))}`;
}

export function parseKey(secret) {
  const text = String(secret ?? "");
  if (text === "") throw malformedSecret("there is no secret. Is its environment variable set?");
  if (text.startsWith("whpk_")) return { isPublic: true, bytes: parsePublicKey(text) };
  if (text.startsWith("whsk_")) {
    throw malformedSecret("whsk_ is a private key. Pass the endpoint's public key, which begins with whpk_.");
  }
  const bytes = text.startsWith("whsec_") ? fromBase64(text.slice("whsec_".length)) : null;
  if (bytes === null || bytes.length === 0) {
    throw malformedSecret(
      "the secret is not whsec_ and base64. Copy the endpoint's signing secret, or its public key (whpk_), as a whole.",
    );
  }
  return { isPublic: false, bytes };
}

function parsePublicKey(text) {
  const bytes = fromBase64(text.slice("whpk_".length));
  if (bytes?.length !== 32) {
    throw malformedSecret(
      "the public key is not whpk_ and the base64 of 32 bytes. Copy the endpoint's public_key as a whole.",
    );
  }
  if (isWeakPoint(bytes)) {
    throw malformedSecret(
      "the public key is unsafe: it has small order or is not canonical. Copy the endpoint's public_key.",
    );
  }
  return bytes;
}

export async function hmac(bytes, content) {
  const { subtle } = crypto;
  const key = await subtle.importKey("raw", bytes, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  return new Uint8Array(await subtle.sign("HMAC", key, content));
}

const hmacCheck = (bytes) => async (header, content) => {
  // The body is hashed once, however many signatures the header has.
  const expected = await hmac(bytes, content);
  if (!signaturesIn(header, "v1,").some((text) => timingSafeEqual(expected, fromBase64(text)))) {
    throw mismatch("secret");
  }
};

async function ed25519Check(bytes, endpointId) {
  const { subtle } = crypto, version = endpointId ? "v2a" : "v1a";
  const key = await subtle.importKey("raw", bytes, "Ed25519", false, ["verify"]);
  return async (header, content) => {
    const texts = signaturesIn(header, `${version},`);
    if (texts.length === 0) {
      const fix = signaturesIn(header, "v2a,").length > 0
        ? "To check its v2a signature, pass the option endpointId."
        : `Set the endpoint's signature_versions to ["v1", "${version}"]. ` +
          "With `pylota listen`, use the whsec_ secret that it prints.";
      throw new VerificationError(
        "no_usable_signature",
        `a public key needs a ${version} signature, and there is none. ${fix}`,
      );
    }
    const signed = endpointId
      ? await subtle.digest("SHA-256", concat(utf8(`${endpointId}.`), content))
      : content;
    const signatures = texts.slice(0, MAX_V1A_CHECKS).map(canonicalSignature).filter((one) => one !== null);
    for (const signature of signatures) if (await subtle.verify("Ed25519", key, signature, signed)) return;
    if (texts.length > MAX_V1A_CHECKS) {
      throw new VerificationError(
        "too_many_signatures",
        `it has ${texts.length} ${version} signatures, and none of the first ${MAX_V1A_CHECKS} matches. The service sends at most two.`,
      );
    }
    if (signatures.length > 0) throw mismatch(endpointId ? "id or public key" : "public key");
    throw new VerificationError(
      "malformed_signature",
      `no ${version} signature is the base64 of a canonical Ed25519 signature. Pass webhook-signature unchanged.`,
    );
  };
}

const signaturesIn = (header, prefix) =>
  header.split(" ").filter((part) => part.startsWith(prefix)).map((part) => part.slice(prefix.length));

/** The bytes R and S, or null. Libraries differ on weak R and on S ≥ L, so both are refused here. */
function canonicalSignature(text) {
  if (!V1A_BASE64.test(text)) return null;
  const bytes = fromBase64(text);
  return isWeakPoint(bytes.subarray(0, 32)) || littleEndian(bytes.subarray(32)) >= L ? null : bytes;
}

function isWeakPoint(bytes) {
  const y = BigInt.asUintN(255, littleEndian(bytes)); // the top bit is the sign of x
  return y >= P || SMALL_ORDER_Y.includes(y);
}

const littleEndian = (bytes) => bytes.reduceRight((sum, byte) => sum << 8n | BigInt(byte), 0n);

/** Its time does not depend on where the bytes differ. */
const timingSafeEqual = (expected, given) =>
  given?.length === expected.length && expected.reduce((bits, byte, i) => bits | byte ^ given[i], 0) === 0;

const malformedSecret = (reason) => new VerificationError("malformed_secret", reason);

const mismatch = (key) =>
  new VerificationError(
    "signature_mismatch",
    `no signature matches. Either this is the ${key} of another endpoint, or the body is not the exact text that was sent.`,
  );

const utf8 = (text) => new TextEncoder().encode(text);

export function concat(head, tail) {
  const bytes = new Uint8Array(head.length + tail.length);
  bytes.set(head);
  bytes.set(tail, head.length);
  return bytes;
}

function fromBase64(text) {
  try {
    return Uint8Array.from(atob(text), (char) => char.charCodeAt(0));
  } catch {
    return null;
  }
}
