/** Writes `pylota.types`: a `TypedDict` for each object of the API, under the name that the OpenAPI document gives it. */
import { ID_FIELDS, LIST_PARAMETERS } from "../../../clients/js/internal/arguments.js";
import type { Model } from "../../../lib/json_schema/types/models.ts";
import { type Dialect, PARSED, PythonTypes, SENDABLE } from "../../../lib/json_schema/types/python.ts";
import { RESERVED_NAMES, typingImport, unionOf } from "../../../lib/json_schema/types/python_syntax.ts";
import { type Shape, shapesOf } from "../../../lib/json_schema/types/shape.ts";
import { namer } from "../../../lib/text/namer.ts";
import { type ClientCall, isFlag, type Parameter } from "../calls.ts";

const REQUEST: Dialect = {
  ...SENDABLE,
  string: (format, field) => ID_FIELDS.includes(field) ? "inputs.Id" : SENDABLE.string(format, field),
};

/** `Mapping[str, Any]` itself would also accept a dict literal with a wrong key. */
const ANY_FIELDS = `class _FieldOfTheRequest:
    """Only a value of the type \`Any\` is an instance of this class."""


AnyFields = Mapping[str, _FieldOfTheRequest]
"""Accepts a body that is annotated as \`Dict[str, Any]\` or \`Mapping[str, Any]\`. The service checks its fields."""
`;

/** The types of a call, as another module writes them: `types.Endpoint`. */
export interface CallTypes {
  /** The members of a union. */
  body: string[];
  result: string;
  item: string;
}

export function pythonTypes(
  calls: readonly ClientCall[],
): { module: string; byCall: Map<ClientCall, CallTypes> } {
  const nameFor = namer([...RESERVED_NAMES, "AnyFields"]);
  const results = new PythonTypes(nameFor, PARSED), requests = new PythonTypes(nameFor, REQUEST);
  const add = (types: PythonTypes, schema: unknown, name: string): string[] =>
    schema === null ? ["None"] : types.add({
      ...shapesOf(schema, { modelOf: (node, shape) => modelOf(node["x-name"], shape, types === results) }),
      name,
    }).map(qualified);
  // Of an object's variants, the one that is read gets the plain name. The others are named after their operation.
  const rank = ({ method, verb, mail }: ClientCall) =>
    (mail ? 3 : 0) + (method === "get" ? 0 : verb === "GET" ? 1 : 2);
  const byCall = new Map(
    calls.toSorted((a, b) => rank(a) - rank(b)).map((call) => [call, {
      item: unionOf(add(results, call.item, `${call.operation}Item`)),
      result: unionOf(add(results, call.answer, `${call.operation}Result`)),
      body: [...add(requests, call.body?.schema ?? null, `${call.operation}Request`), "types.AnyFields"],
    }]),
  );
  const code = (results.takeDefinitions() + requests.takeDefinitions()).trimEnd();
  const module =
    `"""The API's results and request bodies. Made by \`deno task clients\` from the route table."""

${typingImport(ANY_FIELDS + code)}
from . import inputs


${ANY_FIELDS}

${code}
`;
  return { module, byCall };
}

/** Results with this many equal fields are one thing, whatever their names. Smaller ones may be equal by chance. */
const DISTINCTIVE_FIELDS = 6;

function modelOf(name: unknown, shape: Shape, isResult: boolean): Model | undefined {
  if (typeof name !== "string" || shape.kind !== "object") return undefined;
  const structure = JSON.stringify(
    shape,
    (key, value) => ["description", "model"].includes(key) ? undefined : value,
  );
  return {
    name,
    isInline: true,
    fingerprint: (isResult && shape.fields.length >= DISTINCTIVE_FIELDS ? "" : name) + structure,
  };
}

const qualified = (type: string): string =>
  type.replace(/(?<![."\w])[A-Z]\w*/g, (name) => RESERVED_NAMES.includes(name) ? name : `types.${name}`);

/** The members of the union that a query parameter accepts. */
export function parameterType(parameter: Parameter): string[] {
  if (isFlag(parameter)) return ["bool", 'Literal["true", "false"]'];
  if (LIST_PARAMETERS.includes(parameter.name)) return ["inputs.Id", "inputs.Items[inputs.Id]"];
  const dialect = { ...REQUEST, string: (format?: string) => REQUEST.string(format, parameter.name) };
  return new PythonTypes(namer([]), dialect).add({ ...shapesOf(parameter.schema), name: "" });
}
