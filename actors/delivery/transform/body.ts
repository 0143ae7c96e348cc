/** The bytes and the content type of what code returned as `body`. Pure. */
import { Buffer } from "node:buffer";
import { quoteNumbers } from "../../../lib/runtime/sandbox/numbers/json_numbers.ts";
import type { ResultFields } from "./result_fields.ts";

/** Of a form that is built from an object. */
const MAX_FORM_FIELDS = 10_000;
export const JSON_TYPE = "application/json";
const FORM_TYPE = "application/x-www-form-urlencoded";
const DEFAULT_TYPES = { form: FORM_TYPE, bytes: "application/octet-stream" };
const MAX_TYPE_CHARS = 200;
/** `type/subtype`, then parameters in visible ASCII. */
const MEDIA_TYPE = /^([\w!#$&^.+-]+\/[\w!#$&^.+-]+)(?: *;[\x20-\x7e]*)?$/;
/** Types under which JSON is what it says. */
const TAKES_JSON = /json|^text\/plain$/;

export type Encoded = { body: Uint8Array<ArrayBuffer>; contentType: string } | { error: string };

/** @param json the body as JSON @param given null: the code set no content type */
export function encodeBody(json: string, given: string | null, encoding: ResultFields["encoding"]): Encoded {
  const contentType = given?.trim() ?? (encoding === undefined ? JSON_TYPE : DEFAULT_TYPES[encoding]);
  const essence = contentType.length > MAX_TYPE_CHARS
    ? undefined
    : MEDIA_TYPE.exec(contentType)?.[1]?.toLowerCase();
  if (essence === undefined) return { error: '"contentType" must be a media type, such as "text/plain".' };
  const text: string | null = json.startsWith('"') ? JSON.parse(json) : null;
  if (encoding === "bytes") return { body: new Uint8Array(Buffer.from(text ?? "", "latin1")), contentType };
  if (/; *charset=(?!"?utf-?8\b)/i.test(contentType)) {
    return { error: 'Text is sent as UTF-8, so "contentType" cannot name another charset.' };
  }
  if (encoding === "form" && essence !== FORM_TYPE && essence !== "text/plain") {
    return { error: `A URLSearchParams is sent as ${FORM_TYPE}, not as ${essence}.` };
  }
  if (text === null && essence !== FORM_TYPE && !TAKES_JSON.test(essence)) {
    return { error: `For the content type ${essence} the body must be a string.` };
  }
  const sent = text ?? (essence === FORM_TYPE ? formOf(json) : json);
  return typeof sent === "string" ? { body: new TextEncoder().encode(sent), contentType } : sent;
}

/** `{"a":1.10,"b":["x","y"],"c":null}` → `a=1.10&b=x&b=y&c=` */
function formOf(json: string): string | { error: string } {
  if (!json.startsWith("{")) return { error: "The body of a form must be an object or a URLSearchParams." };
  const pairs: [string, string][] = [];
  for (const [name, value] of Object.entries(JSON.parse(quoteNumbers(json)))) {
    for (const item of Array.isArray(value) ? value : [value]) {
      if (typeof item === "object" && item !== null) {
        return {
          error: `The form field "${name.slice(0, 64)}" is nested. Use JSON.stringify, or flatten it.`,
        };
      }
      if (pairs.push([name, String(item ?? "")]) > MAX_FORM_FIELDS) {
        return { error: `The form has more than ${MAX_FORM_FIELDS} fields.` };
      }
    }
  }
  return String(new URLSearchParams(pairs));
}
