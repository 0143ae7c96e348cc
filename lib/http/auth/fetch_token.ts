/** Gets one token from a token server, through the guarded client (D3). Redirects are not followed. */
import type { AttemptError } from "../../failures/attempt_errors.ts";
import type { EndpointId } from "../../ids.ts";
import type { TlsIdentity } from "../../runtime/ports.ts";
import type { TokenCause } from "../../failures/token_causes.ts";
import type { GuardedHttp, Seen, Sent } from "../guard/guarded_http.ts";
import { failed, type Outcome } from "../outcome.ts";
import {
  type ClientMethod,
  clientSecretsOf,
  mayBeWrongMethod,
  methodsFor,
  relevanceOf,
  tokenRequestOf,
} from "./client_authentication.ts";
import type { OAuth2Auth } from "./credentials.ts";
import { redactSent } from "./redact.ts";
import {
  connectionCause,
  fieldsOf,
  type IssuedToken,
  refusalCause,
  type TokenFields,
  tokenOf,
} from "./token_response.ts";
import { maskQuery, querySecretsOf } from "./token_url.ts";

/** A token server's response may hold an ID token and a refresh token, too. */
export const MAX_TOKEN_RESPONSE_BYTES = 65_536;

export interface TokenSource {
  endpoint: EndpointId;
  auth: OAuth2Auth;
  /** A platform key set the token URL. */
  trusted: boolean;
  /** As in a `SendRequest`. */
  mayBeInternal?: boolean | undefined;
  tls: TlsIdentity | undefined;
  /** For all of its requests together. */
  timeoutMs: number;
}

export interface FetchDeps {
  http: Pick<GuardedHttp, "send">;
  /** Monotonic ms. */
  clock(): number;
  userAgent: string;
}

/**
 * No token. `sent` is the attempt's result, and holds no secret. Its outcome has no status and no `Retry-After`: a token
 * server's 410 must not disable the endpoint, nor its 429 pause it.
 */
export interface NoToken {
  kind: "none";
  sent: Sent;
  retryAfterMs?: number | undefined;
}

export type Fetched = { kind: "token"; token: IssuedToken; method: ClientMethod } | NoToken;

/** @param known the method that worked last @param issued earlier tokens, which an error might repeat */
export async function fetchToken(
  source: TokenSource,
  known: ClientMethod | undefined,
  issued: readonly string[],
  d: FetchDeps,
): Promise<Fetched> {
  const { auth, endpoint, trusted, tls } = source, until = d.clock() + source.timeoutMs;
  let best: { failure: NoToken; relevance: number } | undefined;
  for (const method of methodsFor(auth, known)) {
    const timeoutMs = until - d.clock();
    if (best !== undefined && timeoutMs <= 0) break;
    const { headers, body } = tokenRequestOf(auth, method);
    const sent = await d.http.send({
      url: auth.token_url,
      headers: { ...headers, "user-agent": d.userAgent },
      spellings: ["Authorization", "Content-Type"],
      body,
      timeoutMs,
      tls,
      trusted,
      mayBeInternal: source.mayBeInternal,
      endpoint,
      inspect: true,
      maxBodyBytes: MAX_TOKEN_RESPONSE_BYTES,
    });
    const { outcome } = sent;
    if (outcome.kind === "ours") return { kind: "none", sent };
    const fields = fieldsOf(await sent.responseBody), status = outcome.httpStatus;
    const token = outcome.kind === "succeeded" ? tokenOf(fields) : null;
    if (token !== null && typeof token !== "string") return { kind: "token", token, method };
    const failure = failureOf(auth, sent, fields, d.clock() >= until ? "token_timeout" : token);
    const isFinal = status === null || !mayBeWrongMethod(status, fields);
    const relevance = isFinal ? Infinity : relevanceOf(status, fields);
    if (best === undefined || relevance > best.relevance) best = { failure, relevance };
    if (isFinal) break;
  }
  const { failure } = best!;
  const secrets = [...clientSecretsOf(auth), ...querySecretsOf(auth.token_url), ...issued];
  return { ...failure, sent: await redactSent(failure.sent, secrets) };
}

/** The result of an attempt that has neither a token nor a response of the token server. */
export const withoutResponse = ({ token_url }: OAuth2Auth, outcome: Outcome): Sent => ({
  outcome,
  durationMs: 0,
  seen: {
    address: null,
    headers: null,
    timing: { lookup_ms: null, connect_ms: null, tls_ms: null, first_byte_ms: null },
  },
  tokenRequest: { url: maskQuery(token_url), status: null },
});

/** @param ofSuccess why a 2xx gave no token */
function failureOf(auth: OAuth2Auth, sent: Sent, fields: TokenFields, ofSuccess: TokenCause | null): NoToken {
  const outcome = sent.outcome as Exclude<Sent["outcome"], { kind: "ours" }>, status = outcome.httpStatus;
  const result = (error: AttemptError, cause: TokenCause): Sent => ({
    ...sent,
    outcome: failed(error, cause),
    ...sent.seen && { seen: withSafeHeaders(sent.seen) },
    tokenRequest: { url: maskQuery(auth.token_url), status },
  });
  if (outcome.kind === "failed") {
    const isRefusal = status !== null && !outcome.cause?.startsWith("client_certificate_");
    const error = outcome.error === "status_410" ? "status_4xx" : outcome.error;
    const cause = isRefusal ? refusalCause(status, fields) : connectionCause(outcome);
    return { kind: "none", sent: result(error, cause), retryAfterMs: outcome.retryAfterMs };
  }
  // The body of a 2xx may hold a token under any name, so only its error is kept.
  const { error, error_description: why } = fields;
  const kept = typeof error === "string"
    ? JSON.stringify({ error, ...typeof why === "string" && { error_description: why } })
    : "";
  const cause = kept === "" ? ofSuccess! : refusalCause(outcome.httpStatus, fields);
  const responseBody = new TextEncoder().encode(kept);
  return {
    kind: "none",
    sent: { ...result(cause === "token_timeout" ? "timeout" : "connect", cause), responseBody },
  };
}

/** Any other header of a token server may hold a token. */
const SAFE_HEADERS = new Set(["content-type", "location", "retry-after", "server", "www-authenticate"]);

const withSafeHeaders = (seen: Seen): Seen => ({
  ...seen,
  headers: seen.headers &&
    Object.fromEntries(Object.entries(seen.headers).filter(([name]) => SAFE_HEADERS.has(name))),
});
