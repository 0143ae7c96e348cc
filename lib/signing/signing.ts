/**
 * Signs requests as Standard Webhooks says, and reads and writes its secrets.
 *
 *   webhook-signature: v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=
 *
 * It uses `node:crypto`, not Web Crypto: that is synchronous, and takes a fifth of the time for a body of 1
 * KB.
 */
import { Buffer } from "node:buffer";
import { createHash, createPrivateKey, createPublicKey, hash, sign } from "node:crypto";

export const SIGNATURE_VERSIONS = ["v1", "v1a", "v2a"] as const;
export type SignatureVersion = (typeof SIGNATURE_VERSIONS)[number];

export const SECRET_BYTES = 32;
const SECRET_PREFIX = "whsec_";
/** Standard Webhooks asks for 24 to 64 bytes. Svix takes up to 75, so receivers have such secrets. */
const MIN_SECRET_BYTES = 24;
const MAX_SECRET_BYTES = 75;
/** Of `whsec_` and the base64 of the longest. */
export const MAX_SECRET_CHARS = SECRET_PREFIX.length + 4 * Math.ceil(MAX_SECRET_BYTES / 3);
const BASE64 = /^[A-Za-z0-9+/]+={0,2}$/;

/** `whsec_` and the base64 of the secret's bytes. It is shown once, when it is made. */
export function formatSecret(secret: Uint8Array): string {
  return SECRET_PREFIX + secret.toBase64();
}

/** The 24 to 75 bytes of a `whsec_…` text, or null if it is not one. */
export function parseSecret(text: string): Uint8Array<ArrayBuffer> | null {
  if (!text.startsWith(SECRET_PREFIX)) return null;
  const encoded = text.slice(SECRET_PREFIX.length);
  if (!BASE64.test(encoded)) return null;
  const bytes = new Uint8Array(Buffer.from(encoded, "base64"));
  if (bytes.length < MIN_SECRET_BYTES || bytes.length > MAX_SECRET_BYTES) return null;
  return formatSecret(bytes) === text ? bytes : null;
}

/** What is signed: `{webhook-id}.{webhook-timestamp}.{body}`. `timestamp` is Unix seconds. */
export function signedContent(
  webhookId: string,
  timestamp: number,
  body: Uint8Array,
): Uint8Array<ArrayBuffer> {
  return Buffer.concat([Buffer.from(prefix(webhookId, timestamp)), body]);
}

/** Signs messages with one key. The key is read once, because that costs as much as signing. */
export type Signer = (webhookId: string, timestamp: number, body: Uint8Array) => string;

/** The block size of SHA-256, which HMAC pads the secret to (RFC 2104). It hashes a longer one first. */
const HMAC_BLOCK = 64;
const DIGEST_BYTES = 32;
/** Where the inner hash's input is put together, by one signer after the other. */
const scratch = new Uint8Array(64 * 1024);
const encoder = new TextEncoder();

/** `v1,` and the base64 of HMAC-SHA256(secret, signed content). */
export function v1Signer(secret: Uint8Array): Signer {
  const hmac = makeHmac(secret, "base64");
  return (webhookId, timestamp, body) => "v1," + hmac(prefix(webhookId, timestamp), body);
}

/** The HMAC-SHA256 of a text followed by bytes. */
export type Hmac = (head: string, body: Uint8Array) => string;

/**
 * HMAC is two hashes that begin with the secret. Each is one call without a `Hash` object, which on Node costs more
 * than hashing a small body does.
 */
export function makeHmac(secret: Uint8Array, encoding: "base64" | "hex"): Hmac {
  if (secret.length > HMAC_BLOCK) secret = hash("sha256", secret, "buffer");
  const padded = (pad: number, room: number): Buffer => {
    const block = Buffer.alloc(HMAC_BLOCK + room, pad);
    for (let i = 0; i < secret.length; i++) block[i] = secret[i]! ^ pad;
    return block;
  };
  const innerPad = padded(0x36, 0), outer = padded(0x5c, DIGEST_BYTES);
  return (head, body) => {
    const most = HMAC_BLOCK + 3 * head.length + body.length;
    const inner = most <= scratch.length ? scratch : new Uint8Array(most);
    inner.set(innerPad);
    const bodyAt = HMAC_BLOCK + encoder.encodeInto(head, inner.subarray(HMAC_BLOCK)).written;
    inner.set(body, bodyAt);
    const digest = hash("sha256", inner.subarray(0, bodyAt + body.length), "hex");
    for (let i = 0; i < DIGEST_BYTES; i++) {
      outer[HMAC_BLOCK + i] = hexDigit(digest, 2 * i) << 4 | hexDigit(digest, 2 * i + 1);
    }
    return hash("sha256", outer, encoding);
  };
}

/** Of lower-case hex. On Deno, decoding with `Buffer` takes about as long as the hash. */
function hexDigit(text: string, at: number): number {
  const code = text.charCodeAt(at);
  return code < 97 ? code - 48 : code - 87;
}

export const signV1 = (secret: Uint8Array, webhookId: string, timestamp: number, body: Uint8Array): string =>
  v1Signer(secret)(webhookId, timestamp, body);

/**
 * The `webhook-signature` header: every signature, separated by one space. A rotation's new secret comes
 * first.
 */
export const signatureHeader = (
  signers: readonly Signer[],
  webhookId: string,
  timestamp: number,
  body: Uint8Array,
): string => signers.map((sign) => sign(webhookId, timestamp, body)).join(" ");

/** DER in front of an Ed25519 seed in PKCS #8 (RFC 8410). */
const PKCS8_ED25519 = Buffer.from("302e020100300506032b657004220420", "hex");

const V1A_KEY_BYTES = 64;

/**
 * `v1a,` and the base64 of the Ed25519 signature: Standard Webhooks' first asymmetric scheme.
 * @param key seed and public key, 64 bytes.
 * @throws TypeError if it has another length.
 */
export function v1aSigner(key: Uint8Array): Signer {
  if (key.length !== V1A_KEY_BYTES) throw new TypeError("not an Ed25519 key of 64 bytes");
  const privateKey = ed25519(key.subarray(0, 32));
  return (webhookId, timestamp, body) =>
    "v1a," + sign(null, signedContent(webhookId, timestamp, body), privateKey).toBase64();
}

/** The same from a `whsk_…` text: base64 of the 64 bytes. */
export function signV1a(privateKey: string, webhookId: string, timestamp: number, body: Uint8Array): string {
  if (!privateKey.startsWith("whsk_")) throw new TypeError("not a whsk_ key of 64 bytes");
  return v1aSigner(Buffer.from(privateKey.slice(5), "base64"))(webhookId, timestamp, body);
}

/** What `v2a` signs: the SHA-256 of the endpoint's id, a dot and the signed content. */
export const v2aDigest = (endpointId: string, content: Uint8Array): Uint8Array =>
  createHash("sha256").update(`${endpointId}.`).update(content).digest();

/** `v2a,` and the base64 of the Ed25519 signature of `v2aDigest`. @param key as for `v1aSigner` */
export function v2aSigner(key: Uint8Array, endpointId: string): Signer {
  const privateKey = ed25519(key.subarray(0, 32));
  return (webhookId, timestamp, body) => {
    const digest = v2aDigest(endpointId, signedContent(webhookId, timestamp, body));
    return "v2a," + sign(null, digest, privateKey).toBase64();
  };
}

/** A key from a random seed of 32 bytes: its 64 bytes (seed, then public key), and `whpk_…` for receivers. */
export function v1aKeyPair(seed: Uint8Array): { key: Uint8Array<ArrayBuffer>; publicKey: string } {
  const jwk = createPublicKey(ed25519(seed)).export({ format: "jwk" });
  const half = Buffer.from(jwk.x!, "base64url");
  return { key: Uint8Array.of(...seed, ...half), publicKey: "whpk_" + half.toString("base64") };
}

const ed25519 = (seed: Uint8Array) =>
  createPrivateKey({ key: Buffer.concat([PKCS8_ED25519, seed]), format: "der", type: "pkcs8" });

const prefix = (webhookId: string, timestamp: number): string => `${webhookId}.${timestamp}.`;
