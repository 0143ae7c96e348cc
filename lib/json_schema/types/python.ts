/**
 * Python types (3.11 and later) of what a JSON Schema takes: a `TypedDict` for each object. What a type cannot say is
 * `Any`.
 */
import type { Namer } from "../../text/namer.ts";
import { type NamedShapes, partName, pascalCase, TypeNames, variantNames } from "./names.ts";
import { typedDict, unionOf } from "./python_syntax.ts";
import type { Shape } from "./shape.ts";

/** How JSON's values are typed. A list holds the members of a union. */
export interface Dialect {
  number: readonly string[];
  string(format: string | undefined, field: string): string;
  list: string;
  dict: string;
  key: string;
  /** What may be passed in place of a literal, and in place of an object. */
  forLiteral: readonly string[];
  forObject: readonly string[];
}

/** What `json.loads` returns. */
export const PARSED: Dialect = {
  number: ["float"],
  string: () => "str",
  list: "List",
  dict: "Dict",
  key: "str",
  forLiteral: [],
  forObject: [],
};

/** What the client can send, in the types of its module `pylota.inputs`. */
export const SENDABLE: Dialect = {
  number: ["inputs.Number"],
  string: (format = "") => /^(date|time|date-time|duration)$/.test(format) ? "inputs.Time" : "inputs.Text",
  list: "inputs.Items",
  dict: "Mapping",
  key: "Any",
  forLiteral: ["inputs.Enum"],
  forObject: ["inputs.Model"],
};

/** Where a shape occurs. */
interface Place {
  schema: NamedShapes;
  /** The name that the place suggests, such as `OrderPaidCustomer`. */
  wish: string;
  field: string;
  /** Tells apart the members of a union that are models of one name. */
  variant?: string;
  about?: string;
}

/** The definitions of one module in one dialect. A model that several schemas use is defined once. */
export class PythonTypes {
  readonly names: TypeNames;
  readonly #nameFor: Namer;
  readonly #dialect: Dialect;
  readonly #parsed: TypeNames | undefined;
  readonly #definitions: string[] = [];
  readonly #states = new Map<string, "begun" | "defined">();

  /** @param parsed the names of the same schemas as `PARSED`. `Card` is then accepted beside a new `CardInput`. */
  constructor(nameFor: Namer, dialect: Dialect, parsed?: TypeNames) {
    this.names = new TypeNames(nameFor);
    this.#nameFor = nameFor;
    this.#dialect = dialect;
    this.#parsed = parsed;
  }

  /** The type as the members of a union, such as `["OrderPaid"]`. Defines what they refer to. */
  add(schema: NamedShapes, about = ""): string[] {
    return this.#membersOf(schema.root, { schema, wish: schema.name, field: "", about });
  }

  /** The definitions since the last call, in order, each with two empty lines behind it. */
  takeDefinitions(): string {
    return this.#definitions.splice(0).map((definition) => `${definition.trimEnd()}\n\n\n`).join("");
  }

  #membersOf(shape: Shape, place: Place): string[] {
    const { schema, field } = place;
    if (shape.kind === "named") {
      return this.#byName(schema.recursive[shape.index]!.shape, {
        schema,
        field,
        wish: partName(schema, shape.index),
      });
    }
    const hasName = shape.model !== undefined || isClass(shape) || this.names.find(shape) !== undefined;
    return hasName ? this.#byName(shape, place) : this.#inPlace(shape, place);
  }

  #byName(shape: Shape, place: Place): string[] {
    const parsed = this.#parsed?.find(shape);
    const wish = shape.model === undefined
      ? place.wish
      : pascalCase(shape.model.name) + (place.variant ?? "");
    const name = parsed === undefined
      ? this.names.claim(
        shape,
        wish,
        shape.model && !shape.model.isInline ? place.schema.name + wish : place.wish,
      )
      : this.names.claim(shape, `${parsed}Input`);
    if (!this.#states.has(name)) {
      this.#states.set(name, "begun");
      const definitions = this.#define(name, shape, place);
      this.#definitions.push(...definitions);
      this.#states.set(name, "defined");
    }
    const reference = this.#states.get(name) === "begun" ? `"${name}"` : name;
    return isClass(shape)
      ? [reference, ...parsed === undefined ? [] : [parsed], ...this.#dialect.forObject]
      : [reference];
  }

  #define(name: string, shape: Shape, { schema, field, about = "" }: Place): string[] {
    if (shape.kind !== "object" || !isClass(shape)) {
      return [`${name} = ${unionOf(this.#inPlace(shape, { schema, field, wish: name }))}`];
    }
    const typed = shape.fields.map((field) => ({
      ...field,
      type: unionOf(
        this.#membersOf(field.shape, { schema, field: field.name, wish: name + pascalCase(field.name) }),
      ),
    }));
    return typedDict(name, typed, about, this.#nameFor);
  }

  #inPlace(shape: Shape, { schema, wish, field }: Place): string[] {
    const dialect = this.#dialect;
    const inner = (part: Shape, suffix: string, variant = "") =>
      this.#membersOf(part, { schema, field, wish: wish + suffix, variant });
    switch (shape.kind) {
      case "any":
      case "named":
        return ["Any"];
      case "never":
        return ["NoReturn"];
      case "string":
        return [dialect.string(shape.format, field)];
      case "integer":
        return ["int"];
      case "number":
        return [...dialect.number];
      case "boolean":
        return ["bool"];
      case "null":
        return ["None"];
      case "literal":
        return literalOf(shape.value, dialect);
      case "union": {
        const variants = variantNames(shape.of);
        const sharesName = (one: Shape) =>
          shape.of.some((other) => other !== one && other.model?.name === one.model?.name);
        return shape.of.flatMap((member, i) =>
          inner(member, variants[i]!, sharesName(member) ? variants[i] : "")
        );
      }
      case "list": {
        const items = [...shape.first, shape.rest].filter(({ kind }) => kind !== "never");
        return [`${dialect.list}[${unionOf(items.flatMap((item) => inner(item, "Item")))}]`];
      }
      case "object": {
        const values = shape.rest === null ? "Any" : unionOf(inner(shape.rest, "Value"));
        return [`${dialect.dict}[${dialect.key}, ${values}]`, ...dialect.forObject];
      }
    }
  }
}

const isClass = (shape: Shape): boolean => shape.kind === "object" && shape.fields.length > 0;

/** `Literal` takes no number with a fraction. */
function literalOf(value: string | number | boolean | null, dialect: Dialect): string[] {
  if (value === null) return ["None"];
  if (typeof value === "boolean") return [`Literal[${value ? "True" : "False"}]`];
  if (typeof value === "number" && !Number.isSafeInteger(value)) return [...dialect.number];
  return [`Literal[${JSON.stringify(value)}]`, ...dialect.forLiteral];
}
