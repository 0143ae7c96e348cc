/**
 * Finds the places of a TypeScript text where code is. Comments, strings, the text of templates, regular
 * expressions, imports and types do not count. JavaScript's tokenizer suffices, because types add no kind of token.
 */
import { tokenizer, tokTypes } from "acorn";

const LITERAL_TEXT = new Set([tokTypes.string, tokTypes.regexp, tokTypes.template, tokTypes.backQuote]);

/** The text with everything that is not code replaced by blanks. Offsets stay the same. */
export function codeOf(text: string): string {
  const out = text.split("");
  const blank = (from: number, to: number): void => {
    for (let i = from; i < to; i++) if (out[i] !== "\n") out[i] = " ";
  };
  const onComment = (_isBlock: boolean, _text: string, from: number, to: number): void => blank(from, to);
  for (const { type, start, end } of tokenizer(text, { ecmaVersion: "latest", onComment })) {
    if (LITERAL_TEXT.has(type)) blank(start, end);
  }
  for (const [from, to] of typesOf(out.join(""))) blank(from, to);
  return out.join("");
}

/** Places of imports, interfaces and type aliases. */
function typesOf(code: string): [number, number][] {
  const ranges: [number, number][] = [];
  for (const match of code.matchAll(/^(?:import|(?:export )?(?:declare )?(?:interface|type)) /gm)) {
    const isBlock = match[0].includes("interface");
    let depth = 0, i = match.index;
    for (; i < code.length; i++) {
      if ("{([".includes(code[i]!)) depth++;
      if ("})]".includes(code[i]!) && --depth === 0 && isBlock) break;
      if (code[i] === ";" && depth === 0) break;
    }
    ranges.push([match.index, i + 1]);
  }
  return ranges;
}
