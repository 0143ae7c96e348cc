/** The id, type and headers of the event that a provider's request becomes. No value makes it fail. Pure. */
import { hash } from "node:crypto";
import { MAX_TYPE_NAME_CHARS } from "../events/type_names.ts";
import { type GivenId, parseGivenId } from "../ids.ts";
import type { Fields } from "../json/reader/find_fields.ts";
import type { HeaderOf } from "./provider_keys.ts";
import type { Place, Provider } from "./providers.ts";

/** The type of a request that names none. */
const UNTYPED = "event";
const isField = (place: Place): boolean => place.startsWith(".");

export const fieldPathsOf = ({ id, type, handshake }: Provider): Place[] =>
  [...id, ...type, handshake?.echo ?? []].flat().filter(isField);

const valuesAt = (places: readonly Place[], header: HeaderOf, fields?: Fields): string[] =>
  places.map((place) => (isField(place) ? fields?.get(place) : header(place)) ?? "");

/** See `Provider.type`. Without `fields`, only headers are read. */
export function valueAt(
  alternatives: readonly Place[][],
  header: HeaderOf,
  fields?: Fields,
): string | undefined {
  for (const places of alternatives) {
    const values = valuesAt(places, header, fields);
    if (values[0]) return values.filter(Boolean).join(".");
  }
  return undefined;
}

/** An id that cannot be an `event_id` is replaced by its hash, so that its repeats are still recognised. */
const eventIdOf = (id: string | string[]): GivenId =>
  parseGivenId(id) ?? `sha256:${hash("sha256", JSON.stringify(id))}` as GivenId;

/** Empty headers of one name are joined by commas. U+FFFD has replaced bytes that were not UTF-8, whichever they were. */
const isIdPart = (value: string): boolean => /[^\s,]/.test(value) && !value.includes("\ufffd");

/** The `event_id`s under which a delivery may be stored. */
export interface DeliveryIds {
  usual: GivenId;
  /** See `Provider.formerId`. */
  former: GivenId | undefined;
  /** See `Provider.deliveryHeader`. The delivery gets this id if another delivery already has the usual one. */
  alternative: { id: GivenId; header: string } | undefined;
}

/**
 * @param signedId the id that the signature covers, which comes before the provider's places
 * @returns undefined if the id or a part of it is absent
 */
export function deliveryIdsOf(
  { id, formerId = [], deliveryHeader }: Provider,
  signedId: string | undefined,
  header: HeaderOf,
  fields: Fields,
): DeliveryIds | undefined {
  const text = [[signedId ?? ""], ...id.map((places) => valuesAt(places, header, fields))]
    .find((parts) => parts.length > 0 && parts.every(isIdPart))?.join(".");
  if (text === undefined) return undefined;
  const former = valueAt(formerId, header);
  return {
    usual: eventIdOf(text),
    former: former === undefined ? undefined : eventIdOf(former),
    alternative: deliveryHeader === undefined
      ? undefined
      : { id: eventIdOf([text, header(deliveryHeader) ?? ""]), header: deliveryHeader },
  };
}

/** The prefix keeps a provider from raising any other type. The body and the headers keep the provider's spelling. */
export const eventTypeOf = (source: string, type: string = UNTYPED): string =>
  `${source}.${type}`.slice(0, MAX_TYPE_NAME_CHARS).replace(/[^\w.:/-]/g, "_");

/** A header's value as every runtime can send it: what is not printable ASCII is percent-encoded. */
export const forwardable = (value: string | null): string | undefined =>
  value?.toWellFormed().replace(/[^ -~]/gu, (char) => char > "\xff" ? encodeURI(char) : escape(char)) ||
  undefined;

export function forwardedHeaders(
  { headers }: Provider,
  header: HeaderOf,
): Record<string, string> | undefined {
  let found: Record<string, string> | undefined;
  for (const name of headers) {
    const value = forwardable(header(name));
    if (value !== undefined) (found ??= {})[name] = value;
  }
  return found;
}
