/**
 * Notices a webhook whose key is probably not the name of its events. The type is not renamed, because applications and
 * subscriptions may already use the key.
 */
import { typeNameProblem } from "../../../lib/events/type_names.ts";
import type { Place } from "./place.ts";
import { type Resolver, WebhookFault } from "./resolver.ts";
import { fieldsOf, partsOf, valuesOf } from "./schema_parts.ts";

const NAMING_FIELD =
  /^(?:(?:webhook|hook|event|notification|message)[_-]?){0,2}(?:type|event|name|code|topic|kind)$/i;
/** Such a field may just as well describe the data, as in `"type": "image"`. */
const VAGUE_FIELD = /^(?:type|name|code|kind)$/i;

/** Names are compared without case and separators. */
export const simplified = (name: string): string => name.toLowerCase().replace(/[^a-z\d]/g, "");

export const withoutLeadingSlash = (key: string): string => key.replace(/^\/+(?=[^/])/, "");

/** The warning continues a sentence that begins with the name. @param schema of the webhook's body */
export async function nameWarning(
  name: string,
  schema: Place | undefined,
  resolver: Resolver,
): Promise<string | null> {
  const stated = schema === undefined ? [] : await statedNames(name, schema, resolver).catch((error) => {
    // A reference that matters is reported when the schema is bundled.
    if (error instanceof WebhookFault) return [];
    throw error;
  });
  const meant = stated[0] ?? withoutLeadingSlash(name);
  if (meant === name || stated.includes(name)) return null;
  const cause = stated.length > 0 ? "its body states another type" : "it begins with a slash";
  return `is the type's name, although ${cause}. If you send ${meant}, rename the webhook to that`;
}

async function statedNames(name: string, schema: Place, resolver: Resolver): Promise<string[]> {
  const names: string[] = [];
  for (const field of fieldsOf(await partsOf(schema, resolver)).filter(({ key }) => NAMING_FIELD.test(key))) {
    for (const values of (await partsOf(field, resolver)).map(valuesOf)) {
      const isFixed = (value: string): boolean =>
        values.length === 1 && (!VAGUE_FIELD.test(field.key) || /[a-z]\.[a-z]/i.test(value));
      const stated = values.includes(name)
        ? name
        : values.find((value) =>
          typeNameProblem(value) === null && (isFixed(value) || simplified(value) === simplified(name))
        );
      if (stated !== undefined) names.push(stated);
    }
  }
  return names;
}
