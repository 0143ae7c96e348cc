/**
 * Portal links: a way into the console for a tenant's own customers, without an API key.
 *
 * A link is good for one sign-in. Only a keyed hash of its token is stored. It never grants more than the key
 * that made it has. When that key ends, the sessions of its links end, too.
 */
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import { ApiError } from "../../lib/errors.ts";
import { type Ids, parseId } from "../../lib/ids.ts";
import { type Kv, setRow, type Write } from "../../lib/store/kv.ts";
import { consoleKeys, type PortalLinkRow, type SessionRow } from "../../lib/store/rows/console.ts";
import { controlKeys, type KeyRow, type Permission } from "../../lib/store/rows/control.ts";
import { tenantKeys, type TenantRow } from "../../lib/store/rows/tenants.ts";
import { HOUR_MS, PORTAL_REMEMBERED_MS } from "../../lib/limits.ts";
import { holds } from "./reach.ts";
import type { Committer } from "../../lib/store/committer.ts";
import type { Random } from "../../lib/runtime/ports.ts";
import { auditWrites } from "./audit.ts";
import { change } from "../../lib/store/change.ts";

export type PortalMode = "read" | "manage";

/** How long a browser that came through a link stays signed in. */
export const PORTAL_SESSION_MS = 8 * HOUR_MS;
const TOKEN_BYTES = 32;

export const GRANTED: Record<PortalMode, readonly Permission[]> = {
  read: ["webhooks:read", "events:read"],
  manage: ["webhooks:read", "webhooks:manage", "events:read"],
};

export interface PortalDeps {
  kv: Kv;
  committer: Committer;
  now(): number;
  ids: Ids;
  random: Pick<Random, "bytes">;
  /** `PM_KEY_PEPPER`. */
  pepper: Uint8Array;
}

/** A token nobody can guess, base64url. */
export const newToken = (random: Pick<Random, "bytes">): string =>
  Buffer.from(random.bytes(TOKEN_BYTES)).toString("base64url");

/** What is kept of a session's or a link's token. */
export const tokenHash = (
  what: "session" | "portal" | "listen" | "app",
  token: string,
  pepper: Uint8Array,
): string => createHmac("sha256", pepper).update(`${what}:${token}`).digest("hex");

export interface PortalLinkInput {
  tenant: TenantRow;
  mode: PortalMode;
  ttlMs: number;
  /** Event types with one of these flags are shown. */
  featureFlags?: string[] | undefined;
  /** Its session ends with `ttlMs` at the latest. */
  endsSession?: boolean;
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
    const { value: lookup } = await d.kv.get(controlKeys.apiKeyById(by.id));
    if (lookup === null) throw noKey();
    const now = d.now();
    const row: PortalLinkRow = {
      id,
      lookup,
      tenant_id: input.tenant.id,
      permissions: GRANTED[input.mode].filter((permission) => holds(by, permission)),
      created_at: now,
      expires_at: now + input.ttlMs,
      ...input.featureFlags && { feature_flags: input.featureFlags },
      ...input.endsSession && { ends_session: true },
    };
    const key = consoleKeys.portalLink(tokenHash("portal", token, d.pepper));
    const writes: Write[] = [
      setRow(key, row, { expireIn: input.ttlMs }),
      ...auditOf(d, "portal_link.created", row, input.tenant, by),
      ...extra(row),
    ];
    return { unit: { checks: [{ key, versionstamp: null }], writes }, result: row };
  });
  return { row: made, token };
}

/** A link that was not used yet. Null when there is none. Looking does not use it up. */
export async function findPortalLink(
  d: Pick<PortalDeps, "kv" | "now" | "pepper">,
  token: string,
): Promise<PortalLinkRow | null> {
  const { value } = await d.kv.get(consoleKeys.portalLink(tokenHash("portal", token, d.pepper)));
  return value !== null && value.expires_at > d.now() ? value : null;
}

/**
 * Uses a link up: one commit deletes its row and makes the session. Null when the link was used before, has
 * expired or never was, or when the key that made it is no longer good.
 */
export async function redeemPortalLink(
  d: PortalDeps,
  token: string,
): Promise<{ session: SessionRow; sessionToken: string } | null> {
  const key = consoleKeys.portalLink(tokenHash("portal", token, d.pepper));
  const { value: row, versionstamp } = await d.kv.get(key);
  const now = d.now();
  if (row === null || row.expires_at <= now) return null;
  const [{ value: maker }, { value: tenant }] = await Promise.all([
    d.kv.get(controlKeys.apiKey(row.lookup)),
    d.kv.get(tenantKeys.tenant(row.tenant_id)),
  ]);
  if (maker === null || !isGood(maker, now) || tenant === null) return null;
  const session: SessionRow = {
    lookup: row.lookup,
    portal: {
      link: row.id,
      tenant_id: row.tenant_id,
      permissions: row.permissions,
      ...row.feature_flags && { feature_flags: row.feature_flags },
    },
    created_at: now,
    expires_at: Math.min(now + PORTAL_SESSION_MS, row.ends_session ? row.expires_at : Infinity),
  };
  const sessionToken = newToken(d.random);
  const settled = await d.committer.commit({
    checks: [{ key, versionstamp }],
    writes: [
      { op: "delete", key },
      setRow(consoleKeys.session(tokenHash("session", sessionToken, d.pepper)), session, {
        expireIn: PORTAL_REMEMBERED_MS,
      }),
      ...auditOf(d, "portal_link.used", row, tenant, { id: row.id as unknown as KeyRow["id"] }),
    ],
  });
  return settled.ok ? { session, sessionToken } : null;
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
    expires_at: session.expires_at,
    revoked_at: null,
    created_at: session.created_at,
  };
}

/** Whether a key stands for somebody who came by a portal link. */
export const isOfPortal = (key: Pick<KeyRow, "id">): boolean => parseId("portalLink", key.id) !== null;

function auditOf(
  d: PortalDeps,
  action: string,
  row: PortalLinkRow,
  tenant: TenantRow,
  by: Pick<KeyRow, "id">,
): Write[] {
  return auditWrites(d, { action, by, tenant: tenant.id, partner: tenant.partner_id, subject: row.id });
}

const noKey = () =>
  new ApiError(
    "scope_denied",
    "Cannot make a portal link: a portal session makes none.",
    "Use an API key with webhooks:manage.",
  );
