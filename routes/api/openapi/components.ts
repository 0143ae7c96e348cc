/**
 * Converts the API's JSON Schemas to the part of OpenAPI 3.0 that client generators handle, and collects the named
 * objects. All objects of one name become one class: a field is required only if each of them requires it.
 *
 * The schema of a response states types but no limits and no closed lists, because a generated client throws on what
 * its document does not allow, and must keep working with later releases.
 */
import { alternatives, type Direction, hasFields, mapValues, type Schema } from "./json_schema.ts";

/** Where a request may have one of several types, the document offers the first of these. */
const PREFERRED_TYPES = ["object", "array", "string"];
const LIMITS = ["minLength", "maxLength", "pattern", "minimum", "maximum", "minItems", "maxItems"];
const MAX_INT32 = 2 ** 31 - 1;
/** An optional field of any type, for oapi-codegen. */
export const ANY_IN_GO: Schema = {
  "x-omitempty": true,
  "x-go-type": "any",
  "x-go-type-skip-optional-pointer": true,
};

export class Components {
  readonly #objects = new Map<string, { io: Direction; variants: Set<Schema> }>();

  /** One schema for any of `schemas`. Its objects are references. */
  convert(schemas: readonly Schema[], io: Direction): Schema {
    const all = schemas.flatMap(alternatives), values = all.filter(({ type }) => type !== "null");
    const converted = this.#ofValues(values, io), description = describe(schemas, values, io);
    const isNullable = values.length < all.length;
    // OpenAPI 3.0 ignores what stands beside a reference.
    if (converted.$ref && !isNullable) return converted;
    return {
      ...converted.$ref ? { allOf: [converted] } : converted,
      ...isNullable && { nullable: true },
      ...description && { description },
    };
  }

  /** The classes by name. Call it after the last `convert`. */
  async schemas(turn: () => Promise<void>): Promise<Record<string, Schema>> {
    const classes: Record<string, Schema> = {};
    for (const name of [...this.#objects.keys()].sort()) {
      const { io, variants } = this.#objects.get(name)!;
      classes[name] = this.#merge([...variants], io);
      await turn();
    }
    return classes;
  }

  #ofValues(values: readonly Schema[], io: Direction): Schema {
    const types = [...new Set(values.map(({ type }) => type))];
    const type = types.length === 1
      ? types[0]
      : PREFERRED_TYPES.find((preferred) => io === "input" && types.includes(preferred));
    const typed = values.filter((value) => value.type === type);
    if (type === undefined) return {};
    if (type === "object") return this.#ofObjects(typed, io);
    const limits = io === "input" ? sharedLimits(typed) : {};
    if (type === "array") {
      return {
        type,
        items: this.convert(typed.map(({ items }) => items ?? {}), io),
        ...limits,
      };
    }
    if (type === "number") return { type, format: "double", ...limits };
    if (type === "integer") {
      return { type, format: Number(limits.maximum) <= MAX_INT32 ? "int32" : "int64", ...limits };
    }
    if (typed.every(({ format }) => format === "date-time")) return { type, format: "date-time" };
    const choices = io === "input" ? choicesOf(typed) : null;
    if (choices === null) return { type, ...limits };
    return choices.toSorted().join() === "false,true" ? { type: "boolean" } : { type, enum: choices };
  }

  #ofObjects(objects: readonly Schema[], io: Direction): Schema {
    if (!objects.every(hasFields)) {
      const entries = objects.map(({ additionalProperties: entry }) =>
        typeof entry === "object" ? entry : {}
      );
      const entry = this.convert(entries, io);
      return { type: "object", additionalProperties: entry.type || entry.$ref ? entry : true };
    }
    const name = objects[0]!["x-name"]!, known = this.#objects.get(name) ?? { io, variants: new Set() };
    if (known.io !== io) {
      throw new Error(`Cannot call both a request and a response ${name}. Rename one in names.ts.`);
    }
    this.#objects.set(name, known);
    const added = objects.filter((object) => !known.variants.has(object));
    for (const object of added) known.variants.add(object);
    this.#merge(added, io); // collects the nested objects
    return { $ref: `#/components/schemas/${name}` };
  }

  #merge(variants: readonly Schema[], io: Direction): Schema {
    const fields: Record<string, Schema[]> = {};
    for (const { properties } of variants) {
      for (const [field, schema] of Object.entries(properties!)) (fields[field] ??= []).push(schema);
    }
    const required = Object.keys(fields).filter((field) =>
      variants.every((one) => one.required?.includes(field))
    );
    const properties = mapValues(fields, (schemas, field) => {
      // An event's data is sent as written, so a class must not add its unset fields to it.
      const isData = io === "input" && field === "data";
      const converted = this.convert(isData ? [{ description: schemas[0]!.description }] : schemas, io);
      if (io === "input") return required.includes(field) ? converted : omittedWhenUnset(converted);
      // Go would read the numbers of any other untyped value as floats.
      return isUntyped(converted)
        ? { ...converted, nullable: true, "x-go-type": "json.RawMessage" }
        : converted;
    });
    return { type: "object", ...required.length > 0 && { required }, properties };
  }
}

const isUntyped = ({ type, $ref, allOf }: Schema): boolean => !type && !$ref && !allOf;

/**
 * Java's clients send an unset field without a type as null, and an unset list or map as an empty one unless it is
 * nullable. Go's send an unset nullable field as null unless it has `x-omitempty`.
 */
function omittedWhenUnset(schema: Schema): Schema {
  if (isUntyped(schema)) {
    return { ...schema, type: "object", nullable: true, ...ANY_IN_GO };
  }
  const isCollection = schema.type === "array" || schema.type === "object";
  return schema.nullable || isCollection ? { ...schema, nullable: true, "x-omitempty": true } : schema;
}

/** The limits that all schemas agree on. Zod's bounds of a safe integer say nothing. */
function sharedLimits([first, ...others]: readonly Schema[]): Schema {
  const isShared = (limit: string): boolean =>
    first![limit] !== undefined && Math.abs(Number(first![limit])) !== Number.MAX_SAFE_INTEGER &&
    others.every((other) => other[limit] === first![limit]);
  return Object.fromEntries(LIMITS.filter(isShared).map((limit) => [limit, first![limit]]));
}

/** The strings that are allowed, or null if there are other values. */
function choicesOf(values: readonly Schema[]): string[] | null {
  const choices = values.flatMap((value) => value.enum ?? [value.const]);
  return choices.length > 0 && choices.every((choice) => typeof choice === "string")
    ? [...new Set(choices)]
    : null;
}

/** A default is only described, because a generated client would send it as if the caller had set it. */
function describe(schemas: readonly Schema[], values: readonly Schema[], io: Direction): string {
  const choices = io === "output" ? choicesOf(values) : null, preset = schemas[0]?.default;
  return [
    [...schemas, ...values].find(({ description }) => description)?.description,
    choices && `Known values: ${choices.map((choice) => `\`${choice}\``).join(", ")}.`,
    io === "input" && preset !== undefined && preset !== null && `Default: \`${JSON.stringify(preset)}\`.`,
  ].filter(Boolean).join(" ");
}
