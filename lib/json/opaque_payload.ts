/**
 * Reads a request whose payload is JSON by the grammar, but has what `readJson` refuses: a key twice, a lone surrogate
 * or deep nesting. Such a payload is passed on as text, and nothing here ever parses it.
 */
import { ApiError } from "../errors.ts";
import { QUICK_MS } from "../limits.ts";
import { withoutBom } from "../text/utf8.ts";
import { JsonText, validatePiece } from "./json.ts";
import { readLargeJson, type Run } from "./large.ts";
import type { PayloadPlace } from "./reader/payloads.ts";
import { afterString } from "./reader/tokens.ts";
import { MAX_JSON_DEPTH, type MemberListener, PIECE_CHARS, Validator } from "./reader/validator.ts";

const MAX_OPAQUE_DEPTH = 1_000;

/** An object that has no `value`. */
export class OpaqueJson extends JsonText {}

const ANY_KEYS = { open(): void {}, close(): void {}, add: afterString };

/** A copy of the same length, in which no escape is a surrogate: `\ud83d` becomes `\u083d`. */
async function withoutSurrogates(text: string, run: Run): Promise<string> {
  let copy = "";
  for (let at = 0; at < text.length; at += PIECE_CHARS) {
    // An escape may begin in the piece before.
    const from = Math.max(0, at - "\\u".length), piece = text.slice(from, at + PIECE_CHARS);
    copy += await run(QUICK_MS, () => piece.replace(/\\u[dD]/g, "\\u0").slice(at - from));
  }
  return copy;
}

/** A validator that checks only the grammar. */
export const grammarValidator = async (
  text: string,
  listener: MemberListener,
  run: Run,
  maxDepth: number = MAX_OPAQUE_DEPTH,
): Promise<Validator> =>
  new Validator(await withoutSurrogates(text, run), MAX_JSON_DEPTH - maxDepth, listener, ANY_KEYS);

/** `readLargeJson`, with a second pass over a refused text where the place allows an opaque payload. */
export function readWithPayloads(
  text: string,
  run: Run,
  newRun: () => Run,
  place?: PayloadPlace,
): Promise<JsonText> {
  const reading = readLargeJson(text, run, place);
  if (!place?.mayBeOpaque) return reading;
  return reading.catch(async (error) =>
    isMalformed(error) && await readWithOpaquePayload(text, newRun(), place) || Promise.reject(error)
  );
}

const isMalformed = (error: unknown): boolean =>
  error instanceof ApiError && error.code === "invalid_request";

/** The request with its payload as an `OpaqueJson`. Null: it has another fault. */
async function readWithOpaquePayload(sent: string, run: Run, place: PayloadPlace): Promise<JsonText | null> {
  const text = withoutBom(sent);
  let from = 0, to = 0;
  const found = (keyAt: number, valueAt: number, valueEnd: number): void => {
    const isPayload = text[valueAt] === "{" && place.keys.some((key) => text.startsWith(`"${key}"`, keyAt));
    if (isPayload && to === 0) [from, to] = [valueAt, valueEnd];
  };
  try {
    const validator = await grammarValidator(text, { level: place.level, found }, run);
    while (await run(QUICK_MS, () => validatePiece(validator) !== null));
    if (to === 0) return null;
    const { value } = await readLargeJson(`${text.slice(0, from)}{}${text.slice(to)}`, run);
    return new JsonText(text, value, new Map([[from, new OpaqueJson(text.slice(from, to), undefined)]]));
  } catch (error) {
    if (isMalformed(error)) return null;
    throw error;
  }
}
