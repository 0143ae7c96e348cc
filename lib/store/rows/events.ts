/**
 * Events, their indexes, and the event types that applications register. An order's event leaves these rows:
 *
 *   ["ev", "01K6…E"]                   bytes                          the event and its envelope (O3)
 *   ["ev_tenant", "ten_1", "01K6…E"]   '{"keys":"…","types":[…],…}'   the tenant's events, by time
 *
 * Keys on the hot path end in a ULID: inserts land side by side, and the key is its own time index. Content is
 * stored only in events, transformation outputs and owners' state; other rows hold pointers and codes (P1).
 */
import * as z from "zod";
import {
  type EventId,
  type EventKey,
  type EventSource,
  type GivenId,
  type Id,
  type IdentityId,
  type OwnerKind,
  type PartnerId,
  SOURCE_NAMES,
  type TenantId,
} from "../../ids.ts";
import type { Key, Prefix } from "../key.ts";
import { id, ms } from "./columns.ts";
import type { OwnerRef, Producer } from "./owners.ts";
import type { ScopeName } from "./tenants.ts";

/**
 * An event, as `eventRowOf` reads it. It is stored as bytes (`events/event_row.ts`).
 *
 * - `id` is what receivers know the event by. It is there only when it is not `evt_` and the key: when it was
 *   computed, when it has the shape of Svix's API (`messageIdOfKey`), or when the event went out under its producer's id.
 * - `given`: its producer gave it an id, which an `ev_given` row holds.
 * - `body` is the envelope's bytes (O3) with any extras (`events/payload/extras.ts`), or the number of `ev_chunk` rows that hold them. Null: the payload
 *   was erased.
 */
export const eventRow = z.object({
  id: id<EventId>().optional(),
  given: z.literal(true).optional(),
  type: z.string(),
  tenant: id<TenantId>().nullable(),
  identity: id<IdentityId>().nullable(),
  partner: id<PartnerId>().nullable(),
  kind: z.enum(SOURCE_NAMES),
  owner: z.string(),
  seq: z.int().positive().nullable(),
  at: ms,
  channels: z.array(z.string()).optional(),
  /** Its data is a string, which an endpoint with `body: "data"` gets as plain text of this media type. */
  raw_type: z.string().optional(),
  /**
   * Of a provider's batch: the types that its items have beside the event's own. A family such as `sendgrid.*` stands
   * for more of them than a row holds. Needs store format 11.
   */
  item_types: z.array(z.string()).optional(),
  /** It has `priority: "low"`. */
  low: z.literal(true).optional(),
  body: z.union([z.instanceof(Uint8Array), z.int().positive(), z.null()]),
});
export type EventRow = z.infer<typeof eventRow>;

/** Where the event is that its owner has under an id. A second one with that id is not appended. */
export const eventAlias = z.object({
  key: id<EventKey>(),
  /** Tells a source's delivery from others with the same id, also after its payload is erased. */
  fingerprint: z.string().optional(),
  /** Of the data's bytes. It tells a repeat from another event once the payload is erased. */
  checksum: z.int().optional(),
});
export type EventAlias = z.infer<typeof eventAlias>;

/** The id that its producer gave an event. */
export const eventGiven = id<GivenId>();

/** Names one event: a platform event without a tenant, or an event that is in no block. */
export const eventIndexRow = z.object({
  type: z.string(),
  identity: id<IdentityId>().nullable(),
  owner: z.string(),
});
export type EventIndexRow = z.infer<typeof eventIndexRow>;

/**
 * Names the events that one commit wrote for a tenant within 32 ms, in the order of their keys. Stored as
 * JSON text, a third of the size of an object.
 *
 *   { keys: "9D8PKAK0N1JNGZ7NEZ66RN609J6XG6MFN8", types: ["order.paid"], identities: [null],
 *     owners: ["order-7", "order-8"] }
 *
 * A list has one entry for each event, or one for all.
 */
export const eventBlock = z.object({
  /** The last 17 characters of each event's key. The first nine are those of this row's key. */
  keys: z.string().min(1),
  types: z.array(z.string()).min(1),
  identities: z.array(id<IdentityId>().nullable()).min(1),
  owners: z.array(z.string()).min(1),
  /** An event's channels, joined by commas. Absent when none of the events has any. */
  channels: z.array(z.string()).min(1).optional(),
  /** The same for an event's `item_types`. */
  item_types: z.array(z.string()).min(1).optional(),
  /** What the events take in the store together. */
  bytes: z.int().positive().optional(),
});
export type EventBlock = z.infer<typeof eventBlock>;

/** A row of the index by tenant or by partner. */
export const eventIndex = z.union([
  eventIndexRow,
  z.string().transform((text): unknown => JSON.parse(text)).pipe(eventBlock),
]);
export type EventIndex = EventIndexRow | string;

/**
 * An event type that an application registered: for one tenant, for a partner's tenants or for all.
 * `events/type_row.ts` reads and writes it. With `chunks`, its schema and example are in so many chunk rows.
 */
export const eventTypeRow = z.object({
  name: z.string(),
  description: z.string(),
  schema: z.record(z.string(), z.unknown()).optional(),
  example: z.unknown().optional(),
  /** An event registered it, and nobody has defined it since. */
  first_use: z.literal(true).optional(),
  /** No endpoint newly subscribes to it, and lists leave it out. */
  archived: z.literal(true).optional(),
  deprecated: z.literal(true).optional(),
  group: z.string().optional(),
  /** Only customers with one of these are shown it. */
  feature_flags: z.array(z.string()).optional(),
  /** The last change of its schema, which an incident may name, with its entry in the audit log. */
  schema_change: z.object({ at: ms, audit: id<Id<"audit">>().nullable() }).optional(),
  /** `schemas`: by version. They are always in chunks. */
  chunks: z.object({
    schema: z.int().positive(),
    example: z.int().positive(),
    schemas: z.int().positive().optional(),
  }).optional(),
  created_at: ms,
  updated_at: ms,
});
export type EventTypeRow = z.infer<typeof eventTypeRow>;

export const eventKeys = {
  event: (key: EventKey): Key<Uint8Array | EventRow> => ["ev", key],
  events: (): Prefix<Uint8Array | EventRow> => ["ev"],
  eventChunk: (key: EventKey, index: number): Key<Uint8Array> => ["ev_chunk", key, index],
  /** The chunk rows of an event that is not committed yet. The value is their number (`events/payload/staging.ts`). */
  eventStaged: (key: EventKey): Key<number> => ["ev_staged", key],
  eventsStaged: (): Prefix<number> => ["ev_staged"],
  /** Of an owner that is being erased. None of its events is sent any more. */
  eventsDeleted: (o: OwnerRef): Key<true> => ["ev_deleted", o.kind, o.tenant, o.id],
  eventsDeletedOf: (kind: OwnerKind, tenant: TenantId): Prefix<true> => ["ev_deleted", kind, tenant],
  allEventsDeleted: (): Prefix<true> => ["ev_deleted"],
  /** The newest of applications' events whose payload was erased on request. */
  newestErased: (): Key<EventKey> => ["ev_erased"],
  /**
   * An event by the id that its producer gave it, or that was computed. Each owner has ids of its own (O4), and so
   * have the platform events of a tenant.
   */
  eventAlias: (id: GivenId, o: Producer): Key<EventAlias> => ["ev_alias", id, o.kind, o.tenant, o.id],
  eventAliases: (id: GivenId): Prefix<EventAlias> => ["ev_alias", id],
  eventAliasesOf: (
    id: GivenId,
    kind: EventSource,
    tenant: TenantId,
  ): Prefix<EventAlias> => ["ev_alias", id, kind, tenant],
  eventGiven: (key: EventKey): Key<GivenId> => ["ev_given", key],
  /** An event by its computed id, if its alias row holds its producer's id. */
  eventOfId: (id: EventId): Key<EventKey> => ["ev_id", id],
  /**
   * The event that a request under an idempotency key created, written in the event's commit. It counts for
   * `FIRST_RESPONSE_TTL_MS` from the event's time. `digest`: of the caller's token, the key and the URL.
   */
  eventOfRequest: (digest: string): Key<EventKey> => ["ev_request", digest],
  /** The producer asked that the event's payload be erased at this time (Unix ms). The value is its tenant. */
  payloadExpiry: (at: number, key: EventKey): Key<TenantId> => ["ev_expiry", at, key],
  payloadExpiries: (): Prefix<TenantId> => ["ev_expiry"],
  /** `eventIndex`: names events of one commit. `key` is the first of them. */
  eventOfTenant: (tenant: TenantId, key: EventKey): Key<EventIndex> => ["ev_tenant", tenant, key],
  eventsOfTenant: (tenant: TenantId): Prefix<EventIndex> => ["ev_tenant", tenant],
  eventOfPartner: (partner: PartnerId, key: EventKey): Key<EventIndex> => ["ev_partner", partner, key],
  eventsOfPartner: (partner: PartnerId): Prefix<EventIndex> => ["ev_partner", partner],
  /** Platform events not yet fanned out; the value is their time. The sweep looks here. */
  platformPending: (key: EventKey): Key<number> => ["ev_pending", key],
  platformPendings: (): Prefix<number> => ["ev_pending"],
  /** Platform events without a tenant. Retention finds them here. */
  platformEvent: (key: EventKey): Key<EventIndexRow> => ["ev_platform", key],
  platformEvents: (): Prefix<EventIndexRow> => ["ev_platform"],
  /** Events that carry a message. An erasure finds them here. */
  eventOfMessage: (message: string, key: EventKey): Key<true> => ["ev_message", message, key],
  eventsOfMessage: (message: string): Prefix<true> => ["ev_message", message],
  eventType: (whose: ScopeName, name: string): Key<EventTypeRow> => ["event_type", whose, name],
  eventTypes: (whose: ScopeName): Prefix<EventTypeRow> => ["event_type", whose],
  allEventTypes: (): Prefix<EventTypeRow> => ["event_type"],
  eventTypeChunk: (
    whose: ScopeName,
    name: string,
    field: "schema" | "example" | "schemas",
    index: number,
  ): Key<Uint8Array> => ["event_type_chunk", whose, name, field, index],
  eventTypeChunks: (whose: ScopeName): Prefix<Uint8Array> => ["event_type_chunk", whose],
  builtInUses: (whose: ScopeName): Prefix<true> => ["built_in_use", whose],
  /** A tenant of the scope has had a platform event of this family, such as `member`. */
  builtInUse: (whose: ScopeName, family: string): Key<true> => ["built_in_use", whose, family],
};
