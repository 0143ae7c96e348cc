/**
 * What the receiver adapters share: they keep test events from the application's handler, call it with the others, and
 * turn its result into the response. A result that reports a failure is never acknowledged.
 */
import { refuseUnknownOptions } from "./call_checks.js";
import { kindOf } from "./json.js";
import { VERIFY_OPTIONS } from "./verify_options.js";

const TEST_RECEIPT = "Verified. This is a test event, so the handler was not called. " +
  "To handle test events, pass { handleTests: true } to webhook().";

/**
 * @param {any} options of an adapter
 * @returns {{ handleTests: boolean, verifyOptions: object }}
 */
export function readAdapterOptions(options) {
  refuseUnknownOptions("webhook()", options, [...VERIFY_OPTIONS, "handleTests"]);
  const { handleTests = false, ...verifyOptions } = options ?? {};
  if (typeof handleTests !== "boolean") {
    throw new TypeError(
      "Cannot call webhook(): the option handleTests is not a boolean. Pass true or false.",
    );
  }
  return { handleTests, verifyOptions };
}

/**
 * @param {Function} handle
 * @param {any} event the verified body
 * @param {(name: string) => string | null | undefined} header reads one of the request's
 * @param {boolean} handleTests
 * @returns {Promise<{ response?: Response, failure?: string }>} neither, if the event is to be acknowledged
 * @throws what the handler throws
 */
export async function runHandler(handle, event, header, handleTests) {
  if (typeof handle !== "function" || isGenerator(handle)) {
    throw new TypeError(
      "Cannot handle the webhook: the handler must be a function, and not a generator function. " +
        "Call webhook(secret, async (event) => { … }, options).",
    );
  }
  // The type is in a header if the body is the data alone.
  const id = header("webhook-id"), type = header("webhook-event-type");
  const test = header("webhook-test") === "true" || !type && isTestEnvelope(event);
  if (test && !handleTests) return { response: new Response(TEST_RECEIPT) };

  const result = await (type ? handle(event, { id, type, ...test && { test } }) : handle(event));
  const subject = `The webhook handler for ${JSON.stringify(type || event?.type) ?? "an event"}`;
  if (isResponse(result)) {
    // Only a fetched response has a URL.
    return { response: result.url ? gatewayResponse(result, subject) : await sendable(result) };
  }
  const failure = describeFailure(result);
  return { failure: failure && `${subject} returned ${failure}.` };
}

/**
 * Logs a failure. The response does not say what it was, because the sender's staff can read that.
 * @param {string} failure a sentence
 * @param {number} status
 */
export function failureResponse(failure, status = 500) {
  console.error(
    `pylota: ${failure} The response is ${status}, so the event will be retried. To acknowledge it, return nothing.`,
  );
  return new Response(null, { status });
}

/**
 * The status is 500 whatever the error carries: the 410 of an HTTP client would disable the endpoint.
 * @param {unknown} error
 */
export function exceptionResponse(error) {
  console.error(
    "pylota: The webhook handler threw. The response is 500, so the event will be retried.",
    error,
  );
  return new Response(null, { status: 500 });
}

/**
 * A provider's body or a transformation's output may have a field `test` with another meaning.
 * @param {any} body
 */
const isTestEnvelope = (body) => body?.test === true && "api_version" in body && "occurred_at" in body;

/** @param {unknown} value a generator or its function, async or not */
const isGenerator = (value) => kindOf(value).includes("Generator");

/** @param {any} value may be of another realm or library, where `instanceof` fails */
const isResponse = (value) =>
  typeof value === "object" && value !== null && "arrayBuffer" in value &&
  typeof value.status === "number" &&
  typeof value.headers?.get === "function";

/**
 * The result of `event => fetch(…)` is not relayed: its cookies and its body are not meant for the sender, and its 410
 * would disable the endpoint.
 * @param {Response} fetched
 * @param {string} subject
 */
function gatewayResponse({ ok, status }, subject) {
  if (ok) return undefined;
  return failureResponse(`${subject} returned a fetched response with the status ${status}.`, 502);
}

/**
 * Frameworks send only a `Response` of their own realm whose body is unread.
 * @param {Response} response
 */
async function sendable(response) {
  if (response.status === 0) return new Response(null, { status: 500 }); // Response.error()
  const isRead = response.bodyUsed || response.body?.locked;
  if (response instanceof Response && !isRead) return response;
  const body = new Uint8Array(isRead ? 0 : await response.arrayBuffer());
  const headers = [...response.headers].filter(([name]) => name !== "content-length");
  return new Response(body.length > 0 ? body : null, { status: response.status, headers });
}

const FAILED_STATUS = /^(error|fail(ed|ure)?|rejected|[45]\d\d)$/i;
/** @param {unknown} value */
const isErrorStatus = (value) => Number.isInteger(value) && value >= 400 && value < 600;

/**
 * @param {unknown} result
 * @returns {string | undefined} what looks like a failure, without the application's data
 */
function describeFailure(result) {
  try {
    if (result === false) return "false";
    if (isErrorStatus(result)) {
      return "a number that looks like an error status";
    }
    if (typeof result === "function") return "a function that was never called";
    if (isGenerator(result)) return "a generator that never ran";
    if (!Array.isArray(result)) return describeFailedObject(result);
    const item = result.find(describeFailedObject);
    return item && `an array with ${describeFailedObject(item)}`;
  } catch {
    return undefined; // A strict model may throw when an unknown field is read.
  }
}

/** @param {any} value */
function describeFailedObject(value) {
  if (typeof value !== "object" || value === null) return undefined;
  if (value instanceof Error || kindOf(value) === "Error") return "an error";
  if (kindOf(value) === "Promise") return "a promise that was not awaited";
  const status = [value.status, value.statusCode].find(isErrorStatus);
  if (status) return `an object with the status ${status}`;
  const hasFailed = value.ok === false || value.success === false ||
    value.error || value.errors?.length > 0 ||
    typeof value.status === "string" && FAILED_STATUS.test(value.status);
  return hasFailed ? "an object that reports a failure" : undefined;
}
