/**
 * Turns a provider's body into an event's data, and back into the same bytes (O3). Any body is accepted:
 *
 *   JSON         is the data, with its white space
 *   a form       has its fields as the data, or the JSON of its field `payload`. Its text is kept beside that
 *   other text   is a string, as any raw payload is
 *   other bytes  are a string of base64, and so is a text that its escapes would make too large
 */
import { Buffer, isUtf8 } from "node:buffer";
import { invariant } from "../errors.ts";
import { bareBody } from "../events/bare_body.ts";
import { JsonText } from "../json/json.ts";
import type { Run } from "../json/large.ts";
import { type Fields, findFields } from "../json/reader/find_fields.ts";
import { MAX_LARGE_PAYLOAD_BYTES, MAX_SOURCE_BODY_BYTES } from "../limits.ts";
import { withoutBom } from "../text/utf8.ts";
import { FORM_TYPE, formFields, multipartFields } from "./form.ts";
import type { Signed } from "./signature_scheme.ts";

/** The rest of an event's limit is for its envelope and the provider's headers. */
const MAX_DATA_BYTES = MAX_LARGE_PAYLOAD_BYTES - 256 * 1_024;
invariant(4 / 3 * MAX_SOURCE_BODY_BYTES < MAX_DATA_BYTES, "an event holds any body as base64");
/** Of one pass over a body that copies, decodes or escapes it. */
export const PASSED_BYTES_PER_MS = 100_000;
/** By byte of UTF-8: how many more it takes in a JSON string. */
const ESCAPE_BYTES = Uint8Array.from(
  { length: 256 },
  (_, byte) => byte < 128 ? JSON.stringify(String.fromCharCode(byte)).length - 3 : 0,
);

/** What an event needs, beside its data, to be forwarded as it was received. */
export interface Original extends Signed {
  user_agent?: string | undefined;
  content_type?: string | undefined;
  content_encoding?: string | undefined;
  form?: string;
  base64?: true;
}

export interface Content {
  data: JsonText;
  raw_type?: string;
  original: Pick<Original, "form" | "base64">;
  fields: Fields;
  /** The text in which the fields were found, if it is JSON. */
  json?: string | undefined;
}

/** No schema judges a provider's data, so it needs no parsed value. */
const unparsed = (json: string): JsonText => new JsonText(json, undefined);

/** @param paths of the fields to find, such as `.event.type` */
export async function contentOf(
  body: Uint8Array,
  contentType: string | undefined,
  paths: readonly string[],
  run: Run,
): Promise<Content> {
  const bytes = Buffer.from(body.buffer, body.byteOffset, body.length);
  const pass = <T>(work: () => T): Promise<T> => run(body.length / PASSED_BYTES_PER_MS, work);
  const parts = await pass(() => multipartFields(bytes, contentType ?? "", paths));
  const asBase64 = async (): Promise<Content> => ({
    data: unparsed(await pass(() => `"${bytes.toString("base64")}"`)),
    original: { base64: true },
    fields: parts,
  });
  const text = await pass(() => isUtf8(bytes) ? bytes.toString() : null);
  if (text === null) return await asBase64();
  let json = withoutBom(text), found = await findFields(json, paths, run);
  if (found?.isStrict && json === text) {
    return { data: unparsed(text), original: {}, fields: found.fields, json };
  }
  const stringBytes = await pass(() => escapedBytes(bytes));
  if (found === null && FORM_TYPE.test(contentType ?? "")) {
    for await (json of readingsOfForm(text, body, contentType!, pass)) {
      found = await findInForm(json, paths, run);
      if (found === null) continue;
      if (!found.isStrict || Buffer.byteLength(json) + stringBytes > MAX_DATA_BYTES) break;
      return { data: unparsed(json), original: { form: text }, fields: found.fields, json };
    }
  }
  const read = found === null ? { fields: parts } : { fields: found.fields, json };
  if (stringBytes > MAX_DATA_BYTES) return { ...await asBase64(), ...read };
  const data = unparsed(await pass(() => JSON.stringify(text)));
  return { data, raw_type: contentType ?? "text/plain", original: {}, ...read };
}

/** The size of a text as a JSON string, which is up to six times its own. */
function escapedBytes(text: Uint8Array): number {
  let size = text.length + 2;
  for (let i = 0; i < text.length; i++) size += ESCAPE_BYTES[text[i]!]!;
  return size;
}

/** The texts that may be a form's data, the preferred one first. A repeated field is a list. */
async function* readingsOfForm(
  text: string,
  body: Uint8Array,
  contentType: string,
  pass: <T>(work: () => T) => Promise<T>,
): AsyncGenerator<string> {
  if (await pass(() => /\p{Cc}/u.test(text.trimEnd()))) return; // no form has these, and JSON takes six bytes for each
  const form = await pass(() => formFields(body, contentType));
  if (form === null) return;
  if (form.size === 1 && form.get("payload")?.length === 1) yield form.get("payload")![0]!;
  const fields = Array.from(form, ([name, values]) => [name, values.length === 1 ? values[0] : values]);
  yield await pass(() => JSON.stringify(Object.fromEntries(fields)));
}

/** `findFields` for a form, in which the path `.data.id` also finds the field `data[id]`. */
async function findInForm(data: string, paths: readonly string[], run: Run): ReturnType<typeof findFields> {
  const bracketed = paths.map((path) => path.replace(/(?!^)\.([^.]+)/g, "[$1]"));
  const found = await findFields(data, [...paths, ...bracketed], run);
  for (const [i, path] of paths.entries()) {
    const value = found?.fields.get(bracketed[i]!);
    if (value && !found!.fields.has(path)) found!.fields.set(path, value);
  }
  return found;
}

/** The bytes that the provider sent. */
export function originalBody(
  envelope: Uint8Array<ArrayBuffer>,
  rawType: string | undefined,
  { form, base64 }: Original,
): Uint8Array<ArrayBuffer> {
  if (form !== undefined) return new TextEncoder().encode(form);
  const data = bareBody(envelope, rawType);
  return base64
    ? new Uint8Array(
      Buffer.from(
        Buffer.from(data.buffer, data.byteOffset + 1, data.length - 2).toString("latin1"),
        "base64",
      ),
    )
    : data;
}
