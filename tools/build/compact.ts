/**
 * Shrinks a bundled file, whose whole text V8 keeps in memory. Comments and most spaces are removed, and the text
 * becomes ASCII, because one other character can double its size. Names, line breaks and the comment that names each
 * source file stay, so a stack trace needs no source map.
 */
import { type Token, tokenizer, tokTypes } from "acorn";

/** The bundler writes `// lib/ids.ts` above the code of each source file. */
const SOURCE_COMMENT = /^\/\/ (.+\.(?:[cm]?js|tsx?|json))$/gm;
/** Where the building machine keeps packages. */
const NPM_CACHE = /^.*\/npm\/[^/]+\//;
const BUILTIN_IMPORT = /import (?:(?:\* as )?([\w$]+),? )?(?:(\{[^}]*\}) )?from ("node:[\w/]+");/y;
/** No space is needed beside these, because they join no other token into a new one. */
const TIGHT = ",;:=(){}[]";
const NON_ASCII = /[\u0080-\uffff]/g;

export interface CompactOptions {
  /**
   * Replaces imports of Node's modules with `process.getBuiltinModule`. An import evaluates every lazy export of its
   * module, so that of `node:http` loads all of undici.
   */
  getsBuiltins: boolean;
}

export function compact(text: string, { getsBuiltins }: CompactOptions): string {
  const parts: string[] = [], hoisted: string[] = [];
  let copiedTo = 0, lastEnd = 0, nextNonAscii = nonAsciiFrom(text, 0);
  const replace = (start: number, end: number, replacement: string): void => {
    parts.push(text.slice(copiedTo, start), replacement);
    copiedTo = end;
  };
  for (const token of tokenizer(text, { ecmaVersion: "latest", sourceType: "module" })) {
    if (token.start < lastEnd) continue; // within a replaced import
    if (token.start > lastEnd) {
      const gap = text.slice(lastEnd, token.start);
      const isTight = TIGHT.includes(text[lastEnd - 1]!) || TIGHT.includes(text[token.start]!);
      replace(lastEnd, token.start, gap.includes("\n") ? "\n" : isTight ? "" : " ");
      for (const [, source] of gap.includes("// ") ? gap.matchAll(SOURCE_COMMENT) : []) {
        parts.push(`// ${escaped(source!.replace(NPM_CACHE, "npm:"))}\n`);
      }
    }
    if (nextNonAscii < token.start) nextNonAscii = nonAsciiFrom(text, token.start);
    if (nextNonAscii < token.end) replace(token.start, token.end, asciiOf(token, text));
    lastEnd = token.end;
    const builtin = getsBuiltins && token.type === tokTypes._import && builtinImportAt(text, token.start);
    if (builtin) {
      hoisted.push(builtin.declarations);
      replace(token.start, lastEnd = builtin.end, "");
    }
  }
  replace(lastEnd, text.length, "\n");
  return hoisted.join("") + parts.join("");
}

function builtinImportAt(text: string, start: number): { declarations: string; end: number } | null {
  BUILTIN_IMPORT.lastIndex = start;
  const [whole, name, members, module] = BUILTIN_IMPORT.exec(text) ?? [];
  if (whole === undefined) return null;
  const declarations = [name, members?.replaceAll(" as ", ": ")].filter(Boolean)
    .map((binding) => `const ${binding} = globalThis.process.getBuiltinModule(${module});\n`).join("");
  return { declarations, end: start + whole.length };
}

function nonAsciiFrom(text: string, start: number): number {
  NON_ASCII.lastIndex = start;
  return NON_ASCII.exec(text)?.index ?? Infinity;
}

/** The bundler escapes all but regular expressions and tagged templates. A tag can tell an escape, so those stay. */
function asciiOf({ type, start, end }: Token, text: string): string {
  const written = text.slice(start, end);
  if (type !== tokTypes.regexp) return written;
  // An escape within the literal would change its `source`, which error messages and JSON Schemas show.
  const close = written.lastIndexOf("/");
  return `new RegExp(${escaped(JSON.stringify(written.slice(1, close)))}, "${written.slice(close + 1)}")`;
}

/** Writes what is not ASCII as `\uXXXX`. */
export const escaped = (text: string): string =>
  text.replace(NON_ASCII, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`);
