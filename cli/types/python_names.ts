/** Names the types of a Python module. Names of places come first, so that no model or alias takes one. */
import type { NamedShapes } from "../../lib/json_schema/types/names.ts";
import { type PlaceName, placeNames } from "../../lib/json_schema/types/place_names.ts";
import { type Dialect, PythonTypes } from "../../lib/json_schema/types/python.ts";
import { RESERVED_NAMES, unionOf } from "../../lib/json_schema/types/python_syntax.ts";
import { shapesOf } from "../../lib/json_schema/types/shape.ts";
import { type Namer, namer } from "../../lib/text/namer.ts";
import { withDoubles } from "../files/exact_numbers.ts";
import type { Definition, Definitions } from "./definition.ts";
import { identifierOf, inNamingOrder } from "./names.ts";

export interface NamedType {
  type: string;
  description: string;
  schema: NamedShapes;
  forms: Definition["forms"];
  event: string;
  places: PlaceName[];
  /** The places other than the root and the models. */
  parts: PlaceName[];
}

export const MODULE_NAMES =
  "False None True Decimal EventType WebhookEvent Any Dict List Literal NoReturn Optional TypedDict Union"
    .split(" ");
const NAMES_WITH_CLIENT = [...MODULE_NAMES, ...RESERVED_NAMES, "Pylota", "AsyncPylota"];

export function nameTypes(
  types: Definitions,
  dialect: Dialect,
  hasClient: boolean,
): { ordered: NamedType[]; parsed: PythonTypes; nameFor: Namer } {
  const nameForPlace = namer(hasClient ? NAMES_WITH_CLIENT : MODULE_NAMES);
  const placed = inNamingOrder(types).map(([type, { schema, description, forms }]) => {
    const shapes = { ...shapesOf(withDoubles(schema)), name: identifierOf(type) };
    const places = placeNames(shapes, nameForPlace);
    const named = places.filter(({ isModel }) => !isModel);
    return { type, description, forms, shapes, places, named, event: nameForPlace(`${shapes.name}Event`) };
  });
  const taken = placed.flatMap(({ named, event }) => [event, ...named.map(({ name }) => name)]);
  const nameFor = namer([...NAMES_WITH_CLIENT, ...taken]), parsed = new PythonTypes(nameFor, dialect);
  const ordered = placed.map(({ shapes, named, ...rest }) => {
    const own = named[0]?.shape === shapes.root ? named[0] : undefined;
    const schema = parsed.names.reserveAs(shapes, own?.name ?? nameFor(shapes.name, `${shapes.name}Data`));
    const parts = named.filter((place) => place !== own);
    for (const { shape, name, inModel } of parts) if (inModel === undefined) parsed.names.assign(shape, name);
    return { ...rest, schema, parts };
  });
  return { ordered, parsed, nameFor };
}

/** Defines the names of places whose type has another name. Call it after all schemas are added. */
export function placeAliases(ordered: readonly NamedType[], parsed: PythonTypes): string {
  const shared = new Map<string | undefined, string>();
  for (const { shape, inModel } of ordered.flatMap(({ parts }) => parts)) {
    const name = parsed.names.find(shape);
    if (inModel !== undefined && name !== undefined) shared.set(inModel, name);
  }
  return ordered.flatMap(({ schema, parts }) =>
    parts.map(({ shape, name, inModel }) => {
      if (!shared.has(inModel)) parsed.names.assign(shape, name);
      const type = shared.get(inModel) ?? unionOf(parsed.add({ ...schema, root: shape }));
      return parsed.takeDefinitions() + (type === name ? "" : `${name} = ${type}\n\n\n`);
    })
  ).join("");
}
