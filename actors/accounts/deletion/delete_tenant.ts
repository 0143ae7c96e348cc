/**
 * Deletes a tenant. One commit removes its row and frees its names, which only an explicit request can use again.
 * `purge.ts` removes all else in the background.
 * Until then the missing row is what stops its keys, endpoints and events:
 *
 * - a request reads it, unless it brings events;
 * - a commit of events checks it (`outbox/owner.ts`), so no instance accepts an event by a stale cache;
 * - the endpoint directory treats an endpoint without its tenant as deleted (D2).
 */
import { notFound } from "../../../lib/errors.ts";
import type { ExternalId, TenantId } from "../../../lib/ids.ts";
import { change } from "../../../lib/store/commit/change.ts";
import type { KvKey } from "../../../lib/store/key.ts";
import { type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { activityKeys } from "../../../lib/store/rows/source_activity.ts";
import {
  deletionKeys,
  type DeletionRow,
  type Scope,
  tenantKeys,
  type TenantRow,
} from "../../../lib/store/rows/tenants.ts";
import type { By } from "../../audit/actor.ts";
import { auditWrites } from "../../audit/write.ts";
import { tenantWithdrawal } from "../../outbox/relay/withdrawals.ts";
import { keysOfName, namesakesOf } from "../tenants/claim_names.ts";
import { deletedNameKey } from "../tenants/first_use.ts";
import type { TenancyDeps } from "../tenants/tenancy.ts";
import { isOfTenant, removeRejections } from "./rejections.ts";

export interface DeleteTenantDeps extends TenancyDeps {
  hashKey: Uint8Array;
  /** Resolves when no other instance uses a tenant that it cached before now. */
  tenantCachesExpired(): Promise<void>;
  /** Writes the rejected events that this instance has in memory. */
  flushRejections(): Promise<void>;
}

/** @throws ApiError 404 */
export async function deleteTenant(d: DeleteTenantDeps, id: TenantId, by: By): Promise<DeletionRow> {
  await announceDeletions(d);
  await d.flushRejections();
  return await change(d.committer, id, async () => {
    const { key, value: tenant, versionstamp } = await d.kv.get(tenantKeys.tenant(id));
    if (tenant === null) throw notFound("tenant");
    // The purge does not know the tenant's names any more.
    await removeRejections(d, (entry) => isOfTenant(entry, tenant));
    const incidents = await Array.fromAsync(
      d.kv.list({ prefix: activityKeys.refusingOf(id) }),
      (row) => row.key,
    );
    const now = d.now(), partner = tenant.partner_id;
    const deletion = { tenant_id: id, partner_id: partner, requested_at: now, completed_at: null };
    const writes: Write[] = [
      ...[key, ...indexKeysOf(tenant), ...incidents].map((key): Write => ({ op: "delete", key })),
      setRow(deletionKeys.deletion(id), deletion),
      ...namesOf(tenant).map((name) => setRow(deletedNameKey(d.hashKey, namesakesOf(partner), name), now)),
      setRow(deletionKeys.purge(id), { stage: "scan", round: 1, due: 0 }),
      setRow(deletionKeys.deletionsUsed(), "known"),
      setRow(endpointKeys.endpointsRevision(), d.ids.ulid()),
      ...auditWrites(d, { action: "tenant.deleted", by, tenant: id, partner, subject: id }),
    ];
    const withdrawal = await tenantWithdrawal(d, id);
    const unit = {
      checks: [{ key, versionstamp }, ...withdrawal.checks],
      writes: [...writes, ...withdrawal.writes],
    };
    return { unit, result: deletion };
  });
}

/** Commits of events check their tenant only on a store that uses deletions. The first one waits until all do. */
async function announceDeletions(d: DeleteTenantDeps): Promise<void> {
  const state = await change(d.committer, "tenant deletions", async () => {
    const { key, value, versionstamp } = await d.kv.get(deletionKeys.deletionsUsed());
    const unit = {
      checks: [{ key, versionstamp }],
      writes: [setRow(deletionKeys.deletionsUsed(), "announced")],
    };
    return { unit: value === null ? unit : null, result: value };
  });
  if (state !== "known") await d.tenantCachesExpired();
}

const namesOf = ({ external_id, svix_id }: TenantRow): ExternalId[] =>
  [...new Set([external_id, svix_id])].filter((name) => name !== undefined);

function indexKeysOf(tenant: TenantRow): KvKey[] {
  const { id, partner_id, slug } = tenant;
  return [
    tenantKeys.tenantSlug(namesakesOf(partner_id), slug),
    ...namesOf(tenant).flatMap((name) => keysOfName(partner_id, name)),
    ...partner_id === null ? [] : [tenantKeys.tenantOfPartner(partner_id, id)],
  ];
}

/** Null: the tenant was not deleted, or was outside the scope. */
export async function readDeletion(kv: Kv, id: TenantId, scope: Scope): Promise<DeletionRow | null> {
  const { value } = await kv.get(deletionKeys.deletion(id));
  const isReached = scope.level === "platform" ||
    scope.level === "partner" && value?.partner_id === scope.partner;
  return isReached ? value : null;
}
