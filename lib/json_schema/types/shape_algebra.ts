/** Union and intersection of shapes. The result never takes less than the exact one. */
import { canonical } from "../run.ts";
import type { Field, Shape } from "./shape.ts";

export const ANY: Shape = { kind: "any" }, NEVER: Shape = { kind: "never" }, NULL: Shape = { kind: "null" };
/** Of a union. Beyond that its members are no help to a reader. */
const MAX_MEMBERS = 50;

export function union(members: readonly Shape[]): Shape {
  const flat = members.flatMap((member) => member.kind === "union" ? member.of : [member]);
  const found = new Map(flat.map((member) => [canonical(member), member]));
  found.delete(canonical(NEVER));
  const of = [...found.values()];
  if (of.length === 0) return NEVER;
  if (of.length > MAX_MEMBERS || of.some(({ kind }) => kind === "any")) return ANY;
  return of.length === 1 ? of[0]! : { kind: "union", of };
}

/** What satisfies two schemas at once. */
export function both(a: Shape, b: Shape): Shape {
  if (a.kind === "any" || b.kind === "never") return b;
  if (b.kind === "any" || a.kind === "never") return a;
  // What a name stands for is not known yet. Either side alone takes enough.
  if (a.kind === "named") return isBare(b) ? a : b;
  if (b.kind === "named") return isBare(a) ? b : a;
  if (a.kind === "union") {
    // Too many to combine: either alone takes enough.
    if (b.kind === "union" && a.of.length * b.of.length > MAX_MEMBERS) return a;
    return union(a.of.map((member) => both(member, b)));
  }
  if (b.kind === "union") return union(b.of.map((member) => both(a, member)));
  if (a.kind === "object" && b.kind === "object") return bothObjects(a, b);
  if (a.kind === "list" && b.kind === "list") {
    return a.first.length === 0 && b.first.length === 0
      ? { kind: "list", first: [], needed: 0, rest: both(a.rest, b.rest) }
      : a.first.length > 0
      ? a
      : b;
  }
  if (a.kind === "literal" && b.kind === "literal") return a.value === b.value ? a : NEVER;
  if (a.kind === "literal") return fits(a.value, b) ? a : NEVER;
  if (b.kind === "literal") return fits(b.value, a) ? b : NEVER;
  if (a.kind === "number" && b.kind === "integer") return b;
  if (a.kind === "integer" && b.kind === "number") return a;
  return a.kind === b.kind ? a : NEVER;
}

/** Whether it says no more than "an object". */
const isBare = (shape: Shape): boolean =>
  shape.kind === "object" && shape.fields.length === 0 && shape.rest === null;

type ObjectShape = Extract<Shape, { kind: "object" }>;

function bothObjects(a: ObjectShape, b: ObjectShape): Shape {
  // `type: "object"` beside a reference leaves the model what it is.
  if (isBare(a) && b.model !== undefined) return b;
  if (isBare(b) && a.model !== undefined) return a;
  const fields = new Map(a.fields.map((field) => [field.name, field]));
  for (const field of b.fields) {
    const other = fields.get(field.name);
    fields.set(
      field.name,
      other === undefined ? field : {
        name: field.name,
        shape: both(other.shape, field.shape),
        needed: other.needed || field.needed,
        description: other.description || field.description,
      },
    );
  }
  const merged = [...fields.values()].map((field) => withRest(withRest(field, a), b));
  if (merged.some(({ needed, shape }) => needed && shape.kind === "never")) return NEVER;
  return { kind: "object", fields: merged, rest: a.rest && b.rest && both(a.rest, b.rest) };
}

/** A field of any value, as from `required` alone, holds what the other schema says of fields it does not name. */
function withRest(field: Field, { fields, rest }: ObjectShape): Field {
  if (rest === null || field.shape.kind !== "any") return field;
  return fields.some(({ name }) => name === field.name) ? field : { ...field, shape: rest };
}

function fits(value: unknown, { kind }: Shape): boolean {
  switch (kind) {
    case "string":
      return typeof value === "string";
    case "number":
      return typeof value === "number";
    case "integer":
      return Number.isInteger(value);
    case "boolean":
      return typeof value === "boolean";
    case "null":
      return value === null;
    default:
      return false;
  }
}
