/**
 * Verifies a request as a receiver does (Standard Webhooks): the holder of the secret signed this very
 * body, and lately. Knows `v1` (HMAC-SHA256), `v1a` and `v2a` (Ed25519), with any number of secrets.
 */
import { Buffer } from "node:buffer";
import { createHmac, createPublicKey, type KeyObject, timingSafeEqual, verify } from "node:crypto";
import { isWeakPoint, parseSignature } from "./ed25519.ts";
import { parseSecret, type SignatureVersion, signedContent, v2aDigest } from "./signing.ts";

/** What Standard Webhooks asks for: five minutes either way. */
export const TOLERANCE_S = 300;

/** Why a request is not valid. */
export type VerifyFault =
  | "missing_header"
  | "malformed_timestamp"
  | "too_old"
  | "too_new"
  | "malformed_secret"
  | "no_usable_signature"
  | "signature_mismatch";

export type Verdict =
  | { ok: true; id: string; /** Unix seconds. */ timestamp: number; scheme: SignatureVersion }
  | { ok: false; fault: VerifyFault; message: string };

export interface Signed {
  /** By header name, lower case. */
  header(name: string): string | null;
  body: Uint8Array;
  /** The receiver's own endpoint id, never one from the request. With it a public key checks `v2a`, else `v1a`. */
  endpointId?: string | undefined;
}

const DIGITS = /^\d{1,12}$/;
/** 32 bytes in base64. */
const PUBLIC_KEY = /^whpk_([\w+/-]{43})=?\s*$/;
/** DER in front of an Ed25519 public key (RFC 8410). */
const SPKI_ED25519 = Buffer.from("302a300506032b6570032100", "hex");
/** Each Ed25519 check hashes the whole body. The service sends one signature, and two during a rotation. */
const MAX_V1A_CHECKS = 8;

/** `holds` says whether one of the signatures, in base64, is valid for the content. */
type Check = { scheme: SignatureVersion; holds(signatures: string[], content: Uint8Array): boolean };

/**
 * @param secrets `whsec_…` for `v1`, `whpk_…` for Ed25519. One that verifies is enough, so a rotation may
 * happen at any time.
 * @param nowS Unix seconds.
 */
export function verifySigned(
  secrets: readonly string[],
  signed: Signed,
  nowS: number,
  toleranceS = TOLERANCE_S,
): Verdict {
  const checks: Check[] = [];
  for (const secret of secrets) {
    const check = checkOf(secret, signed.endpointId);
    if (typeof check === "string") return refuse("malformed_secret", check);
    checks.push(check);
  }
  const names = ["webhook-id", "webhook-timestamp", "webhook-signature"] as const;
  const [id, time, signatures] = names.map(signed.header);
  const missing = names.filter((_, i) => ![id, time, signatures][i]);
  if (missing.length > 0) return refuse("missing_header", `${missing.join(", ")} missing`);
  if (!DIGITS.test(time!)) return refuse("malformed_timestamp", "webhook-timestamp is not Unix seconds");
  const timestamp = Number(time), age = nowS - timestamp;
  if (age > toleranceS) return refuse("too_old", `signed ${age} s ago, over ${toleranceS} s`);
  if (-age > toleranceS) {
    return refuse("too_new", `signed ${-age} s ahead of this clock, over ${toleranceS} s`);
  }

  const content = signedContent(id!, timestamp, signed.body);
  const parts = signatures!.split(" ");
  let usable = false;
  // Of two schemes that hold, the one that comes first in the header is reported.
  for (const scheme of new Set(parts.map((part) => /^(v1a?|v2a),/.exec(part)?.[1]))) {
    for (const check of checks.filter((check) => check.scheme === scheme)) {
      usable = true;
      const given = parts.filter((part) => part.startsWith(`${scheme},`)).map((part) =>
        part.slice(`${scheme},`.length)
      );
      if (check.holds(given, content)) return { ok: true, id: id!, timestamp, scheme: check.scheme };
    }
  }
  return usable
    ? refuse("signature_mismatch", "no signature matches: another secret, or the body is not the one signed")
    : refuse(
      "no_usable_signature",
      "no signature of a kind the secrets can check (whsec_ v1, whpk_ v1a, whpk_ with an endpoint id v2a)",
    );
}

/** @returns the reason, for a secret that cannot be used */
function checkOf(secret: string, endpointId: string | undefined): Check | string {
  const hmac = parseSecret(secret);
  if (hmac !== null) {
    const holds: Check["holds"] = (signatures, content) => {
      const wanted = createHmac("sha256", hmac).update(content).digest();
      return signatures.map((text) => Buffer.from(text, "base64"))
        .some((signature) => signature.length === wanted.length && timingSafeEqual(signature, wanted));
    };
    return { scheme: "v1", holds };
  }
  const encoded = PUBLIC_KEY.exec(secret)?.[1];
  if (encoded === undefined) return "a secret is neither whsec_… nor whpk_…";
  const raw = Buffer.from(encoded, "base64");
  if (isWeakPoint(raw)) return "a public key is unsafe: it has small order or is not canonical";
  const key = publicKeyOf(raw);
  const holds: Check["holds"] = (signatures, content) =>
    key !== null && signatures.slice(0, MAX_V1A_CHECKS).map(parseSignature)
      .some((signature) => signature !== null && verify(null, content, key, signature));
  if (!endpointId) return { scheme: "v1a", holds };
  return { scheme: "v2a", holds: (signatures, content) => holds(signatures, v2aDigest(endpointId, content)) };
}

/** Null where the runtime refuses bytes that are no point of the curve. Elsewhere no signature matches them. */
function publicKeyOf(raw: Uint8Array): KeyObject | null {
  try {
    return createPublicKey({ key: Buffer.concat([SPKI_ED25519, raw]), format: "der", type: "spki" });
  } catch {
    return null;
  }
}

const refuse = (fault: VerifyFault, message: string): Verdict => ({ ok: false, fault, message });
