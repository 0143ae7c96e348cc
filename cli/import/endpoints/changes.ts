/**
 * The changes that make an imported endpoint follow Svix (`../merge.ts`). Settings that Svix does not have are never
 * among them, and neither is `enabled`, which depends on the gaps that the changes leave. Pure.
 */
import { isSameOrigin } from "../../../actors/accounts/endpoints/credentials/url_credentials.ts";
import { splitUserinfo } from "../../../lib/http/auth/userinfo.ts";
import type { EndpointHeaders } from "../../../lib/http/endpoint_headers.ts";
import { hasAuthorization } from "../../../routes/svix/endpoints/input.ts";
import type { Json } from "../../api.ts";
import type { Findings } from "../findings.ts";
import type { Merge } from "../merge.ts";
import type { EndpointDetails } from "../source/endpoint_details.ts";
import { headerNamesOf, type WantedEndpoint } from "./translate.ts";

export interface Comparison {
  /** As `/v1` shows it. */
  here: Json;
  /** The header values that the service shows, by lower-case name. */
  headersHere: EndpointHeaders;
  /** Undefined: the service does not show it. */
  secretHere: string | null | undefined;
  row: Json;
  details: EndpointDetails;
  wanted: WantedEndpoint;
}

/** The side of an endpoint that does not exist here yet. */
export const NOTHING_HERE: Pick<Comparison, "here" | "headersHere" | "secretHere"> = {
  here: { url: null, auth: null, headers: {}, metadata: {} },
  headersHere: {},
  secretHere: null,
};

export interface Changes {
  /** The body of a PATCH. */
  patch: Json;
  /** Its secret is to be rotated to Svix's. */
  rotates: boolean;
  /** Its URL moves to another origin. */
  isMoved: boolean;
}

export function changesOf(comparison: Comparison, merge: Merge, found: Findings): Changes {
  const { here, secretHere, wanted } = comparison;
  const { url: withPassword, secret, metadata, headers: _, enabled: __, ...plain } = wanted;
  const url = splitUserinfo(withPassword)?.url ?? withPassword, takesUrl = merge.takes("url", here.url, url);
  const isAtSvixOrigin = isSameOrigin(here.url, url), isMoved = takesUrl && !isAtSvixOrigin;
  // Svix's credentials are for Svix's URL, and never go to an origin that was set here.
  const route = { isMoved, takesCredentials: takesUrl || isAtSvixOrigin };
  const patch = {
    ...takesUrl && { url },
    ...passwordChange(comparison, merge, route),
    ...merge.changes(here, plain),
    ...unlessEmpty(
      "metadata",
      merge.entryChanges("metadata", here.metadata, metadata === null ? {} : metadata),
    ),
    ...unlessEmpty("headers", headerChanges(comparison, merge, route, found)),
  };
  const rotates = secretHere !== undefined && merge.takes("secret", bytesOf(secretHere), bytesOf(secret));
  return { patch, rotates, isMoved };
}

/** The endpoint as `/v1` will show its credentials after the patch. */
export function withCredentialsAfter(here: Json, patch: Json): Json {
  const headers = Object.entries({ ...here.headers, ...lowerCased(patch.headers ?? {}) });
  return {
    ...here,
    auth: patch.auth === undefined ? here.auth : patch.auth,
    headers: Object.fromEntries(headers.filter(([, value]) => value !== null)),
  };
}

interface Route {
  isMoved: boolean;
  takesCredentials: boolean;
}

const unlessEmpty = (field: string, changes: object): object =>
  Object.keys(changes).length > 0 ? { [field]: changes } : {};

const lowerCased = <T>(headers: Record<string, T>): Record<string, T> =>
  Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));

/** Secrets are compared by their bytes: the last character of base64 has spare bits. */
const bytesOf = (secret: string | null | undefined): unknown => secret && atob(secret.replace("whsec_", ""));

/** `user:password@` is stored as basic credentials, which cannot be read back. */
function passwordChange({ here, row, details, wanted }: Comparison, merge: Merge, route: Route): object {
  const split = splitUserinfo(wanted.url), isBasic = here.auth?.type === "basic";
  const auth = split && { type: "basic", username: split.username, password: split.password };
  // Credentials here may stand in for a header whose value Svix hides.
  const standsIn = splitUserinfo(row.url) === null && hasAuthorization(headerNamesOf(details));
  const valueHere = isBasic ? undefined : auth && here.auth;
  const takes = merge.takes(
    "auth",
    valueHere,
    standsIn ? undefined : auth,
    route.takesCredentials || auth === null,
  );
  return takes || route.isMoved && isBasic ? { auth } : {};
}

function headerChanges(comparison: Comparison, merge: Merge, route: Route, found: Findings): object {
  const { here, headersHere, details, wanted } = comparison, namesHere = Object.keys(here.headers);
  const unread = (names: string[]) =>
    Object.fromEntries(names.map((name) => [name.toLowerCase(), undefined]));
  const shown = new Map(Object.entries(lowerCased(wanted.headers)));
  const changes = new Map(Object.entries(merge.entryChanges(
    "headers",
    { ...unread(namesHere), ...headersHere },
    details.headers === null
      ? undefined
      : { ...unread(headerNamesOf(details)), ...Object.fromEntries(shown) },
    route.takesCredentials,
  )));
  if (route.isMoved) {
    // A value that Svix does not show may be a credential for the previous origin.
    for (const name of namesHere) changes.set(name, shown.get(name) ?? null);
    const removed = namesHere.filter((name) => !shown.has(name));
    if (removed.length > 0) {
      found.notes.push(`Removed headers of its previous origin: ${removed.join(", ")}.`);
    }
  }
  const spellings = new Map(Object.keys(wanted.headers).map((name) => [name.toLowerCase(), name]));
  return Object.fromEntries([...changes].map(([name, value]) => [spellings.get(name) ?? name, value]));
}
