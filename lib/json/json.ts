/**
 * JSON as it comes in. A receiver gets a producer's `data` as it was written: its text is cut out of the
 * request and put into the envelope. To parse it and write it again would reorder integer-like keys, drop all
 * but one of duplicate keys and rewrite numbers (`1.50`, `1e2`, `-0`, anything beyond 2^53).
 *
 * What two readers could understand differently is refused, as RFC 7493 asks. Duplicate keys: the schema
 * would judge one, the receiver might read the other. Lone surrogates: they are not Unicode, and decoders
 * disagree.
 */
import { invalidRequest, InvariantError } from "../errors.ts";
import { withoutBom } from "../text/utf8.ts";
import { JsonFault } from "./reader/fault.ts";
import { keyAt } from "./reader/open_keys.ts";
import { type Cut, Validator } from "./reader/validator.ts";
import { skipSpace, stringEnd, valueEnd } from "./scan.ts";

/**
 * A checked JSON text with its parsed value. `text` goes out, schemas judge `value`. Only `readJson` makes
 * one.
 */
export class JsonText {
  /** @param payloads by their position in `text`. `value` has stand-ins for them (`json/reader/payloads.ts`). */
  constructor(
    readonly text: string,
    readonly value: unknown,
    readonly payloads?: ReadonlyMap<number, JsonText>,
  ) {}

  /** The characters that `value` was built from, which bound the cost of work on it. */
  get parsedChars(): number {
    let chars = this.text.length;
    for (const { text } of this.payloads?.values() ?? []) chars -= text.length;
    return chars;
  }

  /** `JSON.stringify` cannot put in text as it is. Whoever gets here would have lost the producer's bytes. */
  toJSON(): never {
    throw new InvariantError("Invariant O3 does not hold: a JsonText was given to JSON.stringify");
  }
}

/** The plain JSON value behind event data, for schemas. */
export const plainOf = (data: unknown): unknown => data instanceof JsonText ? data.value : data;

/**
 * Parses and checks a JSON text: grammar, depth (64), well-formed Unicode, no duplicate keys.
 * Numbers of `value` are plain doubles; `text` keeps their digits.
 * A byte order mark is dropped.
 * @throws ApiError 400 at `path`, with line, column and cause.
 */
export function readJson(sent: string, path = "body"): JsonText {
  const text = withoutBom(sent), problem = jsonProblem(text);
  if (problem !== null) throw malformed(problem, path);
  return new JsonText(text, JSON.parse(text));
}

/** What `readJson` refuses, to follow the text's name, or null. Read large untrusted texts with `large.ts` (L1). */
export function jsonProblem(text: string): string | null {
  const validator = new Validator(text, 0);
  try {
    while (validator.advance() !== null);
    return null;
  } catch (error) {
    if (error instanceof JsonFault) return error.describe(text);
    throw error;
  }
}

/** `Validator.advance`. @throws ApiError 400 at `path` */
export function validatePiece(validator: Validator, path = "body"): Cut | null {
  try {
    return validator.advance();
  } catch (error) {
    throw error instanceof JsonFault ? malformed(error.describe(validator.text), path) : error;
  }
}

/**
 * A JSON value whose numbers are written again with the digits they came with. A number that would change is
 * a `JSON.rawJSON` object, every other one a plain number. For values that are rebuilt on the way; `readJson`
 * is for what only passes through.
 * @throws ApiError 400 at `path` as `readJson` does.
 */
export const parseJson = (text: string, path = "body"): unknown => withDigits(readJson(text, path).text);

/** The value of a valid text, with the numbers of `parseJson`. */
export function withDigits(text: string): unknown {
  return JSON.parse(text, (_key, value, context?: { source: string }) => {
    if (typeof value !== "number") return value;
    return JSON.stringify(value) === context!.source ? value : rawJson.rawJSON(context!.source);
  });
}

// The standard library's types do not know `JSON.rawJSON` yet; V8 does.
const rawJson = JSON as unknown as { rawJSON(text: string): unknown; isRawJSON(value: unknown): boolean };

/** The JSON text of a value that may hold `JsonText` or `JSON.rawJSON` parts at any depth. */
export const stringify = (value: unknown): string =>
  needsOwnWriter(value) ? writeByParts(value) : JSON.stringify(value) ?? "null";

/** Whether it holds a `JsonText`, or anything else that `JSON.stringify` would write differently. */
function needsOwnWriter(value: unknown): boolean {
  if (!isObject(value)) return typeof value === "function" || typeof value === "symbol";
  if (value instanceof JsonText) return true;
  if (Array.isArray(value)) return value.some(needsOwnWriter);
  for (const name in value) if (needsOwnWriter(value[name])) return true;
  return false;
}

function writeByParts(value: unknown): string {
  if (value instanceof JsonText) return value.text;
  if (Array.isArray(value)) return `[${value.map((item) => writeByParts(item ?? null)).join(",")}]`;
  if (isObject(value) && !rawJson.isRawJSON(value) && typeof value.toJSON !== "function") {
    const members = Object.entries(value).filter(([, member]) => member !== undefined);
    return `{${members.map(([key, member]) => `${JSON.stringify(key)}:${writeByParts(member)}`).join(",")}}`;
  }
  return JSON.stringify(value) ?? "null";
}

/**
 * The members of an object text, each as its own source text with its parsed value. Null when it is no
 * object.
 * @param json what `readJson` accepted, so the grammar is taken for granted.
 */
export function membersOf(json: JsonText): Map<string, JsonText> | null {
  if (!isObject(json.value) || Array.isArray(json.value)) return null;
  const members = new Map<string, JsonText>();
  const { text } = json;
  let at = skipSpace(text, skipSpace(text, 0) + 1);
  while (text[at] !== "}") {
    const keyEnd = stringEnd(text, at), key = keyAt(text, at, keyEnd);
    const from = skipSpace(text, skipSpace(text, keyEnd) + 1);
    const member = partAt(json, from, json.value[key]);
    members.set(key, member);
    at = skipSpace(text, from + member.text.length);
    if (text[at] === ",") at = skipSpace(text, at + 1);
  }
  return members;
}

/** The elements of an array text, as `membersOf` does. Null when it is no array. */
export function elementsOf(json: JsonText): JsonText[] | null {
  if (!Array.isArray(json.value)) return null;
  const elements: JsonText[] = [];
  const { text } = json;
  let at = skipSpace(text, skipSpace(text, 0) + 1);
  while (text[at] !== "]") {
    const element = partAt(json, at, json.value[elements.length]);
    elements.push(element);
    at = skipSpace(text, at + element.text.length);
    if (text[at] === ",") at = skipSpace(text, at + 1);
  }
  return elements;
}

/** The value that begins at `from`. The text of a payload is not read again. */
function partAt({ text, payloads }: JsonText, from: number, value: unknown): JsonText {
  if (payloads?.has(from)) return payloads.get(from)!;
  let inner: Map<number, JsonText> | undefined;
  const to = valueEnd(
    text,
    from,
    payloads && ((at) => {
      const payload = payloads.get(at);
      if (payload !== undefined) (inner ??= new Map()).set(at - from, payload);
      return payload?.text.length ?? 0;
    }),
  );
  return new JsonText(text.slice(from, to), value, inner);
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null;

export const malformed = (message: string, path = "body") =>
  invalidRequest([{ path, message }], "Send well-formed JSON in UTF-8.");

/** Indented, with every number as it was written. What is no JSON stays as it is. */
export function pretty(text: string): string {
  try {
    return JSON.stringify(parseJson(text), null, 2);
  } catch {
    return text;
  }
}
