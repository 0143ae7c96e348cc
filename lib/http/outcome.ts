/**
 * What an attempt came to, and the tables that say so. Pure.
 * `ours` is a fault on our side (D4): it uses no attempt and counts no failure, the job just comes again.
 */
import type { AttemptCause } from "../failures/attempt_causes.ts";
import { type AttemptError, isAttemptError } from "../failures/attempt_errors.ts";
import { PROXY_FAULTS } from "./proxy/faults.ts";
import { parseRetryAfter } from "./retry_after.ts";

export type Outcome =
  | { kind: "succeeded"; httpStatus: number }
  | Failed
  /** `reason` is a code for logs, never content: `dns_unreachable`, `shutdown`, `EMFILE`, … `waitMs`: when to try again, if that is known. */
  | { kind: "ours"; reason: string; waitMs?: number };

/** `retryAfterMs`: the receiver asked for at least this pause (429 and 503), at most 24 h. */
export type Failed = {
  kind: "failed";
  error: AttemptError;
  cause?: AttemptCause;
  httpStatus: number | null;
  retryAfterMs?: number;
  /** Whose lookup failed. It is the operator's, so it is logged and not stored with the attempt. */
  searchDomain?: string;
  /** The destination says that it is gone for good, by other means than 410. */
  gone?: true;
  /** The destination can never take this event, and takes others: no retry follows, and health is not affected. */
  undeliverable?: true;
};

/**
 * The outcome of an HTTP answer. The body plays no part.
 * @param retryAfter the `Retry-After` header, or null @param now Unix ms @param date the `Date` header
 */
export function classifyResponse(
  status: number,
  retryAfter: string | null,
  now: number,
  date?: string,
): Outcome {
  if (status >= 200 && status < 300) return { kind: "succeeded", httpStatus: status };
  const failed: Failed = { kind: "failed", error: statusError(status), httpStatus: status };
  if (status === 429 || status === 503) {
    const pause = parseRetryAfter(retryAfter, now, date);
    if (pause !== null) failed.retryAfterMs = pause;
  }
  return failed;
}

/** The code of just this status where the list has one (`status_410`), else that of its class. */
function statusError(status: number): AttemptError {
  const own = `status_${status}`;
  if (isAttemptError(own)) return own;
  if (status >= 500) return "status_5xx";
  if (status >= 400) return "status_4xx";
  if (status >= 300) return "redirect"; // also 304: nothing in 3xx takes an event
  return "connect"; // no final answer at all
}

/** A failure with no HTTP answer. */
export const failed = (error: AttemptError, cause?: AttemptCause): Failed => ({
  kind: "failed",
  error,
  httpStatus: null,
  ...cause && { cause },
});

/** Nothing at all came back on a reused connection. The receiver may have closed it, or a NAT may have forgotten it. */
export const STALE_CONNECTION = "stale_connection";
/** No connection was begun, because the process had no socket or no time left for it. */
export const CONNECT_BACKLOG = "connect_backlog";

/**
 * Codes of socket and client errors that say something about us, not about the receiver (D4): no file descriptors, ports or
 * buffers left, no permission to use the network, a request we built wrongly, a client closed by our own shutdown.
 */
const OUR_CODES = new Set([
  "EMFILE",
  "ENFILE",
  "ENOBUFS",
  "ENOMEM",
  "EADDRNOTAVAIL",
  "EACCES",
  "EPERM",
  "NotCapable",
  "UND_ERR_INVALID_ARG",
  "UND_ERR_NOT_SUPPORTED",
  "UND_ERR_DESTROYED",
  "UND_ERR_CLOSED",
  "shutdown",
  CONNECT_BACKLOG,
  ...Object.keys(PROXY_FAULTS),
  "tls_settings_unsupported",
  "platform_fault",
]);

/** True for a code of our own making (D4). */
export const isOurCode = (code: string): boolean => OUR_CODES.has(code);

/**
 * The one table from error codes to outcomes. What it does not name is `connect`, or `tls` by its prefix.
 * A connect or handshake that takes too long is a `timeout` like any other limit of time.
 */
const CODE_ERRORS: Record<string, AttemptError> = {
  UND_ERR_CONNECT_TIMEOUT: "timeout",
  UND_ERR_HEADERS_TIMEOUT: "timeout",
  UND_ERR_BODY_TIMEOUT: "timeout",
  ETIMEDOUT: "timeout",
  TimeoutError: "timeout",
  deadline: "timeout",
  "23": "timeout", // DOMException.TIMEOUT_ERR, the `code` of a TimeoutError
  EPROTO: "tls",
  CERT_HAS_EXPIRED: "tls",
  CERT_NOT_YET_VALID: "tls",
  CERT_REVOKED: "tls",
  CERT_UNTRUSTED: "tls",
  CERT_REJECTED: "tls",
  CERT_SIGNATURE_FAILURE: "tls",
  DEPTH_ZERO_SELF_SIGNED_CERT: "tls",
  SELF_SIGNED_CERT_IN_CHAIN: "tls",
  UNABLE_TO_GET_ISSUER_CERT: "tls",
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: "tls",
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: "tls",
  UNABLE_TO_DECRYPT_CERT_SIGNATURE: "tls",
  UNABLE_TO_DECODE_ISSUER_PUBLIC_KEY: "tls",
  ERROR_IN_CERT_NOT_BEFORE_FIELD: "tls",
  ERROR_IN_CERT_NOT_AFTER_FIELD: "tls",
  CERT_CHAIN_TOO_LONG: "tls",
  PATH_LENGTH_EXCEEDED: "tls",
  INVALID_CA: "tls",
  UNSPECIFIED: "tls", // Node's code for OpenSSL's other verdicts on a certificate: a weak key, a name constraint
  INVALID_PURPOSE: "tls",
  HOSTNAME_MISMATCH: "tls",
};

/** The outcome code of a socket or client error code. */
export function classifyCode(code: string): AttemptError {
  if (Object.hasOwn(CODE_ERRORS, code)) return CODE_ERRORS[code]!;
  return code.startsWith("ERR_TLS_") || code.startsWith("ERR_SSL_") ? "tls" : "connect";
}
