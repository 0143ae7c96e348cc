/** The PATCH that makes an imported endpoint follow Svix. Settings that Svix does not have are never in it. Pure. */
import { isSameOrigin } from "../../../actors/accounts/endpoints/credentials/url_credentials.ts";
import { splitUserinfo } from "../../../lib/http/auth/userinfo.ts";
import type { EndpointHeaders } from "../../../lib/http/endpoint_headers.ts";
import { hasAuthorization } from "../../../routes/svix/endpoints/input.ts";
import type { Json } from "../../api.ts";
import { differences, mergedMetadata } from "../fields.ts";
import type { Findings } from "../findings.ts";
import { shellWord } from "../../shell_word.ts";
import type { WantedEndpoint } from "./translate.ts";

export interface Comparison {
  /** As `/v1` shows it. */
  here: Json;
  /** The header values that the service shows, by lower-case name. */
  headersHere: EndpointHeaders;
  wanted: WantedEndpoint;
  /** The names of all its headers in Svix. */
  headerNames: readonly string[];
  /** Svix changed it after we did. Only then are values that cannot be read back written again. */
  isSvixNewer: boolean;
}

const updateCommand = (here: Json, options: string): string =>
  `pylota-webhooks endpoints update ${here.id} ${options}`;

export function patchOf(comparison: Comparison, found: Findings): Json {
  const { here, wanted } = comparison, { url: _, secret: __, headers: ___, ...plain } = wanted;
  const isDisabledByService = !here.enabled && here.disabled_reason !== "manual";
  if (isDisabledByService && wanted.enabled) {
    found.notes.push(`It stays disabled: the service disabled it (${here.disabled_reason}).`);
  }
  if (keepsBasicAuth(comparison)) {
    found.notes.push(
      "It still sends a user name and password that were removed from its URL in Svix or added here. " +
        `To remove them: ${updateCommand(here, "--unset auth")}`,
    );
  }
  return {
    ...urlChange(comparison),
    ...differences(here, {
      ...plain,
      metadata: mergedMetadata(
        here.metadata,
        wanted.metadata,
        updateCommand(here, "--unset metadata"),
        found,
      ),
      enabled: wanted.enabled && !isDisabledByService,
    }),
    ...headerChanges(comparison, found),
  };
}

const keepsBasicAuth = ({ here, wanted: { url }, headerNames }: Comparison): boolean =>
  here.auth?.type === "basic" && splitUserinfo(url) === null && isSameOrigin(url, here.url) &&
  !hasAuthorization(headerNames);

/** `user:password@` is stored as credentials, and goes with the URL's origin. */
function urlChange({ here, wanted: { url }, isSvixNewer }: Comparison): object {
  const split = splitUserinfo(url), isBasic = here.auth?.type === "basic";
  if (split !== null) return split.url !== here.url || !here.auth || isBasic && isSvixNewer ? { url } : {};
  if (url === here.url) return {};
  return isBasic && !isSameOrigin(url, here.url) ? { url, auth: null } : { url };
}

function headerChanges(comparison: Comparison, found: Findings): object {
  const { here, headersHere, wanted, headerNames, isSvixNewer } = comparison;
  const isMoved = !isSameOrigin(here.url, wanted.url);
  // A value that Svix does not show may be a credential for the previous origin.
  const inSvix = new Set(
    (isMoved ? Object.keys(wanted.headers) : headerNames).map((name) => name.toLowerCase()),
  );
  // The URL's password counts again when the header that overrode it is removed in Svix.
  const replaced = splitUserinfo(wanted.url) !== null && here.headers.authorization ? ["authorization"] : [];
  const others = Object.keys(here.headers).filter((name) => !inSvix.has(name) && !replaced.includes(name));
  if (others.length > 0) {
    const remove = updateCommand(here, others.map((name) => `--remove-header ${shellWord(name)}`).join(" "));
    found.notes.push(
      isMoved
        ? `Removed headers of its previous origin: ${others.join(", ")}.`
        : `It still sends headers that were removed in Svix or added here. To remove them: ${remove}`,
    );
  }
  const changed = Object.entries(wanted.headers).filter(([given, value]) => {
    const name = given.toLowerCase();
    if (isMoved || !Object.hasOwn(here.headers, name)) return true;
    return Object.hasOwn(headersHere, name) ? headersHere[name] !== value : isSvixNewer;
  });
  const changes = [...changed, ...[...replaced, ...isMoved ? others : []].map((name) => [name, null])];
  return changes.length === 0 ? {} : { headers: Object.fromEntries(changes) };
}
