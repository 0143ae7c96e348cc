/** The idempotency key of a request to a dialect's row. Its scope is the caller's token and the URL. */
import { hash } from "node:crypto";
import type { RequestKey } from "../../../actors/ingest/accept_message.ts";
import type { PlainRequest } from "../../../lib/listen/plain_messages.ts";

/** 132 bits. */
const DIGEST_CHARS = 22;
/** How Svix's SDKs begin the key that they put on every POST. */
const GENERATED = "auto_";

export interface SecretRequestKey extends RequestKey {
  /** What the digest is made of. It holds the token, so it is never stored. */
  secret: string;
}

/** Any text of any length is a key. Null: the request has none. */
export function requestKeyOf({ headers, url }: PlainRequest): SecretRequestKey | null {
  const key = headers.get("idempotency-key");
  if (!key) return null;
  const target = url.slice(url.indexOf("/", "https://".length));
  // No header can hold a line break.
  const secret = `${headers.get("authorization")}\n${key}\n${target}`;
  const digest = hash("sha256", secret, "base64url").slice(0, DIGEST_CHARS);
  return { digest, isGenerated: key.startsWith(GENERATED), secret };
}
