/** What an endpoint's URL means for its credentials: it may bring some, and it may not take stored ones to another origin. Pure. */
import { type FieldError, invalidRequest } from "../../../../lib/errors.ts";
import { type BasicAuth, MASK } from "../../../../lib/http/auth/credentials.ts";
import { maskUserinfo, splitUserinfo } from "../../../../lib/http/auth/userinfo.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { type AuthChange, faultsOf } from "./auth_input.ts";
import { followingHeaders, type HeaderPatch } from "./header_changes.ts";

/** Each field of a request that sets credentials, and whether a row holds some of that kind. */
const CREDENTIAL_FIELDS = {
  auth: (row: EndpointRow) => row.auth_enc !== undefined,
  tls: (row: EndpointRow) => row.tls_enc !== undefined,
  headers: (row: EndpointRow) => row.headers_enc !== undefined,
};
export type CredentialField = keyof typeof CREDENTIAL_FIELDS;

export const storedCredentials = (row: EndpointRow): CredentialField[] =>
  (Object.keys(CREDENTIAL_FIELDS) as CredentialField[]).filter((field) => CREDENTIAL_FIELDS[field](row));

export const isSameOrigin = (a: string, b: string): boolean =>
  a === b || URL.parse(a)?.origin === URL.parse(b)?.origin;

/**
 * Whoever may change the URL cannot read the credentials, and must not get them by pointing it at their own server.
 * @throws ApiError 400 when the origin changes and stored credentials or headers are neither given again nor removed
 */
export function checkOriginChange(
  old: EndpointRow,
  patch: HeaderPatch & { url?: string | undefined; auth?: unknown; tls?: unknown },
): void {
  if (patch.url === undefined || isSameOrigin(patch.url, old.url)) return;
  const move = "the URL moves to another scheme, host or port";
  const errors = storedCredentials(old).flatMap((field): FieldError[] => {
    if (field === "headers") return followingHeaders(old, patch, move);
    return patch[field] === undefined
      ? [{ path: field, message: `must be given again, or be null, when ${move}` }]
      : [];
  });
  if (errors.length > 0) {
    throw invalidRequest(
      errors,
      "Send the credentials and headers with the new URL, or null to remove them.",
    );
  }
}

/** Whether the change makes the endpoint dial a token server that is new to it, and would ask for its client certificate. */
export function hasNewTokenServer({ auth, url }: EndpointRow, old: EndpointRow): boolean {
  if (auth?.type !== "oauth2" || isSameOrigin(auth.token_url, url)) return false;
  return old.auth?.type !== "oauth2" || !isSameOrigin(auth.token_url, old.auth.token_url);
}

/**
 * Moves `user:password@` from the URL into `auth`.
 * @param old the endpoint before this change
 * @throws ApiError 400 at `url`
 */
export function moveUserinfo<T extends { url?: string | undefined; auth?: AuthChange | null | undefined }>(
  input: T,
  old?: EndpointRow,
): T {
  const text = input.url ?? "", split = splitUserinfo(text);
  const refuse = (message: string) => invalidRequest([{ path: "url", message }]);
  if (split === null) {
    if (!/^https?:\/\//i.test(text) || URL.canParse(text) || maskUserinfo(text) === text) return input;
    throw refuse("must be a valid URL: in a password, write / as %2F, ? as %3F, # as %23 and \\ as %5C");
  }
  const { url, username, password } = split;
  if (input.auth) {
    throw refuse("has a user name or password, and other credentials are given too: keep one of them");
  }
  if (input.auth === undefined && old?.auth !== undefined && old.auth.type !== "basic") {
    throw refuse(
      `has a user name or password, but the endpoint uses ${old.auth.type} authentication: remove one of them`,
    );
  }
  if (username === null || password === null) {
    throw refuse("has a user name or password that is not percent-encoded UTF-8: write % as %25");
  }
  const auth: BasicAuth = { type: "basic", username, password }, faults = faultsOf(auth);
  if (username === MASK) throw refuse(`has ${MASK} in place of its user name and password: enter them again`);
  if (faults.username) throw refuse(`its user name ${faults.username}`);
  if (faults.password) throw refuse(`its password ${faults.password}`);
  return { ...input, url, auth };
}
