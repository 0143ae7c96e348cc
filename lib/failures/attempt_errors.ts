/**
 * Why an attempt failed: each code that a delivery log can show. The first sentence says what was observed, the rest likely causes and what to check.
 * The store, the API, its document and the console follow this list. A new code is a line here, and a line
 * where the failure is found.
 */
export const ATTEMPT_ERRORS = {
  timeout:
    "No response in time. The receiver may be slow or unreachable, and may still have processed the event. Check that it responds first and does the work afterwards, or raise the endpoint's timeout.",
  dns: "The host name could not be resolved. Check its spelling and its DNS records.",
  tls:
    "The TLS handshake failed. Check the receiver's certificate and its chain, its TLS versions and its cipher suites.",
  connect:
    "The connection failed before there was a response. Check that the server is running and listens on this host and port.",
  redirect:
    "The receiver responded with a 3xx status, and redirects are not followed. Set the endpoint to the final URL; a redirect to a login page usually means that the route requires a session. If the receiver does the work before it redirects, as Google Apps Script does, add that status to the endpoint's success statuses.",
  // A response gets the code of its own status if there is one, else that of its class (lib/http/outcome.ts).
  status_4xx:
    "The receiver responded with a 4xx status. It probably rejected something in the request. Check the receiver's logs.",
  status_410:
    "The receiver responded with 410 Gone. By default this disables the endpoint, except in response to a test. If that was not intended, check the URL and the route, and enable the endpoint if it is disabled.",
  status_5xx:
    "The receiver responded with a 5xx status. The error may be in the application, or in a proxy or CDN in front of it. Check their logs.",
  ssrf_blocked:
    "SSRF protection blocked the request, so nothing was sent. Usually the host resolves to a private or reserved IP address: check its DNS records, or use a public https URL. An internal host needs the operator's PM_INTERNAL_TARGETS and the tenant's policy.internal_targets.",
  invalid_url: "The endpoint's URL is not allowed, so nothing was sent. Edit the endpoint and fix its URL.",
  secret_unavailable:
    "The signing secret could not be decrypted, so nothing was sent. The service's operator should check the master key, and that the endpoint's source, if any, has a secret.",
  event_unavailable: "The event's payload has expired or was erased. It can no longer be sent.",
  endpoint_disabled:
    "The endpoint was disabled when this delivery was due. It can be resent while the endpoint is enabled.",
  filter_too_costly:
    "The endpoint's filter takes too many steps for this event. Simplify the filter and resend.",
  missing_form:
    "The sender left out the event's form for the endpoint's payload version, so nothing was sent. The sender has to send a new event with that form.",
  cancelled: "This delivery was cancelled while it was waiting. It can be resent.",
} as const;

export type AttemptError = keyof typeof ATTEMPT_ERRORS;

export const isAttemptError = (code: string): code is AttemptError => Object.hasOwn(ATTEMPT_ERRORS, code);

/** The errors of rows that end a delivery without a request. */
export const UNSENT: ReadonlySet<string | null> = new Set<AttemptError>(
  ["cancelled", "endpoint_disabled", "event_unavailable", "filter_too_costly", "missing_form"],
);

/** Those of them that count as a failure whose retries are used up. */
export const isGivenUpUnsent = (error: AttemptError | null): boolean =>
  error === "filter_too_costly" || error === "missing_form";

export const hasRequest = ({ status, error }: { status: string; error: AttemptError | null }): boolean =>
  status !== "skipped" && !UNSENT.has(error);
