/** The methods of `auth` and their fields, as data for the form. */
import { invalidRequest } from "../../../../../lib/errors.ts";
import { MASK } from "../../../../../lib/http/auth/credentials.ts";
import { paramLines, parseParamLines } from "../../../../../lib/http/auth/extra_params.ts";
import type { AuthShown } from "../../../../../lib/store/rows/endpoint_auth.ts";
import type { InputSpec } from "./input.tsx";

export type AuthType = AuthShown["type"];

export const AUTH_METHODS: Record<AuthType, { label: string; fields: readonly InputSpec[] }> = {
  basic: {
    label: "Basic authentication",
    fields: [
      { name: "username", label: "User name" },
      { name: "password", label: "Password", secret: true },
    ],
  },
  bearer: {
    label: "Bearer token",
    fields: [
      { name: "token", label: "Token", hint: "Sent after the word Bearer.", secret: true },
    ],
  },
  oauth2: {
    label: "OAuth2 client credentials",
    fields: [
      {
        name: "token_url",
        label: "Token URL",
        hint: "Tokens are fetched here, and renewed before they expire.",
        placeholder: "https://login.example.com/oauth/token",
      },
      { name: "client_id", label: "Client ID" },
      { name: "client_secret", label: "Client secret", secret: true },
      { name: "scopes", label: "Scopes", optional: true, hint: "Separate them with spaces." },
      {
        name: "audience",
        label: "Audience",
        optional: true,
        hint: "Auth0 asks for the API's identifier here.",
      },
      {
        name: "extra_params",
        label: "Extra parameters",
        rows: 2,
        optional: true,
        hint: "One name=value per line. *** keeps a stored value.",
        placeholder: "resource=https://api.example.com",
      },
    ],
  },
};

export const AUTH_TYPES = Object.keys(AUTH_METHODS) as AuthType[];

/** The checkbox for an API key as the user name. */
export const NO_PASSWORD = "no_password";

/** The checkbox for a client certificate in place of the client secret. */
export const NO_SECRET = "no_client_secret";

export const usesCertificate = (auth: AuthShown | undefined): boolean =>
  auth?.type === "oauth2" && auth.client_secret === null;

/** Whether the field has a stored value that is not shown. Left empty, it keeps that value. */
export const isHidden = (type: AuthType, field: InputSpec, stored: AuthShown | undefined): boolean =>
  stored?.type === type && !usesCertificate(stored) &&
  (field.secret === true || shownValue(stored, field.name) === MASK);

/** A method's fields in a form, as the API takes them. @throws ApiError 400 */
export function authFrom(type: AuthType, form: URLSearchParams, stored?: AuthShown): Record<string, unknown> {
  const auth: Record<string, string> = { type };
  for (const field of AUTH_METHODS[type].fields) {
    const text = form.get(field.name) ?? "";
    if (text !== "" || !isHidden(type, field, stored)) auth[field.name] = text;
  }
  if (type === "oauth2") return { ...auth, ...oauth2From(form) };
  if (type !== "basic") return auth;
  const refuse = (message: string) => invalidRequest([{ path: "auth.password", message }]);
  if (form.has(NO_PASSWORD)) {
    if (auth.password) throw refuse("is given, and No password is ticked: choose one");
    return { ...auth, password: "" };
  }
  if (auth.password === "") {
    throw refuse("is empty: enter it, or tick No password if the user name is an API key");
  }
  return auth;
}

function oauth2From(form: URLSearchParams): Record<string, unknown> {
  const text = form.get("extra_params"),
    extra_params = text === null ? undefined : parseParamLines(text.split("\n"));
  if (extra_params === null) {
    throw invalidRequest([{ path: "auth.extra_params", message: "must have name=value on each line" }]);
  }
  if (!form.has(NO_SECRET)) return { extra_params };
  if (form.get("client_secret")) {
    throw invalidRequest([{
      path: "auth.client_secret",
      message: "is given, and No client secret is ticked: choose one",
    }]);
  }
  return { extra_params, client_secret: null };
}

/** A field that is not secret, as text. Empty: it is not set. */
export const shownValue = (auth: AuthShown, name: string): string =>
  auth.type === "oauth2" && name === "extra_params"
    ? paramLines(auth.extra_params).join("\n")
    : [(auth as Record<string, unknown>)[name] ?? []].flat().join(" ");
