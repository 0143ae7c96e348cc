/** Finds the source of a URL, and says why it cannot verify requests. */
import { expiryOfToken, SOURCE_PATH, sourceIdOf } from "../../../actors/accounts/sources/token.ts";
import type { OpenSource } from "../../../actors/delivery/endpoints/source_cache.ts";
import { ApiError } from "../../../lib/errors.ts";
import type { PlainRequest } from "../../../lib/listen/plain_messages.ts";
import type { ProviderKeys } from "../../../lib/sources/provider_keys.ts";
import { isKnownProvider } from "../../../lib/sources/providers.ts";
import type { SourceSecrets } from "../../../lib/store/rows/sources.ts";
import type { Services } from "../services.ts";

export const unknownUrl = (
  cause: string = "no source has this URL. It may be incomplete, rotated or deleted",
): ApiError =>
  new ApiError(
    "source_not_found",
    `Cannot accept the request: ${cause}.`,
    "Give the sender the source's current URL.",
  );

export const notReady = (cause: string, fix: string): ApiError =>
  new ApiError("unavailable", `Cannot verify the request: ${cause}.`, fix, undefined, {
    "retry-after": "60",
  });

/** @returns null unless the token is a source's current one or a past one. @throws ApiError 404 for a deleted tenant */
export async function findSource(token: string, d: Services): Promise<OpenSource | null> {
  const id = sourceIdOf(token), found = id && await d.sources.get(id);
  if (!found) return null;
  if (found.secrets && expiryOfToken(token, found.row, found.secrets) === undefined) return null;
  await d.owners.tenantOf(found.row.tenant_id);
  return found;
}

/** @throws ApiError 404 for a URL that has expired; 503 */
export function demandSecrets({ row, secrets }: OpenSource, token: string, now: number): SourceSecrets {
  if (secrets === null) {
    throw notReady("the master key does not decrypt the source's secrets", "Restore the master key.");
  }
  if (expiryOfToken(token, row, secrets)! <= now) {
    throw unknownUrl("the sender still uses the URL from before the last rotation");
  }
  if (!isKnownProvider(row.provider)) {
    throw notReady(`this release does not know the provider ${row.provider}`, "Upgrade every instance.");
  }
  return secrets;
}

/** @throws ApiError 503 */
export function demandKeys({ keys }: OpenSource): ProviderKeys {
  if (keys !== null) return keys;
  throw notReady("the source has no secret yet", "Set the source's secret, and send the request again.");
}

/**
 * The URLs that a provider may have signed: the public one, with and without its port. Until the public URL is set, the
 * request's `Host` counts too, as behind a tunnel. That is safe, because a signature for any host also covers the secret path.
 */
export function signedUrls(
  { url, headers }: PlainRequest,
  { apiUrl, hasPublicUrl }: Services["config"],
): string[] {
  const target = url.slice(url.indexOf(SOURCE_PATH, url.indexOf("//") + 2));
  const host = headers.get("host") ?? new URL(url).host;
  const bases = [apiUrl ?? [], hasPublicUrl ? [] : [`https://${host}`, `http://${host}`]].flat();
  return bases.flatMap((base) => {
    const [, origin = "", port, path = ""] = /^(\w+:\/\/.*?)(:\d+)?(\/.*)?$/.exec(base) ?? [];
    return [base, port ? origin + path : `${origin}:${origin.startsWith("https") ? 443 : 80}${path}`];
  }).map((base) => base + target);
}
