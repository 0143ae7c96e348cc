/** Writes Python's type syntax, as version 3.9 has it. */
import type { Namer } from "../../text/namer.ts";
import type { Field } from "./shape.ts";

const IDENTIFIER = /^[A-Za-z_]\w*$/;
/** Names that a class body cannot have as a field, or would change. */
const AWKWARD = new Set(
  ("False None True and as assert async await break class continue def del elif else except finally for from global " +
    "if import in is lambda nonlocal not or pass raise return try while with yield").split(" "),
);

const TYPING =
  "Any Dict Iterable List Literal Mapping NoReturn Optional TYPE_CHECKING TypedDict Union overload".split(
    " ",
  );
/** No generated type may have one of these names. */
export const RESERVED_NAMES: readonly string[] = ["False", "None", "True", "Decimal", ...TYPING];

/** The import of what `code` uses from `typing`. Strict checkers report an unused import. */
export function typingImport(code: string): string {
  const words = wordsOf(code);
  for (const [, name] of code.matchAll(/^(?:class )?(\w+)/gm)) words.delete(name!);
  return `from typing import ${TYPING.filter((name) => words.has(name)).join(", ")}\n`;
}

/** The identifiers outside of comments and strings. */
export const wordsOf = (code: string): Set<string> =>
  new Set(code.replace(/"(?:[^"\\]|\\.)*"|#.*/g, " ").match(/\w+/g));

type Typed = Field & { type: string };

/** Python 3.9 has no `NotRequired`. So what may be missing is a class of its own, on top of what is always there. */
export function typedDict(name: string, typed: readonly Typed[], about: string, nameFor: Namer): string[] {
  const definitions: string[] = [];
  // In a class body, a field such as `str` would hide the type of that name.
  const types = new Set(
    typed.flatMap(({ type }) => type.replace(/Literal\[[^\]]*/g, "Literal").match(/\w+/g) ?? []),
  );
  const needed = typed.filter((field) => field.needed), optional = typed.filter((field) => !field.needed);
  const text = about === "" ? "" : `    """${docText(about)}"""\n\n`;
  if (typed.every((field) => isPlain(field.name) && !types.has(field.name))) {
    const base = needed.length > 0 && optional.length > 0 ? nameFor(`_${name}`) : null;
    if (base !== null) definitions.push(`class ${base}(TypedDict):\n${needed.map(lineOf).join("")}`);
    const parent = base ?? "TypedDict", total = optional.length > 0 ? ", total=False" : "";
    const own = optional.length > 0 ? optional : needed;
    definitions.push(`class ${name}(${parent}${total}):\n${text}${own.map(lineOf).join("")}`);
    return definitions;
  }
  const parts = [needed, optional].filter((part) => part.length > 0).map((part) => {
    const base = nameFor(`_${name}`), total = part === optional ? ", total=False" : "";
    const entries = part.map((field) => `    ${JSON.stringify(field.name)}: ${field.type},\n`).join("");
    definitions.push(`${base} = TypedDict("${base}", {\n${entries}}${total})\n`);
    return base;
  });
  definitions.push(`class ${name}(${parts.join(", ")}):\n${text || "    pass\n"}`);
  return definitions;
}

const lineOf = ({ name, type, description }: Typed): string =>
  `${description === "" ? "" : `    # ${commentText(description)}\n`}    ${name}: ${type}\n`;

/** A comment that begins with `type:` or a checker's name would be read as a directive. */
const commentText = (text: string): string =>
  text.replace(/[\s\p{Cc}]+/gu, " ").trim().replace(/^(type|mypy|pyright) ?:/, "$1 -");

/** Two underscores in front would get the class's name in front of them. */
const isPlain = (name: string): boolean =>
  IDENTIFIER.test(name) && !AWKWARD.has(name) && !name.startsWith("__");

/** The members of a union, each of which is no union itself. Literals are merged. */
export function unionOf(types: readonly string[]): string {
  const literals = types.filter((type) => type.startsWith("Literal[")).map((type) => type.slice(8, -1));
  const others = types.filter((type) => !type.startsWith("Literal["));
  const different = new Set(literals.length > 0 ? [`Literal[${literals.join(", ")}]`, ...others] : others);
  if (different.has("Any") || different.size === 0) return "Any";
  return different.size === 1 ? [...different][0]! : `Union[${[...different].join(", ")}]`;
}

/** A union with one member on each line. Pyright refuses a `Union` of one. */
export const unionLines = (types: readonly string[]): string =>
  types.length === 1 ? types[0]! : `Union[\n${types.map((type) => `    ${type},\n`).join("")}]`;

/** What may stand between three quotes. */
export const docText = (text: string): string =>
  text.replace(/[\s\p{Cc}]+/gu, " ").replaceAll("\\", "\\\\").replaceAll('"', '\\"').trim();
