/** What dialling came to, as data. Shared by both transports. Pure. */
import type { AttemptCause } from "../failures/attempt_causes.ts";
import { type AttemptError, isAttemptError } from "../failures/attempt_errors.ts";
import { invariant } from "../errors.ts";
import { DEADLINE_MS, SECOND_MS } from "../limits.ts";
import { cleanLine } from "../text/text.ts";
import { causeOfError, isClosedCode } from "./causes.ts";
import { classifyCode } from "./outcome.ts";
import type { DialRequest, DialResult } from "../runtime/ports.ts";

export const CONNECT_TIMEOUT_MS = 5 * SECOND_MS;
/** What is kept of a response: bytes of its body, headers, and characters of a header's value. */
export const MAX_RESPONSE_BYTES = 4_096;
export const KEPT_HEADERS = 20;
export const KEPT_HEADER_CHARS = 256;
/** How long a body is read once the status is known. */
export const BODY_READ_MS = SECOND_MS;
/** Answers that one address has read to their end, after their results are known. All together never have twice as many. */
export const MAX_DRAINING_PER_ADDRESS = 128;
/** Each header, and each chunk of a body, is parsed by itself. */
export const MAX_ANSWER_LINES = 512;
/** In how many pieces a body may come. Each costs a round of the event loop. */
export const MAX_ANSWER_READS = 64;
invariant(CONNECT_TIMEOUT_MS < DEADLINE_MS, "D4");

/** Errors of undici, node:net and node:tls carry `code`; a timeout's may be the number 23, and a few have a name alone. */
export function fromError(error: unknown): DialResult {
  const { code, name } = error as { code?: unknown; name?: unknown }, cause = causeOfError(error);
  const detail = code === undefined || code === 0 ? String(name ?? "unknown") : String(code);
  if (isAttemptError(detail)) return failure(detail, detail, cause); // thrown by ourselves, inside a socket's look-up
  return failure(classifyCode(detail), detail, cause);
}

/** How far a request came. `idle`: it was not written, and no connection was being opened. */
export type Progress = "idle" | "connecting" | "handshake" | "sent";

/** A closed connection, a timeout and some TLS alerts mean different things at different steps. */
export function withProgress(
  result: DialResult,
  progress: Progress,
  { tls }: Pick<DialRequest, "tls">,
): DialResult {
  if (result.kind !== "failed") return result;
  let { cause } = result;
  if (result.error === "timeout" && progress === "connecting") cause ??= "connect_timeout";
  else if (result.error === "timeout" && progress === "handshake") cause ??= "tls_handshake_timeout";
  else if (isClosedCode(result.detail)) {
    cause ??= progress === "sent" ? "closed_without_response" : "closed_before_request";
  } else if (cause === "client_certificate_rejected" && !tls?.certificate) {
    cause = "client_certificate_required";
  }
  return failure(result.error, result.detail, cause);
}

/** `detail` is a code, never a text of the far side. */
export function failure(error: AttemptError, detail: string, cause?: AttemptCause): DialResult {
  return { kind: "failed", error, detail, ...cause && { cause } };
}

const CONTROL_HEADERS = ["webhook-challenge-response", "webhook-delivery"] as const;
/** A response header that the service acts on. */
export type ControlHeader = (typeof CONTROL_HEADERS)[number];
/** Kept wherever they stand. `Retry-After` is measured against `Date`, which some servers send last. */
const ALWAYS_KEPT: ReadonlySet<string> = new Set(["date", ...CONTROL_HEADERS]);

/** Headers of an answer as they may be kept: the first ones, in lower case, their values cut. Cookies stay out. */
export function headersToKeep(headers: Iterable<[name: string, value: string]>): Record<string, string> {
  const kept = new Map<string, string>();
  for (const [name, value] of headers) {
    const isFull = kept.size === KEPT_HEADERS;
    if (isFull && !ALWAYS_KEPT.has(name.toLowerCase())) continue;
    const lower = cleanLine(name.toLowerCase(), KEPT_HEADER_CHARS);
    if (isFull && !kept.has(lower)) kept.delete([...kept.keys()].findLast((one) => !ALWAYS_KEPT.has(one))!);
    if (lower !== "set-cookie") kept.set(lower, cleanLine(value, KEPT_HEADER_CHARS));
  }
  return Object.fromEntries(kept);
}
