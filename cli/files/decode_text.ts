/** Decodes a text file as `lib/json/encoding.ts` does, and gives it `\n` as its line end. Pure. */
import { decodeText as decode } from "../../lib/json/encoding.ts";
import { positionIn } from "../../lib/text/text_position.ts";

/** The text, or why there is none: "it is not valid UTF-8: line 2, column 13: …". */
export type Decoded = { text: string } | { problem: string };

export function decodeText(bytes: Uint8Array): Decoded {
  const decoded = decode(bytes);
  if ("problem" in decoded) return { problem: `it ${decoded.problem}` };
  const text = decoded.text.replace(/\r\n?/g, "\n"), zero = text.indexOf("\0");
  if (zero === -1) return { text };
  return {
    problem: `it has a zero byte at ${positionIn(text, zero)}, so it is binary or mixes UTF-8 with UTF-16`,
  };
}
