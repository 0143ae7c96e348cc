/**
 * Aliases that name a model after each place where it is used: `OrderPaidCustomer = Customer`. Release 0.11.0 generated
 * only these names, so their order and numbering must not change. They are written last, and never take the name of
 * another type: a comment in the module then says what to use instead.
 */
import { type NamedShapes, partName } from "../../lib/json_schema/types/names.ts";
import { placeNames, structureOf } from "../../lib/json_schema/types/place_names.ts";
import type { PythonTypes } from "../../lib/json_schema/types/python.ts";
import { wordsOf } from "../../lib/json_schema/types/python_syntax.ts";
import { type Shape, shapesOf } from "../../lib/json_schema/types/shape.ts";
import { union } from "../../lib/json_schema/types/shape_algebra.ts";
import type { TypeScriptTypes } from "../../lib/json_schema/types/typescript.ts";
import { type Namer, namer } from "../../lib/text/namer.ts";
import { withDoubles } from "../files/exact_numbers.ts";
import type { Definitions } from "./definition.ts";
import { identifierOf } from "./names.ts";
import { MODULE_NAMES, type NamedType } from "./python_names.ts";

const plainShapes = (types: Definitions, type: string, name: string): NamedShapes => ({
  ...shapesOf(withDoubles(types.get(type)!.schema), { isPlain: true }),
  name,
});

const conflictNote = (name: string, instead: string): string =>
  `The type that release 0.11.0 named ${name} is ${instead}.`;

/** Call it after all schemas are declared. */
export function typescriptAliases(
  types: Definitions,
  schemas: readonly (NamedShapes & { type: string })[],
  declarations: TypeScriptTypes,
): string {
  const nameFor = namer([]);
  return schemas.filter(({ recursive }) => recursive.length > 0).flatMap((schema) => {
    const plain = plainShapes(types, schema.type, schema.name);
    return plain.recursive.map(({ shape }, index) => {
      if (shape === plain.root) return "";
      const name = nameFor(partName(plain, index));
      return declarations.alias(name, schema, index) ??
        `// ${conflictNote(name, `${name}_`)}\n${declarations.alias(`${name}_`, schema, index)}`;
    });
  }).join("");
}

/** @param code the rest of the module */
export function pythonAliases(
  types: Definitions,
  ordered: readonly NamedType[],
  parsed: PythonTypes,
  nameFor: Namer,
  code: string,
): string {
  // Without the fields' names, the words are what the module defines or imports.
  const taken = wordsOf(code.replace(/^ +\w+:/gm, "")), nameForPlace = namer(MODULE_NAMES);
  const lines: string[] = [], unmatched: NamedShapes[] = [];
  const alias = (name: string, target: string): void => {
    if (name !== target) {
      lines.push(taken.has(name) ? `# ${conflictNote(name, target)}\n` : `${name} = ${target}\n`);
    }
  };
  for (const { type, places, event } of ordered) {
    const plain = plainShapes(types, type, identifierOf(type));
    const byName = new Map(places.map((place) => [place.name, place]));
    for (const { name, shape } of placeNames(plain, nameForPlace)) {
      const place = byName.get(name);
      const same = place === undefined || meaningOf(place.shape) !== meaningOf(shape)
        ? undefined
        : place.isModel
        ? parsed.names.find(place.shape)
        : name;
      if (!taken.has(name)) nameFor(name); // Reserves it.
      const target = same ?? parsed.names.find(shape) ?? (taken.has(name) ? nameFor(`${name}_`) : name);
      if (same === undefined) unmatched.push({ ...plain, root: shape });
      else parsed.markDefined(target);
      parsed.names.assign(shape, target);
      alias(name, target);
    }
    alias(nameForPlace(`${plain.name}Event`), event);
  }
  // Where the models changed the numbering or the structure, the place gets a definition of its own.
  for (const schema of unmatched) parsed.add(schema);
  const text = (parsed.takeDefinitions() + lines.join("")).trimEnd();
  return text && `\n\n# The models again, named after the places where they are used.\n${text}\n`;
}

/** The structure, in which equal members of a union are one member. */
function meaningOf(shape: Shape): string {
  return structureOf(
    JSON.parse(structureOf(shape), (_, part) => part?.kind === "union" ? union(part.of) : part),
  );
}
