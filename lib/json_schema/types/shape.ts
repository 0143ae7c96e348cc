/**
 * The shape of what a JSON Schema takes, as far as a type of a programming language can say it. `typescript.ts` and
 * `python.ts` write it down.
 *
 * A shape never takes less than its schema. Lengths, ranges, patterns and `not` are left out, references are
 * followed, and what is said in several places (`allOf`, or `properties` beside `anyOf`) becomes one. A schema
 * inside itself is `named`. What would get too large is `any`.
 */
import { canonical, isObject, isText, isTexts, type Schema } from "../run.ts";
import { References } from "../references.ts";
import { asModel, type Model, Models } from "./models.ts";
import { ANY, both, NEVER, NULL, union } from "./shape_algebra.ts";

export type Shape = Structure & { model?: Model };

type Structure =
  | { kind: "any" | "never" | "number" | "integer" | "boolean" | "null" }
  | { kind: "string"; format?: string }
  | { kind: "literal"; value: string | number | boolean | null }
  /** `first` are the items with a place of their own. `needed` of them are always there. */
  | { kind: "list"; first: Shape[]; needed: number; rest: Shape }
  /** `rest`: what other fields hold, if the schema says so. */
  | { kind: "object"; fields: Field[]; rest: Shape | null }
  | { kind: "union"; of: Shape[] }
  /** An index into `Shapes.recursive`. Occurs only within a list or an object. */
  | { kind: "named"; index: number };

export interface Shapes {
  root: Shape;
  /** The whole schema as a model, by its `title`. Another schema may have the same one in its `$defs`. */
  titled: Model | undefined;
  /** The sub-schemas that contain themselves, each with the last part of a reference to it. */
  recursive: { name: string; shape: Shape }[];
}

export interface Field {
  name: string;
  shape: Shape;
  needed: boolean;
  description: string;
}

/** Sub-schemas that are read. References can make a small schema endless. */
const MAX_NODES = 10_000;
/** Sub-schemas within each other, through references too. */
const MAX_DEPTH = 200;
/** Patterns that every name matches, such as TypeBox's `^(.*)$` for a `Record`. */
const EVERY_NAME = /^\^?(\.\*|\(\.\*\))?$|^\^?(\.\*|\(\.\*\))\$$/;

interface ShapeOptions {
  /** Recognizes models that are written in place, rather than in `$defs`. */
  modelOf?(node: Schema, shape: Shape): Model | undefined;
}

export function shapesOf(schema: unknown, { modelOf }: ShapeOptions = {}): Shapes {
  const references = new References(schema), models = new Models(references);
  const indexes = new Map<unknown, number>(), pointers = new Map<unknown, string>();
  let nodes = 0, isRootRead = false;

  /** @param outside how many of `inside` describe values around this one, rather than this value itself */
  function read(node: unknown, inside: readonly unknown[], outside: number): Shape {
    if (node === false) return NEVER;
    const at = inside.indexOf(node);
    // A circle that does not go into the data says nothing, and no language takes it.
    if (at >= outside) return ANY;
    if (at >= 0 || (isRootRead && outside > 0 && indexes.has(node))) {
      return { kind: "named", index: indexes.getOrInsert(node, indexes.size) };
    }
    if (!isObject(node) || inside.length > MAX_DEPTH || ++nodes > MAX_NODES) return ANY;
    const here = [...inside, node];
    const shape = combined(node, (sub) => read(sub, here, outside), (sub) => read(sub, here, here.length));
    return asModel(node.nullable === true ? union([shape, NULL]) : shape, modelOf?.(node, shape));
  }

  /** @param inner reads a schema of the same value @param below reads one of a field or an item */
  function combined(node: Schema, inner: (schema: unknown) => Shape, below: typeof inner): Shape {
    const parts = references.ignoresSiblings(node) ? [] : [own(node, below)];
    if (isText(node.$ref)) {
      const target = references.resolve(node, node.$ref);
      pointers.set(target, node.$ref);
      parts.push(asModel(inner(target), models.at(node.$ref, target)));
    }
    if (references.ignoresSiblings(node)) return parts[0]!;
    if (Array.isArray(node.allOf)) parts.push(...node.allOf.map(inner));
    for (const choices of [node.anyOf, node.oneOf]) {
      if (Array.isArray(choices)) parts.push(union(choices.map(inner)));
    }
    if ("if" in node) {
      parts.push(union([both(inner(node.if), inner(node.then ?? true)), inner(node.else ?? true)]));
    }
    return parts.reduce(both);
  }

  const root = read(schema, [], 0), recursive: Shapes["recursive"] = [];
  const whole = indexes.size > 0 ? canonical(root) : "";
  [nodes, isRootRead] = [0, true];
  // The iterator also visits what is added meanwhile.
  for (const node of indexes.keys()) {
    const pointer = pointers.get(node) ?? "";
    const shape = node === schema ? root : asModel(read(node, [], 0), models.at(pointer, node));
    recursive.push({ name: pointer.split(/[/#]/).at(-1)!, shape: canonical(shape) === whole ? root : shape });
  }
  return { root, recursive, titled: isObject(schema) ? models.named(schema.title, schema) : undefined };
}

/** What a schema says without its combinations and references. */
function own(node: Schema, inner: (schema: unknown) => Shape): Shape {
  if ("const" in node) return valueShape(node.const);
  if (Array.isArray(node.enum)) return union(node.enum.map(valueShape));
  const types = isText(node.type) ? [node.type] : isTexts(node.type) ? node.type : implied(node);
  if (types === null) return ANY;
  return union(types.map((type): Shape => {
    switch (type) {
      case "object":
        return objectShape(node, inner);
      case "array":
        return listShape(node, inner);
      case "string":
        return isText(node.format) ? { kind: type, format: node.format } : { kind: type };
      case "number":
      case "integer":
      case "boolean":
      case "null":
        return { kind: type };
      default:
        return ANY;
    }
  }));
}

/** Many leave out `type` beside `properties` or `items`. They mean an object or an array. */
function implied(node: Schema): string[] | null {
  if (["properties", "required", "additionalProperties", "patternProperties"].some((key) => key in node)) {
    return ["object"];
  }
  return "items" in node || "prefixItems" in node ? ["array"] : null;
}

function objectShape(node: Schema, inner: (schema: unknown) => Shape): Shape {
  const properties = isObject(node.properties) ? node.properties : {};
  const required = isTexts(node.required) ? node.required : [];
  const fields = Object.entries(properties).map(([name, schema]): Field => {
    const description = isObject(schema) && isText(schema.description) ? schema.description : "";
    return { name, shape: inner(schema), needed: required.includes(name), description };
  });
  const rest = restOf(node, inner);
  for (const name of new Set(required)) {
    if (!Object.hasOwn(properties, name)) {
      fields.push({ name, shape: rest ?? ANY, needed: true, description: "" });
    }
  }
  return { kind: "object", fields, rest };
}

/** What the fields without a name of their own hold. Null: the schema has none, or leaves some of them open. */
function restOf(node: Schema, inner: (schema: unknown) => Shape): Shape | null {
  const patterns = Object.entries(isObject(node.patternProperties) ? node.patternProperties : {});
  const forAll = patterns.find(([pattern]) => EVERY_NAME.test(pattern));
  if (forAll !== undefined) return inner(forAll[1]);
  const more = node.additionalProperties;
  if (patterns.length === 0) return more === undefined || more === false ? null : inner(more);
  return union([...patterns.map(([, schema]) => inner(schema)), inner(more ?? true)]);
}

function listShape(node: Schema, inner: (schema: unknown) => Shape): Shape {
  // Up to draft 2019-09, a tuple is a list in `items`.
  const [places, rest] = Array.isArray(node.items)
    ? [node.items, node.additionalItems]
    : [node.prefixItems, node.items];
  const first = Array.isArray(places) ? places.map(inner) : [];
  const isFull = typeof node.maxItems === "number" && first.length > 0 && node.maxItems <= first.length;
  const least = typeof node.minItems === "number" ? node.minItems : 0;
  return {
    kind: "list",
    first,
    needed: Math.min(least, first.length),
    rest: isFull ? NEVER : inner(rest ?? true),
  };
}

function valueShape(value: unknown): Shape {
  if (Array.isArray(value)) {
    return { kind: "list", first: value.map(valueShape), needed: value.length, rest: NEVER };
  }
  if (isObject(value)) {
    const fields = Object.entries(value).map(([name, item]): Field => (
      { name, shape: valueShape(item), needed: true, description: "" }
    ));
    return { kind: "object", fields, rest: null };
  }
  if (typeof value === "number" && !Number.isFinite(value)) return { kind: "number" };
  return { kind: "literal", value: value as string | number | boolean | null };
}
