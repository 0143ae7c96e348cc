/**
 * The digest of an organization's HS256 token: the token with its signature hashed. It opens nothing. But whoever has
 * the signing secret, now or later, can verify that the digest's author held that token.
 *
 *   header.claims.signature  →  header.claims.sha256(signature)
 */
import { Buffer } from "node:buffer";
import { createHmac, hash } from "node:crypto";
import { isSameDigest } from "../signing/constant_time.ts";

/** Of a token, and of its digest. */
export const HS256_TOKEN = /^[\w-]{1,512}\.[\w-]{1,4096}\.[\w-]{43}$/;

/** The organization that a token or a digest claims to be of. Null for any other text, or an application's token. */
export function claimedOrganization(token: string): string | null {
  if (!HS256_TOKEN.test(token)) return null;
  try {
    const { sub, org } = JSON.parse(Buffer.from(token.split(".")[1]!, "base64url").toString());
    return !org && typeof sub === "string" && /^org_[!-~]*$/.test(sub) ? sub : null;
  } catch {
    return null;
  }
}

export function tokenDigestOf(token: string): string {
  const at = token.lastIndexOf(".") + 1;
  return token.slice(0, at) + hash("sha256", token.slice(at), "base64url");
}

/** Null unless the digest's token was signed with the secret. */
export function verifiedOrganization(digest: string, secret: Uint8Array): string | null {
  const organization = claimedOrganization(digest), signed = digest.slice(0, digest.lastIndexOf("."));
  const expected = tokenDigestOf(
    `${signed}.${createHmac("sha256", secret).update(signed).digest("base64url")}`,
  );
  return organization !== null && isSameDigest(expected, digest) ? organization : null;
}
