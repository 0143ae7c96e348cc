/**
 * Grants: one row for each portal call of `/api/v1`, under its tenant. The call's link and token, and every session and
 * listen token that came from the link, work only while it lasts. So shortening it ends them all.
 */
import { change } from "../../../lib/store/commit/change.ts";
import { type Kv, LEAST_CHECKS_PER_COMMIT, setRow, type Write } from "../../../lib/store/kv.ts";
import { consoleKeys, type PortalLinkRow, type SessionRow } from "../../../lib/store/rows/console.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import type { By } from "../../audit/actor.ts";
import { type AuditedDeps, auditWrites } from "../../audit/write.ts";

export async function isGranted(
  kv: Kv,
  portal: NonNullable<SessionRow["portal"]>,
  now: number,
): Promise<boolean> {
  if (!portal.has_grant) return true;
  const { value: grant } = await kv.get(consoleKeys.portalGrant(portal.tenant_id, portal.link));
  return grant !== null && grant.expires_at > now;
}

/** Ends a tenant's grants in `inMs` at the latest: those with one of `sessionIds`, or all if it is empty. */
export async function endGrants(
  d: AuditedDeps,
  tenant: TenantRow,
  { inMs, sessionIds }: { inMs: number; sessionIds: readonly string[] },
  by: By,
): Promise<void> {
  const end = d.now() + inMs, named = new Set<string | undefined>(sessionIds);
  let batch: PortalLinkRow[] = [];
  for await (const { value: grant } of d.kv.list({ prefix: consoleKeys.portalGrants(tenant.id) })) {
    if (grant.expires_at > end && (named.size === 0 || named.has(grant.session_id))) batch.push(grant);
    if (batch.length < LEAST_CHECKS_PER_COMMIT) continue;
    await shorten(d, tenant, batch, end);
    batch = [];
  }
  await shorten(d, tenant, batch, end);
  const entry = {
    action: "portal_link.expired",
    by,
    tenant: tenant.id,
    partner: tenant.partner_id,
    subject: tenant.id,
  };
  await d.committer.commit({ checks: [], writes: auditWrites(d, entry) });
}

/** Reads each grant again under a check, so that a concurrent call with a later end cannot revive one. */
function shorten(d: AuditedDeps, tenant: TenantRow, grants: PortalLinkRow[], end: number): Promise<void> {
  const keys = grants.map(({ id }) => consoleKeys.portalGrant(tenant.id, id));
  return change(d.committer, `grants of ${tenant.id}`, async () => {
    const found = await Promise.all(keys.map((key) => d.kv.get(key))), expireIn = end - d.now();
    const writes = found.flatMap(({ value }, i): Write[] => {
      if (value === null || value.expires_at <= end) return [];
      const key = keys[i]!;
      return [
        expireIn > 0 ? setRow(key, { ...value, expires_at: end }, { expireIn }) : { op: "delete", key },
      ];
    });
    const checks = found.map(({ versionstamp }, i) => ({ key: keys[i]!, versionstamp }));
    return { unit: writes.length === 0 ? null : { checks, writes }, result: undefined };
  });
}
