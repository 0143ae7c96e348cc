/** The control plane: API keys, idempotent requests and the audit trail. */
import { hash } from "node:crypto";
import * as z from "zod";
import {
  type EndpointId,
  type EventKey,
  type Id,
  type IdentityId,
  type PartnerId,
  PREFIX,
  type TenantId,
} from "../../ids.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../limits.ts";
import type { Bound, Key, KvKey, Prefix } from "../key.ts";
import { actor, type AuditDetail } from "./audit.ts";
import { id, ms } from "./columns.ts";
import { type Scope, scopeName } from "./tenants.ts";

/**
 * A `POST` with an `Idempotency-Key` that has not ended by then died with its process. A new one may take
 * over.
 */
export const IDEMPOTENCY_RUNNING_MS = 2 * MINUTE_MS;

export const keyLevel = z.enum(["platform", "partner", "tenant", "identity"]);
export type KeyLevel = z.infer<typeof keyLevel>;
export const permission = z.enum([
  "webhooks:read",
  "webhooks:operate",
  "webhooks:manage",
  "events:read",
  "events:send",
  "events:write",
  "tenants:read",
  "tenants:create",
  "tenants:manage",
  "partners:read",
  "partners:manage",
  "keys:manage",
  "erasure:manage",
  "audit:read",
  "platform:read",
  "platform:ops",
]);
export type Permission = z.infer<typeof permission>;

/**
 * An API key, stored under its public part. `hash` is HMAC-SHA256 of the whole key under `PM_KEY_PEPPER`,
 * hex.
 */
export const keyRow = z.object({
  id: id<Id<"key">>(),
  hash: z.string(),
  name: z.string(),
  level: keyLevel,
  partner_id: id<PartnerId>().nullable(),
  tenant_id: id<TenantId>().nullable(),
  identity_id: id<IdentityId>().nullable(),
  permissions: z.array(permission),
  expires_at: ms.nullable(),
  revoked_at: ms.nullable(),
  /** Only on the key that a portal session or an application token acts as: it sees the types with these flags. */
  feature_flags: z.array(z.string()).optional(),
  /** Only on such a key, too: the user and the creator of its link. */
  actor: actor.optional(),
  /** Only on the key that a signed-in person acts as. */
  email: z.string().optional(),
  /** The key that a rotation made in its place. */
  replaced_by: id<Id<"key">>().optional(),
  /** Who created it, or rotated its predecessor. It may be absent. */
  created_by: actor.optional(),
  created_at: ms,
});
export type KeyRow = z.infer<typeof keyRow>;

/** A `POST` with an `Idempotency-Key`. `response` is null while the first one is still running. */
export const idempotencyRow = z.object({
  fingerprint: z.string(),
  /** `chunks`: the body is too large for one value and lies in so many `idem_chunk` rows. */
  response: z.object({ status: z.int(), body: z.string(), chunks: z.int().optional() }).nullable(),
  /** What the request's command on an owner came to. Written by the command's own commit. */
  ran: z.object({ result: z.unknown() }).optional(),
  /** Instead of `ran`: the result is a list of so many items, in `idem_part` rows. */
  ran_items: z.int().optional(),
  /** A repeat may take the key over at once. */
  resumable: z.literal(true).optional(),
  /** The instance that runs the request. The lease ends when that instance's heartbeat row is gone. */
  by: z.string().optional(),
  expires_at: ms,
  started_at: ms,
});
export type IdempotencyRow = z.infer<typeof idempotencyRow>;

/** What an idempotency key holds. Bytes are an `EventPointer`, and an event's key stands for a message of Svix's API. */
export type RequestRow = IdempotencyRow | Uint8Array | EventKey;

/** Takes the place of the calling key in the `idem` rows of Svix's API. */
export const DIALECT_CALLER = "digest";

/** 96 bits. Among the keys of 30 days at 100 million a day, two share a digest with a probability below 1e-10. */
const REQUEST_DIGEST_CHARS = 16;

/** The last 50 random bits of a tenant's id, by which its deletion finds its keys. Other scopes are never deleted. */
export const scopeTag = (scope: string): string => scope.startsWith(PREFIX.tenant) ? scope.slice(-10) : "";

const requestDigest = (key: string, scope: string, idempotencyKey: string): string =>
  hash("sha256", `${key} ${scope} ${idempotencyKey}`, "base64url").slice(0, REQUEST_DIGEST_CHARS);

/** RFC 9562, section 5.7. The two groups are the 48 bits of the time, in Unix ms. */
const UUID_V7 = /^([\da-f]{8})-([\da-f]{4})-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/i;

/** Whether `controlKeys.request` or `controlKeys.timedRequest` built the key. */
export const isCompactRequest = ([family]: KvKey): boolean => family === "req";

/** What a request has changed, named as in the audit log (`actors/idempotency/change_marker.ts`). */
const markedChange = z.object({ action: z.string(), subject: z.string(), at: ms });
export type MarkedChange = z.infer<typeof markedChange>;

/** What some events of a request came to, whose other events may be in other commits. Written with them. */
export const idempotencyPart = z.object({
  /** Of the request, as in its `idem` row. */
  fingerprint: z.string(),
  /** Where in the request they are. */
  places: z.array(z.int()),
  result: z.unknown(),
  change: markedChange.optional(),
});
export type IdempotencyPart = z.infer<typeof idempotencyPart>;

/** What decided an endpoint's events before an edit. */
const matchingBefore = z.object({
  enabled: z.boolean(),
  updated_at: ms,
  /** Its event types, if the edit changed them. */
  events: z.array(z.string()).optional(),
  /** The edit changed its filter, channels or identities. */
  other_rules: z.literal(true).optional(),
});
export type MatchingBefore = z.infer<typeof matchingBefore>;

export const auditRow = z.object({
  id: id<Id<"audit">>(),
  at: ms,
  action: z.string(),
  key_id: z.string().nullable(),
  tenant_id: id<TenantId>().nullable(),
  partner_id: id<PartnerId>().nullable(),
  /** The id of what was changed. */
  subject: z.string(),
  /** Only in the platform's copy of a tenant's row, and never a customer: it outlives the tenant. */
  actor: actor.optional(),
  /** Of `webhook.updated`, in the endpoint's own scope. A repair needs it exact, and `changes` may be cut. */
  before: matchingBefore.optional(),
});
export type AuditRow = z.infer<typeof auditRow>;

export const controlKeys = {
  apiKey: (lookup: string): Key<KeyRow> => ["key", lookup],
  /** The public part of a key, under its id. */
  apiKeyById: (key: Id<"key">): Key<string> => ["key_id", key],
  apiKeysById: (): Prefix<string> => ["key_id"],
  apiKeyOfScope: (scope: string, key: Id<"key">): Key<string> => ["key_of", scope, key],
  apiKeysOfScope: (scope: string): Prefix<string> => ["key_of", scope],
  /** An `Idempotency-Key` of `/v1`. Each event may have one, so the key is short. */
  request: (key: string, scope: string, idempotencyKey: string): Key<IdempotencyRow | Uint8Array> => [
    "req",
    scopeTag(scope),
    requestDigest(key, scope, idempotencyKey),
  ],
  /**
   * An `Idempotency-Key` that is a UUIDv7 is stored by the time in it, so that new rows share index
   * pages. The scope follows the hour, so that a tenant's deletion finds its rows with one seek for each hour.
   *
   *   ["req", hours since 1970, scope's tag, second of the hour in base 36 + digest]
   *
   * @returns null for any other key
   */
  timedRequest: (
    key: string,
    scope: string,
    idempotencyKey: string,
  ): Key<IdempotencyRow | Uint8Array> | null => {
    const groups = UUID_V7.exec(idempotencyKey);
    if (groups === null) return null;
    const time = parseInt(groups[1]! + groups[2]!, 16);
    const second = Math.floor(time % HOUR_MS / SECOND_MS).toString(36).padStart(3, "0");
    return [
      "req",
      Math.floor(time / HOUR_MS),
      scopeTag(scope),
      second + requestDigest(key, scope, idempotencyKey),
    ];
  },
  /** Where the rows of `timedRequest` begin: numbers sort after all strings. */
  timedRequestsStart: (): Bound<unknown> => ["req", 0],
  /** Without the rows of `timedRequest`. */
  requestsOf: (tenant: TenantId): Prefix<unknown> => ["req", scopeTag(tenant)],
  requests: (): Prefix<unknown> => ["req"],
  /** An `Idempotency-Key` of a dialect. */
  idempotency: (
    key: string,
    scope: string,
    idempotencyKey: string,
  ): Key<IdempotencyRow> => ["idem", key, scope, idempotencyKey],
  idempotencies: (): Prefix<IdempotencyRow> => ["idem"],
  idempotencyChunk: (
    key: string,
    scope: string,
    idempotencyKey: string,
    index: number,
  ): Key<string> => ["idem_chunk", key, scope, idempotencyKey, index],
  /** `place`: of the part's first event. */
  idempotencyPart: (
    key: string,
    scope: string,
    idempotencyKey: string,
    place: number,
  ): Key<IdempotencyPart> => ["idem_part", key, scope, idempotencyKey, place],
  idempotencyParts: (
    key: string,
    scope: string,
    idempotencyKey: string,
  ): Prefix<IdempotencyPart> => ["idem_part", key, scope, idempotencyKey],
  /** The three families of idempotent requests. Their keys continue with the calling key and the scope. */
  idempotencyFamilies: (): Prefix<unknown>[] => [["idem"], ["idem_chunk"], ["idem_part"]],
  audit: (scope: Scope, audit: Id<"audit">): Key<AuditRow> => ["audit", scopeName(scope), audit],
  auditOf: (scope: Scope): Prefix<AuditRow> => ["audit", scopeName(scope)],
  auditDetail: (
    scope: Scope,
    audit: Id<"audit">,
  ): Key<AuditDetail> => ["audit_detail", scopeName(scope), audit],
  auditDetailsOf: (scope: Scope): Prefix<AuditDetail> => ["audit_detail", scopeName(scope)],
  /** The index of an endpoint's history, under the endpoint's own scope. */
  auditIndex: (
    scope: Scope,
    endpoint: EndpointId,
    audit: Id<"audit">,
  ): Key<true> => ["audit_endpoint", scopeName(scope), endpoint, audit],
  auditIndexOf: (
    scope: Scope,
    endpoint: EndpointId,
  ): Prefix<true> => ["audit_endpoint", scopeName(scope), endpoint],
  auditIndexesOf: (scope: Scope): Prefix<true> => ["audit_endpoint", scopeName(scope)],
};
