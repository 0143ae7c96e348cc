/**
 * How a client proves itself to a token server. A server fixes one method for each client, and users seldom know which, so
 * they are tried in turn. Pure.
 */
import { basicCredentials, type OAuth2Auth } from "./credentials.ts";
import { isPublicParam, pairsOf } from "./extra_params.ts";
import type { TokenFields } from "./token_response.ts";

/**
 * `basic` is client_secret_basic, with id and secret form-encoded before the base64 (RFC 6749, section 2.3.1). `post` is
 * client_secret_post. `basic_unencoded` is for servers that skip the decoding. `certificate` is tls_client_auth or
 * self_signed_tls_client_auth (RFC 8705), for a client without a secret.
 */
export type ClientMethod = "basic" | "post" | "basic_unencoded" | "certificate";

type ClientCredentials = Pick<OAuth2Auth, "client_id" | "client_secret">;

export function credentialsOf({ client_id, client_secret }: ClientCredentials, method: ClientMethod): string {
  client_secret ??= "";
  return method === "basic"
    ? basicCredentials(encodeURIComponent(client_id), encodeURIComponent(client_secret))
    : basicCredentials(client_id, client_secret);
}

/** The methods that differ for this client. @param known the one that worked last: it comes first */
export function methodsFor(auth: ClientCredentials, known: ClientMethod = "basic"): ClientMethod[] {
  if (auth.client_secret === null) return ["certificate"];
  const methods = new Set<ClientMethod>([known, "basic", "post"]);
  const differs = credentialsOf(auth, "basic") !== credentialsOf(auth, "basic_unencoded");
  if (differs && !auth.client_id.includes(":")) methods.add("basic_unencoded");
  return [...methods];
}

/** The client secret in each form that is sent, and the hidden values of the extra parameters. */
export const clientSecretsOf = (auth: OAuth2Auth): string[] => [
  ...auth.client_secret === null
    ? []
    : [auth.client_secret, credentialsOf(auth, "basic"), credentialsOf(auth, "basic_unencoded")],
  ...pairsOf(auth.extra_params).flatMap(([name, value]) => isPublicParam(name) ? [] : [value]),
];

export function tokenRequestOf(
  auth: OAuth2Auth,
  method: ClientMethod,
): { headers: Record<string, string>; body: Uint8Array } {
  const form = new URLSearchParams({
    grant_type: "client_credentials",
    ...auth.scopes.length > 0 && { scope: auth.scopes.join(" ") },
    ...auth.audience !== null && { audience: auth.audience },
    ...method === "post" && { client_id: auth.client_id, client_secret: auth.client_secret! },
    ...method === "certificate" && { client_id: auth.client_id },
  });
  for (const [name, value] of pairsOf(auth.extra_params)) form.append(name, value);
  const headers = {
    "accept": "application/json",
    "accept-encoding": "identity",
    "content-type": "application/x-www-form-urlencoded",
    ...method.startsWith("basic") && { authorization: `Basic ${credentialsOf(auth, method)}` },
  };
  return { headers, body: new TextEncoder().encode(form.toString()) };
}

/** The server got as far as the scopes, so it knew the client. */
const AFTER_AUTHENTICATION = new Set<unknown>(["invalid_scope", "invalid_target", "invalid_resource"]);

/** Whether another method may get a token where this response gave none. Some servers send errors with 200. */
export const mayBeWrongMethod = (status: number, { error }: TokenFields): boolean =>
  !AFTER_AUTHENTICATION.has(error) &&
  (status < 300 ? error !== undefined : [400, 401, 403, 422].includes(status));

/**
 * How much a refusal tells, so that the best of several is reported. 0: the server missed the credentials where it looks
 * for them. 1: it refused them. 2: it refused something else.
 */
export function relevanceOf(status: number, { error, error_description: why }: TokenFields): number {
  if (error === "invalid_request" && (typeof why !== "string" || /client|authori|authenti/i.test(why))) {
    return 0;
  }
  if (status === 401 || error === "invalid_client" || error === "invalid_client_id") return 1;
  return error === undefined ? 0 : 2;
}
