/** Cleans text, such as that of mails in payloads, and cuts it to a number of bytes. */

export const TEXT_BYTES_DEFAULT = 16_384;
export const TEXT_BYTES_MAX = 65_536;

const encoder = new TextEncoder();

/**
 * The first `maxBytes` bytes of `text` in UTF-8. No character is cut in two. `truncated`: something was left
 * out.
 */
export function capUtf8(text: string, maxBytes: number): { text: string; truncated: boolean } {
  if (text.length * 3 <= maxBytes) return { text, truncated: false };
  // encodeInto stops before a character that does not fit, and counts the UTF-16 units it took.
  const { read } = encoder.encodeInto(text, new Uint8Array(Math.max(0, maxBytes)));
  return { text: text.slice(0, read), truncated: read < text.length };
}

/** `340 B`, `12 kB`, `1.2 GB`: a number of bytes for people. */
export function byteSize(bytes: number): string {
  const power = Math.min(4, Math.floor(Math.log10(Math.max(1, bytes)) / 3)), size = bytes / 1_000 ** power;
  return `${size < 10 && power > 0 ? Number(size.toFixed(1)) : Math.round(size)} ${
    "B,kB,MB,GB,TB".split(",")[power]
  }`;
}

/**
 * A tenant's `webhook_text_bytes`, kept within the limits. Anything that is not a number of bytes gives the
 * default.
 */
export function textBytes(policyBytes: number | null | undefined): number {
  if (typeof policyBytes !== "number" || !Number.isInteger(policyBytes) || policyBytes < 0) {
    return TEXT_BYTES_DEFAULT;
  }
  return Math.min(policyBytes, TEXT_BYTES_MAX);
}

// deno-lint-ignore no-control-regex -- control characters are what it takes out
const CONTROLS = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/g;

/** Body text. Lines end in \n. No control characters (six bytes each in JSON), no lone surrogates. */
export function cleanText(text: string): string {
  return text.toWellFormed().replace(/\r\n?/g, "\n").replace(CONTROLS, "").replace(/\n{4,}/g, "\n\n\n")
    .trim();
}

/** One header's text. White space and control characters become one space. `maxChars`: UTF-16 units. */
export function cleanLine(text: string, maxChars: number): string {
  // deno-lint-ignore no-control-regex -- as above
  const line = text.toWellFormed().replace(/[\s\u0000-\u001f\u007f]+/g, " ").trim();
  return line.length <= maxChars ? line : line.slice(0, maxChars).toWellFormed().replace(/\ufffd$/, "");
}

/** A text that is not valid percent-encoding as a whole is returned as it is. */
export function percentDecoded(text: string): string {
  try {
    return text.includes("%") ? decodeURIComponent(text) : text;
  } catch {
    return text;
  }
}

/** Without white space and one pair of quotes around it, as it is copied from JSON, a `.env` file or a document. */
export const unquote = (text: string): string =>
  text.trim().replace(/^(?:"(.*)"|'(.*)'|`(.*)`|“(.*)”|‘(.*)’)$/s, "$1$2$3$4$5").trim();
