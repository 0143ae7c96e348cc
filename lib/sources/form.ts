/** Reads the fields of a form, URL-encoded or multipart. Pure. */
import { Buffer } from "node:buffer";

export const FORM_TYPE = /^application\/x-www-form-urlencoded *(;|$)/i;
/** A form with more is not read (L1). */
const MAX_FORM_FIELDS = 1_000;
const PIECE_BYTES = 262_144;
const AMPERSAND = 0x26, EQUALS = 0x3d, PLUS = 0x2b, SPACE = 0x20, PERCENT = 0x25;

/** The values of each name, in their order. */
type FormFields = Map<string, string[]>;

/** The decoder of a content type's charset. UTF-8 stands in for one that is absent or unknown. */
function decoderOf(contentType: string): TextDecoder {
  try {
    return new TextDecoder(/; *charset="?([\w-]+)/i.exec(contentType)?.[1], { ignoreBOM: true });
  } catch {
    return new TextDecoder("utf-8", { ignoreBOM: true });
  }
}

const hexDigit = (byte: number = 0): number =>
  byte >= 0x30 && byte <= 0x39 ? byte - 0x30 : (byte |= 0x20) >= 0x61 && byte <= 0x66 ? byte - 0x57 : NaN;

/** Yields between the pieces of a long text. */
function* unescaped(escapedBytes: Uint8Array): Generator<void, Uint8Array> {
  const bytes = Buffer.from(escapedBytes);
  let length = 0, at = 0;
  const unescapePiece = (): void => {
    for (const end = Math.min(bytes.length, at + PIECE_BYTES); at < end; at++) {
      const byte = bytes[at]!;
      const escaped = byte === PERCENT ? 16 * hexDigit(bytes[at + 1]) + hexDigit(bytes[at + 2]) : NaN;
      if (escaped >= 0) at += 2;
      bytes[length++] = escaped >= 0 ? escaped : byte === PLUS ? SPACE : byte;
    }
  };
  for (unescapePiece(); at < bytes.length; unescapePiece()) yield;
  return bytes.subarray(0, length);
}

/**
 * Decodes a URL-encoded form, and yields after each field and piece (L1). `URLSearchParams` cannot pause, and knows only
 * UTF-8. Null: the form has too many fields.
 */
export function* decodeForm(body: Uint8Array, contentType: string = ""): Generator<void, FormFields | null> {
  const fields: FormFields = new Map(), decoder = decoderOf(contentType);
  for (let from = 0, count = 0; from <= body.length; count++) {
    if (count === MAX_FORM_FIELDS) return null;
    const end = body.indexOf(AMPERSAND, from), field = body.subarray(from, end === -1 ? body.length : end);
    from += field.length + 1;
    if (field.length === 0) continue;
    const equals = field.indexOf(EQUALS), split = equals === -1 ? field.length : equals;
    const name = decoder.decode(yield* unescaped(field.subarray(0, split)));
    fields.getOrInsert(name, []).push(decoder.decode(yield* unescaped(field.subarray(split + 1))));
    yield;
  }
  return fields;
}

/** `decodeForm` without its pauses. */
export function formFields(body: Uint8Array, contentType?: string): FormFields | null {
  for (const steps = decodeForm(body, contentType);;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

const BOUNDARY = /^multipart\/form-data *;.*\bboundary=(?:"([^"]{1,70})"|([^; ]{1,70}))/i;
const TEXT_PART = /^content-disposition: *form-data *; *name="([^"]*)" *$/im;
const MAX_PART_HEAD_BYTES = 1_024;

/** The text fields of a multipart form by their path, such as `.token`. It is empty for any other content type. */
export function multipartFields(
  bytes: Buffer,
  contentType: string,
  paths: readonly string[],
): Map<string, string> {
  const boundary = BOUNDARY.exec(contentType)?.slice(1).find(Boolean), fields = new Map<string, string>();
  if (boundary === undefined) return fields;
  for (const part of `\r\n${bytes.toString("latin1")}`.split(`\r\n--${boundary}`, MAX_FORM_FIELDS).slice(1)) {
    const end = part.slice(0, MAX_PART_HEAD_BYTES).indexOf("\r\n\r\n");
    const path = `.${TEXT_PART.exec(part.slice(0, Math.max(0, end)))?.[1] ?? ""}`;
    if (paths.includes(path)) fields.set(path, Buffer.from(part.slice(end + 4), "latin1").toString());
  }
  return fields;
}
