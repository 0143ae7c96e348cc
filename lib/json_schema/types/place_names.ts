/**
 * Names a schema's objects after their places, such as `OrderPaidCustomer`. Programs import these names from generated
 * Python modules, so the order and the numbering here must not change.
 */
import type { Namer } from "../../text/namer.ts";
import { canonical } from "../run.ts";
import { type NamedShapes, partName, pascalCase } from "./names.ts";
import type { Shape } from "./shape.ts";

export interface PlaceName {
  name: string;
  shape: Shape;
  /** For a part of a model: the model and the path in it, which are equal wherever the model is used. */
  inModel: string | undefined;
  /** A nested model has its own name, so the name of its place is only an alias. */
  isModel: boolean;
}

export function placeNames(schema: NamedShapes, nameFor: Namer): PlaceName[] {
  const places: PlaceName[] = [], classes = new Set<string>(), parts = new Map<number, string>();
  const structures = schema.recursive.map(({ shape }) => structureOf(shape));

  function visit(shape: Shape, wish: string, at?: string, isNamed = false): void {
    const inModel = at && at + outlineOf(shape);
    const isClass = shape.kind === "object" && shape.fields.length > 0;
    const name = isClass && !isNamed ? nameFor(wish) : wish, path = shape.model?.fingerprint ?? inModel;
    const isModel = shape.model !== undefined && (shape !== schema.root || isNamed);
    if (isClass || isNamed) places.push({ name, shape, inModel, isModel });
    const inner = (part: Shape, suffix: string, step: number | string) =>
      visit(part, name + suffix, path && `${path}/${JSON.stringify(step)}`);
    if (shape.kind === "named" && !parts.has(shape.index) && !classes.has(structures[shape.index]!)) {
      parts.set(shape.index, nameFor(partName(schema, shape.index)));
    } else if (shape.kind === "union") {
      const members = shape.of.map(structureOf);
      shape.of.forEach((member, i) => members.indexOf(members[i]!) === i && inner(member, "", i));
    } else if (shape.kind === "list") {
      [...shape.first, shape.rest].forEach((item, i) => inner(item, "Item", i));
    } else if (shape.kind === "object") {
      if (isClass && structures.length > 0) classes.add(structureOf(shape));
      for (const field of shape.fields) inner(field.shape, pascalCase(field.name), field.name);
      if (!isClass && shape.rest !== null) inner(shape.rest, "Value", 0);
    }
  }

  visit(schema.root, schema.name);
  // The iterator also visits what is added meanwhile.
  for (const [index, name] of parts) visit(schema.recursive[index]!.shape, name, undefined, true);
  return places;
}

/** Tells apart the objects of a recursive union, whose positions depend on where the recursion is cut off. */
function outlineOf(shape: Shape): string {
  if (shape.kind !== "object") return "";
  return canonical(shape.fields.map(({ name, shape }) => [name, shape.kind === "literal" && shape.value]));
}

/** Equal for two shapes of one schema that differ only in models and formats. */
export const structureOf = (shape: Shape): string =>
  canonical(
    JSON.parse(
      JSON.stringify(shape, (key, value) => key === "model" || key === "format" ? undefined : value),
    ),
  );
