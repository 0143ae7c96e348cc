/** The stored sessions of browsers. A session's row is under the keyed hash of a random token, which its cookie holds. */
import { HOUR_MS } from "../../../lib/limits.ts";
import { PORTAL_REMEMBERED_MS } from "../../../lib/store/ends.ts";
import type { Key } from "../../../lib/store/key.ts";
import { setRow } from "../../../lib/store/kv.ts";
import { consoleKeys, type SessionRow } from "../../../lib/store/rows/console.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { isGranted } from "../portal/grants.ts";
import { grantedBy, isGood, type PortalDeps, portalKey, strongestMode, tokenHash } from "../portal/portal.ts";
import { holds } from "../model/reach.ts";
import { isPerson, keyOfLookup, type PeopleDeps } from "../keys/people.ts";

/** A working day. */
export const SESSION_MS = 12 * HOUR_MS;

export interface TokenDeps extends PeopleDeps {
  now(): number;
  keyCache: { get(lookup: string): Promise<KeyRow | null> };
  /** `PM_KEY_PEPPER`. */
  pepper: Uint8Array;
}

export type SessionDeps = Pick<PortalDeps, "kv" | "committer" | "now" | "random" | "pepper">;

export const rowKey = (d: SessionDeps, token: string): Key<SessionRow> =>
  consoleKeys.session(tokenHash("session", token, d.pepper));

/** A portal's row outlives its session, so that the expiry page has the application's brand and return link. */
export const readSession = async (d: SessionDeps, token: string): Promise<SessionRow | null> =>
  (await d.kv.get(rowKey(d, token))).value;

/**
 * The key that a session acts as. Null once the session, its grant or the key behind it has ended. A key that another
 * instance revoked counts within the 5 s of the key cache.
 */
export async function keyOfSession(d: TokenDeps, session: SessionRow): Promise<KeyRow | null> {
  const now = d.now(), { portal } = session;
  const key = session.expires_at > now ? await keyOfLookup(d, session.lookup, d.keyCache) : null;
  if (key === null || !isGood(key, now)) return null;
  if (portal === null) return key;
  if (!await isGranted(d.kv, portal, now)) return null;
  // A person's role may have been lowered since the link was created.
  const permissions = isPerson(key)
    ? grantedBy(key, strongestMode(portal)).filter((one) => holds(portal, one))
    : portal.permissions;
  return portalKey({ ...session, portal: { ...portal, permissions } });
}

export async function closeSession(d: SessionDeps, token: string, session: SessionRow): Promise<void> {
  const key = rowKey(d, token), usedLink = session.portal?.link_hash;
  const ended = { ...session, expires_at: d.now() };
  await d.committer.commit({
    checks: [],
    writes: [
      session.portal === null
        ? { op: "delete", key }
        : setRow(key, ended, { expireIn: PORTAL_REMEMBERED_MS }),
      // Otherwise the browser's history would sign in again.
      ...usedLink ? [{ op: "delete", key: consoleKeys.portalLink(usedLink) } as const] : [],
    ],
  });
}
