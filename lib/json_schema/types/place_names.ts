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
  /** A model and its parts are named after the model. Their places only count in the numbering. */
  isModel: boolean;
  inModel: boolean;
}

export function placeNames(schema: NamedShapes, nameFor: Namer): PlaceName[] {
  const places: PlaceName[] = [], classes = new Set<string>(), parts = new Map<number, string>();
  const structures = schema.recursive.map(({ shape }) => structureOf(shape));

  function visit(shape: Shape, wish: string, inModel = false, isNamed = false): void {
    const isClass = shape.kind === "object" && shape.fields.length > 0;
    const name = isClass && !isNamed ? nameFor(wish) : wish;
    const isModel = shape.model !== undefined && (shape !== schema.root || isNamed);
    if (isClass || isNamed) places.push({ name, shape, inModel, isModel });
    const inner = (part: Shape, suffix: string) =>
      visit(part, name + suffix, inModel || shape.model !== undefined);
    if (shape.kind === "named" && !parts.has(shape.index) && !classes.has(structures[shape.index]!)) {
      parts.set(shape.index, nameFor(partName(schema, shape.index)));
    } else if (shape.kind === "union") {
      const members = shape.of.map(structureOf);
      shape.of.forEach((member, i) => members.indexOf(members[i]!) === i && inner(member, ""));
    } else if (shape.kind === "list") {
      for (const item of [...shape.first, shape.rest]) inner(item, "Item");
    } else if (shape.kind === "object") {
      if (isClass && structures.length > 0) classes.add(structureOf(shape));
      for (const field of shape.fields) inner(field.shape, pascalCase(field.name));
      if (!isClass && shape.rest !== null) inner(shape.rest, "Value");
    }
  }

  visit(schema.root, schema.name);
  // The iterator also visits what is added meanwhile.
  for (const [index, name] of parts) visit(schema.recursive[index]!.shape, name, false, true);
  return places;
}

/** Equal for two shapes of one schema that differ only in models and formats. */
const structureOf = (shape: Shape): string =>
  canonical(
    JSON.parse(
      JSON.stringify(shape, (key, value) => key === "model" || key === "format" ? undefined : value),
    ),
  );
