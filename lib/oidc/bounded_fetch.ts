/**
 * Requests to the identity provider: with a deadline and a size limit, and without redirects. The issuer is the operator's
 * own setting and is often private, so neither the address guard nor the egress proxy applies.
 */
import { concatBytes } from "../bytes.ts";
import { fromFetchError } from "../http/fetch_failure.ts";
import { SECOND_MS } from "../limits.ts";
import type { Timers } from "../runtime/ports.ts";
import { SignInError } from "./errors.ts";
import { abortableBody } from "../http/response/abortable_body.ts";

export const PROVIDER_DEADLINE_MS = 10 * SECOND_MS;
/** Two tokens with thousands of groups fit. */
export const MAX_PROVIDER_RESPONSE_BYTES = 1_048_576;

export interface FetchPorts {
  fetch: typeof fetch;
  timers: Timers;
}

const RETRY = "Try again later, or sign in with an API key.";
const TRUST = "If a private authority issued its certificate, set NODE_EXTRA_CA_CERTS, or DENO_CERT on Deno.";

/** @returns the response, with its body in memory @throws SignInError */
export async function boundedFetch(
  { fetch: send, timers }: FetchPorts,
  url: string,
  init: RequestInit,
): Promise<Response> {
  const controller = new AbortController(), { signal } = controller;
  const failure = (code: string, what: string, fix: string = RETRY): SignInError =>
    new SignInError(code, `The identity provider at ${new URL(url).host} ${what}.`, fix);
  const timer = timers.after(PROVIDER_DEADLINE_MS, () => controller.abort());
  try {
    const response = await send(url, { ...init, redirect: "manual", signal }), { status, headers } = response;
    const parts: Uint8Array[] = [];
    let size = 0;
    for await (const part of abortableBody(response) ?? []) {
      size += part.length;
      if (size > MAX_PROVIDER_RESPONSE_BYTES) {
        throw failure("response_too_large", "sent too large a response");
      }
      parts.push(part);
    }
    if (status >= 500) throw failure("server_error", `responded with HTTP status ${status}`);
    return new Response(size === 0 ? null : concatBytes(parts), { status, headers });
  } catch (thrown) {
    if (thrown instanceof SignInError) throw thrown;
    if (signal.aborted) {
      throw failure("timeout", `did not respond within ${PROVIDER_DEADLINE_MS / SECOND_MS} seconds`);
    }
    const result = fromFetchError(thrown), cause = "cause" in result ? result.cause : undefined;
    const what = cause ? `cannot be reached: ${cause.replaceAll("_", " ")}` : "cannot be reached";
    throw failure(cause ?? "unreachable", what, cause?.startsWith("certificate_") ? TRUST : RETRY);
  } finally {
    timers.cancel(timer);
  }
}
