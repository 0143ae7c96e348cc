/** Metadata: an application's own key-value notes on a tenant or an endpoint. The service never interprets them. */
import * as z from "zod";

/** Keys and values of one tenant's or endpoint's metadata, as UTF-8. */
export const MAX_METADATA_BYTES = 4_096;

export type Metadata = Record<string, string>;

const encoder = new TextEncoder();

function problemOf(input: unknown): string | null {
  if (typeof input !== "object" || input === null || Array.isArray(input)) return null;
  // A record schema would drop this key silently.
  if (Object.hasOwn(input, "__proto__")) return "must not have the key __proto__";
  let bytes = 0;
  // Listing the entries of 100,000 keys cannot be interrupted, and takes several times as long (L1).
  for (const key of Object.keys(input)) {
    const value = (input as Record<string, unknown>)[key];
    bytes += encoder.encode(key).length + (typeof value === "string" ? encoder.encode(value).length : 0);
    if (bytes > MAX_METADATA_BYTES) return `must have at most ${MAX_METADATA_BYTES} bytes of keys and values`;
  }
  return null;
}

export const metadataInput: z.ZodType<Metadata> = z.preprocess((input, context) => {
  const message = problemOf(input);
  if (message === null) return input;
  context.issues.push({ code: "custom", message, input });
  return {};
}, z.record(z.string(), z.string())).meta({
  description:
    `Your own notes, as strings: at most ${MAX_METADATA_BYTES} bytes. A change replaces all of them.`,
});

/** The stored form: absent when empty. */
export const storedMetadata = (metadata: Metadata | null | undefined): Metadata | undefined =>
  metadata && Object.keys(metadata).length > 0 ? metadata : undefined;

export function sameMetadata(a: Metadata = {}, b: Metadata = {}): boolean {
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => a[key] === b[key]);
}
