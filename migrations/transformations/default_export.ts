/**
 * Gives a module's default export a name, and ends its export. It uses no parser, which would not fit a Worker's bundle.
 * Stored code has loaded, so it has exactly one such export, and only a comment or a text can look like another. Pure.
 */

const COMMENT = String.raw`\/\/.*\n|\/\*(?:(?!\*\/)[^])*\*\/`;
const GAP = String.raw`(?:\s|${COMMENT})*`;
const NAME = String.raw`(?<![\p{ID_Continue}$])[\p{ID_Continue}$]+`;

const FUNCTION = String.raw`(?<keyword>(?:async\s+)?function\b${GAP})(?<declared>${NAME})?(?=${GAP}\()`;
const DECLARATION = String.raw`\bexport\b${GAP}default\b${GAP}(?:${FUNCTION})?`;
const SPECIFIER = String.raw`(?<local>${NAME})\s+as\s*(?:default|"default"|'default')(?=${GAP}[,}])`;
const DEFAULT_EXPORT = new RegExp(`${DECLARATION}|${SPECIFIER}`, "gu");

/** A comment, a string, a template, or a regular expression that follows an operator. */
const NOT_CODE =
  /\/\/.*|\/\*[^]*?\*\/|(["'])(?:\\[^]|(?!\1)[^\\\n])*\1|`(?:\\[^]|[^\\`])*`|(?<=[(,=:!&|?>[] ?)\/(?:\\.|\[(?:\\.|[^\\\]\n])*\]|[^\\/[\n])+\//g;

/** Null: the code has no default export. */
export function withDefaultAs(name: string, code: string): string | null {
  const skipped = Array.from(code.matchAll(NOT_CODE));
  const isInCode = (at: number): boolean =>
    !skipped.some(({ index, 0: text }) => index <= at && at < index + text.length);
  const candidates = Array.from(code.matchAll(DEFAULT_EXPORT));
  const found = candidates.find(({ index }) => isInCode(index)) ?? candidates[0];
  if (found === undefined) return null;

  const before = code.slice(0, found.index), after = code.slice(found.index + found[0].length);
  const { keyword, declared, local } = found.groups!;
  if (local) return `${before}${local} as ${name}${after}\nconst ${name} = ${local};`;
  if (declared) return `${before}${keyword}${declared}${after}\nconst ${name} = ${declared};`;
  return keyword ? `${before}${keyword} ${name}${after}` : `${before}const ${name} = ${after}`;
}
