/** An endpoint's `auth`: checked before a change, and sealed into its row. */
import { invalidRequest } from "../../../../lib/errors.ts";
import { type Auth, isUsernameSecret, MASK } from "../../../../lib/http/auth/credentials.ts";
import { maskParams } from "../../../../lib/http/auth/extra_params.ts";
import type { Sealer } from "../../../../lib/runtime/seal.ts";
import type { AuthShown } from "../../../../lib/store/rows/endpoint_auth.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { secretAad } from "../../../delivery/endpoints/secrets.ts";
import type { Edit } from "../settings/setting.ts";
import { checkUrl } from "../settings/url.ts";
import { completeAuth } from "./auth_change.ts";
import { type AuthChange, readAuth } from "./auth_input.ts";
import { isSameOrigin } from "./url_credentials.ts";

export interface CheckedAuth {
  auth: Auth;
  /** The token URL may lead into `PM_ALLOWED_NETWORKS`. */
  trusted: boolean;
}

/**
 * Undefined (keep) and null (remove) pass through.
 * @throws ApiError 400
 */
export async function checkAuth(
  { d, scope, by, old }: Pick<Edit, "d" | "scope" | "by" | "old">,
  input: { url?: string | undefined; auth?: AuthChange | null | undefined },
): Promise<CheckedAuth | null | undefined> {
  if (!input.auth) return input.auth;
  const auth = readAuth(await completeAuth(d.sealer, input.auth, input.url, old));
  if (auth.type !== "oauth2") return { auth, trusted: false };
  // As with the endpoint's URL, saving the same one again changes nothing, unless another key sends its tokens elsewhere.
  const isSame = old?.auth?.type === "oauth2" && old.auth.token_url === auth.token_url &&
    isSameOrigin(input.url ?? old.url, old.url);
  const trusted = isSame ? old.platform_token_url === auth.token_url : by?.level === "platform";
  const errors = await checkUrl({ d, scope }, auth.token_url, trusted, "auth.token_url");
  if (errors.length > 0) throw invalidRequest(errors);
  return { auth, trusted };
}

/**
 * The row with these credentials instead of its own. Call it once the row has its headers.
 * @throws ApiError 400 when the row would have two sources for `Authorization`
 */
export async function withAuth(
  d: { sealer: Pick<Sealer, "seal"> },
  row: EndpointRow,
  checked: CheckedAuth | null | undefined,
): Promise<EndpointRow> {
  if (checked === undefined ? row.auth !== undefined : checked !== null) {
    checkAuthorizationIsFree(row, checked !== undefined);
  }
  if (checked === undefined) return row;
  const { auth_enc: _, auth: __, platform_token_url: ___, ...bare } = row;
  if (checked === null) return bare;
  const { auth, trusted } = checked, plain = new TextEncoder().encode(JSON.stringify(auth));
  return {
    ...bare,
    auth_enc: await d.sealer.seal(plain, secretAad("auth_enc", row.id)),
    auth: withoutSecrets(auth),
    ...trusted && auth.type === "oauth2" && { platform_token_url: auth.token_url },
  };
}

/**
 * Call it once the row has its `auth` and its `tls`.
 * @param old the endpoint before this change
 * @throws ApiError 400 for a client that cannot authenticate
 */
export function checkOAuth2Client({ auth, tls }: EndpointRow, old?: EndpointRow): void {
  if (auth?.type !== "oauth2" || auth.client_secret !== null) return;
  if (!tls?.client_certificate) {
    throw invalidRequest([
      old?.tls?.client_certificate
        ? {
          path: "tls.client_certificate",
          message: "cannot be removed while the OAuth2 client has no secret",
        }
        : {
          path: "auth.client_secret",
          message: "is required, unless the endpoint has a client certificate",
        },
    ]);
  }
  if (URL.parse(auth.token_url)?.protocol !== "https:") {
    throw invalidRequest([{
      path: "auth.token_url",
      message: "must use https for a client without a secret",
    }]);
  }
}

function checkAuthorizationIsFree(row: EndpointRow, isAuthNew: boolean): void {
  const legacy = [row.legacy_signature?.header, row.legacy_signature?.timestamp_header];
  const other = row.header_names?.includes("authorization")
    ? { path: "headers.authorization", name: "one of the endpoint's custom headers" }
    : legacy.includes("authorization")
    ? { path: "legacy_signature.header", name: "the endpoint's old signature" }
    : null;
  if (other === null) return;
  throw invalidRequest([
    isAuthNew
      ? {
        path: "auth",
        message: `sets the Authorization header, and so does ${other.name}: remove one of them`,
      }
      : { path: other.path, message: "is set by the endpoint's authentication: remove one of them" },
  ]);
}

function withoutSecrets(auth: Auth): AuthShown {
  switch (auth.type) {
    case "basic":
      return { type: "basic", username: isUsernameSecret(auth) ? MASK : auth.username };
    case "bearer":
      return { type: "bearer" };
    case "oauth2": {
      const { type, token_url, client_id, scopes, audience, client_secret, extra_params } = auth;
      return {
        type,
        token_url,
        client_id,
        scopes,
        audience,
        ...client_secret === null && { client_secret },
        ...extra_params && { extra_params: maskParams(extra_params) },
      };
    }
  }
}
