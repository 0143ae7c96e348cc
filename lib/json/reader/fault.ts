/** Says where a JSON text breaks which rule. No message quotes the text (P1). */
import { positionIn } from "../../text/text_position.ts";
import { characterName } from "../invisible.ts";
import { trimmedEnd } from "../scan.ts";

export class JsonFault extends Error {
  /** @param at the position in the text @param expected what the grammar allows there */
  constructor(rule: string, readonly at: number, readonly expected?: string) {
    super(rule);
  }

  /** Follows the text's name: "is not valid JSON: line 1, column 2: expected a value, but found a comment". */
  describe(text: string): string {
    const located = `${this.message}: ${positionIn(text, this.at)}`;
    if (this.expected === undefined) return located;
    const found = nameOfToken(text, this.at);
    return `${located}: expected ${this.expected}${found === null ? "" : `, but found ${found}`}`;
  }
}

export const syntaxFault = (at: number, expected: string): JsonFault =>
  new JsonFault("is not valid JSON", at, expected);

export const surrogateFault = (at: number): JsonFault =>
  new JsonFault("holds a lone surrogate, which is not Unicode", at);

/** Names what a person would overlook at that position, or take for JSON. */
function nameOfToken(text: string, at: number): string | null {
  const next = text.slice(at, at + "Infinity".length);
  if (next === "") return "the end of the text";
  if (/^[\]}]/.test(next) && text[trimmedEnd(text, at) - 1] === ",") {
    return "a bracket after a trailing comma";
  }
  if (/^[\u2018-\u201f\u00ab\u00bb]/.test(next)) return "a smart (curly) quote";
  if (/^(NaN|Infinity)/.test(next)) return "a number that JSON cannot hold";
  if (next.startsWith("```")) return "a Markdown code fence";
  if (next.startsWith("'")) return "a single quote";
  if (/^(\/[/*]|#)/.test(next)) return "a comment";
  return /^[\p{C}\p{Z}]/u.test(next) ? characterName(next.codePointAt(0)!) : null;
}
