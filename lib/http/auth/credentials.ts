/** An endpoint's credentials as they are sealed, and the `Authorization` values that need no token server. Pure. */
import { Buffer } from "node:buffer";

export interface BasicAuth {
  type: "basic";
  username: string;
  password: string;
}

export interface BearerAuth {
  type: "bearer";
  token: string;
}

/** A list repeats its name in the form. */
export type ExtraParams = Record<string, string | string[]>;

/** The client credentials grant (RFC 6749, section 4.4). */
export interface OAuth2Auth {
  type: "oauth2";
  token_url: string;
  client_id: string;
  /** Null: the endpoint's client certificate authenticates the client (RFC 8705). */
  client_secret: string | null;
  scopes: string[];
  audience: string | null;
  extra_params?: ExtraParams;
}

export type Auth = BasicAuth | BearerAuth | OAuth2Auth;

/** What stands for a secret wherever one would be shown. */
export const MASK = "***";

/** Visible ASCII. Wider than RFC 6750's grammar, which real tokens leave: Salesforce's have a `!`. */
export const isToken = (text: string): boolean => /^[\x21-\x7e]+$/.test(text);

/** What follows `Basic `: the base64 of the UTF-8 bytes (RFC 7617). */
export const basicCredentials = (username: string, password: string): string =>
  Buffer.from(`${username}:${password}`).toString("base64");

export const bearerAuthorization = (token: string): string => `Bearer ${token}`;

/** Services that take an API key as the user name ask for one of these as the password. */
const PLACEHOLDER_PASSWORDS = new Set(["", "x", "X", "x-oauth-basic", "api_token"]);

export const isUsernameSecret = ({ password }: BasicAuth): boolean =>
  PLACEHOLDER_PASSWORDS.has(password.trim());

/** Everything of basic or bearer credentials that no response may repeat. */
export function secretsOf(auth: BasicAuth | BearerAuth): string[] {
  if (auth.type === "bearer") return [auth.token];
  const { username, password } = auth;
  return [isUsernameSecret(auth) ? username : password, basicCredentials(username, password)];
}
