/**
 * Validates an event by the API's rules, as far as they need no service, and serializes it as an element of
 * `POST /v1/events/batch`.
 */
import { checkForms, extrasBytes, extrasProblem } from "../extras.js";
import { jsonOf } from "../json.js";

const MAX_ID_BYTES = 256;
/** Of data, type and owner together: 512 KiB, less the envelope's other fields. */
export const MAX_CONTENT_BYTES = 524_086;
/** A request may have 64 levels. Its body, its list and the event take three. */
const MAX_DATA_DEPTH = 61;
const MAX_CHANNELS = 10;

const TENANT_ID = /^ten_[0-7][0-9A-HJKMNP-TV-Z]{25}$/;
export const TYPE = /^(?!\.\.?$)[\w.:/-]{1,256}$/;
/** The service sends these itself, and no application can register them. */
const RESERVED_TYPE = /^(webhook\.(test|disabled)|endpoint\.(failing|recovered|disabled|deliveries_dead))$/;
const CHANNEL = /^[\w.:+-]{1,128}$/;

/** @param {string} text */
export const bytesOf = (text) => new TextEncoder().encode(text).length;
export const matches = (pattern, value) => typeof value === "string" && pattern.test(value);
const isKey = (value) =>
  typeof value === "string" && value !== "" && bytesOf(value) <= MAX_ID_BYTES && value.isWellFormed();
const isId = (value) => isKey(value) && !/\p{Cc}/u.test(value);

/** The fields that may be left out, each with its check and the way out. */
export const OPTIONAL_FIELDS = {
  tenant: {
    isValid: (value) => matches(TENANT_ID, value) || isId(value) && !/^ten_|^\.\.?$/.test(value),
    fix: "Give your own id of the customer: a string of 1 to 256 bytes without control characters, not " +
      "beginning with ten_. Or give the tenant's id in Pylota: ten_ and a ULID.",
  },
  owner: {
    isValid: isKey,
    fix: 'Give a string of 1 to 256 bytes, such as "order-1001". Or leave it out.',
  },
  event_id: {
    isValid: isId,
    fix: "Give a string of 1 to 256 bytes without control characters. Or leave it out.",
  },
  channels: {
    isValid: (value) =>
      Array.isArray(value) && value.length <= MAX_CHANNELS &&
      Array.from(value).every((name) => matches(CHANNEL, name)),
    fix: `Give a list of up to ${MAX_CHANNELS} names, each 1 to 128 of A-Z, a-z, 0-9 and - _ . : +`,
  },
  priority: {
    isValid: (value) => value === "low" || value === "normal",
    fix: 'Give "low" or "normal". Or leave it out.',
  },
};

const invalid = (problem, fix) => new TypeError(`Cannot emit the event: ${problem}. ${fix}`);

/**
 * @typedef {object} SerializedEvent
 * @property {string} line Events of one line keep their order. An event without an owner is a line of its own.
 * @property {string} text
 * @property {number} bytes Of `text` in UTF-8.
 */

/** What the owner adds to the envelope. Without one the sequence is `null`, which is longer than a first number. */
export const ownerBytes = (owner) => bytesOf(`"owner":${JSON.stringify(owner ?? null)},`) + (owner ? 0 : 3);

/**
 * @param {string} id the event's id in the outbox, and its `event_id` unless it has one
 * @returns {SerializedEvent}
 * @throws TypeError
 */
export function serializeEvent(id, { type, data, headers, versions, ...given }) {
  const fields = { event_id: id };
  for (const [name, value] of Object.entries(given)) {
    if (!Object.hasOwn(OPTIONAL_FIELDS, name)) {
      throw invalid(
        `"${name}" is not an option`,
        "The options are owner, event_id, channels, headers, versions and priority.",
      );
    }
    if (value === undefined || value === null) continue;
    const { isValid, fix } = OPTIONAL_FIELDS[name];
    if (!isValid(value)) throw invalid(`the value of "${name}" is not valid`, fix);
    fields[name] = value;
  }
  if (!matches(TYPE, type)) {
    throw invalid(
      "its type is not valid",
      "Give 1 to 256 letters, digits and . _ - : /, such as order.paid.",
    );
  }
  if (RESERVED_TYPE.test(type)) {
    throw invalid("its type is reserved for the service's own events", "Give a type of your own.");
  }
  checkForms({ data, versions });
  const headBytes = type.length + ownerBytes(fields.owner);
  const dataText = serializeData(data, MAX_CONTENT_BYTES - headBytes);
  const extras = (headers ?? versions ?? null) === null
    ? ""
    : serializeExtras({ headers, versions }, headBytes + bytesOf(dataText));
  const text = `${JSON.stringify({ ...fields, type }).slice(0, -1)}${extras},"data":${dataText}}`;
  const line = fields.owner === undefined ? id : JSON.stringify([fields.tenant, fields.owner]);
  return { line, text, bytes: bytesOf(text) };
}

/**
 * @param {{ headers: unknown, versions: unknown }} given
 * @param {number} otherBytes of the type and the data
 * @returns {string} their members, after a comma
 */
function serializeExtras(given, otherBytes) {
  const members = Object.entries(given).flatMap(([name, value]) =>
    value === undefined ? [] : `"${name}":${jsonOf(value)}`
  ).join(",");
  const extras = JSON.parse(`{${members}}`), problem = extrasProblem(extras);
  if (problem !== undefined) throw invalid(problem.join(" "), "Correct it, or leave it out.");
  const bytes = otherBytes + extrasBytes(extras);
  if (bytes > MAX_CONTENT_BYTES) {
    throw invalid(
      `it has ${bytes} bytes with its headers and versions, and ${MAX_CONTENT_BYTES} are allowed`,
      "Put the content elsewhere and refer to it.",
    );
  }
  checkStructure(extras.versions, 1, '"versions"');
  return `,${members}`;
}

function serializeData(data, maxBytes) {
  const text = jsonOf(data);
  if (text === undefined) {
    throw invalid(`its data is ${typeof data}`, "Give a JSON value, such as an object.");
  }
  const bytes = bytesOf(text);
  if (bytes > maxBytes) {
    throw invalid(
      `its data has ${bytes} bytes, and ${maxBytes} are allowed`,
      "Put the content elsewhere and refer to it.",
    );
  }
  checkStructure(JSON.parse(text), 1);
  return text;
}

function checkStructure(value, depth, field = "its data") {
  if (typeof value !== "object" || value === null) return;
  if (depth > MAX_DATA_DEPTH) {
    throw invalid(`${field} is nested deeper than ${MAX_DATA_DEPTH} levels`, "Flatten it.");
  }
  for (const [name, member] of Object.entries(value)) {
    if (!name.isWellFormed()) {
      throw invalid(`a key in ${field} has half of a surrogate pair`, "Use toWellFormed() on the key.");
    }
    checkStructure(member, depth + 1, field);
  }
}
