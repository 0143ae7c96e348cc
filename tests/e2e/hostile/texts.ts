/** Where a row of the route table takes free text: in its path, its query, or somewhere in its body. */
import * as z from "zod";
import type { Route } from "../../../routes/server/table.ts";

export interface TextField {
  row: Route;
  name: string;
  in: "path" | "query" | "body";
  /** Steps from the body to the field; "0" is the first of a list, "x-any" any name. */
  steps: string[];
}

// deno-lint-ignore no-explicit-any
type Schema = any;

const jsonSchemaOf = (schema: z.ZodType): Schema =>
  z.toJSONSchema(schema, { io: "input", unrepresentable: "any" });

export function textFieldsOf(row: Route): TextField[] {
  const fields: TextField[] = [];
  const add = (place: TextField["in"], schema: z.ZodType, first: string[]) => {
    for (const steps of textsIn(jsonSchemaOf(schema), first)) {
      const name = steps.filter((step) => !/^(0|x-any)$/.test(step)).at(-1) ?? "body";
      fields.push({ row, name, in: place, steps });
    }
  };
  for (const [name, schema] of Object.entries(row.params)) add("path", schema, [name]);
  for (const [name, schema] of Object.entries(row.query)) add("query", schema, [name]);
  if (row.body !== null) add("body", row.body, []);
  return fields;
}

/** Ids and choices are no free text: a pattern or a list takes them, and nothing behind it reads more. */
const ID = /^\^[a-z]{3}_/;

function* textsIn(schema: Schema, steps: string[]): Iterable<string[]> {
  if (typeof schema !== "object" || schema === null || "const" in schema || "enum" in schema) return;
  for (const one of [...schema.anyOf ?? [], ...schema.oneOf ?? [], ...schema.allOf ?? []]) {
    yield* textsIn(one, steps);
  }
  for (const [name, inner] of Object.entries(schema.properties ?? {})) {
    yield* textsIn(inner, [...steps, name]);
  }
  if (schema.items) yield* textsIn(schema.items, [...steps, "0"]);
  if (schema.additionalProperties) yield* textsIn(schema.additionalProperties, [...steps, "x-any"]);
  const free = [schema.type].flat().includes("string") && !ID.test(schema.pattern ?? "");
  const anything = Object.keys(schema).every((key) => key === "$schema" || key === "description");
  if (free || anything) yield steps;
}

/** The value with another one at that place. What is missing on the way is made. */
export function withValue(value: unknown, [step, ...rest]: string[], put: unknown): unknown {
  if (step === undefined) return put;
  if (step === "0") return [withValue(Array.isArray(value) ? value[0] : undefined, rest, put)];
  const object = typeof value === "object" && value !== null ? value as Record<string, unknown> : {};
  return { ...object, [step]: withValue(object[step], rest, put) };
}
