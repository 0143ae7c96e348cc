/**
 * Sessions of browsers: the cookie has a random token, the session's row is stored
 * under the token's keyed hash.
 *
 * Each request reads that row and the API key behind it. So signing out, an expiry or a revoked key ends the
 * session at once. A key revoked in another isolate ends it within the 5 s of the key cache.
 */
import { PORTAL_REMEMBERED_MS } from "../../lib/store/ends.ts";
import { setRow } from "../../lib/store/kv.ts";
import { consoleKeys, type SessionRow } from "../../lib/store/rows/console.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import { HOUR_MS } from "../../lib/limits.ts";
import {
  isGood,
  newToken,
  PORTAL_SESSION_PREFIX,
  portalKey,
  tokenHash,
} from "../../actors/accounts/portal/portal.ts";
import { isGranted } from "../../actors/accounts/portal/grants.ts";
import { hasLostItsTenant } from "../server/deleted_tenants.ts";
import type { Services } from "../server/services.ts";
import type { Visitor } from "./table.ts";

/** A working day. */
export const SESSION_MS = 12 * HOUR_MS;

/**
 * `__Host-` binds a cookie to this very host and to TLS. Browsers refuse such a cookie over plain http, which
 * is for local use: there it has the bare name.
 */
export const sessionCookie = (secure: boolean): string => secure ? "__Host-pm_session" : "pm_session";

/** Whether cookies are `Secure`: always in production, elsewhere when the public URL or the request has TLS. */
export const isSecure = (services: Pick<Services, "config">, url: URL): boolean =>
  services.config.keyMode === "live" || services.config.publicUrl?.isHttps || url.protocol === "https:";

/** One cookie of a request; null when it is absent or given twice. */
export function cookieOf(headers: Headers, name: string): string | null {
  const found = (headers.get("cookie") ?? "").split(";").map((part) => part.trim())
    .filter((part) => part.startsWith(`${name}=`)).map((part) => part.slice(name.length + 1));
  return found.length === 1 && /^[\w-]{16,64}$/.test(found[0]!) ? found[0]! : null;
}

/**
 * The `Set-Cookie` header of a token. 0 seconds removes the cookie.
 * @param framed for a frame on another site's page. The browser keeps such a cookie for that site alone, and sends it
 * from nowhere else.
 */
export function setCookie(
  name: string,
  token: string,
  maxAgeS: number,
  secure: boolean,
  framed = false,
): string {
  const where = framed ? "SameSite=None; Secure; Partitioned" : `SameSite=Lax${secure ? "; Secure" : ""}`;
  return `${name}=${token}; Path=/; Max-Age=${maxAgeS}; HttpOnly; ${where}`;
}

/**
 * Starts a session of an API key, which the caller has checked.
 * @returns the token for the cookie
 */
export async function openSession(services: Services, lookup: string): Promise<string> {
  const token = newToken(services.random), now = services.now();
  const row: SessionRow = { lookup, portal: null, created_at: now, expires_at: now + SESSION_MS };
  const key = consoleKeys.session(tokenHash("session", token, services.config.keyPepper));
  await services.committer.commit({
    checks: [],
    writes: [setRow(key, row, { expireIn: SESSION_MS })],
  });
  return token;
}

/** Who holds this token, or null when the session is over. */
export async function visitorOf(services: Services, token: string): Promise<Visitor | null> {
  const key = consoleKeys.session(tokenHash("session", token, services.config.keyPepper));
  const { value: session } = await services.kv.get(key);
  const now = services.now();
  if (session === null || session.expires_at <= now) return null;
  const row: KeyRow | null = await services.keyCache.get(session.lookup);
  if (row === null || !isGood(row, now)) return null;
  const { portal } = session;
  if (await hasLostItsTenant(services.kv, portal ?? row)) return null;
  if (portal === null) return { key: row, session, portal: false };
  if (!await isGranted(services.kv, portal, now)) return null;
  return { key: portalKey({ ...session, portal }), session, portal: true };
}

/**
 * The portal that a browser with this token is in, or was in last. Such a row outlives its session, so that
 * the page behind it still has the application's name, and the way back to it.
 */
export async function portalOf(services: Services, token: string): Promise<SessionRow["portal"]> {
  const key = consoleKeys.session(tokenHash("session", token, services.config.keyPepper));
  return (await services.kv.get(key)).value?.portal ?? null;
}

/** Also after the tenant's deletion has removed the row. Tokens from before release 0.8.0 have no prefix. */
export const wasInPortal = async (services: Services, token: string): Promise<boolean> =>
  token.startsWith(PORTAL_SESSION_PREFIX) || await portalOf(services, token) !== null;

export async function closeSession(services: Services, token: string, session: SessionRow): Promise<void> {
  const key = consoleKeys.session(tokenHash("session", token, services.config.keyPepper));
  const over = { ...session, expires_at: services.now() }, usedLink = session.portal?.link_hash;
  await services.committer.commit({
    checks: [],
    writes: [
      session.portal === null ? { op: "delete", key } : setRow(key, over, { expireIn: PORTAL_REMEMBERED_MS }),
      // Else the browser's history would sign in again.
      ...usedLink ? [{ op: "delete", key: consoleKeys.portalLink(usedLink) } as const] : [],
    ],
  });
}
