/** Authenticates a caller of `/api/v1`: by an API key, an application token or an HS256 token. */
import { isAppToken, keyOfAppToken } from "../../../actors/accounts/sessions/app_tokens.ts";
import type { RateLimiter } from "../../../actors/ingest/rate_limiter.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { authenticate, bearerOf, slowGuesses, unknownCaller } from "../../server/auth.ts";
import type { Uses } from "../../server/table.ts";
import { withImportView } from "./imports.ts";
import { isJwt, type JwtDeps, JwtVerifier } from "./jwt.ts";
import { type Refusal, refusedToken } from "./refusals.ts";
import type { HeaderReader } from "../../../lib/listen/plain_messages.ts";

type Needs = JwtDeps & Uses<"config">;

const verifiers = new WeakMap<Needs, JwtVerifier>();

function verifierOf(services: Needs): JwtVerifier | null {
  const secret = services.config.svixJwtSecret;
  if (!secret) return null;
  if (!verifiers.has(services)) verifiers.set(services, new JwtVerifier(services, secret));
  return verifiers.get(services)!;
}

export async function svixCallerOf(
  headers: HeaderReader,
  client: string,
  services: Needs,
  limiter: RateLimiter,
): Promise<KeyRow> {
  const token = bearerOf(headers);
  let key: KeyRow | Refusal;
  if (isAppToken(token)) {
    slowGuesses(client, limiter);
    key = await keyOfAppToken(services, token) ?? "ended";
  } else if (isJwt(token)) {
    key = await verifierOf(services)?.keyOf(token) ?? "unverified";
  } else {
    key = await withImportView(services, await authenticate(headers, client, services, limiter), null);
  }
  if (typeof key === "string") throw refusedToken(key, unknownCaller(client, limiter));
  return key;
}
