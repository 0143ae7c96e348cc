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

/** See `Provider.id`. Without `fields`, only headers are read. */
export function valueAt(
  alternatives: readonly Place[][],
  header: HeaderOf,
  fields?: Fields,
): string | undefined {
  for (const places of alternatives) {
    const values = places.map((place) => isField(place) ? fields?.get(place) : header(place));
    if (values[0]) return values.filter(Boolean).join(".");
  }
  return undefined;
}

/** An id that cannot be an `event_id` is replaced by its hash, so that its repeats are still recognised. */
export const eventIdOf = (id: string): GivenId =>
  parseGivenId(id) ?? `sha256:${hash("sha256", JSON.stringify(id))}` as GivenId;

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
