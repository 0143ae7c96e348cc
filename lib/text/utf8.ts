/** Turns the bytes of a body or a file into text. Only UTF-8 is read: no encoding is guessed, and no byte is replaced. */
import { positionIn } from "./text_position.ts";

/** `problem` follows the name of the text: "types.json is not UTF-8 text at line 3, column 22: …". */
export type Decoded = { text: string } | { problem: string };

const strict = new TextDecoder("utf-8", { fatal: true });

/** The text without its byte order mark (BOM). */
export function decodeUtf8(bytes: Uint8Array): Decoded {
  let text: string;
  try {
    text = strict.decode(bytes);
  } catch {
    return notUtf8(bytes);
  }
  // ASCII text in UTF-16 without a BOM is valid UTF-8, in which every other character is NUL.
  return text.includes("\0") ? notUtf8(bytes) : { text };
}

function notUtf8(bytes: Uint8Array): Decoded {
  const marked = new TextDecoder().decode(bytes);
  const position = positionIn(marked, marked.search(/[\0\ufffd]/));
  return { problem: `is not UTF-8 text at ${position}: its encoding may be UTF-16 or Windows-1252` };
}

/** For a file's content that arrives as a string, such as a pasted schema. */
export const withoutBom = (text: string): string =>
  text.charCodeAt(0) === 0xfeff ? text.replace(/^\ufeff+/, "") : text;
