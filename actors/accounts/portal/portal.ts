/**
 * Portal links: a way into the console for a tenant's own customers, without an API key.
 *
 * A link is good for one browser. Only a keyed hash of its token is stored. It never grants more than the key
 * that made it has. When that key ends, the sessions of its links end, too.
 */
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import { ApiError } from "../../../lib/errors.ts";
import { PORTAL_REMEMBERED_MS } from "../../../lib/store/ends.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import {
  type Appearance,
  consoleKeys,
  type PortalLinkRow,
  type SessionRow,
} from "../../../lib/store/rows/console.ts";
import type { KeyRow, Permission } from "../../../lib/store/rows/control.ts";
import { tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { HOUR_MS } from "../../../lib/limits.ts";
import type { By } from "../../audit/actor.ts";
import { changesOf } from "../../audit/changes.ts";
import { auditWrites } from "../../audit/write.ts";
import type { KeyDeps } from "../keys/api_keys.ts";
import { holds } from "../model/reach.ts";
import type { Random } from "../../../lib/runtime/ports.ts";
import { keyOfLookup, lookupOfKey, type PeopleDeps } from "../keys/people.ts";
import { isGranted } from "./grants.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { portalActor, type PortalUser } from "./user.ts";
import { PORTAL_MODES } from "./link_limits.ts";

export type PortalMode = typeof PORTAL_MODES[number];

/** How long a browser that came through a link stays signed in. */
export const PORTAL_SESSION_MS = 8 * HOUR_MS;
/** Begins the token of a portal session. It grants nothing: it chooses the page once the session's row is gone. */
export const PORTAL_SESSION_PREFIX = "portal_";
const TOKEN_BYTES = 32;

export const GRANTED: Record<PortalMode, readonly Permission[]> = {
  read: ["webhooks:read", "events:read"],
  operate: ["webhooks:read", "webhooks:operate", "events:read"],
  manage: ["webhooks:read", "webhooks:manage", "events:read"],
};

/** The strongest mode that a key may grant, or that a link has. */
export const strongestMode = (key: Pick<KeyRow, "permissions">): PortalMode =>
  PORTAL_MODES.findLast((mode) => holds(key, `webhooks:${mode}`)) ?? "read";

/** What a link of this mode grants: never more than its creator may do. */
export const grantedBy = (by: KeyRow, mode: PortalMode): Permission[] =>
  GRANTED[holds(by, `webhooks:${mode}`) ? mode : strongestMode(by)].filter((one) => holds(by, one));

export type PortalDeps = Omit<KeyDeps, "mode"> & PeopleDeps;

/** A token nobody can guess, base64url. */
export const newToken = (random: Pick<Random, "bytes">): string =>
  Buffer.from(random.bytes(TOKEN_BYTES)).toString("base64url");

/** What is kept of a session's or a link's token. */
export const tokenHash = (
  what: "session" | "portal" | "used" | "browser" | "listen" | "app",
  token: string,
  pepper: Uint8Array,
): string => createHmac("sha256", pepper).update(`${what}:${token}`).digest("hex");

export interface PortalLinkInput {
  tenant: TenantRow;
  mode: PortalMode;
  ttlMs: number;
  user?: PortalUser | null | undefined;
  /** Event types with one of these flags are shown. */
  featureFlags?: string[] | undefined;
  /** The link gets a grant: its sessions end with `ttlMs` at the latest, and can be ended earlier. */
  grant?: { sessionId: string | undefined };
}

/**
 * Makes a link. Its token is returned once and not stored.
 * @throws ApiError 403 when a portal session asks
 */
export async function createPortalLink(
  d: PortalDeps,
  input: PortalLinkInput,
  by: KeyRow,
  extra: (row: PortalLinkRow) => Write[] = () => [],
): Promise<{ row: PortalLinkRow; token: string }> {
  const token = newToken(d.random), id = d.ids.next("portalLink");
  const made = await change(d.committer, id, async () => {
    const lookup = await lookupOfKey(d.kv, by);
    if (lookup === null) throw noKey();
    const now = d.now();
    const row: PortalLinkRow = {
      id,
      lookup,
      tenant_id: input.tenant.id,
      permissions: grantedBy(by, input.mode),
      created_at: now,
      expires_at: now + input.ttlMs,
      actor: portalActor(input.user, by),
      ...input.featureFlags && { feature_flags: input.featureFlags },
      ...input.grant && { ends_session: true },
      ...input.grant?.sessionId && { session_id: input.grant.sessionId },
    };
    const key = consoleKeys.portalLink(tokenHash("portal", token, d.pepper));
    const writes: Write[] = [
      setRow(key, row, { expireIn: input.ttlMs }),
      ...auditOf(d, "portal_link.created", row, input.tenant, by),
      ...input.grant
        ? [setRow(consoleKeys.portalGrant(row.tenant_id, id), row, { expireIn: input.ttlMs })]
        : [],
      ...extra(row),
    ];
    return { unit: { checks: [{ key, versionstamp: null }], writes }, result: row };
  });
  return { row: made, token };
}

type LinkDeps = Pick<PortalDeps, "kv" | "now" | "pepper">;

/** @param browser a secret of the asking browser. With it, a link that this browser has used is found, too. */
async function readLink(d: LinkDeps, token: string, browser: string | undefined) {
  for (const kind of browser === undefined ? ["portal"] as const : ["portal", "used"] as const) {
    const key = consoleKeys.portalLink(tokenHash(kind, token, d.pepper));
    const { value: row, versionstamp } = await d.kv.get(key);
    if (row === null || row.expires_at <= d.now()) continue;
    if (kind === "used" && row.browser !== tokenHash("browser", browser!, d.pepper)) return null;
    return await isGranted(d.kv, portalOfLink(row), d.now()) ? { key, row, versionstamp } : null;
  }
  return null;
}

/** A link that can be used. Null when there is none. Looking does not use it up. */
export async function findPortalLink(
  d: LinkDeps,
  token: string,
  browser?: string,
): Promise<PortalLinkRow | null> {
  return (await readLink(d, token, browser))?.row ?? null;
}

/** What a session or a token of this link may do. */
export const portalOfLink = (link: PortalLinkRow): NonNullable<SessionRow["portal"]> => ({
  link: link.id,
  tenant_id: link.tenant_id,
  permissions: link.permissions,
  ...link.feature_flags && { feature_flags: link.feature_flags },
  ...link.actor && { actor: link.actor },
  ...link.ends_session && { has_grant: true },
});

/**
 * Uses a link up: one commit deletes its row and makes the session. Null when the link was used before, has
 * expired or never was, or when the key that made it is no longer good.
 *
 * A link with a grant stays usable for the browser that used it first: a page may load its frame again at any time,
 * even before the session's cookie has arrived.
 */
export async function redeemPortalLink(
  d: PortalDeps,
  token: string,
  { browser, appearance }: { browser?: string; appearance?: Appearance | undefined } = {},
): Promise<{ session: SessionRow; sessionToken: string } | null> {
  const link_hash = tokenHash("used", token, d.pepper);
  return await change(d.committer, link_hash, async () => {
    const found = await readLink(d, token, browser), now = d.now();
    if (found === null) return { unit: null, result: null };
    const { key, row, versionstamp } = found;
    const [maker, { value: tenant }] = await Promise.all([
      keyOfLookup(d, row.lookup),
      d.kv.get(tenantKeys.tenant(row.tenant_id)),
    ]);
    if (maker === null || !isGood(maker, now) || tenant === null) return { unit: null, result: null };
    const session: SessionRow = {
      lookup: row.lookup,
      portal: { ...portalOfLink(row), link_hash, ...appearance && { appearance } },
      created_at: now,
      expires_at: Math.min(now + PORTAL_SESSION_MS, row.ends_session ? row.expires_at : Infinity),
    };
    const sessionToken = PORTAL_SESSION_PREFIX + newToken(d.random);
    const writes: Write[] = [
      setRow(consoleKeys.session(tokenHash("session", sessionToken, d.pepper)), session, {
        expireIn: PORTAL_REMEMBERED_MS,
      }),
      ...auditOf(d, "portal_link.used", row, tenant, row),
    ];
    if (row.browser === undefined) writes.push({ op: "delete", key });
    if (row.browser === undefined && row.ends_session && browser !== undefined) {
      const used = { ...row, browser: tokenHash("browser", browser, d.pepper) };
      writes.push(
        setRow(consoleKeys.portalLink(link_hash), used, { expireIn: Math.max(1, row.expires_at - now) }),
      );
    }
    return { unit: { checks: [{ key, versionstamp }], writes }, result: { session, sessionToken } };
  });
}

/** Neither revoked nor expired. */
export const isGood = (key: KeyRow, now: number): boolean =>
  key.revoked_at === null && (key.expires_at === null || key.expires_at > now);

/**
 * A portal session as a key of its tenant, so that every check of the API holds for it. The
 * audit trail names the link.
 */
export function portalKey(session: SessionRow & { portal: NonNullable<SessionRow["portal"]> }): KeyRow {
  return {
    id: session.portal.link as unknown as KeyRow["id"],
    hash: "",
    name: "Portal link",
    level: "tenant",
    partner_id: null,
    tenant_id: session.portal.tenant_id,
    identity_id: null,
    permissions: session.portal.permissions,
    ...session.portal.feature_flags && { feature_flags: session.portal.feature_flags },
    ...session.portal.actor && { actor: session.portal.actor },
    expires_at: session.expires_at,
    revoked_at: null,
    created_at: session.created_at,
  };
}

function auditOf(
  d: PortalDeps,
  action: string,
  row: PortalLinkRow,
  tenant: TenantRow,
  by: By,
): Write[] {
  const { id, name, email } = row.actor ?? {},
    granted = { permissions: row.permissions, actor: { id, name, email } };
  const changes = action === "portal_link.created"
    ? changesOf(null, granted, ["permissions", "actor.*"])
    : [];
  return auditWrites(d, {
    action,
    by,
    tenant: tenant.id,
    partner: tenant.partner_id,
    subject: row.id,
    changes,
  });
}

const noKey = () =>
  new ApiError(
    "scope_denied",
    "Cannot create a portal link from a portal session.",
    "Use an API key with webhooks:manage.",
  );
