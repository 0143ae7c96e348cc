/** Metadata: an application's own key-value notes on a tenant or an endpoint. The service never interprets them. */
import * as z from "zod";
import { invalidRequest } from "./errors.ts";

/** Keys and values of one tenant's or endpoint's metadata, as UTF-8. */
export const MAX_METADATA_BYTES = 4_096;

export type Metadata = Record<string, string>;
/** Key → its new value, or null to remove it. */
export type MetadataChanges = Record<string, string | null>;

const encoder = new TextEncoder();

const TOO_LARGE = `must have at most ${MAX_METADATA_BYTES} bytes of keys and values`;

function problemOf(input: unknown, maxBytes: number): string | null {
  if (typeof input !== "object" || input === null || Array.isArray(input)) return null;
  // A record schema would drop this key silently.
  if (Object.hasOwn(input, "__proto__")) return "must not have the key __proto__";
  let bytes = 0;
  // Listing the entries of 100,000 keys cannot be interrupted, and takes several times as long (L1).
  for (const key of Object.keys(input)) {
    const value = (input as Record<string, unknown>)[key];
    bytes += encoder.encode(key).length + (typeof value === "string" ? encoder.encode(value).length : 0);
    if (bytes > maxBytes) return TOO_LARGE;
  }
  return null;
}

const recordOf = <Value>(value: z.ZodType<Value>, maxBytes: number): z.ZodType<Record<string, Value>> =>
  z.preprocess((input, context) => {
    const message = problemOf(input, maxBytes);
    if (message === null) return input;
    context.issues.push({ code: "custom", message, input });
    return {};
  }, z.record(z.string(), value));

export const metadataInput: z.ZodType<Metadata> = recordOf(z.string(), MAX_METADATA_BYTES).meta({
  description: `Your own notes, as strings: at most ${MAX_METADATA_BYTES} bytes.`,
});

/** One change may remove all keys and add as many others. */
export const metadataChanges: z.ZodType<MetadataChanges> = recordOf(
  z.string().nullable(),
  2 * MAX_METADATA_BYTES,
).meta({
  description: `Your own notes, as strings: at most ${MAX_METADATA_BYTES} bytes. ` +
    "A key that is left out stays. Null removes a key, or all of them.",
});

/**
 * The stored form after a change, which is absent when empty.
 * @throws ApiError 400 when it would be too large
 */
export function changedMetadata(
  old: Metadata | undefined,
  changes: MetadataChanges | null | undefined,
): Metadata | undefined {
  if (changes === undefined) return old;
  if (changes === null) return undefined;
  const entries = Object.entries({ ...old, ...changes }).filter(([, value]) => value !== null);
  const metadata = Object.fromEntries(entries) as Metadata, message = problemOf(metadata, MAX_METADATA_BYTES);
  if (message !== null) throw invalidRequest([{ path: "metadata", message }]);
  return entries.length > 0 ? metadata : undefined;
}

export function sameMetadata(a: Metadata = {}, b: Metadata = {}): boolean {
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => a[key] === b[key]);
}
