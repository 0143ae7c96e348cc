/** Suggests the field that an unknown one stands for: `owner` for `owner_id`, `event_id` for `eventId`. Pure. */
import * as z from "zod";
import { nearest } from "../text/nearest.ts";

const stem = (name: string): string =>
  name.slice(0, 100).toLowerCase().replace(/[-_]/g, "").replace(/(?<=.)id$/, "");

/** `; did you mean "owner"?`, or "" if no known name differs only in case, separators and a final `id`. */
export function suggestion(name: string, known: readonly string[]): string {
  const wanted = stem(name), meant = known.find((field) => field !== name && stem(field) === wanted);
  return meant === undefined ? "" : `; did you mean "${meant}"?`;
}

/** For a file that a person typed: always names the nearest field. */
export function nearestField(name: string, known: readonly string[]): string {
  const meant = known.includes(name) ? null : nearest(name, known);
  return meant === null ? "" : `; the nearest is "${meant}"`;
}

/** The fields of the object at a path, or of all its variants. None where the schema does not tell. */
export function fieldsAt(schema: unknown, path: readonly PropertyKey[]): string[] {
  if (schema instanceof z.ZodPipe) return [...fieldsAt(schema.in, path), ...fieldsAt(schema.out, path)];
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodNullable || schema instanceof z.ZodDefault) {
    return fieldsAt(schema.unwrap(), path);
  }
  if (schema instanceof z.ZodDiscriminatedUnion) return schema.options.flatMap((one) => fieldsAt(one, path));
  if (schema instanceof z.ZodArray) return fieldsAt(schema.element, path.slice(1));
  if (!(schema instanceof z.ZodObject)) return [];
  return path.length === 0
    ? Object.keys(schema.shape)
    : fieldsAt(schema.shape[String(path[0])], path.slice(1));
}
