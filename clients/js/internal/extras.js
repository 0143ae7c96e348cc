/** The rules for an event's forms and `headers`. Only the service knows which versions are listed. */
import { kindOf } from "./json.js";
import { RESERVED_HEADERS } from "./reserved_headers.js";

const MAX_MEMBERS = { headers: 20, versions: 50 };
const MAX_HEADER_CHARS = 8_192;

/**
 * Refuses what would reach an endpoint in a form that it does not expect: JSON text, which would arrive as one quoted
 * string, and a form that JSON would drop.
 * @param {{ data?: unknown, versions?: any }} event as the application gave it
 * @throws TypeError
 */
export function checkForms({ data, versions }) {
  refuseJsonText("data", data);
  for (const [name, form] of kindOf(versions) === "Map" ? versions : Object.entries(versions ?? {})) {
    if (form === undefined) {
      throw new TypeError(
        `Cannot send versions.${name}: it is undefined. Give a JSON value, or leave it out.`,
      );
    }
    refuseJsonText(`versions.${name}`, form);
  }
}

/**
 * @param {string} path
 * @param {unknown} form
 */
function refuseJsonText(path, form) {
  if (typeof form !== "string" || !/^\s*[[{]/.test(form)) return;
  try {
    JSON.parse(form);
  } catch {
    return;
  }
  throw new TypeError(
    `Cannot send ${path}: it is JSON text, so receivers would get one quoted string. Pass the value itself, ` +
      "without JSON.stringify.",
  );
}

/**
 * @param {{ headers?: any, versions?: any }} event after JSON
 * @returns {[path: string, message: string] | undefined} the first problem
 */
export function extrasProblem(event) {
  for (const [field, max] of Object.entries(MAX_MEMBERS)) {
    const given = event[field] ?? {};
    if (kindOf(given) !== "Object") return [field, "must be an object"];
    if (Object.keys(given).length > max) return [field, `must be at most ${max}`];
  }
  const headers = Object.entries(event.headers ?? {}), seen = new Set();
  for (const [given, value] of headers) {
    const name = given.toLowerCase(), path = `headers.${given}`;
    if (!/^[A-Za-z][\w.-]{0,63}$/.test(given)) return [path, "is not a valid name"];
    if (RESERVED_HEADERS.test(name)) return [path, "is reserved"];
    if (seen.has(name)) return [path, "is given twice"];
    if (typeof value !== "string" || !/^[!-~]([ -~]{0,4094}[!-~])?$/.test(value)) {
      return [path, "must be a string of 1 to 4096 visible ASCII characters, without a space at an end"];
    }
    seen.add(name);
  }
  if (headers.flat().join("").length > MAX_HEADER_CHARS) {
    return ["headers", `must be at most ${MAX_HEADER_CHARS} characters in all`];
  }
  const wrong = Object.keys(event.versions ?? {}).find((name) => !/^[A-Za-z0-9][\w.-]{0,31}$/.test(name));
  return wrong === undefined ? undefined : [`versions.${wrong}`, "is not a valid name"];
}

/**
 * At most how much of the event's 512 KiB they take. The service stores a list of the versions with them.
 * @param {{ headers?: any, versions?: any }} event after JSON
 * @returns {number}
 */
export function extrasBytes({ headers, versions }) {
  const forms = Object.keys(versions ?? {}).length;
  if (forms + Object.keys(headers ?? {}).length === 0) return 0;
  return new TextEncoder().encode(JSON.stringify([headers, versions])).length + 30 + 10 * forms;
}
