/** Writes Python's type syntax, as version 3.11 has it. */
import type { Namer } from "../../text/namer.ts";
import type { Field } from "./shape.ts";

const IDENTIFIER = /^[A-Za-z_]\w*$/;
/** Names that a class body cannot have as a field, or would change. */
const AWKWARD = new Set(
  ("False None True and as assert async await break class continue def del elif else except finally for from global " +
    "if import in is lambda nonlocal not or pass raise return try while with yield").split(" "),
);

const TYPING = (
  "Any Dict Iterable List Literal Mapping NoReturn NotRequired Optional TYPE_CHECKING TypedDict Union overload"
).split(" ");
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

/** A class, after the base class that holds its fields if a class body cannot. */
export function typedDict(name: string, fields: readonly Typed[], about: string, nameFor: Namer): string[] {
  const typed = fields.map((field) =>
    field.needed ? field : { ...field, type: `NotRequired[${field.type}]` }
  );
  // In a class body, a field such as `str` would hide the type of that name.
  const types = new Set(
    typed.flatMap(({ type }) => type.replace(/Literal\[[^\]]*/g, "Literal").match(/\w+/g) ?? []),
  );
  const text = about === "" ? "" : `    """${docText(about)}"""\n\n`;
  if (typed.every((field) => isPlain(field.name) && !types.has(field.name))) {
    return [`class ${name}(TypedDict):\n${text}${typed.map(lineOf).join("")}`];
  }
  const base = nameFor(`_${name}`);
  const entries = typed.map((field) => `    ${JSON.stringify(field.name)}: ${field.type},\n`).join("");
  return [
    `${base} = TypedDict("${base}", {\n${entries}})\n`,
    `class ${name}(${base}):\n${text || "    pass\n"}`,
  ];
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
