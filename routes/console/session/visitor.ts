/** Finds a browser's sessions, and who it is in each. Every request reads its session, so an ended one counts at once. */
import { portalOptionsOfTenant } from "../../../actors/accounts/endpoints/portal_rules/options.ts";
import { newSecretsOf } from "../../../actors/accounts/sessions/new_secrets.ts";
import { keyOfSession, readSession } from "../../../actors/accounts/sessions/sessions.ts";
import { PORTAL_REMEMBERED_MS } from "../../../lib/store/ends.ts";
import type { SessionRow } from "../../../lib/store/rows/console.ts";
import { hasLostItsTenant } from "../../server/deleted_tenants.ts";
import type { Services } from "../../server/services.ts";
import { lookOf } from "../look.ts";
import type { OpenContext, Visitor } from "../table.ts";
import { type Mount, mountOfCookie } from "./mounts.ts";

/** The portal cookies that one browser keeps. */
export const MAX_PORTALS = 8;

type Browser = Pick<OpenContext, "services" | "cookies">;
type HeldSession = SessionRow & { mount: Mount };

/** Null when the session has ended. */
export async function visitorOf(services: Services, session: SessionRow | null): Promise<Visitor | null> {
  const { kv } = services, key = session && await keyOfSession(services, session);
  if (session === null || key === null || await hasLostItsTenant(kv, key)) return null;
  if (session.portal === null) return { key, session, portal: false };
  const { tenant_id, appearance } = session.portal;
  const [look, options] = await Promise.all([lookOf(kv, tenant_id), portalOptionsOfTenant(kv, tenant_id)]);
  return { key, session, portal: true, options, look: { ...look, ...appearance } };
}

/** The browser's sessions, newest first, including ended ones. Made-up cookies cause a bounded number of reads. */
export async function sessionsOf({ services, cookies }: Browser): Promise<HeldSession[]> {
  const held = [...cookies.tokens].filter(([name]) => mountOfCookie(name).cookie === name);
  const reads = held.slice(-2 * MAX_PORTALS).reverse().map(async ([name, token]) => {
    const session = await readSession(services, token);
    return session === null ? [] : [{ ...session, mount: mountOfCookie(name) }];
  });
  return (await Promise.all(reads)).flat().sort((a, b) => b.created_at - a.created_at);
}

/** Who the browser is in each session that has not ended, newest first. */
export async function* visitorsOf(c: Browser): AsyncGenerator<Visitor & { mount: Mount }> {
  for (const { mount, ...session } of await sessionsOf(c)) {
    const visitor = await visitorOf(c.services, session);
    if (visitor !== null) yield { ...visitor, mount };
  }
}

/** Sets a new portal's cookie and removes surplus ones. Each tenant's newest goes last, so reloads close no other portal. */
export async function addPortal(c: Browser, token: string, isCrossSite: boolean): Promise<Mount> {
  const { random, now } = c.services, id = random.bytes(5).toHex();
  const open = (await sessionsOf(c)).filter(({ portal, expires_at }) => portal && expires_at > now());
  const newest = [...Map.groupBy(open, ({ portal }) => portal!.tenant_id).values()].map(([first]) => first!);
  const withSecrets = open.filter((session) => newSecretsOf(session, now()).length > 0);
  const kept = [...new Set([...newest, ...withSecrets, ...open])].slice(0, MAX_PORTALS - 1).map(({ mount }) =>
    mount.cookie
  );
  for (const name of c.cookies.tokens.keys()) {
    if (name.startsWith("portal_") && !kept.includes(name)) c.cookies.set(name, "", 0, isCrossSite);
  }
  const mount = mountOfCookie(`portal_${id}`);
  c.cookies.set(mount.cookie, token, PORTAL_REMEMBERED_MS, isCrossSite);
  return mount;
}
