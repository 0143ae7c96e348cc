/**
 * Tokens for `pylota listen`: what a portal shows its customer to copy, so that he needs no API key.
 *
 * A token reads the events of one tenant for some hours. It is kept as a session is: under its keyed hash, and it ends
 * with the key behind the session that it was made in.
 */
import { ApiError } from "../../../lib/errors.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { setRow } from "../../../lib/store/kv.ts";
import { consoleKeys, type SessionRow } from "../../../lib/store/rows/console.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { newToken, PORTAL_SESSION_MS, type PortalDeps, tokenHash } from "../portal/portal.ts";
import { keyOfSession, type TokenDeps } from "./sessions.ts";
import { holds } from "../model/reach.ts";
import { portalActor } from "../portal/user.ts";

const PREFIX = "pml_";
const TOKEN = /^pml_[\w-]{43}$/;

export const isListenToken = (text: string): boolean => TOKEN.test(text);

/**
 * Makes a token. It is returned once.
 * @param by the session of whoever sees the page, and the key it acts as
 * @throws ApiError 403 when that may not read events
 */
export async function createListenToken(
  d: Pick<PortalDeps, "committer" | "now" | "ids" | "random" | "pepper">,
  tenant: TenantId,
  by: { session: SessionRow; key: KeyRow },
): Promise<{ token: string; expires_at: number }> {
  if (!holds(by.key, "events:read")) throw mayNotRead();
  const token = PREFIX + newToken(d.random), now = d.now();
  const row: SessionRow = {
    lookup: by.session.lookup,
    portal: {
      link: by.session.portal?.link ?? d.ids.next("portalLink"),
      tenant_id: tenant,
      permissions: ["events:read"],
      actor: by.key.actor ?? portalActor(null, by.key),
      ...by.session.portal?.has_grant && { has_grant: true },
    },
    created_at: now,
    expires_at: now + PORTAL_SESSION_MS,
  };
  const key = consoleKeys.session(tokenHash("listen", token, d.pepper));
  await d.committer.commit({
    checks: [],
    writes: [setRow(key, row, { expireIn: PORTAL_SESSION_MS })],
  });
  return { token, expires_at: row.expires_at };
}

/** The key that a token acts as. Null when it has expired, never was, or when the key behind it has ended. */
export async function keyOfToken(
  d: TokenDeps,
  kind: "listen" | "app",
  token: string,
): Promise<KeyRow | null> {
  const { value: session } = await d.kv.get(consoleKeys.session(tokenHash(kind, token, d.pepper)));
  return session?.portal ? await keyOfSession(d, session) : null;
}

export const keyOfListenToken = (d: TokenDeps, token: string): Promise<KeyRow | null> =>
  keyOfToken(d, "listen", token);

const mayNotRead = () =>
  new ApiError(
    "permission_denied",
    "Cannot create a listen token: this session may not read events.",
    "Use a portal link of a key that has events:read.",
    { required: "events:read" },
  );
