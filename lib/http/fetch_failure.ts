/**
 * From an error of the platform's `fetch` to a result. Node's has the socket's or the parser's error as its `cause`. Deno's
 * has no codes, only a message. No message goes further than here. Pure.
 */
import type { AttemptCause } from "../failures/attempt_causes.ts";
import type { DialResult } from "../runtime/ports.ts";
import { causeOfRustlsMessage } from "./causes.ts";
import { failure, fromError } from "./dial_result.ts";

/** Messages of Deno's HTTP client, then of Node's. */
const BY_MESSAGE: [words: RegExp, cause: AttemptCause][] = [
  [/Connection refused/, "connection_refused"],
  [/No route to host|Network is unreachable/, "host_unreachable"],
  [/message head is too large|^Headers Overflow Error/, "response_too_long"],
  [
    /invalid [\w -]+ parsed|^Response does not match the HTTP|^Response body length|^bad response$/,
    "response_not_strict",
  ],
  [/connection closed before message completed|^other side closed$/, "closed_without_response"],
];

export function fromFetchError(error: unknown): DialResult {
  if (!(error instanceof TypeError)) return fromError(error);
  const message = error.cause instanceof Error ? error.cause.message : error.message;
  const cause = BY_MESSAGE.find(([words]) => words.test(message))?.[1];
  if (typeof (error.cause as { code?: unknown } | undefined)?.code === "string") {
    const result = fromError(error.cause);
    return cause === undefined ? result : { ...result, ...{ cause } };
  }
  if (cause !== undefined) return failure("connect", "fetch", cause);
  const tlsCause = causeOfRustlsMessage(message);
  // A missing `close_notify` is a connection that broke off, not a fault of TLS.
  const isTls = !message.includes("close_notify") && /certificate|\bTLS\b|\bSSL\b|handshake/i.test(message);
  return failure(isTls || tlsCause !== undefined ? "tls" : "connect", "fetch", tlsCause);
}
