/** The id and the type of the event that a provider's request becomes. No value makes it fail. Pure. */
import { Buffer } from "node:buffer";
import { createHash, hash } from "node:crypto";
import { MAX_TYPE_NAME_CHARS } from "../events/type_names.ts";
import { type GivenId, parseGivenId } from "../ids.ts";
import type { Fields } from "../json/reader/find_fields.ts";
import { isField, type Place, type Provider } from "./provider.ts";
import type { HeaderOf } from "./signature_scheme.ts";
import { fieldsIn } from "./signed_text.ts";

/** The type of a request that names none. */
const UNTYPED = "event";
export const LIST_ITEM = /\.\d+(\.|$)/;
/** Of base64. Only deliveries with the same id are compared, so 72 bits suffice. */
const FINGERPRINT_CHARS = 12;

export const fieldPathsOf = ({ id, type, uniqueBy, signatures, handshakes = [] }: Provider): Place[] =>
  [
    ...id,
    ...type,
    uniqueBy ?? [],
    ...handshakes.map(({ when }) => Object.keys(when)),
    ...signatures.flatMap(({ each, header, signs, sentAt }) =>
      each ? [] : [header, sentAt ?? [], fieldsIn(signs)]
    ),
  ].flat().filter(isField);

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

/** Equal for the repeats of a delivery. It covers the body, and the headers that name the type or the delivery. */
export function fingerprintOf(
  { type, deliveryHeader, changedByRetry }: Provider,
  header: HeaderOf,
  body: Uint8Array,
): string {
  const names = [...type.flat(), deliveryHeader ?? []].flat().filter((place) => !isField(place));
  const compared = changedByRetry ? Buffer.from(body).toString("latin1").replace(changedByRetry, "") : body;
  return createHash("sha256").update(JSON.stringify(names.map((name) => forwardable(header(name))))).update(
    compared,
  )
    .digest("base64").slice(0, FINGERPRINT_CHARS);
}

/** The `event_id`s under which a delivery may be stored, and what tells it from other deliveries. */
export interface DeliveryIds {
  usual: GivenId;
  /** The delivery gets this id if another delivery has the usual one. */
  alternative: GivenId;
  /** Absent: the id and the event's type identify the delivery, and a retry may change the rest. */
  fingerprint: string | undefined;
  /** The hash of a body that no other delivery can have. See `Provider.uniqueBy`. */
  bodyHash: string | undefined;
}

/**
 * @param signedId the id that the signature covers, which comes before the provider's places
 * @returns undefined if the id or a part of it is absent
 */
export function deliveryIdsOf(
  provider: Provider,
  signedId: string | undefined,
  { header, fields, body }: { header: HeaderOf; fields: Fields; body: Uint8Array },
): DeliveryIds | undefined {
  const isUnique = provider.uniqueBy?.some((place) => fields.has(place));
  const bodyHash = isUnique ? hash("sha256", body) : undefined;
  const idsOf = (id: string, fingerprint?: string): DeliveryIds => ({
    usual: eventIdOf(id),
    alternative: eventIdOf([id, fingerprint ?? valueAt(provider.type, header, fields) ?? UNTYPED]),
    fingerprint,
    bodyHash,
  });
  if (signedId && isIdPart(signedId)) return idsOf(signedId);
  const places = provider.id.find((one) => one.length > 0 && valuesAt(one, header, fields).every(isIdPart));
  if (places === undefined) return bodyHash === undefined ? undefined : idsOf(`sha256:${bodyHash}`);
  // Nothing ties a header to the body, and the id of a list's item says nothing about the other items.
  const isCoarse = provider.reusesIds || places.some((place) => !isField(place) || LIST_ITEM.test(place));
  return idsOf(
    valuesAt(places, header, fields).join("."),
    isCoarse ? fingerprintOf(provider, header, body) : undefined,
  );
}

/** The prefix keeps a provider from raising any other type. The body and the headers keep the provider's spelling. */
export const eventTypeOf = (source: string, type: string = UNTYPED): string =>
  `${source}.${type}`.slice(0, MAX_TYPE_NAME_CHARS).replace(/[^\w.:/-]/g, "_");

/** A header's value as every runtime can send it: what is not printable ASCII is percent-encoded. */
export const forwardable = (value: string | null): string | undefined =>
  value?.toWellFormed().replace(/[^ -~]/gu, (char) => char > "\xff" ? encodeURI(char) : escape(char)) ||
  undefined;
