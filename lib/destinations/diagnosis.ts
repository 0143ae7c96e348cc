/**
 * The diagnosis of a failed attempt: what was observed, then likely causes and what to check. Pure.
 * It says "the receiver", because the people who run it read this, too.
 *
 * A status does not show who sent it (the application, or a proxy in front of it), nor whether the signature was verified.
 * So the first sentence states only the status, and every cause is worded as a possibility.
 * No text refers to the response's body, which may be empty, hidden or not stored. A page that has it shows it.
 */
import { causeText } from "./causes.ts";
import { ATTEMPT_ERRORS, type AttemptError } from "../failures/attempt_errors.ts";
import { SECOND_MS } from "../limits.ts";
import { SOURCE_SIGNATURE, UNSIGNED_TEST } from "../sources/handler_advice.ts";
import { blameSender } from "../events/missing_forms.ts";

/** Statuses that say more than their class: the reason phrase, then likely causes and what to check. */
const STATUSES: Record<number, [phrase: string, help: string]> = {
  400: [
    "Bad Request",
    "It may have rejected the payload or the signature. For the signature, check that the receiver uses this endpoint's secret and verifies the raw body, not parsed JSON.",
  ],
  401: [
    "Unauthorized",
    "It may expect credentials, or signature verification may have failed. Add any password or token that it expects under Advanced › Authentication, and compare its signing secret with this endpoint's.",
  ],
  403: [
    "Forbidden",
    "A firewall, bot filter or CSRF check may have blocked the request, or signature verification may have failed. Check the receiver's logs to see which.",
  ],
  404: [
    "Not Found",
    "The URL may be wrong, or the route may have moved or not be deployed. Check the URL; some applications also respond with 404 to an event about a record that they do not know.",
  ],
  405: [
    "Method Not Allowed",
    "The route probably does not accept POST. Check that the URL is the webhook's route and not a web page.",
  ],
  408: [
    "Request Timeout",
    "Its server or proxy probably stopped waiting for the request. Check its read timeout and its load.",
  ],
  409: [
    "Conflict",
    "It may have processed this event already. A receiver should respond to a duplicate with a 2xx status.",
  ],
  413: [
    "Content Too Large",
    "The payload probably exceeds a size limit. Check the request body limit of its proxy and its framework.",
  ],
  415: [
    "Unsupported Media Type",
    "The route probably does not accept the request's Content-Type. Compare that header with what the route expects.",
  ],
  422: [
    "Unprocessable Content",
    "The payload probably failed its validation. Compare the payload with the fields that it expects.",
  ],
  429: [
    "Too Many Requests",
    "A rate limit of the application or of a proxy probably applies. Raise that limit, or set a rate limit in the endpoint's settings.",
  ],
  500: [
    "Internal Server Error",
    "Its application probably threw an error. Check the receiver's logs.",
  ],
  502: [
    "Bad Gateway",
    "This usually comes from a proxy or load balancer that got no valid response from the application. Check whether the application is down or restarting, and read the proxy's logs.",
  ],
  503: [
    "Service Unavailable",
    "It may be overloaded, in maintenance or being deployed. Check its health checks and its logs.",
  ],
  504: [
    "Gateway Timeout",
    "This usually comes from a proxy that stopped waiting for the application, which may still have processed the event. Check how long the handler takes: it should respond first and do the work afterwards.",
  ],
  505: [
    "HTTP Version Not Supported",
    "It probably does not accept HTTP/1.1, which deliveries use. Enable it on the server, or put a proxy in front of it.",
  ],
};

/** Their general advice names the endpoint's secret, which the handler of a source does not use. */
const SIGNATURE_STATUSES: readonly number[] = [400, 401];

export interface Diagnosis {
  /** One sentence of what was observed: `The receiver responded with 429 Too Many Requests.` */
  what: string;
  /** Likely causes, and what to check. */
  help: string;
}

interface Attempted {
  error: AttemptError | null;
  cause?: string | null | undefined;
  http_status: number | null;
  duration_ms?: number;
  event_type?: string;
  missing_form?: string | undefined;
}

/** What the advice depends on, of the attempt's endpoint. */
interface Receiver {
  source?: object | undefined;
  url?: string | undefined;
  routing_headers?: true | undefined;
}

/** Outside development, only an internal target has an http URL. */
const hostHelp = ({ url, routing_headers }: Receiver): string =>
  url?.startsWith("http://") && !routing_headers
    ? " An internal target may also refuse this host name: a platform key can set the header Host."
    : "";

const sourceHelp = ({ event_type }: Attempted): string =>
  event_type === "webhook.test"
    ? UNSIGNED_TEST
    : `It may have rejected the payload or the signature. ${SOURCE_SIGNATURE}`;

/** Names the attempt's own duration, because the endpoint's timeout may have changed since. */
function timeoutText(durationMs: number): string {
  // A timer may fire a moment early, and much later.
  const seconds = Math.floor(durationMs / SECOND_MS + 0.1);
  if (seconds === 0) return ATTEMPT_ERRORS.timeout;
  return ATTEMPT_ERRORS.timeout.replace("in time", `within ${seconds} second${seconds === 1 ? "" : "s"}`);
}

/** A status without an entry of its own gets the text of its class, with its number. */
function statusText(status: number, error: AttemptError, help?: string): string {
  const known = STATUSES[status];
  return known === undefined
    ? ATTEMPT_ERRORS[error].replace(/an? [345]xx status/, `status ${status}`)
    : `The receiver responded with ${status} ${known[0]}. ${help ?? known[1]}`;
}

/** The most precise text there is: of the cause, the status or the error code. Null for an attempt that succeeded. */
export function explain(attempt: Attempted, endpoint: Receiver = {}): string | null {
  const { error, cause, http_status, duration_ms = 0 } = attempt;
  if (error === null) return null;
  const text = causeText(cause)?.text;
  if (text !== undefined) return text;
  if (error === "missing_form" && attempt.missing_form) return blameSender(attempt.missing_form);
  if (http_status !== null) {
    const help = endpoint.source && SIGNATURE_STATUSES.includes(http_status)
      ? sourceHelp(attempt)
      : undefined;
    return statusText(http_status, error, help) + (http_status === 400 ? hostHelp(endpoint) : "");
  }
  return error === "timeout" ? timeoutText(duration_ms) : ATTEMPT_ERRORS[error];
}

/** Null for an attempt that succeeded. */
export function diagnose(attempt: Attempted, endpoint?: Receiver): Diagnosis | null {
  const text = explain(attempt, endpoint);
  if (text === null) return null;
  const end = text.indexOf(". ") + 1;
  return { what: text.slice(0, end), help: text.slice(end + 1) };
}
