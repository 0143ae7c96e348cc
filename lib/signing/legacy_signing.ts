/**
 * Signs requests as another system did, beside Standard Webhooks: an application moves, and its receivers go on
 * verifying. A format is what the old system's documentation says, with places for what changes:
 *
 *   GitHub    x-hub-signature-256: sha256={hex}             of {body}
 *   Stripe    stripe-signature: t={timestamp},v1={hex}      of {timestamp}.{body}
 *   Shopify   x-shopify-hmac-sha256: {base64}               of {body}
 */
import { createHmac } from "node:crypto";
import * as z from "zod";

export const LEGACY_ALGORITHMS = ["sha256", "sha1", "sha512"] as const;

/** All but the secret. */
export const legacyFormat = z.object({
  header: z.string(),
  /** The header's value. `{hex}` or `{base64}` is the HMAC, `{timestamp}` the Unix seconds of the attempt. */
  value: z.string(),
  /** What the HMAC is of: it ends with `{body}`, and may have `{timestamp}` before it. */
  signs: z.string(),
  algorithm: z.enum(LEGACY_ALGORITHMS),
  /** A header that has the timestamp alone. */
  timestamp_header: z.string().nullable(),
});
export type LegacyFormat = z.infer<typeof legacyFormat>;

/** With its secret: text, whose bytes are the key as they are. */
export interface LegacySignature extends LegacyFormat {
  secret: string;
}

/** The headers for one attempt. `timestamp` is Unix seconds. */
export type LegacySigner = (timestamp: number, body: Uint8Array) => Record<string, string>;

export function legacySigner(format: LegacySignature): LegacySigner {
  const { header, value, signs, algorithm, timestamp_header, secret } = format;
  const encoding = value.includes("{hex}") ? "hex" : "base64";
  const before = signs.slice(0, -"{body}".length);
  return (timestamp, body) => {
    const filled = (text: string) => text.replaceAll("{timestamp}", String(timestamp));
    const hmac = createHmac(algorithm, secret).update(filled(before)).update(body).digest(encoding);
    return {
      [header]: filled(value).replace(`{${encoding}}`, hmac),
      ...timestamp_header !== null && { [timestamp_header]: String(timestamp) },
    };
  };
}
