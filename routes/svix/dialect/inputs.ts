/**
 * No input is dropped unseen. A row reads a body field or a query name, or declares it `unsupported` or `ignored`. Any
 * other name is refused if it has a value, because a newer SDK may use it to narrow what is listed or delivered.
 * Pure.
 */
import * as z from "zod";
import type { FieldError } from "../../../lib/errors.ts";
import { suggestion } from "../../../lib/json/meant_field.ts";
import { MAX_FIELD_ERRORS } from "../../../lib/json/validate.ts";
import { isUnset } from "../../../lib/svix/unset.ts";

/** A field whose loss changes nothing that anybody receives or reads. */
export const ignored = (reason: string): z.ZodOptional<z.ZodUnknown> =>
  z.unknown().optional().meta({ description: `Ignored: ${reason}.` });

/** A field that the service cannot obey. It may only be null. */
export const unsupported = (advice: string): z.ZodOptional<z.ZodNull> =>
  z.null(`is not supported: ${advice}`).optional();

/** What a client sends back when it changes an object that it has read. */
export const echoed = ignored("the service sets it");

export const unknownName = (name: string, known: readonly string[]): string =>
  `is not known to this service, which would have to ignore it${suggestion(name, known)}`;

/** The fields of an object, each with the fields of its own value. Null: it is no object, or takes any names. */
type Fields = ReadonlyMap<string, Fields> | null;

function fieldsOf(schema: z.core.$ZodType): Fields {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodNullable) return fieldsOf(schema.unwrap());
  if (!(schema instanceof z.ZodObject) || schema.def.catchall !== undefined) return null;
  return new Map(Object.entries(schema.shape).map(([name, inner]) => [name, fieldsOf(inner)]));
}

function collectUnknown(fields: Fields, value: unknown, prefix: string, errors: FieldError[]): void {
  if (fields === null || typeof value !== "object" || value === null || Array.isArray(value)) return;
  for (const name of Object.keys(value)) {
    if (errors.length === MAX_FIELD_ERRORS) return;
    const member = (value as Record<string, unknown>)[name], inner = fields.get(name);
    if (inner !== undefined) collectUnknown(inner, member, `${prefix}${name}.`, errors);
    else if (!isUnset(member)) {
      errors.push({ path: prefix + name, message: unknownName(name, [...fields.keys()]) });
    }
  }
}

/** The schema of a body, refusing unknown fields at any depth. @param schema null for a row that reads no body */
export function refusingUnknownFields(schema: z.ZodType | null): z.ZodType {
  const fields = schema === null ? new Map() : fieldsOf(schema);
  return z.preprocess((input, context) => {
    const errors: FieldError[] = [];
    collectUnknown(fields, input, "", errors);
    for (const { path, message } of errors) {
      context.issues.push({ code: "custom", path: [path], message, input });
    }
    return input;
  }, schema ?? z.unknown());
}
