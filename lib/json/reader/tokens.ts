/** Validates single tokens of a JSON text (RFC 8259). Each function returns the position after its token. */
import { BACKSLASH, QUOTE } from "../scan.ts";
import { surrogateFault, syntaxFault } from "./fault.ts";

export const SPACE = 0x20;
const PLUS = 0x2b, MINUS = 0x2d, POINT = 0x2e, ZERO = 0x30, NINE = 0x39;
const LOWER_CASE = 0x20, E = 0x65, F = 0x66, N = 0x6e, T = 0x74;

/** After so many characters, a regular expression is faster than a loop. */
const SHORT_STRING_CHARS = 48;
/** Plain characters, escapes and escaped surrogate pairs. The count bounds the engine's backtracking stack. */
const STRING_PARTS =
  // deno-lint-ignore no-control-regex -- JSON forbids these characters in a string
  /(?:[^"\\\x00-\x1f]+|\\["\\/bfnrt]|\\u(?:[dD][89abAB][\da-fA-F]{2}\\u[dD][c-fC-F]|(?![dD][89a-fA-F])[\da-fA-F]{2})[\da-fA-F]{2}){1,256}/y;
const ESCAPED_SURROGATE = /^\\u[dD][89a-fA-F][\da-fA-F]{2}/;

/** @param at of the opening quote */
export function afterString(text: string, at: number): number {
  for (const short = Math.min(at + SHORT_STRING_CHARS, text.length); ++at < short;) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) return at + 1;
    if (code === BACKSLASH || code < SPACE) break;
  }
  return afterRestOfString(text, at);
}

function afterRestOfString(text: string, at: number): number {
  while (text.charCodeAt(at) !== QUOTE) {
    STRING_PARTS.lastIndex = at;
    if (!STRING_PARTS.test(text)) {
      if (ESCAPED_SURROGATE.test(text.slice(at, at + 6))) throw surrogateFault(at);
      throw syntaxFault(
        at,
        text[at] === "\\" ? "an escape, such as \\\\ for a backslash" : "a closing quote",
      );
    }
    at = STRING_PARTS.lastIndex;
  }
  return at + 1;
}

/** A number, `true`, `false` or `null`. @param code the character at `at` */
export function afterLiteral(text: string, at: number, code: number): number {
  if (code > NINE) {
    const word = code === T ? "true" : code === F ? "false" : code === N ? "null" : null;
    if (word === null || !text.startsWith(word, at)) throw syntaxFault(at, "a value");
    return at + word.length;
  }
  if (code === MINUS) code = text.charCodeAt(++at);
  at = code === ZERO ? at + 1 : afterDigits(text, at, "a value");
  code = text.charCodeAt(at);
  if (code === POINT) code = text.charCodeAt(at = afterDigits(text, at + 1));
  if ((code | LOWER_CASE) !== E) return at;
  code = text.charCodeAt(++at);
  return afterDigits(text, code === PLUS || code === MINUS ? at + 1 : at);
}

function afterDigits(text: string, from: number, expected: string = "a digit"): number {
  let at = from;
  for (; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code < ZERO || code > NINE) break;
  }
  if (at === from) throw syntaxFault(at, expected);
  return at;
}
