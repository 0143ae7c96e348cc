/** Whether an endpoint's settings, and what its transformation returns, fit the messages of its kind. Pure. */
import type { FieldError } from "../errors.ts";
import type { EndpointRow } from "../store/rows/endpoints.ts";
import { attributesOf } from "./attributes.ts";
import { kindOf } from "./kinds.ts";

/** The id, the timestamp, the signature, the type, and the mark of a test. */
const OWN_ATTRIBUTES = 5;
const SVIX_ATTRIBUTES = 3;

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
  const room = Math.max(0, (configuration?.maxAttributes ?? Infinity) - OWN_ATTRIBUTES);
  const count = addedBy(row).reduce((sum, [, one]) => sum + one, more);
  if (count <= room) return null;
  return room === 0
    ? `cannot be set for ${title}, whose messages have no attributes`
    : `would add ${count} attributes in all, and a message of ${title} has room for ${room}`;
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
    body: row.body && configuration.maxAttributes === 0 &&
      `must be envelope for ${title}, where nothing else carries the event's id`,
    ...Object.fromEntries(addedBy(row).map(([path]) => [path, noRoom])),
  }).flatMap(([path, message]) => message ? [{ path, message }] : []);
}

/** Why the endpoint's `destination` cannot take a transformation's output, as a sentence. Null: it can. */
export function outputFault(
  row: EndpointRow,
  headers: Record<string, string>,
  body: Uint8Array,
): string | null {
  const { title, configuration } = kindOf(row);
  if (configuration === undefined) return null;
  const added = attributesOf(headers, "").filter(([name, value]) =>
    value && !row.header_names?.includes(name)
  );
  const noRoom = whyNoRoom(row, added.length), wanted = configuration.bodyFault?.(body);
  if (noRoom !== null) return `The headers ${noRoom}.`;
  return wanted ? `The body ${wanted} for ${title}.` : null;
}
