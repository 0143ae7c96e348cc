/**
 * Application tokens: what a portal link grants, as a bearer token for one tenant's browser. Only `/api/v1` accepts
 * them. A token is stored like a session, under its keyed hash, and ends with the key that created it.
 */
import { setRow, type Write } from "../../../lib/store/kv.ts";
import { consoleKeys, type PortalLinkRow, type SessionRow } from "../../../lib/store/rows/console.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { TokenDeps } from "./sessions.ts";
import {
  createPortalLink,
  newToken,
  type PortalDeps,
  type PortalLinkInput,
  portalOfLink,
  tokenHash,
} from "../portal/portal.ts";
import { keyOfToken } from "./listen_tokens.ts";
import { userOfSessionId } from "../portal/user.ts";

const PREFIX = "pma_";
const TOKEN = /^pma_[\w-]{43}$/;

export const isAppToken = (text: string): boolean => TOKEN.test(text);

/** Creates a portal link and a token with the same rights and lifetime, in one commit. Both are returned once. */
export async function createPortalAccess(
  d: PortalDeps,
  { sessionId, ...input }: Omit<PortalLinkInput, "grant"> & { sessionId?: string | undefined },
  by: KeyRow,
): Promise<{ linkToken: string; appToken: string }> {
  const appToken = PREFIX + newToken(d.random);
  const tokenWrites = (link: PortalLinkRow): Write[] => {
    const { lookup, created_at, expires_at } = link;
    const row: SessionRow = { lookup, portal: portalOfLink(link), created_at, expires_at };
    return [
      setRow(consoleKeys.session(tokenHash("app", appToken, d.pepper)), row, { expireIn: input.ttlMs }),
    ];
  };
  const user = sessionId && userOfSessionId(sessionId);
  const { token } = await createPortalLink(d, { ...input, user, grant: { sessionId } }, by, tokenWrites);
  return { linkToken: token, appToken };
}

/** The key that a token acts as. Null when it is unknown or has ended. */
export const keyOfAppToken = (d: TokenDeps, token: string): Promise<KeyRow | null> =>
  keyOfToken(d, "app", token);

export async function revokeAppToken(
  d: Pick<PortalDeps, "committer" | "pepper">,
  token: string,
): Promise<void> {
  const key = consoleKeys.session(tokenHash("app", token, d.pepper));
  await d.committer.commit({ checks: [], writes: [{ op: "delete", key }] });
}
