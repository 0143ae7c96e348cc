/** Names the types of a Python module. Names of places come first, so that no model takes one. */
import type { NamedShapes } from "../../lib/json_schema/types/names.ts";
import { placeNames } from "../../lib/json_schema/types/place_names.ts";
import { type Dialect, PythonTypes } from "../../lib/json_schema/types/python.ts";
import { RESERVED_NAMES } from "../../lib/json_schema/types/python_syntax.ts";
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
}

const MODULE_NAMES =
  "False None True Decimal EventType WebhookEvent Any Dict List Literal NoReturn NotRequired Optional TypedDict Union"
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
    const named = placeNames(shapes, nameForPlace).filter(({ isModel }) => !isModel);
    return { type, description, forms, shapes, named, event: nameForPlace(`${shapes.name}Event`) };
  });
  const taken = placed.flatMap(({ named, event }) => [event, ...named.map(({ name }) => name)]);
  const nameFor = namer([...NAMES_WITH_CLIENT, ...taken]), parsed = new PythonTypes(nameFor, dialect);
  const ordered = placed.map(({ shapes, named, ...rest }) => {
    const own = named[0]?.shape === shapes.root ? named[0] : undefined;
    const schema = parsed.names.reserveAs(shapes, own?.name ?? nameFor(shapes.name, `${shapes.name}Data`));
    for (const place of named) {
      if (place !== own && !place.inModel) parsed.names.assign(place.shape, place.name);
    }
    return { ...rest, schema };
  });
  return { ordered, parsed, nameFor };
}
