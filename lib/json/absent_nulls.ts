/**
 * Reads `null` as absent wherever a schema gives it no meaning. Clients in Java, Go and Python send it for the fields
 * that their caller left unset. Pure.
 *
 * A null stays, and so is refused, in a required or unknown field, in a list and as the value of a map. An event's `data`
 * is sent as written, so it stays as it is.
 */
import * as z from "zod";

type Schema = z.core.$ZodType;

/** A copy of the value without those fields, or the value itself if it has none. */
export const withoutAbsentNulls = (schema: Schema, value: unknown): unknown => strip(formsOf(schema), value);

function strip(forms: readonly Schema[], value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (!Array.isArray(value)) {
    return stripFields(forms.filter((form) => form instanceof z.ZodObject), value as Record<string, unknown>);
  }
  const itemForms = forms.flatMap((form) => form instanceof z.ZodArray ? formsOf(form.element) : []);
  if (!itemForms.some((form) => form instanceof z.ZodObject)) return value;
  const items = value.map((item) => strip(itemForms, item));
  return items.every((item, index) => item === value[index]) ? value : items;
}

/** A generated client has one class for a union, so it also sends null for the fields of the other variants. */
function stripFields(variants: readonly z.ZodObject[], value: Record<string, unknown>): unknown {
  const meant = variants.filter((variant) => variants.length === 1 || matchesLiterals(variant, value));
  let stripped = value;
  for (const name of new Set(variants.flatMap(({ shape }) => Object.keys(shape)))) {
    const given = value[name];
    if (typeof given !== "object" || name === "data") continue;
    const fields: (Schema | undefined)[] = meant.map(({ shape }) => shape[name]);
    const kept = given !== null
      ? strip(fields.flatMap((field) => field ? formsOf(field) : []), given)
      : isAbsentIfNull(fields)
      ? undefined
      : null;
    if (kept === given) continue;
    if (stripped === value) stripped = { ...value };
    if (kept === undefined) delete stripped[name];
    else stripped[name] = kept;
  }
  return stripped;
}

const matchesLiterals = ({ shape }: z.ZodObject, value: Record<string, unknown>): boolean =>
  Object.entries(shape).every(([name, field]) =>
    !(field instanceof z.ZodLiteral) || field.values.has(value[name] as string)
  );

/** @param fields the field's schema in each variant, or undefined where a variant lacks it */
function isAbsentIfNull(fields: readonly (Schema | undefined)[]): boolean {
  const presences = fields.map((field) => field ? presenceOf(field) : "optional");
  return presences.includes("optional") && !presences.includes("nullable");
}

type Presence = "nullable" | "optional" | "required";
const presences = new WeakMap<Schema, Presence>();

function presenceOf(field: Schema): Presence {
  if (!presences.has(field)) {
    const takes = (value: null | undefined): boolean => z.safeParse(field, value).success;
    presences.set(field, takes(null) ? "nullable" : takes(undefined) ? "optional" : "required");
  }
  return presences.get(field)!;
}

/** The schemas inside wrappers, pipes and unions. */
function formsOf(schema: Schema): Schema[] {
  if (schema instanceof z.ZodPipe) return [...formsOf(schema.in), ...formsOf(schema.out)];
  if (schema instanceof z.ZodUnion) return schema.options.flatMap(formsOf);
  const { innerType } = schema._zod.def as { innerType?: Schema };
  return innerType === undefined ? [schema] : formsOf(innerType);
}
