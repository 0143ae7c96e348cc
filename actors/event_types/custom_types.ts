/** Checks the event types that applications register: name, JSON schema, example. Pure. */
import { Buffer } from "node:buffer";
import { type FieldError, invalidRequest } from "../../lib/errors.ts";
import { JsonText, plainOf } from "../../lib/json/json.ts";
import { compactJson, numbersSurviveParsing } from "../../lib/json/layout.ts";
import { type CompiledSchema, compileSchema } from "../../lib/json_schema/compile.ts";
import { isObject } from "../../lib/json_schema/run.ts";
import { typeNameProblem } from "../../lib/events/type_names.ts";
import type { StepMeter } from "../../lib/step_meter.ts";
import { type Catalogue, isReserved } from "./catalogue.ts";
import { MAX_EXAMPLE_BYTES, MAX_SCHEMA_BYTES } from "./documented.ts";
import type { TypeLabels } from "./labels.ts";

/** Types that one scope may register. */
export const MAX_CUSTOM_TYPES = 1_000;
export const MAX_DESCRIPTION_CHARS = 8_000;
/** Of a description in a list of types (L1), and of one in a file of `pylota-webhooks types`. */
export const SHORT_DESCRIPTION_CHARS = 1_000;
export const MAX_SCHEMA_VERSIONS = 100;

/** The text, cut with an ellipsis if it is longer. */
export const shortened = (text: string, maxChars = SHORT_DESCRIPTION_CHARS): string =>
  text.length <= maxChars ? text : `${text.slice(0, maxChars - 1).replace(/\p{Surrogate}$/u, "")}…`;

/** `schema`, `example` and `schemas` are plain values, or `JsonText`, whose numbers are kept as written. */
export interface TypeDefinition extends TypeLabels {
  name: string;
  description?: string | null | undefined;
  /** Absent: any data. */
  schema?: unknown;
  /** Absent or null: none. */
  example?: unknown;
  /** By version, of any draft. Only an event's older forms are checked against them. Absent or null: none. */
  schemas?: unknown;
}

/** Schema and example as they are stored. */
export interface TypeTexts {
  schemaText: string;
  exampleText: string;
  schemasText: string;
  /** Whether parsing the texts would change a number. */
  needsText: boolean;
}

/** What is wrong with a custom type's name in every scope, or null. */
export function nameProblem(name: string, catalogue: Catalogue): string | null {
  return typeNameProblem(name) ??
    (isReserved(name, catalogue)
      ? "is reserved for the events that the service sends about endpoints"
      : null);
}

/** Those of schema and example that have a number that parsing would change. */
export const exactTextsOf = ({ schema, example }: TypeDefinition): unknown[] =>
  [schema, example].filter((json) => json instanceof JsonText && !numbersSurviveParsing(json.text));

/**
 * @param exactTexts for a caller that finds them in a separate piece of its budget
 * @throws ApiError 400 for a bad name, or a schema or example over its limit.
 */
export function textsOf(
  definition: TypeDefinition,
  catalogue: Catalogue,
  exactTexts: unknown[] = exactTextsOf(definition),
): TypeTexts {
  const { name, schema = {}, example = null, schemas = null } = definition;
  const problem = nameProblem(name, catalogue);
  if (problem !== null) throw invalidRequest([{ path: "name", message: problem }], "Choose another name.");
  const plain = plainOf(schema), asObject = typeof plain === "boolean" ? (plain ? {} : { not: {} }) : schema;
  const errors: FieldError[] = [];
  let needsText = false;
  const textOf = (path: string, json: unknown, maxBytes: number): string => {
    const asWritten = json instanceof JsonText && exactTexts.includes(json);
    const text = asWritten ? compactJson(json.text) : JSON.stringify(plainOf(json));
    const bytes = Buffer.byteLength(text);
    if (bytes > maxBytes) {
      errors.push({ path, message: `must be at most ${maxBytes} bytes of compact JSON, and has ${bytes}` });
    }
    needsText ||= asWritten;
    return text;
  };
  const schemaText = textOf("schema", asObject, MAX_SCHEMA_BYTES);
  const exampleText = textOf("example", example, MAX_EXAMPLE_BYTES);
  const schemasText = schemas instanceof JsonText ? compactJson(schemas.text) : JSON.stringify(schemas);
  checkVersions(plainOf(schemas));
  const room = MAX_SCHEMA_BYTES - (schemaText === "{}" ? 0 : Buffer.byteLength(schemaText));
  if (errors.length === 0 && schemasText !== "null" && Buffer.byteLength(schemasText) > room) {
    const message = `must be at most ${room} bytes of compact JSON, and has ${
      Buffer.byteLength(schemasText)
    }`;
    errors.push({ path: "schemas", message });
  }
  if (errors.length > 0) {
    throw invalidRequest(errors, "Leave out descriptions and unused definitions, or shorten the example.");
  }
  return { schemaText, exampleText, schemasText, needsText };
}

function checkVersions(schemas: unknown): void {
  if (schemas === null) return;
  const versions = isObject(schemas) ? Object.values(schemas) : null;
  const message = versions === null || versions.some((one) => !isObject(one) && typeof one !== "boolean")
    ? "must be an object with a JSON Schema for each version"
    : versions.length > MAX_SCHEMA_VERSIONS
    ? `must have at most ${MAX_SCHEMA_VERSIONS} versions`
    : null;
  if (message !== null) {
    throw invalidRequest([{ path: "schemas", message }], 'Write it as { "1": { "type": "object" } }.');
  }
}

/** @throws ApiError 400 with what is refused in the schema. */
export const schemaOf = ({ schema = {} }: TypeDefinition): CompiledSchema =>
  acceptedSchema(compileSchema(plainOf(schema)));

export function acceptedSchema(compiled: CompiledSchema | { errors: FieldError[] }): CompiledSchema {
  if ("errors" in compiled) throw invalidRequest(compiled.errors, "Correct the schema where the errors say.");
  return compiled;
}

/** @throws ApiError 400 when there is an example and the schema refuses it. */
export function checkExample(
  { example = null }: TypeDefinition,
  schema: CompiledSchema,
  meter?: StepMeter,
): void {
  const value = plainOf(example), errors = value === null ? [] : schema.validate(value, "example", meter);
  if (errors.length > 0) throw invalidRequest(errors, "Give an example that satisfies the schema, or none.");
}

/**
 * All checks that need no store: the name, the sizes, the schema, and that the example satisfies it.
 * @throws ApiError 400
 */
export function defineType(definition: TypeDefinition, catalogue: Catalogue): CompiledSchema {
  textsOf(definition, catalogue);
  const schema = schemaOf(definition);
  checkExample(definition, schema);
  return schema;
}
