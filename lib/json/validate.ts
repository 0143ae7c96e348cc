/** Validates a value against a zod schema, and reports what is wrong as field errors with dotted paths. Pure. */
import type * as z from "zod";
import type { FieldError } from "../errors.ts";
import { withoutAbsentNulls } from "./absent_nulls.ts";
import { fieldsAt, suggestion } from "./meant_field.ts";
import { validationMessage } from "./validation_messages.ts";

export const MAX_FIELD_ERRORS = 20;

/**
 * `safeParse` with the API's messages. Zod compares the `length` of whatever stands where a string or a list belongs,
 * and throws when that is an object without a primitive value, as in `{"name":{"length":{"toString":1}}}`. Such a
 * value is parsed again without the member, so that it is refused with its path.
 */
export function validate(schema: z.ZodType, value: unknown): z.ZodSafeParseResult<unknown> {
  try {
    return schema.safeParse(value, { error: validationMessage });
  } catch (error) {
    const without = (name: string, inner: unknown) =>
      name === "length" && typeof inner === "object" ? undefined : inner;
    const result = schema.safeParse(JSON.parse(JSON.stringify(value, without)), { error: validationMessage });
    if (result.success) throw error;
    return result;
  }
}

/** `validate` for a request, in which null means absent unless it has a meaning. A valid request is parsed only once. */
export function validateRequest(schema: z.ZodType, value: unknown): z.ZodSafeParseResult<unknown> {
  const result = validate(schema, value);
  if (result.success) return result;
  const stripped = withoutAbsentNulls(schema, value);
  return stripped === value ? result : validate(schema, stripped);
}

/**
 * The field errors of a refused value, each with its dotted path below `root`.
 * @param schema the one that refused it, to suggest names for unknown fields
 */
export function fieldErrors(
  error: z.core.$ZodError,
  root = "",
  schema?: z.ZodType,
  suggest = suggestion,
): FieldError[] {
  const found: FieldError[] = [];
  for (const issue of error.issues) collect(issue, root, found, schema, suggest);
  return found.slice(0, MAX_FIELD_ERRORS);
}

function collect(
  issue: z.core.$ZodIssue,
  root: string,
  into: FieldError[],
  schema?: z.ZodType,
  suggest = suggestion,
): void {
  if (into.length >= MAX_FIELD_ERRORS) return;
  const path = [root, ...issue.path.map(String)].filter((part) => part !== "").join(".");
  if (issue.code === "unrecognized_keys") {
    const known = fieldsAt(schema, issue.path);
    for (const key of issue.keys.slice(0, MAX_FIELD_ERRORS)) {
      into.push({
        path: path === "" ? key : `${path}.${key}`,
        message: `is not a known field${suggest(key, known)}`,
      });
    }
    return;
  }
  if (issue.code === "invalid_union" && issue.errors.length > 0) {
    // The branch that came closest says more than "matches none".
    const closest = issue.errors.reduce((best, branch) => branch.length < best.length ? branch : best);
    for (const inner of closest) collect(inner, path, into);
    return;
  }
  into.push({ path, message: issue.message });
}
