/**
 * Recognises a documented body that is an envelope, such as `{ type, timestamp, data }`. The service wraps each event
 * in its own, so only the schema of `data` is registered. Otherwise receivers would get `data.data`.
 */
import { isText } from "../../../lib/json_schema/run.ts";
import type { Place } from "../../../actors/event_types/openapi/place.ts";
import type { Resolver } from "../../../actors/event_types/openapi/resolver.ts";
import { fieldsOf, partsOf, valuesOf } from "../../../actors/event_types/openapi/schema_parts.ts";
import { simplified } from "../../../actors/event_types/openapi/stated_name.ts";

export interface Envelope {
  /** The event's type, if the body states it. */
  type: string | undefined;
  /** The schemas that apply to its `data`: several when `allOf` refines a base. */
  data: Place[];
}

/** A documented request body. */
export interface Body {
  webhook: string;
  /** The keys of all webhooks in the document. */
  webhooks: readonly string[];
  schema: Place;
  examples: readonly Record<string, unknown>[];
}

export const TYPE_FIELDS: readonly string[] = ["type", "event_type", "eventType", "event"];
/** Field names are compared without case and separators. */
const TIMES = "timestamp time created createdat occurredat sentat".split(" ");
/** Fields that describe an event or its delivery. */
const METADATA = new Set([
  ...TIMES,
  ...("data id eventid webhookid messageid object version apiversion livemode tenantid identityid sequence " +
    "specversion source subject datacontenttype dataschema").split(" "),
]);

/**
 * The envelope that a body is, or one for each member of its `oneOf`. Empty when the body is the data itself.
 * It is one if it has `data` and a type field that names the webhook. Otherwise all other fields must be metadata, and
 * the type must be an event's: `{ type: "image", data }` is an ordinary payload.
 * @param forced a `data` field is enough
 */
export async function envelopesOf(
  { webhook, webhooks, schema, examples }: Body,
  resolver: Resolver,
  forced: boolean,
): Promise<Envelope[]> {
  const namesWebhook = (value: string): boolean => simplified(value) === simplified(webhook);
  // Webhooks often share one envelope, whose example can name only one of them.
  const namesAnyWebhook = (value: string): boolean => webhooks.map(simplified).includes(simplified(value));

  /** @param anyName whatever value the type field is fixed to names the type */
  async function recognise(parts: readonly Place[], anyName: boolean): Promise<Envelope | null> {
    const fields = fieldsOf(parts), data = fields.filter(({ key }) => key === "data");
    if (data.length === 0) return null;
    const typeFields = fields.filter(({ key }) => TYPE_FIELDS.includes(key));
    const typeParts: Place[] = [];
    for (const field of typeFields) typeParts.push(...await partsOf(field, resolver));
    const choices = typeParts.map(valuesOf), samples = typeParts.flatMap(samplesOf);
    const shown = examples.flatMap((example) => typeFields.map(({ key }) => example[key])).filter(isText);
    const values = [...choices.flat(), ...shown, ...samples];
    const isOfEvents = typeFields.some(({ key }) => key !== "type") ||
      (values.length > 0
        ? values.some((value) => /[a-z]\.[a-z]/i.test(value))
        : typeFields.length > 0 && fields.some(({ key }) => TIMES.includes(simplified(key))));
    const onlyMetadata = fields.every((field) =>
      typeFields.includes(field) || METADATA.has(simplified(field.key))
    );
    const isNamed = values.some(namesWebhook) || samples.some(namesAnyWebhook);
    if (!forced && !isNamed && !(isOfEvents && onlyMetadata)) return null;
    const fixed = choices.filter((values) => values.length === 1).flat(), allowed = choices.flat();
    const type = fixed.find(namesWebhook) ?? (isOfEvents || anyName ? fixed[0] : undefined) ??
      allowed.find((value) => value === webhook) ?? allowed.find(namesWebhook);
    return { type, data };
  }

  const parts = await partsOf(schema, resolver);
  const members = parts.flatMap((part) => [...part.at("oneOf").children, ...part.at("anyOf").children]);
  const each: (Envelope | null)[] = [];
  for (const member of members) {
    each.push(await recognise([...parts, ...await partsOf(member, resolver)], forced));
  }
  const types = new Set(each.map((envelope) => envelope?.type));
  if (each.length > 0 && !types.has(undefined) && types.size === each.length) return each as Envelope[];
  const whole = await recognise(parts, false);
  return whole === null ? [] : [whole];
}

/** Whether a body has the fields of an envelope, whatever they hold. @param parts from `partsOf` */
export function resemblesEnvelope(parts: readonly Place[]): boolean {
  const names = fieldsOf(parts).map(({ key }) => key);
  return names.includes("data") && names.some((name) => TYPE_FIELDS.includes(name));
}

/** Values that a schema shows without requiring them. `examples` is a list, or a map of OpenAPI's example objects. */
const samplesOf = (schema: Place): string[] =>
  [schema.at("example"), schema.at("default"), ...schema.at("examples").children]
    .map((sample) => sample.text("value") ?? sample.value).filter(isText);
