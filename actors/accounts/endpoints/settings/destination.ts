/**
 * An endpoint's `destination`: the fields and credentials of a kind that needs more than a URL (`lib/destinations/`).
 * The endpoint's `url` follows from it.
 *
 *   { url: "https://sqs.eu-west-1.amazonaws.com/123456789012/orders", destination: { kind: "sqs", … }, destination_enc: "pm1.…" }
 */
import type { Credentials, Resolved } from "../../../../lib/destinations/kind.ts";
import { kindOf } from "../../../../lib/destinations/kinds.ts";
import { headerFindings, settingFaults } from "../../../../lib/destinations/message_limits.ts";
import {
  CONFIGURATIONS,
  type Destination,
  destinationChange,
  destinationGiven,
  destinationShown,
} from "../../../../lib/destinations/schemas.ts";
import { type ApiError, type FieldError, invalidRequest, invalidState } from "../../../../lib/errors.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { secretAad } from "../../../delivery/endpoints/secrets.ts";
import { followingHeaders, openHeaders } from "../credentials/header_changes.ts";
import { isSameOrigin } from "../credentials/url_credentials.ts";
import { type Commit, setting } from "./setting.ts";

interface Input {
  url?: string | undefined;
  destination?: Destination | null | undefined;
  integration?: string | null | undefined;
  ordering?: "owner" | null | undefined;
}

const refusal = (path: string, message: string): ApiError => invalidRequest([{ path, message }]);

/**
 * The input with its whole destination, and the `url` that follows from it. `urlPath` is where an error about that URL
 * is reported. A `url` that the endpoint has already changes nothing, because forms and programs send back what they read.
 * @param stored without `old`: the endpoint that the input declares anew
 * @throws ApiError 400
 */
export function resolveDestination<T extends Input>(
  input: T,
  old?: EndpointRow,
  stored = old,
): T & { urlPath?: string } {
  const { destination: given, url } = input, isNewUrl = url !== undefined && url !== old?.url;
  if (!given) {
    if (old?.destination && given === null) {
      throw refusal(
        "destination",
        "cannot be removed, because a kind cannot change: create another endpoint",
      );
    }
    if (old?.destination && isNewUrl) {
      throw refusal("url", "follows from the endpoint's destination: change that instead");
    }
    return input;
  }
  if (old !== undefined && given.kind !== old.destination?.kind) {
    throw refusal(
      "destination.kind",
      `cannot change, and this endpoint's is ${kindOf(old).title}: create another endpoint`,
    );
  }
  if (input.integration) throw refusal("integration", "must be left out beside a destination");
  const whole = { ...old?.destination, ...given }, resolved = resolveFields(whole, stored);
  if (isNewUrl && url !== resolved.url) throw refusal("url", "must be left out beside a destination");
  return {
    ...input,
    ...old === undefined && resolved.isOrdered && input.ordering === undefined && { ordering: "owner" },
    destination: { ...whole, ...resolved.config as object },
    url: resolved.url,
    urlPath: `destination.${resolved.urlField}`,
  };
}

/** Fields that an earlier release stored may be refused now. They stay while none of them changes. @throws ApiError 400 */
function resolveFields(whole: Destination, old?: EndpointRow): Resolved<unknown> {
  const { fields, resolve } = CONFIGURATIONS.get(whole.kind)!, resolved = resolve(whole);
  if (!("message" in resolved)) return resolved;
  const isAsStored = old !== undefined && resolved.path in fields.shape &&
    Object.keys(fields.shape).every((name) => (whole[name] ?? null) === old.destination?.[name]);
  if (isAsStored) return { config: old.destination, url: old.url, urlField: resolved.path };
  throw refusal(`destination.${resolved.path}`, resolved.message);
}

/** A resolved destination in its two parts. Without credentials the stored ones stay. @throws ApiError 400 */
function split(whole: Destination): { config: Destination; credentials: Credentials | null } {
  const { fields, credentials } = CONFIGURATIONS.get(whole.kind)!;
  const pick = (shape: object) =>
    Object.fromEntries(Object.keys(shape).map((name) => [name, whole[name] ?? null]));
  const config = { kind: whole.kind, ...pick(fields.shape) }, given = pick(credentials.shape) as Credentials;
  if (Object.keys(given).every((name) => whole[name] === undefined)) return { config, credentials: null };
  const missing = missingCredentials(
    whole,
    "must be given too, because the credentials are replaced together",
  );
  if (missing.length > 0) throw invalidRequest(missing);
  return { config, credentials: given };
}

const missingCredentials = (given: Destination, message: string): FieldError[] =>
  Object.entries(CONFIGURATIONS.get(given.kind)!.credentials.shape)
    .filter(([name, field]) => given[name] === undefined && !field.safeParse(undefined).success)
    .map(([name]) => ({ path: `destination.${name}`, message }));

/**
 * Whoever may change the destination cannot read the credentials. They must neither have them sent to their own server,
 * nor aim them at another queue that those credentials may write to.
 */
const isSameTarget = (row: EndpointRow, old: EndpointRow): boolean =>
  isSameOrigin(row.url, old.url) &&
  CONFIGURATIONS.get(row.destination!.kind)!.targetFields
    .every((name) => (row.destination![name] ?? null) === (old.destination![name] ?? null));

const AUDITED = ["kind", ...[...CONFIGURATIONS.values()].flatMap((one) => Object.keys(one.fields.shape))];

export const destination = setting({
  label: "Destination",
  traits: { audit: AUDITED, change: "destination", feature: null, kinds: "destination", since: null },
  create: destinationGiven.nullish().meta({
    description:
      "In place of `url`: a queue, a topic, an event bus or a bucket. Its credentials are never shown.",
  }),
  update: destinationChange.nullish().meta({
    description:
      "With the same `kind`. A field that is left out stays, and null restores its default. The credentials are " +
      "replaced together, and must be given again when the destination moves to another host, queue, topic, bus or bucket.",
  }),
  check: (whole, { old }) => whole && { ...split(whole), seen: old?.destination },
  async apply(row, given, { d, old, input }) {
    if (!given) return row;
    const { config, credentials, seen } = given;
    if (JSON.stringify(seen) !== JSON.stringify(old?.destination)) {
      throw invalidState("Cannot change the destination: another request has just changed it.", "Try again.");
    }
    if (old !== undefined && !isSameTarget({ ...row, destination: config }, old)) {
      const move = "the destination moves to another host, queue, topic, bus or bucket";
      const errors = [
        ...credentials === null ? missingCredentials(config, `must be given again when ${move}`) : [],
        ...followingHeaders(old, input, move),
      ];
      if (errors.length > 0) throw invalidRequest(errors);
    }
    if (credentials === null) return { ...row, destination: config };
    const plain = new TextEncoder().encode(JSON.stringify(credentials));
    return {
      ...row,
      destination: config,
      destination_enc: await d.sealer.seal(plain, secretAad("destination_enc", row.id)),
    };
  },
  shown: destinationShown.nullable().meta({
    description: "Without its credentials. Null: deliveries go to `url`.",
  }),
  show: (row) => row.destination ?? null,
  secret: "destination_enc",
});

/**
 * Checks the other settings against the row's destination. A fault that the endpoint already had blocks no edit.
 * @throws ApiError 400
 */
export async function checkFitsDestination(row: EndpointRow, { d, old }: Commit): Promise<void> {
  const errorsOf = async (one: EndpointRow): Promise<FieldError[]> =>
    headerFindings(one, await openHeaders(d.sealer, one) ?? {})
      .flatMap(({ path, message, isError }) => isError ? [{ path, message }] : []);
  const known = new Set((old ? await errorsOf(old) : []).map(({ path, message }) => path + message));
  const faults = [
    ...settingFaults(row),
    ...(await errorsOf(row)).filter(({ path, message }) => !known.has(path + message)),
  ];
  if (faults.length > 0) throw invalidRequest(faults);
}
