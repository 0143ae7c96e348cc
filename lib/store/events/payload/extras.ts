/**
 * An event's headers and the older forms of its data. They follow the envelope in the stored
 * payload, so whatever compresses, counts, copies or erases a payload covers them. JSON has no NUL, which separates the parts:
 *
 *   {"id":"evt_…",…,"data":{"total":{"cents":4250}}} NUL {"total":42.5} NUL {"headers":{"X-Shop":"7"},"versions":[["2026-04",1]]}
 *
 * The last part is an object, so it can gain fields, and the payload ends in a brace as a lone envelope does.
 */
import { Buffer } from "node:buffer";
import { invariant } from "../../../errors.ts";
import type { JsonText } from "../../../json/json.ts";
import type { PayloadForm } from "../../../events/payload_versions.ts";
import type { Original } from "../../../sources/content.ts";
import type { MissingForm } from "../../../events/missing_forms.ts";

type Bytes = Uint8Array<ArrayBuffer>;

/** Checked, and not stored yet. */
export interface NewExtras {
  headers: Record<string, string> | undefined;
  /** The oldest first. */
  forms: PayloadForm<JsonText>[];
  /** Only an event of a source has it. */
  original?: Original | undefined;
  missing?: MissingForm[] | undefined;
}

export interface Extras {
  headers: Record<string, string> | undefined;
  forms: PayloadForm[];
  original?: Original;
  missing?: MissingForm[];
  /** The whole stored payload. The envelope and the forms are views of it. */
  payload: Bytes;
}

interface Directory {
  headers: Record<string, string> | undefined;
  versions: [name: string, rank: number][];
  missing?: MissingForm[] | undefined;
  original?: Original | undefined;
}

const encoder = new TextEncoder(), decoder = new TextDecoder();
/** Buffer's search is much faster than that of a plain array of bytes. */
const separatorIn = (bytes: Bytes, from: number): number =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).indexOf(0, from);

/** The bytes that follow the envelope. */
export function encodeExtras({ headers, forms, original, missing }: NewExtras): Bytes {
  const directory: Directory = {
    headers,
    versions: forms.map(({ name, rank }) => [name, rank]),
    original,
    missing,
  };
  return encoder.encode(["", ...forms.map(({ data }) => data.text), JSON.stringify(directory)].join("\0"));
}

/** `body` is the envelope. @throws for a damaged payload */
export function splitPayload(payload: Bytes): { body: Bytes; extras?: Extras } {
  const parts: Bytes[] = [];
  let from = 0;
  for (let to; (to = separatorIn(payload, from)) !== -1; from = to + 1) {
    parts.push(payload.subarray(from, to));
  }
  if (parts.length === 0) return { body: payload };
  const { headers, versions, original, missing }: Directory = JSON.parse(
    decoder.decode(payload.subarray(from)),
  );
  invariant(versions.length === parts.length - 1, "O3 (a payload has each form that it names)");
  const forms = versions.map(([name, rank], i) => ({ name, rank, data: parts[i + 1]! }));
  return {
    body: parts[0]!,
    extras: { headers, forms, payload, ...original && { original }, ...missing && { missing } },
  };
}

/** What an event's payload takes, uncompressed. */
export const payloadBytes = (
  event: { body: Uint8Array | null; extras?: Extras | undefined } | null,
): number => (event?.extras?.payload ?? event?.body)?.length ?? 0;

/** About what `encodeExtras` returns, in characters. */
export const extrasChars = ({ headers, forms, missing }: NewExtras): number =>
  forms.reduce(
    (sum, { name, data }) => sum + name.length + data.text.length + 30,
    JSON.stringify({ headers, missing }).length + 20,
  );
