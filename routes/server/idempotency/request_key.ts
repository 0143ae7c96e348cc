/**
 * A request's idempotency key, under the rules of its API:
 *
 *                      /v1                               a dialect (Svix's API)
 *   scope              calling key and tenant            token and URL
 *   another body       409                               the first response
 *   kept for           30 days                           12 hours
 *   secrets            left out of the stored response   the stored response is encrypted
 */
import { hash } from "node:crypto";
import { dialectLocationOf, type RequestKey } from "../../../actors/idempotency/lookup.ts";
import { invalidRequest } from "../../../lib/errors.ts";
import type { HeaderReader, PlainRequest } from "../../../lib/listen/plain_messages.ts";
import { type Hmac, makeHmac } from "../../../lib/signing/signing.ts";
import { FIRST_RESPONSE_TTL_MS } from "../../../lib/store/ends.ts";
import { DIALECT_CALLER, type KeyRow } from "../../../lib/store/rows/control.ts";
import type { Route } from "../table.ts";

/** 132 bits. */
const DIGEST_CHARS = 22;
/** How Svix's SDKs begin the key that they put on every POST. */
const GENERATED = "auto_";
const HMACS = new WeakMap<Uint8Array, Hmac>();

/**
 * The header's value, checked.
 * @throws ApiError 400 at path `Idempotency-Key`
 */
export function idempotencyKeyOf(headers: HeaderReader): string | null {
  const value = headers.get("idempotency-key");
  if (value === null) return null;
  if (!/^[\x20-\x7e]{1,255}$/.test(value)) {
    throw invalidRequest([{
      path: "Idempotency-Key",
      message: "must be 1 to 255 printable ASCII characters",
    }]);
  }
  return value;
}

/**
 * Two requests are the same when method, path with query, media type and body bytes are. The hash is keyed,
 * so that a row tells nothing of its request.
 */
export function fingerprintOf(
  hashKey: Uint8Array,
  method: string,
  target: string,
  contentType: string,
  body: Uint8Array,
): string {
  const hmac = HMACS.getOrInsertComputed(hashKey, () => makeHmac(hashKey, "hex"));
  return hmac(JSON.stringify(["idem", method, target, contentType]), body);
}

/** In a dialect, any text of any length is a key. Null: the request has none. */
export function dialectKeyOf({ headers, url }: PlainRequest, row: Route, caller: KeyRow): RequestKey | null {
  const given = headers.get("idempotency-key");
  if (!given) return null;
  const target = url.slice(url.indexOf("/", "https://".length));
  // No header can hold a line break.
  const secret = `${headers.get("authorization")}\n${given}\n${target}`;
  const digest = hash("sha256", secret, "base64url").slice(0, DIGEST_CHARS);
  const id = [DIALECT_CALLER, caller.tenant_id ?? caller.partner_id ?? "platform", digest] as const;
  const location = dialectLocationOf(id, row.replay !== undefined);
  return { id, fingerprint: "", locations: [location], ttlMs: FIRST_RESPONSE_TTL_MS, secret };
}

/** Whether an SDK made the key up for this call, so that only its own retry repeats it. */
export const hasGeneratedKey = ({ headers }: PlainRequest): boolean =>
  headers.get("idempotency-key")!.startsWith(GENERATED);
