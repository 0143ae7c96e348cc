/** Turns a call's arguments into the path, query and fields of its request. */
import { kindOf } from "./json.js";
import { refuseUnknownOptions } from "./call_checks.js";

/** The fields that hold the application's own ids. The API takes strings, and both clients convert integers. */
export const ID_FIELDS = "tenant tenant_id owner owner_id event_id event_ids external_id channel channels"
  .split(" ");
/** The query parameters that take several values, separated by commas. */
export const LIST_PARAMETERS = ["events", "channels"];
const EVENT_OPTIONS = ["owner", "event_id", "channels", "headers", "versions", "priority"];

/** @param {unknown[]} given */
export function pathOf(given) {
  const parts = given.map(idOf), path = `/${parts.join("/")}`;
  if (parts.some((part) => (part ?? "") === "")) {
    throw new TypeError(`Cannot call ${path}: an id in it is missing.`);
  }
  if (parts.some((part) => typeof part !== "string")) {
    throw new TypeError(`Cannot call ${path}: an id is a string, a safe integer or a bigint.`);
  }
  // A URL drops them, and the segment before: /tenants/../webhooks is /webhooks.
  const dots = parts.find((part) => part === "." || part === "..");
  if (dots !== undefined) throw new TypeError(`Cannot call ${path}: "${dots}" is not an id.`);
  return parts.map((part) => `/${encodeURIComponent(String(part))}`).join("");
}

/**
 * @param {any} query an object, a `URLSearchParams` or a `Map`
 * @returns {Record<string, unknown>} with a list for a parameter that is repeated
 */
export function parametersOf(query) {
  const kind = kindOf(query ?? {});
  if (kind === "Object") return { ...query };
  if (kind === "Map") return Object.fromEntries(query);
  if (kind === "URLSearchParams") {
    return Object.fromEntries([...query.keys()].map((name) => [name, query.getAll(name)]));
  }
  throw new TypeError(`Cannot send the query: it is of type ${kind}. Pass an object, such as { limit: 10 }.`);
}

/** @param {unknown} query */
export function queryOf(query) {
  const given = Object.entries(parametersOf(query)).filter(([, value]) =>
    value !== undefined && value !== null
  );
  const texts = given.map(([name, value]) => [name, parameterText(name, value)]);
  return texts.length === 0 ? "" : `?${new URLSearchParams(texts)}`;
}

/**
 * An event from the arguments of `send` or `emit`. It keeps unknown options, which are then refused by name.
 * @param {string} caller
 * @param {{ tenant: unknown, type: unknown, data: unknown }} positional
 * @param {any} options
 */
export function eventOf(caller, positional, options) {
  if (kindOf(options) !== "Object") refuseUnknownOptions(caller, options, EVENT_OPTIONS);
  for (const [name, value] of Object.entries(positional)) {
    if (options?.[name] === undefined || options[name] === value) continue;
    throw new TypeError(
      `Cannot call ${caller}: the option "${name}" contradicts its argument. Pass tenant, type, data and options.`,
    );
  }
  return { ...fieldsOf(options), ...positional };
}

/**
 * The own fields of an event or of its options, and those options that are getters of its class.
 * @param {any} event
 */
export function fieldsOf(event) {
  const fields = { ...event };
  for (const name of EVENT_OPTIONS) {
    if (typeof event?.[name] !== "function") fields[name] ??= event?.[name];
  }
  if (kindOf(fields.headers) === "Headers") fields.headers = Object.fromEntries(fields.headers);
  return fields;
}

/**
 * Refuses a value whose text does not identify it, such as `NaN` or `[object Promise]`.
 * @param {string} name
 * @param {unknown} value
 */
export function refuseAmbiguousId(name, value) {
  const type = typeof value;
  const isAmbiguous = type === "number"
    ? !(Math.abs(value) <= Number.MAX_SAFE_INTEGER)
    : type === "function" || type === "boolean" || type === "object" && String(value).includes("[object ");
  if (isAmbiguous) {
    throw new TypeError(`Cannot send ${name}: its text as a ${kindOf(value)} is not unique. Pass a string.`);
  }
}

/**
 * A request's body, or one event of a batch, with integer ids as text. Events' data is left alone.
 * @param {any} body
 * @returns {unknown}
 */
export function withTextIds(body) {
  if (kindOf(body) !== "Object" || typeof body.toJSON === "function") return body;
  const fields = { ...body };
  for (const name of ID_FIELDS) {
    if (name in fields) {
      fields[name] = isList(fields[name]) ? Array.from(fields[name], idOf) : idOf(fields[name]);
      // With U+FFFD in its place, two ids could become one.
      if ([fields[name]].flat().some((id) => typeof id === "string" && !id.isWellFormed())) {
        throw new TypeError(
          `Cannot send ${name}: it has half of a surrogate pair. Cut text between characters.`,
        );
      }
    }
  }
  if (Array.isArray(fields.events)) fields.events = fields.events.map(withTextIds);
  return fields;
}

/**
 * @param {string} name
 * @param {any} value
 * @returns {string}
 */
function parameterText(name, value) {
  if (isList(value)) {
    const texts = Array.from(value, (item) => parameterText(name, item));
    if (texts.length <= 1 || LIST_PARAMETERS.includes(name)) return texts.join(",");
    throw new TypeError(`Cannot send ${name}: it takes one value, not a list.`);
  }
  // Dates, also those of Day.js and Moment, print as local text but have ISO 8601 as their JSON.
  const text = typeof value?.toISOString === "function" ? value.toJSON() : String(value);
  if (text === null) throw new TypeError(`Cannot send ${name}: it is an invalid Date.`);
  if (typeof value === "object" && text === `[object ${kindOf(value)}]`) {
    throw new TypeError(
      `Cannot send ${name}: it is of type ${kindOf(value)}. Pass a string, number, boolean or Date.`,
    );
  }
  if (ID_FIELDS.includes(name)) refuseAmbiguousId(name, value);
  return text;
}

/**
 * A number beyond the safe integers may have lost digits, and would name something else.
 * @param {unknown} value
 */
const idOf = (value) => Number.isSafeInteger(value) || typeof value === "bigint" ? String(value) : value;
/** @param {unknown} value */
const isList = (value) => ["Array", "Set"].includes(kindOf(value));
