/**
 * The TypeScript type of what a JSON Schema takes: `{ amount: number; note?: string }`. What a type cannot say is
 * `unknown`.
 */
import { type NamedShapes, partName, pascalCase, type TypeNames } from "./names.ts";
import { type Field, type Shape, shapesOf } from "./shape.ts";

/**
 * The type as one expression, in which a schema inside itself is `unknown`.
 * @param indent spaces in front of the line where the type begins
 */
export const typescriptOf = (schema: unknown, indent = 0): string =>
  typeOf(shapesOf(schema).root, " ".repeat(indent), { nameOf: () => undefined, isRecursive: false });

/** The declarations of one module. A model that several schemas use is declared once. */
export class TypeScriptTypes {
  readonly #names: TypeNames;
  readonly #declared = new Set<string>();

  constructor(names: TypeNames) {
    this.#names = names;
  }

  /** Exports the schema's own type, then its models and the parts that contain themselves. */
  declare(schema: NamedShapes): string {
    const pending = new Map<string, Shape>([[schema.name, schema.root]]);
    const nameOf = (shape: Shape): string | undefined => {
      const target = shape.kind === "named" ? schema.recursive[shape.index]!.shape : shape;
      let name: string;
      if (target.model !== undefined) {
        const wish = pascalCase(target.model.name);
        name = this.#names.claim(target, wish, schema.name + wish);
      } else if (shape.kind === "named") name = this.#names.claim(target, partName(schema, shape.index));
      else return undefined;
      if (!pending.has(name)) pending.set(name, target);
      return name;
    };
    // Programs import these names, even where only another schema's copy of a model refers to the part.
    for (const [index, { shape }] of schema.recursive.entries()) {
      if (shape.model === undefined) nameOf({ kind: "named", index });
    }
    const names = { nameOf, isRecursive: schema.recursive.length > 0 };
    let text = "";
    // The iterator also visits what is added meanwhile.
    for (const [name, shape] of pending) {
      if (this.#declared.has(name) || (name !== schema.name && this.#names.isReserved(name))) continue;
      this.#declared.add(name);
      const write = this.#names.find(shape) === name ? structureOf : typeOf;
      text += `export type ${name} = ${write(shape, "", names)};\n\n`;
    }
    return text;
  }
}

interface Names {
  /** Undefined: the shape is written in place. */
  nameOf(shape: Shape): string | undefined;
  isRecursive: boolean;
}

const typeOf = (shape: Shape, indent: string, names: Names): string =>
  names.nameOf(shape) ?? structureOf(shape, indent, names);

function structureOf(shape: Shape, indent: string, names: Names): string {
  switch (shape.kind) {
    case "any":
    case "named":
      return "unknown";
    case "integer":
      return "number";
    case "literal":
      return JSON.stringify(shape.value);
    case "union":
      return [...new Set(shape.of.map((member) => typeOf(member, indent, names)))].join(" | ");
    case "list":
      return listOf(shape, indent, names);
    case "object":
      return objectOf(shape, indent, names);
    default:
      return shape.kind;
  }
}

function listOf(
  { first, needed, rest }: Extract<Shape, { kind: "list" }>,
  indent: string,
  names: Names,
): string {
  const items = first.map((item, i) => `(${typeOf(item, indent, names)})${i < needed ? "" : "?"}`);
  if (items.length === 0) return `Array<${typeOf(rest, indent, names)}>`;
  if (rest.kind !== "never") items.push(`...Array<${typeOf(rest, indent, names)}>`);
  return `[${items.join(", ")}]`;
}

function objectOf(
  { fields, rest }: Extract<Shape, { kind: "object" }>,
  indent: string,
  names: Names,
): string {
  if (fields.length === 0) {
    const values = rest === null ? "unknown" : typeOf(rest, indent, names);
    // A type cannot contain itself through `Record`.
    return names.isRecursive ? `{ [name: string]: ${values} }` : `Record<string, ${values}>`;
  }
  const inner = `${indent}  `, lines = fields.map((field) => fieldOf(field, inner, names));
  if (rest !== null) {
    // The type of the other fields has to take the named ones, too.
    const takesAll = fields.every(({ needed, shape }) => needed && shape === rest);
    lines.push(`${inner}[name: string]: ${takesAll ? typeOf(rest, inner, names) : "unknown"};\n`);
  }
  return `{\n${lines.join("")}${indent}}`;
}

function fieldOf({ name, shape, needed, description }: Field, indent: string, names: Names): string {
  const key = /^[A-Za-z_$][\w$]*$/.test(name) ? name : JSON.stringify(name);
  const about = description === "" ? "" : `${indent}${comment(description)}`;
  return `${about}${indent}${key}${needed ? "" : "?"}: ${typeOf(shape, indent, names)};\n`;
}

/** A line of documentation. The text may not end it, nor be a directive to the compiler such as `@ts-nocheck`. */
export const comment = (text: string): string =>
  `/** ${text.replace(/\s+/g, " ").replaceAll("*/", "* /").replace(/@(?=ts-|jsx|deno-)/g, "@ ").trim()} */\n`;
