/**
 * The sign-in link of `dev`. Opening it starts an ordinary console session of the development key. Its token is random
 * and held only in memory, so the link in a browser's history is worthless once `dev` has stopped.
 */
import { isGood, newToken } from "../../actors/accounts/portal/portal.ts";
import { SESSION_MS } from "../../actors/accounts/sessions/sessions.ts";
import { signInKey } from "../../actors/accounts/sessions/sign_ins.ts";
import { hashKey, keyMatches, parseKey } from "../../lib/api_key_text.ts";
import { Cookies } from "../../routes/console/session/cookies.ts";
import type { Service } from "../../service/create_service.ts";

const PATH = "/dev/sign-in";
const EXPIRED =
  "This sign-in link has expired. Start pylota-webhooks dev again, and open the link that it prints.";

export interface SignInLink {
  url: string;
  /** Null: the request is for another path. */
  respond(request: Request): Promise<Response> | null;
}

export function makeSignInLink(server: Pick<Service, "services">, keyText: string): SignInLink {
  const { random, pepper, config } = server.services, { lookup } = parseKey(keyText)!;
  const token = newToken(random), hash = hashKey(token, pepper);
  // A proxy in front may or may not remove the base path.
  const paths = [PATH, (config.publicUrl?.basePath ?? "") + PATH];

  async function signIn(request: Request, given: string): Promise<Response> {
    const { services } = server,
      key = keyMatches(given, hash, pepper) ? await services.keyCache.get(lookup) : null;
    if (key === null || !isGood(key, services.now())) return new Response(EXPIRED, { status: 403 });
    const cookies = new Cookies(request, services);
    cookies.set("session", await signInKey(services, key, lookup), SESSION_MS);
    const headers = {
      location: "../console",
      "set-cookie": cookies.changes[0]!,
      "cache-control": "no-store",
    };
    return new Response(null, { status: 303, headers });
  }

  return {
    url: `${config.consoleUrl}${PATH}?token=${token}`,
    respond(request) {
      const { pathname, searchParams } = new URL(request.url);
      const isLink = request.method === "GET" && paths.includes(pathname);
      return isLink ? signIn(request, searchParams.get("token") ?? "") : null;
    },
  };
}
