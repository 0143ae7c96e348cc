/** Whether an endpoint's settings, and what its transformation returns, fit the messages of its kind. Pure. */
import type { FieldError } from "../errors.ts";
import { type EndpointHeaders, legacyNames, settingNames, spelledName } from "../http/endpoint_headers.ts";
import type { EndpointRow } from "../store/rows/endpoints.ts";
import { type HeaderFinding, type KnownHeaders, OF_TRANSPORT } from "./attributes.ts";
import { kindOf } from "./kinds.ts";

/** The id, the timestamp, the signature, the type, and the mark of a test. */
const OWN_ATTRIBUTES = 5;
const SVIX_ATTRIBUTES = 3;
/** SNS acts on some attributes of such a name. */
const AWS_NAME = /^aws\./;

/** The settings that add attributes, and how many each adds. */
const addedBy = ({ header_names, legacy_signature: legacy, svix_headers }: EndpointRow): [string, number][] =>
  Object.entries({
    headers: header_names?.length ?? 0,
    legacy_signature: !legacy ? 0 : legacy.timestamp_header ? 2 : 1,
    svix_headers: svix_headers ? SVIX_ATTRIBUTES : 0,
  }).filter(([, count]) => count > 0);

/** Null: there is room for the attributes of the settings, and so many more. */
function whyNoRoom(row: EndpointRow, more: number): string | null {
  const { title, configuration } = kindOf(row);
  const room = Math.max(0, (configuration?.attributes.max ?? Infinity) - OWN_ATTRIBUTES);
  const count = addedBy(row).reduce((sum, [, one]) => sum + one, more);
  if (count <= room) return null;
  return room === 0
    ? `cannot be set for ${title}, whose messages have no attributes`
    : `would add ${count} attributes in all, and a message of ${title} has room for ${room}`;
}

/** Carries, as a JSON object, the headers of an event that cannot be attributes of their own. */
const OVERFLOW_ATTRIBUTE = "webhook-headers";

/**
 * An event's headers as its endpoint's kind can carry them. Their producer cannot know the endpoints, so a header that
 * has no room or an unfit name must not fail the delivery. The place of a test's mark is free for those.
 * @param ofCode the lower-case names that the endpoint's transformation adds
 */
export function fitAttributes(
  row: EndpointRow,
  headers: EndpointHeaders,
  ofCode: readonly string[],
  isTest: boolean,
): EndpointHeaders {
  const rules = kindOf(row).configuration?.attributes;
  if (rules === undefined) return headers;
  const taken = [...settingNames(row), ...ofCode];
  const added = ofCode.filter((name) => !OF_TRANSPORT.has(name) && !settingNames(row).includes(name)).length;
  const room = addedBy(row).reduce(
    (left, [, one]) => left - one,
    rules.max - OWN_ATTRIBUTES - added + (isTest ? 0 : 1),
  );
  if (room <= 0) return {};
  const entries = Object.entries(headers),
    fit = entries.filter(([given]) => {
      const name = given.toLowerCase();
      return !rules.isOption?.(name) && !AWS_NAME.test(name) &&
        !taken.includes(rules.headerName?.(name, taken) ?? name) &&
        !rules.review?.({ [name]: null }, row.destination).some(({ isError }) => isError);
    });
  if (fit.length === entries.length && fit.length <= room) return headers;
  const own = fit.slice(0, room - 1), rest = entries.filter((entry) => !own.includes(entry));
  return { ...Object.fromEntries(own), [OVERFLOW_ATTRIBUTE]: JSON.stringify(Object.fromEntries(rest)) };
}

/** The settings that cannot work beside the endpoint's `destination`. */
export function settingFaults(row: EndpointRow): FieldError[] {
  const { title, configuration } = kindOf(row);
  if (configuration === undefined) return [];
  const ofReceiver = `concerns a receiver's own server, and cannot be set for ${title}`,
    noRoom = whyNoRoom(row, 0);
  return Object.entries({
    auth: row.auth && ofReceiver,
    success_statuses: row.success_statuses?.length && ofReceiver,
    delivery_control: row.delivery_control && ofReceiver,
    body: row.body && configuration.attributes.max === 0 &&
      `must be envelope for ${title}, where nothing else carries the event's id`,
    ...Object.fromEntries(addedBy(row).map(([path]) => [path, noRoom])),
  }).flatMap(([path, message]) => message ? [{ path, message }] : []);
}

/** Reviews `headers` beside those of the endpoint's settings. */
function review(row: EndpointRow, headers: KnownHeaders, spellings: readonly string[]): HeaderFinding[] {
  const { title, configuration } = kindOf(row);
  if (configuration === undefined) return [];
  const rules = configuration.attributes;
  const all = { ...Object.fromEntries(settingNames(row).map((name) => [name, null])), ...headers };
  const warn = (message: string) => (name: string): HeaderFinding => ({ name, message, isError: false });
  return [
    ...rules.review?.(all, row.destination) ?? [],
    ...Object.keys(all).filter((name) => OF_TRANSPORT.has(name))
      .map(warn(`describes an HTTP request, and is not sent to ${title}. Use another name`)),
    ...spellings.map((name) => name.toLowerCase())
      .filter((name) => rules.headerName && !rules.isOption?.(name) && !OF_TRANSPORT.has(name))
      .map(warn(`is stored in lower case, like all metadata names in ${title}`)),
  ];
}

const pathOf = (name: string | null, header_spellings: string[] | undefined): string =>
  name === null ? "headers" : `headers.${spelledName({ header_spellings }, name)}`;

/** What the endpoint's `destination` would refuse or change of the headers of its settings. @param headers its own, opened */
export const headerFindings = (row: EndpointRow, headers: EndpointHeaders): (FieldError & HeaderFinding)[] =>
  review(row, headers, [...row.header_spellings ?? [], ...row.legacy_spellings ?? []]).map((found) => ({
    ...found,
    path: legacyNames(row).includes(found.name ?? "")
      ? `legacy_signature.${found.name === row.legacy_signature!.header ? "header" : "timestamp_header"}`
      : pathOf(found.name, row.header_spellings),
  }));

/** Sentences about a transformation's output. With an `error` the endpoint's `destination` cannot take it. */
export function reviewOutput(
  row: EndpointRow,
  { headers, spellings = [], body }: { headers: EndpointHeaders; spellings?: string[]; body: Uint8Array },
): { error: string } | { warnings: string[] } {
  const { title, configuration, objectKey } = kindOf(row), ofSettings = settingNames(row);
  const { "content-type": contentType, ...others } = headers;
  const { replaced = [], added = [] } = Object.groupBy(
    Object.entries(others),
    ([name]) => ofSettings.includes(name) ? "replaced" : "added",
  );
  const warnings = replaced.map(([name]) =>
    `${pathOf(name, spellings)}: is ignored, because the endpoint's settings send a header of that name.`
  );
  if (configuration === undefined) return { warnings };

  const noRoom = whyNoRoom(row, added.filter(([name]) => !OF_TRANSPORT.has(name)).length);
  if (noRoom !== null) return { error: `The headers ${noRoom}.` };
  const wanted = configuration.bodyFault?.(body);
  if (wanted) return { error: `The body ${wanted} for ${title}.` };
  // What the settings cause alone is not the code's fault.
  const known = new Set(review(row, {}, []).map(({ name }) => name));
  for (const { name, message, isError, isHarmless } of review(row, Object.fromEntries(added), spellings)) {
    if (known.has(name)) continue;
    const sentence = `${pathOf(name, spellings)}: ${message}.`;
    if (isError && !isHarmless) return { error: sentence };
    warnings.push(sentence);
  }
  if (contentType !== undefined && objectKey === undefined) {
    warnings.push(
      `The content type only decides how the body is encoded. A message of ${title} does not carry it.`,
    );
  }
  return { warnings };
}
