/** Looks into a documented schema, through its references. */
import { isText } from "../../../lib/json_schema/run.ts";
import type { Place } from "./place.ts";
import type { Resolver } from "./resolver.ts";

/** A schema with all that its `$ref` and `allOf` add to it. @throws WebhookFault */
export async function partsOf(schema: Place, resolver: Resolver): Promise<Place[]> {
  const parts = new Map([[schema.value, schema]]);
  for (const part of parts.values()) {
    const ref = part.text("$ref"), target = ref === undefined ? [] : [await resolver.resolve(part, ref)];
    for (const next of [...target, ...part.at("allOf").children]) {
      if (!parts.has(next.value)) parts.set(next.value, next);
    }
  }
  return [...parts.values()];
}

export const fieldsOf = (parts: readonly Place[]): Place[] =>
  parts.flatMap((part) => part.at("properties").children);

/** The texts that its `const` or `enum` allows. */
export const valuesOf = (schema: Place): string[] =>
  [schema.at("const"), ...schema.at("enum").children].map(({ value }) => value).filter(isText);
