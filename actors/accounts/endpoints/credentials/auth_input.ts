/** What may be given as an endpoint's `auth`, and its normal form. Pure. No message repeats a value. */
import * as z from "zod";
import { type FieldError, invalidRequest } from "../../../../lib/errors.ts";
import {
  type Auth,
  type ExtraParams,
  isToken,
  isUsernameSecret,
  MASK,
} from "../../../../lib/http/auth/credentials.ts";
import { pairsOf } from "../../../../lib/http/auth/extra_params.ts";
import { MAX_TOKEN_CHARS } from "../../../../lib/http/auth/token_response.ts";
import { hasMaskedQuery, secretParameter } from "../../../../lib/http/auth/token_url.ts";
import { MAX_URL_BYTES } from "../../../../lib/limits.ts";

/** A user name, password, client id, client secret or audience. */
const MAX_CREDENTIAL_CHARS = 2_048;
const MAX_SCOPES_CHARS = 2_048;
/** The extra parameters of a token request: how many values, and how long names and values are together. */
const MAX_TOKEN_PARAMS = 20, MAX_TOKEN_PARAMS_CHARS = 4_096;
import { unquote } from "../../../../lib/text/text.ts";

const credential = z.string().max(MAX_CREDENTIAL_CHARS);
const scopeText = z.string().max(MAX_SCOPES_CHARS);

export const authGiven = z.discriminatedUnion("type", [
  z.strictObject({
    type: z.literal("basic"),
    username: credential,
    password: credential.meta({ description: "Empty where the user name is an API key. Never shown." }),
  }),
  z.strictObject({
    type: z.literal("bearer"),
    token: z.string().max(MAX_TOKEN_CHARS).meta({ description: "Never shown." }),
  }),
  z.strictObject({
    type: z.literal("oauth2"),
    token_url: z.string().max(MAX_URL_BYTES).meta({ description: "Checked like the endpoint's URL." }),
    client_id: credential,
    client_secret: credential.nullish().meta({
      description: "Never shown. Null: the client certificate of `tls` authenticates the client (RFC 8705).",
    }),
    scopes: z.union([z.array(scopeText).max(100), scopeText])
      .nullish().meta({
        description: "A list, or one text with spaces between them.",
      }),
    audience: credential.nullish(),
    extra_params: z.record(
      z.string(),
      z.union([z.string(), z.array(z.string()).min(1).max(MAX_TOKEN_PARAMS)]),
    ).refine(
      (params) => Object.keys(params).length <= MAX_TOKEN_PARAMS,
      `must be at most ${MAX_TOKEN_PARAMS} values`,
    ).nullish().meta({
      description:
        "Further form fields of the token request, such as `resource`. A list repeats its name. In a change they replace all stored ones, and the value `***` keeps one.",
    }),
  }),
]);
export type AuthGiven = z.infer<typeof authGiven>;

const [basic, bearer, oauth2] = authGiven.options;

/** In a change, the fields that are left out stay (`auth_change.ts`). */
export const authChange = z.discriminatedUnion("type", [
  basic.partial({ username: true, password: true }),
  bearer.partial({ token: true }),
  oauth2.partial({ token_url: true, client_id: true }),
]);
export type AuthChange = z.infer<typeof authChange>;

type Faults = Record<string, string | null>;

/**
 * The credentials without what pasting adds: a final line break, white space or quotes around a token, `Bearer ` before it.
 * @throws ApiError 400
 */
export function readAuth(given: AuthGiven): Auth {
  const auth = normalise(given);
  const errors = Object.entries(faultsOf(auth)).flatMap(([field, message]): FieldError[] =>
    message === null ? [] : [{ path: `auth.${field}`, message }]
  );
  if (errors.length > 0) throw invalidRequest(errors);
  return auth;
}

function normalise(given: AuthGiven): Auth {
  switch (given.type) {
    case "basic": {
      const auth = { ...given, username: oneLine(given.username), password: oneLine(given.password) };
      return isUsernameSecret(auth) ? { ...auth, username: unquote(auth.username) } : auth;
    }
    case "bearer":
      return {
        type: "bearer",
        token: unquote(unquote(given.token).replace(/^(?:authorization:\s*)?bearer(?:\s+|$)/i, "")),
      };
    case "oauth2":
      return {
        type: "oauth2",
        token_url: given.token_url.trim(),
        client_id: unquote(given.client_id),
        client_secret: typeof given.client_secret === "string" ? unquote(given.client_secret) : null,
        scopes: [...new Set([given.scopes ?? []].flat().join(" ").split(/\s+/))].filter(Boolean),
        audience: unquote(given.audience ?? "") || null,
        ...Object.keys(given.extra_params ?? {}).length > 0 && { extra_params: given.extra_params! },
      };
  }
}

/** Spaces may belong to a password. */
const oneLine = (text: string): string => text.replace(/(?<![\r\n])[\r\n]+$/, "");

/** By field. Null: it is fine. */
export function faultsOf(auth: Auth): Faults {
  switch (auth.type) {
    case "basic":
      return {
        username: auth.username.includes(":")
          ? "must not contain a colon, which ends the user name in basic authentication"
          : textFault(auth.username, auth.password === ""),
        password: textFault(auth.password, false),
      };
    case "bearer":
      return {
        token: textFault(auth.token) ??
          (isToken(auth.token) ? null : "must be visible ASCII without spaces inside"),
      };
    case "oauth2":
      return {
        token_url: textFault(auth.token_url) ?? queryFault(auth.token_url),
        client_id: textFault(auth.client_id),
        client_secret: auth.client_secret === null ? null : textFault(auth.client_secret),
        scopes: scopesFault(auth.scopes),
        audience: textFault(auth.audience ?? "", false),
        extra_params: paramsFault(auth.extra_params),
      };
  }
}

function textFault(text: string, required = true): string | null {
  if (text === "" && required) return "must not be empty";
  if (text === MASK) return `is ${MASK}, which only stands for a secret: enter the value itself`;
  return /[\p{Cc}\p{Cs}]/u.test(text) ? "must not contain line breaks or other control characters" : null;
}

function queryFault(url: string): string | null {
  const name = secretParameter(url);
  if (name !== undefined) {
    return `has the parameter ${name}, and a URL is not stored as a secret: remove it, and give the secret as the client secret`;
  }
  return hasMaskedQuery(url) ? `has ${MASK} in place of a value: enter the whole URL` : null;
}

function scopesFault(scopes: readonly string[]): string | null {
  const text = scopes.join(" ");
  if (text.length > MAX_SCOPES_CHARS) return `must be at most ${MAX_SCOPES_CHARS} characters in all`;
  return /^[\x20\x21\x23-\x5b\x5d-\x7e]*$/.test(text)
    ? null
    : "must be visible ASCII without quotes or backslashes";
}

/** The form fields that a token request has already, and what to do instead. */
const OWN_PARAMS = new Map([
  ["grant_type", "only the client credentials grant is supported"],
  ["client_id", "give it as the client id"],
  ["client_secret", "give it as the client secret"],
  ["scope", "give it as the scopes"],
  ["audience", "give it as the audience"],
]);

function paramsFault(params: ExtraParams | undefined): string | null {
  const pairs = pairsOf(params);
  if (pairs.length > MAX_TOKEN_PARAMS || pairs.flat().join("").length > MAX_TOKEN_PARAMS_CHARS) {
    return `must be at most ${MAX_TOKEN_PARAMS} values, and ${MAX_TOKEN_PARAMS_CHARS} characters in all`;
  }
  for (const [name, value] of pairs) {
    if (!/^[\w.:[\]-]{1,64}$/.test(name)) return "must have names of 1 to 64 letters, digits and _ - . : [ ]";
    const instead = OWN_PARAMS.get(name.toLowerCase()), fault = textFault(value);
    if (instead !== undefined) return `must not have ${name}: ${instead}`;
    if (fault !== null) return `the value of ${name} ${fault}`;
  }
  return null;
}
