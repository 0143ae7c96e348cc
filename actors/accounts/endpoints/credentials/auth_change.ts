/** Completes a change of `auth` with the stored fields that it leaves out. A stored secret never goes to another origin. */
import { invalidRequest } from "../../../../lib/errors.ts";
import { type Auth, isUsernameSecret, MASK } from "../../../../lib/http/auth/credentials.ts";
import type { Sealer } from "../../../../lib/runtime/seal.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { secretAad } from "../../../delivery/endpoints/secrets.ts";
import type { AuthChange, AuthGiven } from "./auth_input.ts";
import { isSameOrigin } from "./url_credentials.ts";

const REQUIRED = {
  basic: ["username", "password"],
  bearer: ["token"],
  oauth2: ["token_url", "client_id", "client_secret"],
};
const SECRET = { basic: "password", bearer: "token", oauth2: "client_secret" };

const refuse = (fields: string[], message: string) =>
  invalidRequest(fields.map((field) => ({ path: `auth.${field}`, message })));

/**
 * @param url the endpoint's new URL, if it changes
 * @param old the endpoint before this change
 * @throws ApiError 400 for a field that is left out and cannot be kept
 */
export async function completeAuth(
  sealer: Pick<Sealer, "open">,
  change: AuthChange,
  url: string | undefined,
  old: EndpointRow | undefined,
): Promise<AuthGiven> {
  const whole = await completeFields(sealer, change, url, old);
  if (whole.type !== "oauth2" || change.type !== "oauth2" || old?.auth?.type !== "oauth2") return whole;
  const params = Object.entries((change.extra_params === undefined ? old.auth : change).extra_params ?? {});
  if (params.every(([, value]) => value !== MASK)) return whole;
  if (!isSameOrigin(url ?? old.url, old.url) || !isSameOrigin(whole.token_url, old.auth.token_url)) {
    throw refuse(
      ["extra_params"],
      "must be given again when the URL or the token URL moves to another scheme, host or port",
    );
  }
  // A mask without a stored value stays, and `readAuth` refuses it.
  const stored = await openAuth(sealer, old);
  const values = new Map(Object.entries(stored?.type === "oauth2" && stored.extra_params || {}));
  const kept = params.map(([name, value]) => [name, value === MASK ? values.get(name) ?? MASK : value]);
  return { ...whole, extra_params: Object.fromEntries(kept) };
}

async function completeFields(
  sealer: Pick<Sealer, "open">,
  change: AuthChange,
  url: string | undefined,
  old: EndpointRow | undefined,
): Promise<AuthGiven> {
  const given: Record<string, unknown> = Object.fromEntries(
    Object.entries(change).filter(([, value]) => value !== undefined),
  );
  const hasClientSecret = old?.auth?.type === "oauth2" && old.auth.client_secret !== null;
  if (change.type === "oauth2" && !hasClientSecret) given.client_secret ??= null;
  const missing = REQUIRED[change.type].filter((field) => !(field in given));
  if (old?.auth?.type !== change.type) {
    if (missing.length === 0) return given as AuthGiven;
    throw refuse(missing, "is required, because no credentials of this method are stored");
  }
  if (missing.length === 0) return { ...old.auth, ...given } as AuthGiven;
  const stored = await openAuth(sealer, old);
  if (stored === null) {
    throw refuse(
      missing,
      "must be given again, because the stored one cannot be decrypted with the master key",
    );
  }
  const whole = { ...stored, ...given } as Auth;
  const hasSecretName = stored.type === "basic" && isUsernameSecret(stored);
  const kept = missing.filter((field) => field === (hasSecretName ? "username" : SECRET[stored.type]));
  if (kept.length === 0) return whole;
  if (!isSameOrigin(url ?? old.url, old.url)) {
    throw refuse(kept, "must be given again when the URL moves to another scheme, host or port");
  }
  if (
    whole.type === "oauth2" && stored.type === "oauth2" && !isSameOrigin(whole.token_url, stored.token_url)
  ) {
    throw refuse(kept, "must be given again when the token URL moves to another scheme, host or port");
  }
  // Beside a password, the key would be shown as an ordinary user name.
  if (hasSecretName && whole.type === "basic" && !isUsernameSecret(whole)) {
    throw refuse(kept, "must be given with a password, because the stored one is an API key");
  }
  return whole;
}

async function openAuth(sealer: Pick<Sealer, "open">, row: EndpointRow): Promise<Auth | null> {
  try {
    return JSON.parse(
      new TextDecoder().decode(await sealer.open(row.auth_enc!, secretAad("auth_enc", row.id))),
    );
  } catch {
    return null;
  }
}
