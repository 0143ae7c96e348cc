/** Partners, tenants, their policies and storage use, and the scopes that they form. */
import * as z from "zod";
import { type EndpointId, type ExternalId, parseId, type PartnerId, type TenantId } from "../../ids.ts";
import { DAY_MS, REPLAY_WINDOW_MS } from "../../limits.ts";
import type { Key, Prefix } from "../key.ts";
import { id, metadata, ms } from "./columns.ts";

export const MAX_TENANT_NAME_CHARS = 1_024;
export const EVENTS_DAYS_DEFAULT = 30;
/** The longest retention: twelve replay windows. After the first one, payloads can be looked at but not replayed. */
export const MAX_EVENTS_DAYS = 12 * REPLAY_WINDOW_MS / DAY_MS;

export const deliveryRules = z.enum(["standard", "svix"]);
export type DeliveryRules = z.infer<typeof deliveryRules>;

export const policy = z.object({
  webhook_text_bytes: z.int(),
  retention: z.object({ events_days: z.int() }),
  /** Absent: what the service's settings say. 0: no limit. */
  events_per_second: z.int().optional(),
  event_bytes_per_second: z.int().optional(),
  /** How much its events may take. */
  storage_quota_bytes: z.int().optional(),
  /** How many endpoints it may have. Absent: what `PM_ENDPOINTS_PER_TENANT` says. */
  max_endpoints: z.int().optional(),
  /** False: what is sent to endpoints and what they answer is not kept. */
  keep_answers: z.boolean().optional(),
  /** True: its endpoints' secrets and header values can be read back. */
  readable_secrets: z.boolean().optional(),
  /** True: its new endpoints and changed URLs need endpoint verification. */
  require_verification: z.boolean().optional(),
  /** True: its endpoints may use `PM_INTERNAL_TARGETS`. */
  internal_targets: z.boolean().optional(),
  /** What a new endpoint gets unless it is given something else. */
  endpoint_defaults: z.object({ body: z.enum(["envelope", "data"]), svix_headers: z.boolean() }).optional(),
  /** False: its own endpoints do not get the events about endpoints, such as `endpoint.failing`. */
  endpoint_events: z.boolean().optional(),
  /** The `max_per_second` of each of its endpoints that has none. */
  endpoint_max_per_second: z.number().positive().optional(),
  /** Read it with `deliveryRulesOf`, which also knows the policies that were stored without it. */
  delivery_rules: deliveryRules.optional(),
  /** Absent: what `PM_UNKNOWN_TYPES` says. */
  unknown_types: z.enum(["refuse", "register"]).optional(),
});
export type Policy = z.infer<typeof policy>;

/**
 * A policy may lack `delivery_rules`. Such tenants of the Svix API have
 * Svix's rules. They are recognised by their request format and three other fields, of which one may have changed.
 */
export function deliveryRulesOf(policy: Policy): DeliveryRules {
  if (policy.delivery_rules !== undefined) return policy.delivery_rules;
  const { endpoint_defaults: format, readable_secrets, endpoint_events, unknown_types } = policy;
  if (format?.body !== "data" || !format.svix_headers) return "standard";
  const others = [readable_secrets, endpoint_events === false, unknown_types === "register"];
  return others.filter(Boolean).length >= others.length - 1 ? "svix" : "standard";
}

export const partnerRow = z.object({
  id: id<PartnerId>(),
  name: z.string(),
  status: z.enum(["active", "suspended"]),
  created_at: ms,
  updated_at: ms,
});
export type PartnerRow = z.infer<typeof partnerRow>;

export const tenantRow = z.object({
  id: id<TenantId>(),
  partner_id: id<PartnerId>().nullable(),
  /** What the application calls it. Once it is set, only `/api/v1` changes it. */
  external_id: id<ExternalId>().optional(),
  /** Its id in the Svix that it was imported from. It names the tenant as `external_id` does. */
  svix_id: id<ExternalId>().optional(),
  /** Of the organization's token that it was imported with (`lib/svix/tokens.ts`). Never shown. */
  svix_token_digest: z.string().optional(),
  metadata: metadata.optional(),
  slug: z.string(),
  name: z.string(),
  policy,
  /** Counts the changes of the policy. Absent before the first. */
  policy_version: z.int().positive().optional(),
  created_at: ms,
  updated_at: ms,
});
export type TenantRow = z.infer<typeof tenantRow>;

/**
 * What a tenant's events take in the store, as `events/usage.ts` adds it up.
 *
 *   { upto: "01K6…", parts: [[1790000000000, 52428800], [1790020000000, 1048576]] }
 */
export const usageRow = z.object({
  /** Events before this position of the tenant's index are counted. */
  upto: z.string(),
  /** The time a part begins (Unix ms), and the bytes of its events. */
  parts: z.array(z.tuple([ms, z.number()])),
  /**
   * The size of the tenant's own event types, which each commit of a type updates. Absent: they are not counted yet.
   * Releases before store version 8 do not update it, so a count from their time is not `exact`, and is repeated.
   */
  types: z.object({ bytes: z.number(), exact: z.boolean() }).optional(),
});
export type UsageRow = z.infer<typeof usageRow>;

/** The record of a deleted tenant. It stays, so that a relay can tell such a tenant from a mistyped id. */
export const deletionRow = z.object({
  tenant_id: id<TenantId>(),
  partner_id: id<PartnerId>().nullable(),
  requested_at: ms,
  /** Null: rows of the tenant may be left. */
  completed_at: ms.nullable(),
});
export type DeletionRow = z.infer<typeof deletionRow>;

/** A deletion that is not complete (`actors/accounts/deletion/purge.ts`). */
export const purgeRow = z.object({
  /** `scan`: it waits for a scan of the shared families. `own`: the rows under its own keys are removed. */
  stage: z.enum(["scan", "own"]),
  /** The second round removes what was written by work in flight at the deletion. */
  round: z.union([z.literal(1), z.literal(2)]),
  due: ms,
});
export type PurgeRow = z.infer<typeof purgeRow>;

/** The scan that several deletions share. It resumes in the `family`-th family, at the key `from`. */
export const purgeScanRow = z.object({
  tenants: z.array(id<TenantId>()),
  family: z.int().nonnegative(),
  from: z.array(z.union([z.string(), z.number()])).nullable(),
});
export type PurgeScanRow = z.infer<typeof purgeScanRow>;

/** Whose a set of endpoints, audit rows or keys is. */
export type Scope =
  | { level: "platform" }
  | { level: "partner"; partner: PartnerId }
  | { level: "tenant"; tenant: TenantId };

export type ScopeName = TenantId | PartnerId | "platform";
export const scopeName = (scope: Scope): ScopeName =>
  scope.level === "platform" ? "platform" : scope.level === "partner" ? scope.partner : scope.tenant;
/** The scope that `scopeName` names so. */
export function scopeNamed(name: ScopeName): Scope {
  if (name === "platform") return { level: "platform" };
  const tenant = parseId("tenant", name);
  return tenant === null ? { level: "partner", partner: name as PartnerId } : { level: "tenant", tenant };
}

export const tenantKeys = {
  partner: (partner: PartnerId): Key<PartnerRow> => ["partner", partner],
  partners: (): Prefix<PartnerRow> => ["partner"],
  tenant: (tenant: TenantId): Key<TenantRow> => ["tenant", tenant],
  tenants: (): Prefix<TenantRow> => ["tenant"],
  usage: (tenant: TenantId): Key<UsageRow> => ["usage", tenant],
  /**
   * The id of the tenant with a slug. It is unique among a partner's tenants, or among those of no partner.
   * So asking for one tells nothing of another partner's.
   */
  tenantSlug: (scope: Scope, slug: string): Key<TenantId> => ["tenant_slug", scopeName(scope), slug],
  /** The id of the tenant that an application calls so. It is unique as a slug is. */
  tenantExternal: (
    scope: Scope,
    external: ExternalId,
  ): Key<TenantId> => ["tenant_external", scopeName(scope), external],
  /** The id of a tenant whose name has capital letters, under that name in lower case. */
  tenantLowerCase: (
    scope: Scope,
    name: string,
  ): Key<TenantId> => ["tenant_lower_case", scopeName(scope), name],
  tenantSlugs: (scope: ScopeName): Prefix<TenantId> => ["tenant_slug", scope],
  tenantExternals: (scope: ScopeName): Prefix<TenantId> => ["tenant_external", scope],
  tenantsOfPartners: (): Prefix<true> => ["tenant_of"],
  tenantOfPartner: (partner: PartnerId, tenant: TenantId): Key<true> => ["tenant_of", partner, tenant],
  tenantsOfPartner: (partner: PartnerId): Prefix<true> => ["tenant_of", partner],
};

export const deletionKeys = {
  /**
   * Absent until the first deletion, and rewritten by each. While it exists, commits of events check their tenant's
   * row. `announced`: another instance may not have read it yet.
   */
  deletionsUsed: (): Key<"announced" | "known"> => ["tenant_deletions_used"],
  deletion: (tenant: TenantId): Key<DeletionRow> => ["tenant_deletion", tenant],
  /** When a tenant of some name was deleted, Unix ms. @param digest a keyed hash of the name, which must not stay */
  deletedName: (
    scope: Scope,
    digest: string,
  ): Key<number> => ["tenant_deleted_name", scopeName(scope), digest],
  purge: (tenant: TenantId): Key<PurgeRow> => ["tenant_purge", tenant],
  deletions: (): Prefix<DeletionRow> => ["tenant_deletion"],
  purges: (): Prefix<PurgeRow> => ["tenant_purge"],
  purgeScan: (): Key<PurgeScanRow> => ["tenant_purge_scan"],
  /**
   * An endpoint that has rows of a deleted tenant: its `own`, or a deleted one of a `wider` scope. It outlives the
   * endpoint's row until the deletion is complete.
   */
  purgedEndpoint: (
    tenant: TenantId,
    endpoint: EndpointId,
  ): Key<"own" | "wider"> => ["tenant_purge_endpoint", tenant, endpoint],
  purgedEndpoints: (tenant: TenantId): Prefix<"own" | "wider"> => ["tenant_purge_endpoint", tenant],
};
