/** JSON Schema as the OpenAPI documents hold it, and the conversion from zod. Pure. */
import * as z from "zod";

export type Json = Record<string, unknown>;

export interface Schema extends Json {
  $ref?: string;
  type?: string | string[];
  description?: string;
  properties?: Record<string, Schema>;
  required?: string[];
  additionalProperties?: Schema | boolean;
  items?: Schema;
  anyOf?: Schema[];
  oneOf?: Schema[];
  enum?: unknown[];
  pattern?: string;
  /** The name of an object's class in a client (`names.ts`). */
  "x-name"?: string;
}

/** Whether a schema describes a request or a response. */
export type Direction = "input" | "output";

/** A schema that refers to itself becomes "any JSON", because its `$ref` would lead nowhere in the document. */
export function schemaOf(schema: z.ZodType, io: Direction): Schema {
  const { $schema: _, $defs: __, ...converted } = z.toJSONSchema(schema, { io, unrepresentable: "any" });
  return withoutRefs(converted as Schema);
}

const withoutRefs = (schema: Schema): Schema => "$ref" in schema ? {} : mapChildren(schema, withoutRefs);

/** Copies a schema with each direct subschema changed. `field` is set for the schema of a property. */
export function mapChildren(schema: Schema, change: (child: Schema, field?: string) => Schema): Schema {
  const { properties, additionalProperties, items, anyOf, oneOf } = schema;
  return {
    ...schema,
    ...properties && { properties: mapValues(properties, change) },
    ...typeof additionalProperties === "object" && { additionalProperties: change(additionalProperties) },
    ...items && { items: change(items) },
    ...anyOf && { anyOf: anyOf.map((child) => change(child)) },
    ...oneOf && { oneOf: oneOf.map((child) => change(child)) },
  };
}

/** Splits nested unions and lists of types into schemas with at most one type each. */
export function alternatives(schema: Schema): Schema[] {
  const union = schema.anyOf ?? schema.oneOf;
  if (union !== undefined) return union.flatMap(alternatives);
  return Array.isArray(schema.type) ? schema.type.map((type) => ({ ...schema, type })) : [schema];
}

export const hasFields = (schema: Schema): boolean => Object.keys(schema.properties ?? {}).length > 0;

export const mapValues = <A, B>(
  record: Record<string, A>,
  change: (value: A, key: string) => B,
): Record<string, B> =>
  Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value, key)]));
