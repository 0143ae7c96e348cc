/** A payload's first values, which tell the rows of a list apart. Only the payload's start is decoded (L1). Pure. */
import { cleanLine } from "../text/text.ts";

/** `{ lead: "inv_7", rest: "amount:34600 currency:EUR" }` */
export interface Excerpt {
  /** The event's owner, or else its first value if that is an id. May be empty. */
  lead: string;
  rest: string;
  /** Only for a test: the type whose example it sent. */
  typeSent?: string;
}

const DECODED_BYTES = 1_536, MAX_VALUE_CHARS = 48, MAX_REST_CHARS = 120;
const DATA_FIELD = '"data":';
/** A key with its colon, a string that may be cut off, or another scalar. */
const TOKEN = /"((?:[^"\\]|\\u[\da-fA-F]{4}|\\[^u])*)"?(\s*:)?|[-+.\w]+/g;
/** These ids mean nothing to a customer, and fill a row. */
export const isInternalId = (text: string): boolean =>
  /^(?:ten|ptn|whk|dlv|plk|key)_[0-9A-Z]{26}$/.test(text);
const decoder = new TextDecoder();

export function excerptOf(envelope: Uint8Array, owner: string): Excerpt {
  const start = decoder.decode(envelope.subarray(0, DECODED_BYTES));
  const data = start.slice(start.indexOf(DATA_FIELD) + DATA_FIELD.length);
  let lead = owner, rest = "", name = "";
  for (const { 0: token, 1: quoted, 2: colon, index } of data.matchAll(TOKEN)) {
    // A number that is cut off would be another number.
    if (quoted === undefined && index + token.length === data.length) break;
    const text: string = quoted === undefined ? token : JSON.parse(`"${quoted}"`);
    if (colon !== undefined) {
      name = `${shortened(text)}:`;
      continue;
    }
    if (token !== "null" && text !== "" && text !== owner && !isInternalId(text)) {
      if (lead + rest === "" && /(^id|_id|Id|ID):$/.test(name)) lead = shortened(text);
      else rest += ` ${name}${shortened(text)}`;
    }
    name = "";
    if (rest.length >= MAX_REST_CHARS) break;
  }
  return { lead, rest: rest.trim() };
}

const shortened = (text: string): string =>
  cleanLine(text, MAX_VALUE_CHARS) + (text.length > MAX_VALUE_CHARS ? "…" : "");
