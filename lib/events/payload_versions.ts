/** Which payload version an endpoint has, and which form of an event it therefore gets. Pure. */
import * as z from "zod";
import { concatBytes } from "../bytes.ts";
import { type ApiError, type FieldError, invalidRequest } from "../errors.ts";
import { bareBody } from "./bare_body.ts";

/** Names the endpoint's version. The signature does not cover it. */
export const VERSION_HEADER = "webhook-api-version";
export const MAX_PAYLOAD_VERSIONS = 50, MAX_VERSION_CHARS = 32;
/** The rank of an endpoint without a pin, which is below every version. */
export const UNPINNED = 0;

export const versionName: z.ZodString = z.string('must be a string, such as "2026-10"')
  .max(MAX_VERSION_CHARS, { error: `must be at most ${MAX_VERSION_CHARS} characters`, abort: true })
  .regex(/^[A-Za-z0-9][\w.-]*$/, "must be letters, digits and . _ -, and start with a letter or a digit");

/** A later version has a higher rank. */
export interface PayloadVersion {
  name: string;
  rank: number;
}

/** An event's data in one version, as its producer wrote it. */
export interface PayloadForm<Data = Uint8Array<ArrayBuffer>> extends PayloadVersion {
  data: Data;
}

/** What selection needs of an endpoint. */
export interface Pinned {
  payload_pins?: readonly { rank: number; from: number }[] | undefined;
}

/** What it needs of an event. The oldest form comes first. */
interface Versioned {
  body: Uint8Array<ArrayBuffer> | null;
  extras?: { forms: readonly PayloadForm[] } | undefined;
}

/** The rank of an endpoint's version for an event that occurred at this time. Default: for future events. */
export const rankAt = ({ payload_pins }: Pinned, at: number = Infinity): number =>
  payload_pins?.findLast(({ from }) => from <= at)?.rank ?? UNPINNED;

/** The version of this rank, else the next later one. Undefined: the installation has no versions. */
export const versionOfRank = (listed: readonly PayloadVersion[], rank: number): PayloadVersion | undefined =>
  listed.find((version) => version.rank >= rank) ?? listed.at(-1);

/** The form of this rank, else the next later one that the event has. Undefined: its `data`. */
export const formOfRank = ({ extras }: Versioned, rank: number): PayloadForm | undefined =>
  extras?.forms.find((form) => form.rank >= rank);

/** The version that a request names. An event may still have the form of a version that was removed since. */
export function versionSent(
  listed: readonly PayloadVersion[],
  event: Versioned,
  rank: number,
): string | undefined {
  const version = versionOfRank(listed, rank), form = formOfRank(event, rank);
  return (form !== undefined && form.rank <= (version?.rank ?? Infinity) ? form : version)?.name;
}

/** The event with the envelope that an endpoint of this rank gets. Only its `data` differs. */
export function inVersion<Event extends Versioned>(
  event: Event,
  rank: number,
): Event {
  const form = formOfRank(event, rank), { body } = event;
  if (form === undefined || body === null) return event;
  const head = body.subarray(0, body.length - 1 - bareBody(body).length);
  return { ...event, body: concatBytes([head, form.data, body.subarray(-1)]) };
}

/** @throws ApiError 400 at `path` */
export function versionNamed(
  listed: readonly PayloadVersion[],
  name: string,
  path: string = "payload_version",
): PayloadVersion {
  const version = listed.find((one) => one.name === name);
  if (version === undefined) throw unknownVersion(listed, name, path);
  return version;
}

function unknownVersion(listed: readonly PayloadVersion[], name: string, path: string): ApiError {
  const names = [...new Set(listed.map((one) => one.name))];
  const known = names.length === 0 ? "none is listed" : `the versions are ${names.join(", ")}`;
  return invalidRequest(
    [{ path, message: `is not a known payload version (${JSON.stringify(name)}); ${known}` }],
    "Correct the name, or have the service's operator list the version with PUT /v1/payload-versions.",
  );
}

/** Warns of the names in a type's `schemas` that are no versions. Without a list, those names only label documentation. */
export const unlistedSchemas = (names: readonly string[], listed: readonly string[]): FieldError[] =>
  names.filter((name) => listed.length > 0 && !listed.includes(name)).map((name) => ({
    path: `schemas.${name}`,
    message: `is not a payload version, so no event is checked against it; the versions are ${
      listed.join(", ")
    }`,
  }));
