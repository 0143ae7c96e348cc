/** Where the parts of a JSON text begin and end. Positions are UTF-16 code units. */
export const QUOTE = 0x22, COMMA = 0x2c, BACKSLASH = 0x5c;
export const OPEN_ARRAY = 0x5b, CLOSE_ARRAY = 0x5d, OPEN_OBJECT = 0x7b, CLOSE_OBJECT = 0x7d;

const PARTS = /[",[\]{}]/g;
/** Numbers and words are shorter. */
const SHORT = 16;

/** Where the next string, bracket or comma stands behind `at`, or the text ends. Quick over a megabyte of digits or spaces. */
export function nextPart(text: string, at: number): number {
  for (const short = at + SHORT; ++at < short;) {
    const code = text.charCodeAt(at);
    if (code === QUOTE || code === COMMA || code === OPEN_ARRAY || code === CLOSE_ARRAY) return at;
    if (code === OPEN_OBJECT || code === CLOSE_OBJECT) return at;
  }
  PARTS.lastIndex = at;
  return PARTS.test(text) ? PARTS.lastIndex - 1 : text.length;
}

/** Past the closing quote of the string that opens at `at`, or past the end of the text. */
export function stringEnd(text: string, at: number): number {
  const from = at + 1;
  for (;;) {
    at = text.indexOf('"', at + 1);
    if (at === -1) return text.length + 1;
    let escapes = at;
    while (escapes > from && text.charCodeAt(escapes - 1) === BACKSLASH) escapes--;
    if ((at - escapes) % 2 === 0) return at + 1;
  }
}

/** Past the value that starts at `at`. @param knownChars the length of an inner value to skip at a position, or 0 */
export function valueEnd(text: string, at: number, knownChars?: (at: number) => number): number {
  let depth = 0;
  for (; at < text.length; at++) {
    if (knownChars !== undefined) at += knownChars(at);
    switch (text.charCodeAt(at)) {
      case OPEN_OBJECT:
      case OPEN_ARRAY:
        depth++;
        break;
      case CLOSE_OBJECT:
      case CLOSE_ARRAY:
        if (depth === 0) return trimmedEnd(text, at);
        depth--;
        break;
      case COMMA:
        if (depth === 0) return trimmedEnd(text, at);
        break;
      case QUOTE:
        at = stringEnd(text, at) - 1;
        break;
      default:
        at = nextPart(text, at) - 1;
    }
  }
  return trimmedEnd(text, at);
}

const isSpace = (code: number) => code === 0x20 || code === 0x0a || code === 0x0d || code === 0x09;

export function skipSpace(text: string, at: number): number {
  while (isSpace(text.charCodeAt(at))) at++;
  return at;
}

export function trimmedEnd(text: string, end: number): number {
  while (isSpace(text.charCodeAt(end - 1))) end--;
  return end;
}
