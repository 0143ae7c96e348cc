/** One POST with the platform's `fetch`, and whose fault it is when that throws (D4). */
import { causeOfRustlsMessage } from "../../../lib/http/causes.ts";
import { failure } from "../../../lib/http/dial_result.ts";
import { makeFetchDialer } from "../../../lib/http/dialer_fetch.ts";
import { PLATFORM_FAULT } from "../../../lib/http/guard/request.ts";
import type { Dialer, DialResult, Timers } from "../../../lib/runtime/ports.ts";
import { isHopLimitError } from "../platform.ts";

/** The platform's errors have no codes. These messages are about the receiver. */
const OF_RECEIVER: [words: RegExp, result: (message: string) => DialResult][] = [
  [/^Network connection lost/, () => failure("connect", "fetch")],
  [/^Server returned invalid HTTP response/, () => failure("connect", "fetch", "response_not_strict")],
  [/^Network connection failed: TLS/, (message) => failure("tls", "fetch", causeOfRustlsMessage(message))],
  [/^Network connection failed: .* is not allowed$/, () => failure("ssrf_blocked", "ssrf_blocked")],
  [
    /^Network connection failed: failed to lookup (?!.*Temporary)/,
    () => failure("dns", "fetch", "dns_no_address"),
  ],
  [/^Network connection failed: (?!failed to lookup)/, () => failure("connect", "fetch")],
];

export const platformFault = (): DialResult => failure("connect", PLATFORM_FAULT);

/** The detail of a failure that `hop_limit.ts` handles. It never leaves the dialer. */
export const HOP_LIMIT = "hop_limit";

/** Any other error is the platform's: a limit, an internal error, a resolver that is away. */
export function fromPlatformError(error: unknown): DialResult {
  if (isHopLimitError(error)) return failure("connect", HOP_LIMIT);
  const message = error instanceof Error ? error.message : "";
  return OF_RECEIVER.find(([words]) => words.test(message))?.[1](message) ?? platformFault();
}

/** Dials from this very object, so no more than `MAX_OPEN_REQUESTS` of its dials may be under way. */
export const localDialer = (fetch: typeof globalThis.fetch, timers: Timers): Dialer =>
  // The engine's guard has judged the URL, and the platform judges the addresses.
  makeFetchDialer({ fetch, timers, permits: () => true, fromError: fromPlatformError, inflates: false });
