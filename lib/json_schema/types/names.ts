/** The names of the types in one generated module, for TypeScript and Python alike. */
import type { Namer } from "../../text/namer.ts";
import { asModel } from "./models.ts";
import type { Shape, Shapes } from "./shape.ts";

/** A schema, and the name of its type. */
export interface NamedShapes extends Shapes {
  name: string;
}

export class TypeNames {
  readonly #nameFor: Namer;
  /** By a model's fingerprint, or else by the shape itself. */
  readonly #names = new Map<string | Shape, string>();
  readonly #reserved = new Set<string>();

  constructor(nameFor: Namer) {
    this.#nameFor = nameFor;
  }

  /** Names a schema's own type. Call it for all schemas before any is written, so that no part takes such a name. */
  reserve(shapes: Shapes, wish: string): NamedShapes {
    return this.reserveAs(shapes, this.#nameFor(wish));
  }

  /** `reserve`, with a name that the namer gives to nothing else. */
  reserveAs(shapes: Shapes, name: string): NamedShapes {
    const { titled } = shapes;
    const root = titled && pascalCase(titled.name) === name ? asModel(shapes.root, titled) : shapes.root;
    const recursive = shapes.recursive.map((part) =>
      part.shape === shapes.root ? { ...part, shape: root } : part
    );
    // A model with another name keeps it, and the schema's type becomes an alias.
    const isOwn = root.model === undefined || pascalCase(root.model.name) === name;
    if (isOwn && ["object", "list", "union"].includes(root.kind)) this.#names.set(keyOf(root), name);
    this.#reserved.add(name);
    return { root, recursive, titled, name };
  }

  /** Gives a shape that has no name yet one that the namer gives to nothing else. */
  assign(shape: Shape, name: string): void {
    this.#names.set(keyOf(shape), this.find(shape) ?? name);
  }

  isReserved(name: string): boolean {
    return this.#reserved.has(name);
  }

  find(shape: Shape): string | undefined {
    return this.#names.get(keyOf(shape));
  }

  /** The shape's name. If it has none yet, it gets the first wish that is free. */
  claim(shape: Shape, ...wishes: Parameters<Namer>): string {
    const name = this.find(shape) ?? this.#nameFor(...wishes);
    this.#names.set(keyOf(shape), name);
    return name;
  }
}

const keyOf = (shape: Shape): string | Shape => shape.model?.fingerprint ?? shape;

/** For a part that contains itself and is no model. No other name has an underscore inside, so it takes none away. */
export const partName = ({ name, recursive }: NamedShapes, index: number): string =>
  `${name}_${pascalCase(recursive[index]!.name) || "Part"}`;

/** For each member of a union, what tells it from the other objects: a tag's value (`Card`) or a field (`WithIban`). */
export function variantNames(members: readonly Shape[]): string[] {
  const objects = members.filter((member) => member.kind === "object");
  for (const { name } of objects.length > 1 ? objects[0]!.fields : []) {
    const values = members.map((member) => {
      const tag = member.kind === "object" ? member.fields.find((field) => field.name === name)?.shape : null;
      return tag?.kind === "literal" ? pascalCase(String(tag.value)) : "";
    });
    if (new Set(values.filter((value) => value !== "")).size === objects.length) return values;
  }
  const isUnique = (name: string) =>
    objects.filter(({ fields }) => fields.some((field) => field.needed && field.name === name)).length === 1;
  return members.map((member) => {
    if (member.kind !== "object" || objects.length === 1) return "";
    const own = member.fields.find(({ name, needed }) => needed && isUnique(name));
    return own === undefined ? "" : `With${pascalCase(own.name)}`;
  });
}

/** `order.paid` → `OrderPaid` */
export const pascalCase = (text: string): string =>
  text.split(/[^A-Za-z0-9]+/).map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join("");
