/** Reads a token server's response (RFC 6749, sections 5.1 and 5.2), and what real servers make of it. Pure. */
import { DAY_MS, MINUTE_MS, SECOND_MS } from "../../limits.ts";
import type { TokenCause } from "../../failures/token_causes.ts";
import type { Failed } from "../outcome.ts";
import { isToken } from "./credentials.ts";

/** A bearer token, given or fetched. A JWT with many groups has over 8,000. */
export const MAX_TOKEN_CHARS = 16_384;
/** Without `expires_in`. A token that ends earlier is renewed after the receiver's 401. */
export const DEFAULT_TOKEN_LIFETIME_MS = 10 * MINUTE_MS;
export const MAX_TOKEN_LIFETIME_MS = DAY_MS;

export interface IssuedToken {
  value: string;
  lifetimeMs: number;
}

export type TokenFields = Readonly<Record<string, unknown>>;

/** Of JSON, or of a form, which some older servers send. None of anything else. */
export function fieldsOf(body: Uint8Array = new Uint8Array()): TokenFields {
  const text = new TextDecoder().decode(body).trim();
  if (/^\w+=\S*$/.test(text)) return Object.fromEntries(new URLSearchParams(text));
  try {
    return text.startsWith("{") ? JSON.parse(text) : {};
  } catch {
    return {};
  }
}

/** Types whose requests need a proof of possession. Any other name is taken as Bearer: Apigee writes `BearerToken`. */
const BOUND_TYPES = /^(dpop|mac|pop)$/i;

export function tokenOf({ access_token, token_type, expires_in }: TokenFields): IssuedToken | TokenCause {
  if (typeof access_token !== "string" || access_token === "") return "token_missing";
  const value = access_token.trim().replace(/^bearer +/i, "");
  const isBound = typeof token_type === "string" && BOUND_TYPES.test(token_type);
  if (isBound || value.length > MAX_TOKEN_CHARS || !isToken(value)) return "token_unusable";
  const seconds = typeof expires_in === "number" || typeof expires_in === "string" ? Number(expires_in) : NaN;
  const lifetimeMs = seconds > 0 ? seconds * SECOND_MS : DEFAULT_TOKEN_LIFETIME_MS;
  return { value, lifetimeMs: Math.min(lifetimeMs, MAX_TOKEN_LIFETIME_MS) };
}

const ERROR_CAUSES = new Map<unknown, TokenCause>([
  ["invalid_client", "token_invalid_client"],
  ["invalid_client_id", "token_invalid_client"], // Salesforce
  ["invalid_scope", "token_invalid_scope"],
  ["invalid_target", "token_invalid_scope"], // RFC 8707
  ["invalid_resource", "token_invalid_scope"], // Entra
  ["unauthorized_client", "token_grant_refused"],
  ["unsupported_grant_type", "token_grant_refused"],
]);

/** Why a response with this status is no token. */
export function refusalCause(status: number, { error, error_description: why }: TokenFields): TokenCause {
  if (status >= 500) return "token_server_error";
  if (status === 429) return "token_rate_limited";
  if (status >= 300 && status < 400) return "token_redirect";
  if (status === 404 || status === 405 || status === 410) return "token_url_not_found";
  const known = ERROR_CAUSES.get(error);
  if (known !== undefined) return known;
  // Okta has an error code for a missing proof. Other servers name DPoP only in the description.
  if ([error, why].some((text) => typeof text === "string" && /(\b|_)dpop/i.test(text))) {
    return "token_dpop_required";
  }
  return status === 401 ? "token_invalid_client" : "token_refused";
}

/** Why there was no response. */
export function connectionCause({ error, cause }: Failed): TokenCause {
  if (cause?.startsWith("client_certificate_")) return "token_client_certificate";
  if (cause?.startsWith("certificate_")) return "token_certificate";
  if (error === "ssrf_blocked" || error === "invalid_url") return "token_url_blocked";
  return error === "timeout" || error === "dns" || error === "tls" ? `token_${error}` : "token_unreachable";
}
