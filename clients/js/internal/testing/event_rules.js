/** The service's rules for an event's fields, as far as they do not depend on what it has stored. */
import { extrasBytes, extrasProblem } from "../extras.js";
import { kindOf } from "../json.js";
import { bytesOf, matches, MAX_CONTENT_BYTES, OPTIONAL_FIELDS, ownerBytes, TYPE } from "../outbox/event.js";

/**
 * The body of an error response.
 * @param {string} code
 * @param {string} message
 * @param {string} fix
 */
export const refusal = (code, message, fix, details = {}) => ({
  error: { code, message, fix, retryable: false, details },
});

/**
 * @param {string} path
 * @param {string} message
 */
export const invalid = (path, message, fix = "Correct it and send it again.") =>
  refusal("invalid_request", `Cannot accept the request: ${path}: ${message}.`, fix, {
    errors: [{ path, message }],
  });

/**
 * @param {any} event
 * @returns the refusal, or undefined for a valid event
 */
export function checkEvent(event) {
  if (kindOf(event) !== "Object") return invalid("body", "must be an object");
  for (const name of ["type", "data"]) if (!(name in event)) return invalid(name, "is required");
  const { type, data, headers, versions, ...optional } = event, names = Object.keys(OPTIONAL_FIELDS);
  if (!matches(TYPE, type)) return invalid("type", "must be up to 256 letters, digits and . _ - : /");
  for (const [name, value] of Object.entries(optional)) {
    if (!names.includes(name)) return invalid(name, `is not one of ${names.join(", ")}, headers, versions`);
    const { isValid, fix } = OPTIONAL_FIELDS[name];
    if (value !== null && !isValid(value)) return invalid(name, "is not valid", fix);
  }
  const problem = extrasProblem({ headers, versions }),
    room = MAX_CONTENT_BYTES - ownerBytes(event.owner) - bytesOf(type + JSON.stringify(data));
  if (problem !== undefined) return invalid(...problem);
  if (extrasBytes(event) <= room) return undefined;
  if (room >= 0) {
    return invalid(versions ? "versions" : "headers", `must fit into the ${room} bytes that the data leaves`);
  }
  return invalid("data", `must be at most ${MAX_CONTENT_BYTES} bytes, together with the type and the owner`);
}
