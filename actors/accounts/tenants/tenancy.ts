/**
 * Accounts: partners, tenants, and what belongs to them: endpoints, API keys, portal links. In come changes
 * that the API, the console or `pylota-webhooks` asks for. Out go commits that hold the changed rows and their audit
 * rows. `../model/reach.ts` says which key reaches what.
 *
 * This file has the partners and tenants. A tenant made with a partner's key has its `partner_id` for
 * ever, because a replay selects by it. Suspending a partner holds the deliveries to its own endpoints and
 * to those of its tenants.
 */
import { ApiError, notFound } from "../../../lib/errors.ts";
import { type ExternalId, parseId, type PartnerId, type TenantId } from "../../../lib/ids.ts";
import { type Check, type Kv, setRow, type Write } from "../../../lib/store/kv.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { type PartnerRow, scopeName, tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { changedMetadata, type MetadataChanges, sameMetadata } from "../../../lib/metadata.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import type { By } from "../../audit/actor.ts";
import { type AuditedDeps, auditWrites } from "../../audit/write.ts";
import { change } from "../../../lib/store/commit/change.ts";
import { sameForEndpoints } from "../../delivery/model/endpoint_policy.ts";
import { passIsDue } from "../../delivery/retention/retain.ts";
import {
  asAppended,
  type PlatformAppended,
  platformEvent,
  platformEventWrites,
} from "../../outbox/platform/platform_event.ts";
import { builtInUseWrites, takenNames } from "../../event_types/built_in_names.ts";
import { partnerChanges, tenantChanges } from "../model/audit_fields.ts";
import { refuseTwin } from "./imports/twins.ts";
import { claimNames, namesakesOf, releaseExternalId, taken } from "./claim_names.ts";
import { changedFields, newPolicy, patchedPolicy, type PolicyPatch, startingPolicy } from "./policy.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { checkInternalTargets } from "./internal_targets.ts";

export interface TenancyDeps extends AuditedDeps {
  /** `retention.events_days` of a new tenant. Absent: that of `DEFAULT_POLICY`. */
  eventsDays?: number;
  /** `PM_DEFAULT_POLICY`. */
  defaultPolicy?: PolicyPatch | undefined;
  /** Absent where nothing is delivered. */
  deliveries?: { wakeTenant(tenant: TenantRow): Promise<void> };
}

/** An id that no tenant has. */
const NOBODY = `ten_${"0".repeat(26)}` as TenantId;

/**
 * The tenant that something belongs to. Where there is none, a row is read all the same: the time of a 404
 * must not tell whether the thing is somebody else's or does not exist.
 */
export async function tenantOf(kv: Kv, id: TenantId | null | undefined): Promise<TenantRow | null> {
  return (await kv.get(tenantKeys.tenant(id ?? NOBODY))).value;
}

export async function createPartner(d: TenancyDeps, name: string, by: By): Promise<PartnerRow> {
  const now = d.now();
  const row: PartnerRow = {
    id: d.ids.next("partner"),
    name,
    status: "active",
    created_at: now,
    updated_at: now,
  };
  return await change(d.committer, row.id, () =>
    Promise.resolve({
      unit: {
        checks: [{ key: tenantKeys.partner(row.id), versionstamp: null }],
        writes: [
          setRow(tenantKeys.partner(row.id), row),
          ...auditWrites(d, {
            action: "partner.created",
            by,
            tenant: null,
            partner: row.id,
            subject: row.id,
            changes: partnerChanges(null, row),
          }),
        ],
      },
      result: row,
    }));
}

/**
 * @returns the new row, and whether this change made a suspended partner active again:
 *   parked deliveries then go on
 */
export async function updatePartner(
  d: TenancyDeps,
  id: PartnerId,
  patch: { name?: string | undefined; status?: PartnerRow["status"] | undefined },
  by: By,
): Promise<{ row: PartnerRow; reactivated: boolean }> {
  return await change(d.committer, id, async () => {
    const { value: old, versionstamp } = await d.kv.get(tenantKeys.partner(id));
    if (old === null) throw notFound("partner");
    const row: PartnerRow = {
      ...old,
      name: patch.name ?? old.name,
      status: patch.status ?? old.status,
      updated_at: d.now(),
    };
    if (row.name === old.name && row.status === old.status) {
      return { unit: null, result: { row: old, reactivated: false } };
    }
    const action = row.status === old.status ? "partner.updated" : `partner.${row.status}`;
    const writes: Write[] = [
      setRow(tenantKeys.partner(id), row),
      setRow(endpointKeys.endpointsRevision(), d.ids.ulid()),
      ...auditWrites(d, {
        action,
        by,
        tenant: null,
        partner: id,
        subject: id,
        changes: partnerChanges(old, row),
      }),
    ];
    const reactivated = old.status === "suspended" && row.status === "active";
    return {
      unit: { checks: [{ key: tenantKeys.partner(id), versionstamp }], writes },
      result: { row, reactivated },
    };
  });
}

/** A slug made of what the application calls the tenant. `customer_42` → `customer-42` */
export function slugOf(external: string): string {
  const slug = external.normalize("NFKD").toLowerCase().replace(/[^a-z0-9]+/g, "-").slice(0, 54);
  return slug.replace(/^-+|-+$/g, "") || "tenant";
}

export interface NewTenant {
  /** Absent: made of `external_id`, or of `name`. */
  slug?: string | undefined;
  /** Absent: `external_id`. */
  name?: string | undefined;
  policy?: PolicyPatch | undefined;
  /** What the application calls it. */
  external_id?: ExternalId | undefined;
  /** A second name, in the same namespace. */
  svix_id?: ExternalId | undefined;
  svix_token_digest?: string | undefined;
  /** True: it is meant to stand beside an application of its name that was imported with another key. */
  separate?: boolean | undefined;
  metadata?: MetadataChanges | null | undefined;
  /** Where the request has that id, for errors. Default: `external_id`. */
  idPath?: string;
  /** That of the calling partner key, or null. */
  partner: PartnerId | null;
}

/**
 * @throws ApiError 409 `already_exists` when the slug or the `external_id` is taken. Both are unique among the
 *   tenants of a partner, and among those without one.
 */
export async function createTenant(d: TenancyDeps, input: NewTenant, by: By): Promise<TenantRow> {
  const id = d.ids.next("tenant");
  const { partner, external_id: external } = input;
  const namesakes = namesakesOf(partner);
  const given = input.slug ?? slugOf(external ?? input.name!);
  return await change(d.committer, `${scopeName(namesakes)} ${external ?? given}`, async () => {
    const names = await claimNames(d.kv, { id, partner_id: partner }, input, input.idPath);
    let slug = given;
    if ((await d.kv.get(tenantKeys.tenantSlug(namesakes, slug))).value !== null) {
      if (input.slug !== undefined) throw taken("slug");
      slug = `${given}-${id.slice(-8).toLowerCase()}`; // nobody chose it, so another one will do
    }
    const slugKey = tenantKeys.tenantSlug(namesakes, slug);
    const now = d.now(), metadata = changedMetadata(undefined, input.metadata);
    const row: TenantRow = {
      id,
      partner_id: partner,
      ...external !== undefined && { external_id: external },
      ...input.svix_id !== undefined && { svix_id: input.svix_id },
      ...input.svix_token_digest !== undefined && { svix_token_digest: input.svix_token_digest },
      ...metadata && { metadata },
      slug,
      name: input.name ?? external!,
      policy: patchedPolicy(startingPolicy(d, partner), input.policy),
      created_at: now,
      updated_at: now,
    };
    checkInternalTargets(undefined, row.policy, input.policy?.internal_targets ? by : null);
    if (!input.separate) await refuseTwin(d.kv, row, null, input.idPath);
    const checks: Check[] = [{ key: slugKey, versionstamp: null }, ...names.checks];
    const writes: Write[] = [
      setRow(tenantKeys.tenant(id), row),
      setRow(slugKey, id),
      ...names.writes,
      ...auditWrites(d, {
        action: "tenant.created",
        by,
        tenant: id,
        partner,
        subject: id,
        changes: tenantChanges({ policy: newPolicy(d.eventsDays) }, row),
      }),
    ];
    if (partner !== null) {
      const { key, value, versionstamp } = await d.kv.get(tenantKeys.partner(partner));
      if (value === null) throw notFound("partner");
      checks.push({ key, versionstamp });
      writes.push(setRow(tenantKeys.tenantOfPartner(partner, id), true));
    }
    return { unit: { checks, writes }, result: row };
  });
}

export interface TenantPatch extends Omit<NewTenant, "slug" | "partner"> {
  /** Frees its `external_id`. The patch may give it another one. */
  releasesExternalId?: boolean;
  /** A given `metadata` is the whole set, as in Svix's API. */
  replaces?: boolean;
}

/**
 * Changes a tenant. A changed policy raises `policy_version` and sends
 * `tenant.policy_updated` in the same commit.
 * @returns the new row and that event, or null
 */
export async function updateTenant(
  d: TenancyDeps,
  id: TenantId,
  patch: TenantPatch,
  by: Pick<KeyRow, "id" | "level"> | null,
): Promise<{ row: TenantRow; event: PlatformAppended | null }> {
  let hasNewRate = false;
  const updated = await change(d.committer, id, async () => {
    const { value: old, versionstamp } = await d.kv.get(tenantKeys.tenant(id));
    if (old === null) throw notFound("tenant");
    const released = patch.releasesExternalId ? releaseExternalId(old, patch) : null;
    const row: TenantRow = {
      ...released?.tenant ?? old,
      ...patch.svix_token_digest !== undefined && { svix_token_digest: patch.svix_token_digest },
      ...patch.external_id !== undefined && { external_id: patch.external_id },
      ...patch.svix_id !== undefined && { svix_id: patch.svix_id },
      name: patch.name ?? old.name,
      policy: patchedPolicy(old.policy, patch.policy),
      updated_at: d.now(),
    };
    checkInternalTargets(old.policy, row.policy, by);
    const isOperator = by === null || by.level === "platform" || by.level === "partner";
    if (!isOperator && row.policy.require_verification !== old.policy.require_verification) {
      throw new ApiError(
        "scope_denied",
        "Cannot change require_verification with this key.",
        "Use a platform or partner key.",
      );
    }
    row.metadata = changedMetadata(
      patch.replaces && patch.metadata ? undefined : old.metadata,
      patch.metadata,
    );
    if (row.metadata === undefined) delete row.metadata;
    const called = await claimNames(d.kv, released?.tenant ?? old, patch, patch.idPath);
    if (!patch.separate) await refuseTwin(d.kv, row, old, patch.idPath);
    const fields = changedFields(old.policy, row.policy);
    const sameNames = row.name === old.name && row.external_id === old.external_id &&
      row.svix_id === old.svix_id && row.svix_token_digest === old.svix_token_digest;
    if (sameNames && fields.length === 0 && sameMetadata(row.metadata, old.metadata)) {
      return { unit: null, result: { row: old, event: null } };
    }
    if (fields.length > 0) row.policy_version = (old.policy_version ?? 1) + 1;
    const writes: Write[] = [
      setRow(tenantKeys.tenant(id), row),
      ...auditWrites(d, {
        action: "tenant.updated",
        by,
        tenant: id,
        partner: row.partner_id,
        subject: id,
        changes: tenantChanges(old, row),
      }),
      ...released?.writes ?? [],
      ...called.writes,
    ];
    // An application's type of this name must neither block the change nor be confused with its event.
    const announced = fields.length > 0 && (await takenNames(d.kv, row, [POLICY_UPDATED])).length === 0;
    const event = announced ? policyUpdated(d, row, fields, by) : null;
    if (event !== null) {
      writes.push(...platformEventWrites(event), ...await builtInUseWrites(d.kv, row, POLICY_UPDATED));
    }
    if (!sameForEndpoints(old.policy, row.policy)) {
      writes.push(setRow(endpointKeys.endpointsRevision(), d.ids.ulid()));
    }
    hasNewRate = fields.includes("endpoint_max_per_second");
    const shorter = row.policy.retention.events_days < old.policy.retention.events_days;
    const also = shorter ? await passIsDue(d) : { checks: [], writes: [] };
    const checks = [{ key: tenantKeys.tenant(id), versionstamp }, ...also.checks, ...called.checks];
    return {
      unit: { checks, writes: [...writes, ...also.writes], carry: event === null ? [] : [event] },
      result: { row, event: event && asAppended(event) },
    };
  });
  if (hasNewRate) await d.deliveries?.wakeTenant(updated.row);
  return updated;
}

const POLICY_UPDATED = "tenant.policy_updated";

/** `tenant.policy_updated`. @param tenant the row after the change. */
function policyUpdated(d: TenancyDeps, tenant: TenantRow, fields: readonly string[], by: By): StoredEvent {
  // A person who signed in is no key, and acts for the platform.
  const key = parseId("key", by?.id);
  const data = {
    fields,
    by: key === null ? "platform" : "key",
    actor_key_id: key,
    actor_user_id: null,
    policy_version: tenant.policy_version ?? 1,
  };
  return platformEvent(d.ids.next("event"), {
    type: POLICY_UPDATED,
    tenant: tenant.id,
    partner: tenant.partner_id,
    data,
  });
}
