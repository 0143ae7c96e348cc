/** Sends a request with its endpoint's credentials. They replace any other `Authorization`, and no result repeats them. */
import type { EndpointId } from "../../ids.ts";
import { DEADLINE_MS } from "../../limits.ts";
import { makeLru } from "../../lru.ts";
import { fitted, type MemoryDeps } from "../../memory.ts";
import type { TlsIdentity } from "../../runtime/ports.ts";
import type { SendRequest, Sent } from "../guard/request.ts";
import { clientSecretsOf } from "./client_authentication.ts";
import { type Auth, basicCredentials, bearerAuthorization, secretsOf } from "./credentials.ts";
import type { TokenSource } from "./fetch_token.ts";
import { type AttemptRules, OAuth2Attempt } from "./oauth2_attempt.ts";
import { redactSent } from "./redact.ts";
import { type OAuth2Deps, TokenCache } from "./token_cache.ts";

/** Endpoints whose token an instance keeps. */
const MAX_CACHED_TOKENS = 5_000;

export interface EndpointCredentials extends AttemptRules {
  endpoint: EndpointId;
  auth: Auth;
  /** Differs whenever `auth` or `tls` was saved again. */
  version: string;
  /** A platform key set the token URL. */
  trusted: boolean;
}

export class Authenticator {
  readonly #caches: ReturnType<typeof makeLru<EndpointId, TokenCache>>;

  constructor(readonly deps: OAuth2Deps & MemoryDeps) {
    this.#caches = makeLru(fitted(MAX_CACHED_TOKENS, deps));
  }

  /** As `GuardedHttp.send`. */
  async send(request: SendRequest, credentials: EndpointCredentials): Promise<Sent> {
    const { auth, endpoint, trusted } = credentials;
    if (auth.type !== "oauth2") {
      const authorization = auth.type === "basic"
        ? `Basic ${basicCredentials(auth.username, auth.password)}`
        : bearerAuthorization(auth.token);
      const sent = await this.deps.http.send({ ...request, headers: { ...request.headers, authorization } });
      return sent.seen === undefined ? sent : await redactSent(sent, secretsOf(auth));
    }
    const tls = tokenIdentity(request, auth.token_url), timeoutMs = request.timeoutMs ?? DEADLINE_MS;
    const source: TokenSource = {
      endpoint,
      auth,
      trusted,
      mayBeInternal: request.mayBeInternal,
      tls,
      timeoutMs,
    };
    const cache = this.#cacheOf(endpoint, credentials.version), before = cache.issued;
    const sent = await new OAuth2Attempt(request, source, cache, credentials, this.deps).run();
    if (sent.seen === undefined || sent.tokenRequest !== undefined) return sent;
    return await redactSent(sent, [...clientSecretsOf(auth), ...before, ...cache.issued]);
  }

  #cacheOf(endpoint: EndpointId, version: string): TokenCache {
    const known = this.#caches.get(endpoint);
    if (known?.version === version) return known;
    const cache = new TokenCache(endpoint, version, this.deps);
    this.#caches.set(endpoint, cache);
    return cache;
  }
}

/** A token server elsewhere may be public while the receiver is not, so the platform's authorities count there, too. */
function tokenIdentity({ url, tls }: SendRequest, tokenUrl: string): TlsIdentity | undefined {
  if (tls === undefined) return undefined;
  const server = URL.parse(tokenUrl);
  if (server?.protocol !== "https:") return undefined;
  return server.origin === URL.parse(url)?.origin
    ? tls
    : { ...tls, id: `${tls.id} token`, withPlatformCa: true };
}
