/**
 * What is stored: every key and the schema of its row. No other file builds a key.
 *
 * An order's event that was delivered to one endpoint leaves these rows:
 *
 *   ["seq", "custom", "ten_1", "order-7"]   1                              the owner's last sequence (O2)
 *   ["ev", "01K6…E"]                        bytes                          the event and its envelope (O3)
 *   ["ev_tenant", "ten_1", "01K6…E"]        '{"keys":"…","types":[…],…}'   the tenant's events, by time
 *   ["attempt", "whk_1", "dlv_01K6…"]       { status: "succeeded", … }     the attempt
 *   ["health", "whk_1"]                     { last_success_at: …, … }      how the endpoint is doing
 *
 * Until the last attempt is recorded, a job row says what is still to do:
 *
 *   ["job", 3, 1790000060000, "01K6…J"]     { kind: "fanout", events: ["01K6…E"], … }
 *
 * All keys are in `keys`, at the end of this file. On the hot path they end in a ULID: inserts land side by
 * side, and the key is the time index itself. Content is in events, what code made of them, and owners' state.
 * All other rows hold pointers and codes (P1).
 */
import * as z from "zod";
import { ATTEMPT_ERRORS, type AttemptError } from "../attempt_errors.ts";
import { DISABLED_REASONS, type DisabledReason } from "../disabled_reasons.ts";
import { STOP_REASONS, type StopReason } from "../stop_reasons.ts";
import {
  type AttemptId,
  type EndpointId,
  type EventId,
  type EventKey,
  type EventSource,
  type ExchangeId,
  type ExternalId,
  type GivenId,
  type Id,
  type IdentityId,
  type JobId,
  type OwnerKind,
  parseId,
  type PartnerId,
  SOURCE_NAMES,
  type TenantId,
} from "../ids.ts";
import { legacyFormat } from "../legacy_signing.ts";
import { SECOND_MS } from "../limits.ts";

const ms = z.int().nonnegative();
const id = <T extends string>() => z.string() as unknown as z.ZodType<T>;

// --- Owners ------------------------------------------------------------------------------------------

/** Who an event belongs to. `id`: of an identity, a domain or a request, or a custom owner's own key. */
export interface OwnerRef {
  kind: OwnerKind;
  tenant: TenantId;
  id: string;
}

/**
 * Whose events without an owner are. It has no state and no counter, so they have no order. No application can
 * use its key.
 */
export const nobody = (tenant: TenantId): OwnerRef => ({ kind: "custom", tenant, id: "" });
export const isNobody = ({ kind, id }: OwnerRef): boolean => kind === "custom" && id === "";

/** An owner, or the platform as what sends a tenant its events. */
export interface Producer extends Omit<OwnerRef, "kind"> {
  kind: EventSource;
}

/** The last sequence an owner gave out (O2). Every commit of the owner writes it and checks it. */
export const ownerMeta = z.int().nonnegative();

// --- Events ------------------------------------------------------------------------------------------

/**
 * An event, as `eventRowOf` reads it. It is stored as bytes (`events/event_row.ts`); release 0.1.0 stored
 * this object.
 *
 * - `id` is what receivers know the event by. It is there only when it is not `evt_` and the key: when it was
 *   computed, or when a producer gave it to release 0.3.0 or an earlier one.
 * - `given`: its producer gave it an id, which an `ev_given` row holds.
 * - `body` is the envelope's bytes (O3), or the number of `ev_chunk` rows that hold them. Null: the payload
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
  body: z.union([z.instanceof(Uint8Array), z.int().positive(), z.null()]),
});
export type EventRow = z.infer<typeof eventRow>;

/** Where the event is that its owner has under an id. A second one with that id is not appended. */
export const eventAlias = z.object({ key: id<EventKey>() });
export type EventAlias = z.infer<typeof eventAlias>;

/** The id that its producer gave an event. */
export const eventGiven = id<GivenId>();

/** Names one event: a platform event without a tenant, or an event of release 0.1.0. */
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
  /** What the events take in the store together. Up to 0.3.0 a block did not say it. */
  bytes: z.int().positive().optional(),
});
export type EventBlock = z.infer<typeof eventBlock>;

/** A row of the index by tenant or by partner. */
export const eventIndex = z.union([
  eventIndexRow,
  z.string().transform((text): unknown => JSON.parse(text)).pipe(eventBlock),
]);
export type EventIndex = EventIndexRow | string;

// --- Jobs (pointers only, P1) ------------------------------------------------------------------------

export const fanoutJob = z.object({
  v: z.literal(1),
  kind: z.literal("fanout"),
  /** Keys of events that one commit wrote, or several whose jobs were claimed together. */
  events: z.array(id<EventKey>()),
  /** The tenant, partner or `platform` whose events they all are. Absent: they may be of several. */
  whose: z.string().optional(),
  /** Nobody has claimed it yet, so no first attempt of its events is under way. */
  untouched: z.literal(true).optional(),
  /** The instance that holds the claim, while there is one. */
  by: z.string().optional(),
  /** How often processing threw. */
  throws: z.int().optional(),
});

/** Where a delivery to an ordered endpoint stands (`actors/delivery/order/line.ts`). */
export const inLine = z.object({
  /** The endpoint's `order`, and the `ownerName`. */
  order: z.int().positive(),
  owner: z.string(),
  seq: z.int().positive(),
  /** That of the line when the item was made. 0: its fan-out made it. */
  turn: z.int().nonnegative(),
});
export type InLine = z.infer<typeof inLine>;

export const deliverItem = z.object({
  event: id<EventKey>(),
  id: id<EventId>(),
  type: z.string(),
  attempt: z.int().positive(),
  first: z.int().positive(),
  replay: z.boolean(),
  line: inLine.optional(),
});
export type DeliverItem = z.infer<typeof deliverItem>;

export const deliverJob = z.object({
  v: z.literal(1),
  kind: z.literal("deliver"),
  endpoint: id<EndpointId>(),
  items: z.array(deliverItem),
  by: z.string().optional(),
  throws: z.int().optional(),
  /** They wait for room alone: where their endpoint has some, they may begin before they are due. Since 0.3.0. */
  early: z.literal(true).optional(),
  /** They end dead without a request: somebody cancelled them, or their mailbox is deleted. */
  cancelled: z.literal(true).optional(),
});

export const job = z.discriminatedUnion("kind", [fanoutJob, deliverJob]);
export type FanoutJob = z.infer<typeof fanoutJob>;
export type DeliverJob = z.infer<typeof deliverJob>;
export type Job = z.infer<typeof job>;

export const deadLetter = z.object({
  id: id<Id<"deadLetter">>(),
  job,
  /** Code of the last throw, never its text. */
  error: z.string(),
  created_at: ms,
});
export type DeadLetter = z.infer<typeof deadLetter>;

/**
 * An instance's sign of life, written every few seconds. `latest` is there once its clock went back: the latest
 * time it ever showed. Claims it made then lie as far ahead. `release` and `dead_after` are there since 0.3.0.
 */
export const heartbeat = z.object({
  at: ms,
  started_at: ms,
  latest: ms.optional(),
  release: z.string().optional(),
  /** For how long it may be silent, ms. */
  dead_after: ms.optional(),
});
export type Heartbeat = z.infer<typeof heartbeat>;
/** Up to 0.2.0 an instance did not say how long it may be silent. All had this pace. */
const DEAD_AFTER_BEFORE_MS = 5 * SECOND_MS;
/** For how long an instance may be silent, ms. Each says it itself, for not all have the same pace. */
export const deadAfterOf = ({ dead_after = DEAD_AFTER_BEFORE_MS }: Heartbeat): number => dead_after;

// --- Order (`orders.ts`, `actors/delivery/order/line.ts`) ----------------------------------------------

/** The ordered endpoints of a scope, each with its `order`. */
export const ordersRow = z.record(id<EndpointId>(), z.int().positive());
export type OrdersRow = z.infer<typeof ordersRow>;

export interface LineRef extends Pick<InLine, "order" | "owner"> {
  endpoint: EndpointId;
}

/** A delivery that later ones of its line wait for. */
export const placeRow = z.object({
  /** `waits`: for those before it. `out`: a job row has it. `stopped`: it is dead or missed, and a person has to decide. */
  state: z.enum(["waits", "out", "stopped"]),
  item: deliverItem,
  /** A replay keeps off a first attempt until then. */
  not_before: ms.optional(),
});
export type PlaceRow = z.infer<typeof placeRow>;

export const lineRow = z.object({
  /** The first sequence that is in order. */
  from: z.int().positive(),
  /** The highest sequence that has left its Fanout job, and the ranges before it that have not. */
  seen: z.int().nonnegative(),
  gaps: z.array(z.tuple([z.int(), z.int()])).min(1).optional(),
  /** Its first place once more, and a sequence behind which it has none. */
  head: placeRow.optional(),
  last: z.int().positive().optional(),
  /** Counts its commits. */
  turn: z.int().nonnegative(),
  /** Its order has ended. */
  ended: z.literal(true).optional(),
});
export type LineRow = z.infer<typeof lineRow>;

// --- Endpoints and deliveries ------------------------------------------------------------------------

/** `manual`: somebody disabled it. */
export const disabledReason = z.enum(["manual", ...Object.keys(DISABLED_REASONS) as DisabledReason[]]);
/** What others were told of an endpoint (`actors/delivery/endpoint/news.ts`). */
export const endpointTold = z.object({
  /** The `failing_since` of a streak. They are still to be told that it is over. */
  failing_since: ms.optional(),
  /** When they were last told that it fails. */
  failing_at: ms.optional(),
  /** When they were last told of dead deliveries. */
  dead_at: ms.optional(),
});
export type EndpointTold = z.infer<typeof endpointTold>;

/** An endpoint. Both ids null: a platform endpoint. */
export const endpointRow = z.object({
  id: id<EndpointId>(),
  tenant_id: id<TenantId>().nullable(),
  partner_id: id<PartnerId>().nullable(),
  url: z.string(),
  /** The URL as a platform key set it. Counts while `url` is the same: an older release changes that one alone. */
  platform_url: z.string().nullish(),
  events: z.array(z.string()),
  identity_ids: z.array(id<IdentityId>()).nullable(),
  /** JSON (`lib/filter/compile.ts`). */
  filter: z.string().nullish(),
  description: z.string().nullable(),
  enabled: z.boolean(),
  disabled_reason: disabledReason.nullable(),
  secret_enc: z.string(),
  prev_secret_enc: z.string().nullable(),
  prev_secret_expires_at: ms.nullable(),
  created_at: ms,
  updated_at: ms,
  /** Set when deleted. Its log stays readable; nothing is delivered. */
  deleted_at: ms.nullable(),
  /** Since when somebody has paused it. What is due for it is parked until it goes on. */
  paused_at: ms.nullish(),
  /** The newest version of its code. `removed_at`: that one took the code away. Absent: it never had any. */
  transformation: z.object({ version: z.int().positive(), removed_at: ms.nullable() }).optional(),
  /** Static headers: JSON of name → value, sealed. `header_names` may be shown. Absent: none. */
  headers_enc: z.string().optional(),
  header_names: z.array(z.string()).optional(),
  /** Attempts that may begin in a second. */
  max_per_second: z.int().positive().nullish(),
  /** `owner`: the events of each owner are sent one after the other. */
  ordering: z.enum(["owner"]).nullish(),
  /** Counts how often it was given an order. Each has lines of its own. */
  order: z.int().positive().optional(),
  /** `stop`: in an order, a dead or missed event stops its owner. */
  on_dead: z.enum(["continue", "stop"]).nullish(),
  /** `actors/delivery/order/holds.ts` */
  holds: z.record(z.string(), ms).optional(),
  /** Ed25519 key for `v1a`, seed and public half sealed together. Absent: signed with `v1` alone. */
  v1a_enc: z.string().optional(),
  v1a_public: z.string().optional(),
  /** The key before a rotation. It ends with the secret before it. */
  prev_v1a_enc: z.string().optional(),
  /** The signature of an old system: JSON of a `LegacySignature`, sealed, and all of it that may be shown. Absent: none. */
  legacy_enc: z.string().optional(),
  legacy_signature: legacyFormat.optional(),
  told: endpointTold.optional(),
});
export type EndpointRow = z.infer<typeof endpointRow>;
/** Whether a platform key set the URL last, so that it may lead into `PM_ALLOWED_NETWORKS`. */
export const isTrustedUrl = ({ url, platform_url }: Pick<EndpointRow, "url" | "platform_url">): boolean =>
  platform_url === url;

/** An answer that was kept, so that the next one like it is not kept again. */
export const answerSeen = z.object({
  /** Of the `exchange` row that has it. */
  exchange: id<ExchangeId>(),
  /** A keyed hash of what makes answers alike. */
  print: z.string(),
  /** How many attempts got it since the endpoint's last success, and the first of them. */
  count: z.int().positive(),
  since: ms,
});
export type AnswerSeen = z.infer<typeof answerSeen>;

/** How an endpoint is doing. Absent: never attempted. `failing_since`: the first failure in a row. */
export const healthRow = z.object({
  consecutive_failures: z.int().nonnegative(),
  failing_since: ms.nullable(),
  last_success_at: ms.nullable(),
  last_failure_at: ms.nullable(),
  /** The last different answers of failed attempts, the latest first. */
  answers: z.array(answerSeen).optional(),
});
export type HealthRow = z.infer<typeof healthRow>;

export const attemptStatus = z.enum(["succeeded", "failed", "dead"]);
export type AttemptStatus = z.infer<typeof attemptStatus>;
export const attemptError = z.enum(Object.keys(ATTEMPT_ERRORS) as AttemptError[]);

/** How long each step of a request took, ms. Null: there was none, or the request did not come so far. */
export const timing = z.object({
  lookup_ms: ms.nullable(),
  connect_ms: ms.nullable(),
  tls_ms: ms.nullable(),
  /** From the request's first byte to the answer's. */
  first_byte_ms: ms.nullable(),
});
export type Timing = z.infer<typeof timing>;

/** What an attempt that failed, or a test, keeps of its request. */
export const attemptExchange = z.object({
  /** The `exchange` row that has the request and its answer. Absent: the answer was not kept. */
  id: id<ExchangeId>().optional(),
  /** The address that was dialled. Null: none. */
  address: z.string().nullable(),
  timing,
  /** How many attempts had got this answer since the endpoint's last success, and since when. Absent: a test. */
  same: z.object({ count: z.int().positive(), since: ms }).optional(),
});

/**
 * A request and its answer: JSON of `Kept` (`actors/delivery/exchanges/exchange.ts`), sealed. The row's
 * id names the event and the attempt that made it, so that rows are in the order of events.
 *
 *   ["exchange", "whk_1", "01K6…E.2"]   { sealed: "pm1.…", expires_at: 1790000000000 }
 */
export const exchangeRow = z.object({
  sealed: z.string(),
  /** Rows of earlier releases do not tell. */
  expires_at: ms.optional(),
});
export type ExchangeRow = z.infer<typeof exchangeRow>;

/** One attempt. The API lists them as deliveries. */
export const attemptRow = z.object({
  id: id<AttemptId>(),
  event: id<EventKey>(),
  event_id: id<EventId>(),
  event_type: z.string(),
  tenant_id: id<TenantId>().nullable(),
  attempt: z.int().positive(),
  first_attempt: z.int().positive(),
  status: attemptStatus,
  http_status: z.int().nullable(),
  error: attemptError.nullable(),
  duration_ms: z.int().nonnegative(),
  next_attempt_at: ms.nullable(),
  created_at: ms,
  exchange: attemptExchange.optional(),
});
export type AttemptRow = z.infer<typeof attemptRow>;

/**
 * First attempts that succeeded, in one row, as JSON text. Like `eventBlock`, with an example in
 * `actors/delivery/attempts/first_attempts.ts`. Releases 0.2.0 and 0.3.0 also wrote blocks with `ends`.
 */
export const attemptBlock = z.object({
  /**
   * The last 17 characters of each event's key; the attempts' ids follow from them. Whole keys when there are
   * `ends`.
   */
  events: z.string().min(1),
  /** The last 17 characters of the attempts' ids, when those do not follow from the events. */
  ends: z.string().min(1).optional(),
  /** Null: `evt_` and the event's key. */
  ids: z.array(id<EventId>().nullable()).min(1),
  types: z.array(z.string()).min(1),
  tenants: z.array(id<TenantId>().nullable()).min(1),
  http: z.array(z.int().nullable()).min(1),
  /** `duration_ms`. */
  took: z.array(z.int().nonnegative()).min(1),
  /** From the event's time to `created_at`, ms. With `ends`: from the time in the attempt's id. */
  lags: z.array(z.int().nonnegative()).min(1),
});
export type AttemptBlock = z.infer<typeof attemptBlock>;

/** Leads from events to their first attempts in blocks with `ends`. As JSON text. */
export const attemptPointers = z.object({
  /** The last 17 characters of each event's key. */
  of: z.string().min(1),
  /** The attempts' ids, without their prefix. */
  at: z.string().min(1),
});
export type AttemptPointers = z.infer<typeof attemptPointers>;

/**
 * What is under an endpoint's attempts: an attempt, a block, pointers, or `true`, the mark of 32 ms that have
 * some.
 */
export const storedAttempt = z.union([
  attemptRow,
  z.literal(true),
  z.string().transform((text): unknown => JSON.parse(text)).pipe(z.union([attemptBlock, attemptPointers])),
]);
export type StoredAttempt = AttemptRow | true | string;

/**
 * What became of an event at an endpoint so far: the "already done?" of a delivery (D1).
 *
 *   ["pair", "whk_1", "01K6…E"]   { status: "failed", attempt: 2, first: 1, ids: ["dlv_A", "dlv_B"], … }
 *
 * A first attempt that succeeds at once writes none (`actors/delivery/attempts/delivery_state.ts`).
 */
export const deliveryState = z.object({
  /** Of the last attempt. Null before the first. */
  status: attemptStatus.nullable(),
  /** Number of the last attempt recorded. 0 before the first. */
  attempt: z.int().nonnegative(),
  /**
   * The attempt that began the newest run: 1, or where the last replay began. What is still due of an older
   * run is dropped.
   */
  first: z.int().positive(),
  /** Some attempt, of any run, succeeded. */
  succeeded: z.boolean(),
  /** Some attempt, of any run, is dead. */
  dead: z.boolean(),
  /** It was cancelled, its event is gone, or it was a test: no recovery sends it. */
  final: z.literal(true).optional(),
  ids: z.array(id<AttemptId>()),
});
export type DeliveryState = z.infer<typeof deliveryState>;

/** Why an event has not reached an endpoint: that was disabled, its last attempt failed, or it fails and is tried again. */
export const loss = z.enum(["missed", "dead", "failing"]);
export type Loss = z.infer<typeof loss>;
export const recoveryState = z.enum(["running", "paused", "done", "cancelled", "stopped"]);
export type RecoveryState = z.infer<typeof recoveryState>;

/** Delivers again what an endpoint has not received, in the order in which it occurred. */
export const recoveryRow = z.object({
  id: id<Id<"recovery">>(),
  endpoint: id<EndpointId>(),
  what: z.array(loss),
  /** Null: all. */
  types: z.array(z.string()).nullable(),
  /** Events that occurred from `since` (null: the first there is) and before `until`. */
  since: ms.nullable(),
  until: ms,
  state: recoveryState,
  /** Why it stopped by itself. */
  stopped_by: z.enum(Object.keys(STOP_REASONS) as StopReason[]).nullable(),
  /** Events that it is to deliver. */
  count: z.int().nonnegative(),
  queued: z.int().nonnegative(),
  /** Queued ones whose first attempt succeeded, and whose first attempt failed. */
  delivered: z.int().nonnegative(),
  failed: z.int().nonnegative(),
  /** Not sent: the payload is gone, or the endpoint does not want them any more. */
  gone: z.int().nonnegative(),
  /** Where it goes on in the order of the events' keys. */
  from: z.string(),
  /** Queued ones without an attempt so far. */
  open: z.array(id<EventKey>()),
  /**
   * At an ordered endpoint all events are queued at once. `recovery_page` rows name them until `open` has room: how many of these were
   * written, and read.
   */
  pages: z.object({ written: z.int().nonnegative(), read: z.int().nonnegative() }).optional(),
  /** How many failed in a row. */
  failures: z.int().nonnegative(),
  created_at: ms,
  updated_at: ms,
});
export type RecoveryRow = z.infer<typeof recoveryRow>;

// --- Tenancy -----------------------------------------------------------------------------------------

export const policy = z.object({
  webhook_text_bytes: z.int(),
  retention: z.object({ events_days: z.int() }),
  /** Absent: what the service's settings say. 0: no limit. */
  events_per_second: z.int().optional(),
  event_bytes_per_second: z.int().optional(),
  /** How much its events may take. */
  storage_quota_bytes: z.int().optional(),
  /** False: what is sent to endpoints and what they answer is not kept. */
  keep_answers: z.boolean().optional(),
});
export type Policy = z.infer<typeof policy>;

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
  /** What the application calls it. Never changed once it is set. */
  external_id: id<ExternalId>().optional(),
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
});
export type UsageRow = z.infer<typeof usageRow>;

/** An event type that an application registered: for one tenant, for a partner's tenants or for all. */
export const eventTypeRow = z.object({
  name: z.string(),
  description: z.string(),
  schema: z.record(z.string(), z.unknown()),
  example: z.unknown(),
  created_at: ms,
  updated_at: ms,
});
export type EventTypeRow = z.infer<typeof eventTypeRow>;

// --- Control plane -----------------------------------------------------------------------------------

export const keyLevel = z.enum(["platform", "partner", "tenant", "identity"]);
export type KeyLevel = z.infer<typeof keyLevel>;
export const permission = z.enum([
  "webhooks:read",
  "webhooks:manage",
  "events:read",
  "events:write",
  "tenants:manage",
  "partners:manage",
  "keys:manage",
  "erasure:manage",
  "audit:read",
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
  expires_at: ms,
  started_at: ms,
});
export type IdempotencyRow = z.infer<typeof idempotencyRow>;

/** What some events of a request came to, whose other events may be in other commits. Written with them. */
export const idempotencyPart = z.object({
  /** Of the request, as in its `idem` row. */
  fingerprint: z.string(),
  /** Where in the request they are. */
  places: z.array(z.int().nonnegative()),
  result: z.unknown(),
});
export type IdempotencyPart = z.infer<typeof idempotencyPart>;

export const auditRow = z.object({
  id: id<Id<"audit">>(),
  at: ms,
  action: z.string(),
  key_id: z.string().nullable(),
  tenant_id: id<TenantId>().nullable(),
  partner_id: id<PartnerId>().nullable(),
  /** The id of what was changed. */
  subject: z.string(),
});
export type AuditRow = z.infer<typeof auditRow>;

// --- Notifications -----------------------------------------------------------------------------------

/** What a user of a tenant wants to be told. `needs_reply`: only mail that was found to need a reply. */
export const notificationPref = z.object({
  kind: z.literal("new_mail"),
  mode: z.enum(["off", "on"]),
  filter: z.enum(["all", "needs_reply"]),
  updated_at: ms,
});
export type NotificationPref = z.infer<typeof notificationPref>;

const mailRef = { identity: id<IdentityId>(), message: id<Id<"message">>() };
/**
 * What is gathered for a user until it is sent. `counted`: mail to tell of. `held`: mail that waits for its
 * triage.
 */
export const notifyRow = z.object({
  counted: z.array(z.object(mailRef)),
  held: z.array(z.object({ ...mailRef, until: ms })),
  /** Times of the first and the last mail in `counted`. Null while there is none. */
  first_at: ms.nullable(),
  last_at: ms.nullable(),
  /** When to look at it next. The same time is in its `notify_due` row. */
  due: ms.nullable(),
});
export type NotifyRow = z.infer<typeof notifyRow>;

/** A notification as it would be sent: counts and ids, never content (P1). */
export const notificationRow = z.object({
  id: id<Id<"notification">>(),
  user: id<Id<"user">>(),
  kind: z.literal("new_mail"),
  count: z.int().positive(),
  needs_reply_count: z.int().nonnegative(),
  messages: z.array(z.object(mailRef)),
  created_at: ms,
});
export type NotificationRow = z.infer<typeof notificationRow>;

// --- Console -----------------------------------------------------------------------------------------

/**
 * A browser that signed in, under a keyed hash of its cookie. `lookup` names the API key it signed in with:
 * when that key is revoked or expires, the session ends, too. `portal` narrows it to what a portal link
 * granted.
 */
export const sessionRow = z.object({
  lookup: z.string(),
  portal: z.object({
    link: id<Id<"portalLink">>(),
    tenant_id: id<TenantId>(),
    permissions: z.array(permission),
  }).nullable(),
  created_at: ms,
  expires_at: ms,
});
export type SessionRow = z.infer<typeof sessionRow>;

/** How the portal looks to an application's customers. Set by the platform, or by a partner for its own. */
export const brandingRow = z.object({
  name: z.string(),
  /** An image as a data URL. */
  logo: z.string().nullable(),
  /** `#0f766e` */
  color: z.string().nullable(),
  back_url: z.string().nullable(),
  /** A mail address or an https URL. */
  support: z.string().nullable(),
  /** Origins whose pages may show the portal in a frame. */
  embed_origins: z.array(z.string()),
  updated_at: ms,
});
export type BrandingRow = z.infer<typeof brandingRow>;

/** A portal link that was not used yet, under a keyed hash of its token. `lookup`: the key that made it. */
export const portalLinkRow = z.object({
  id: id<Id<"portalLink">>(),
  lookup: z.string(),
  tenant_id: id<TenantId>(),
  permissions: z.array(permission),
  created_at: ms,
  expires_at: ms,
});
export type PortalLinkRow = z.infer<typeof portalLinkRow>;

/**
 * What one instance recorded in one hour for an endpoint, a partner or all. `took` and `latency` are
 * histograms (`lib/histogram.ts`).
 */
export const hourRow = z.object({
  succeeded: z.int().nonnegative(),
  failed: z.int().nonnegative(),
  dead: z.int().nonnegative(),
  /** Milliseconds an attempt took. */
  took: z.array(z.int().nonnegative()),
  /** Milliseconds from `occurred_at` to the receiver's 2xx, without replays. */
  latency: z.array(z.int().nonnegative()),
  /**
   * Attempts by minute: those that succeeded and those that failed in the first minute, then those of the second,
   * and so on. Absent up to release 0.3.0.
   */
  minutes: z.array(z.int().nonnegative()).optional(),
  /** Whose deliveries ran out of attempts, with their number. Of more than 100 endpoints some are left out. */
  given_up: z.record(id<EndpointId>(), z.int().positive()).optional(),
});
export type HourRow = z.infer<typeof hourRow>;

/** A replay that was started on a page. The page shows what its deliveries came to since attempt `first`. */
export const replayRunRow = z.object({
  endpoint: id<EndpointId>(),
  events: z.array(z.object({ key: id<EventKey>(), first: z.int().positive() })),
  created_at: ms,
});
export type ReplayRunRow = z.infer<typeof replayRunRow>;

// --- Outboxes of applications --------------------------------------------------------------------------

/** An event in an application's outbox that the service refused. It goes out once its cause is gone. */
export const refusedEvent = z.object({
  id: z.string(),
  tenant: z.string(),
  owner: z.string().nullable(),
  type: z.string(),
  /** When it was refused. */
  since: ms,
  code: z.string(),
  message: z.string(),
  fix: z.string(),
});

/** What a relay said last of the outbox in an application's database. */
export const outboxRow = z.object({
  /** The database's address without a password: `db.example.com:5432/shop`. */
  name: z.string(),
  /** Committed events that are still there, without those that were refused. */
  waiting: z.int().nonnegative(),
  oldest_at: ms.nullable(),
  /** `events`: the first of them. */
  refused: z.object({ count: z.int().nonnegative(), events: z.array(refusedEvent) }),
  /** Why nothing goes on: `connection_refused`, `not_installed`, `permission_denied`, … */
  fault: z.string().nullable(),
  /** No relay has read yet what waits there. */
  unseen: z.literal(true).optional(),
  told_at: ms,
});
export type OutboxRow = z.infer<typeof outboxRow>;

// --- Transformations ---------------------------------------------------------------------------------

/** A version of an endpoint's code. `code` null: it was taken away. */
export const transformationRow = z.object({
  version: z.int().positive(),
  code: z.string().nullable(),
  by: keyRow.pick({ id: true, name: true, level: true }).nullable(),
  created_at: ms,
});
export type TransformationRow = z.infer<typeof transformationRow>;

/** The version in use. Null: the endpoint has no code. */
export const codeVersionOf = ({ transformation }: EndpointRow): number | null =>
  transformation?.removed_at === null ? transformation.version : null;

/** What a version made of an event (`actors/delivery/transform/output_store.ts`). Its body is in the rows below it. */
export const outputRow = z.union([
  z.object({ headers: z.record(z.string(), z.string()), chunks: z.int().nonnegative() }),
  z.object({ error: z.string() }),
]);
export type OutputRow = z.infer<typeof outputRow>;

/** The version whose output is sent, and from which attempt on. Those before it sent the envelope. */
export const outputSent = z.object({ version: z.int().positive(), since: z.int().positive() });
export type OutputSent = z.infer<typeof outputSent>;

/** `tenant` is the event's. */
export interface OutputRef {
  tenant: TenantId | null;
  event: EventKey;
  endpoint: EndpointId;
}
const outputsAt = (o: OutputRef) => ["output", o.tenant ?? "platform", o.event, o.endpoint];

// --- Store -------------------------------------------------------------------------------------------

/** `schema.ts` explains it. Release 0.2.0 wrote the version alone. */
export const schemaRow = z.object({
  version: z.int().positive(),
  /** How many parts the job rows are spread over. It never changes. */
  job_shards: z.int().positive().optional(),
  raised_at: ms.optional(),
  /** `pmail store copy` has not finished this store (`copy.ts`). No service starts on it. */
  unfinished: z.literal(true).optional(),
});
export type SchemaRow = z.infer<typeof schemaRow>;

/**
 * The secrets of a store that is not a file, in base64. Outside production alone: a production store has no
 * such row.
 */
export const localSecretsRow = z.strictObject({
  PM_MASTER_KEY: z.base64(),
  PM_KEY_PEPPER: z.base64(),
  PM_HASH_KEY: z.base64(),
});
export type LocalSecretsRow = z.infer<typeof localSecretsRow>;

/** How far retention has come in its present pass. `after` is the last tenant or endpoint it is done with. */
export const retentionRow = z.object({
  phase: z.enum(["tenants", "platform", "endpoints"]),
  after: z.string().nullable(),
  /** When to go on, Unix ms. */
  due: ms,
});
export type RetentionRow = z.infer<typeof retentionRow>;

/** How far a rotation of the master key has come: up to the endpoint `after` all is sealed under `kid`. */
export const masterRotationRow = z.object({ kid: z.string(), after: id<EndpointId>() });
export type MasterRotationRow = z.infer<typeof masterRotationRow>;

/** Whose a set of endpoints, audit rows or keys is. */
export type Scope =
  | { level: "platform" }
  | { level: "partner"; partner: PartnerId }
  | { level: "tenant"; tenant: TenantId };

/** The scope that an endpoint belongs to. */
export function scopeOfEndpoint(row: Pick<EndpointRow, "tenant_id" | "partner_id">): Scope {
  if (row.tenant_id !== null) return { level: "tenant", tenant: row.tenant_id };
  if (row.partner_id !== null) return { level: "partner", partner: row.partner_id };
  return { level: "platform" };
}

/** Behind `key` and all keys that go on with a text: for a range that starts after them or ends with them. */
export const after = (key: Deno.KvKey): Deno.KvKey => [...key, 0];
/** A bound of a range inside a family: `part` is the next part of its keys. */
export const within = (family: Deno.KvKey, part: string | number): Deno.KvKey => [...family, part];

export type ScopeName = TenantId | PartnerId | "platform";
export const scopeName = (scope: Scope): ScopeName =>
  scope.level === "platform" ? "platform" : scope.level === "partner" ? scope.partner : scope.tenant;
/** The scope that `scopeName` names so. */
export function scopeNamed(name: ScopeName): Scope {
  if (name === "platform") return { level: "platform" };
  const tenant = parseId("tenant", name);
  return tenant === null ? { level: "partner", partner: name as PartnerId } : { level: "tenant", tenant };
}

/**
 * Every key. `event` makes the key of one row, `events` what the keys of all events begin with. The value is
 * the row of that name above, or `true` where the key says everything, unless a comment says otherwise.
 */
export const keys = {
  // owners
  ownerMeta: (o: OwnerRef) => ["seq", o.kind, o.tenant, o.id],
  ownerMetas: (kind: OwnerKind) => ["seq", kind],
  /** A row of an owner's state. `part` says which: `identity`, `message`, … */
  ownerState: (
    o: OwnerRef,
    part: string,
    ...rest: string[]
  ) => ["own", o.kind, o.tenant, o.id, part, ...rest],

  // events
  event: (key: EventKey) => ["ev", key],
  events: () => ["ev"],
  eventChunk: (key: EventKey, index: number) => ["ev_chunk", key, index],
  /** Of an owner that is being erased. None of its events is sent any more. */
  eventsDeleted: (o: OwnerRef) => ["ev_deleted", o.kind, o.tenant, o.id],
  allEventsDeleted: () => ["ev_deleted"],
  /**
   * An event by the id that its producer gave it, or that was computed. Each owner has ids of its own (O4), and so
   * have the platform events of a tenant.
   */
  eventAlias: (id: GivenId, o: Producer) => ["ev_alias", id, o.kind, o.tenant, o.id],
  eventAliases: (id: GivenId) => ["ev_alias", id],
  eventAliasesOf: (id: GivenId, kind: EventSource, tenant: TenantId) => ["ev_alias", id, kind, tenant],
  eventGiven: (key: EventKey) => ["ev_given", key],
  /** `eventIndex`: names events of one commit. `key` is the first of them. */
  eventOfTenant: (tenant: TenantId, key: EventKey) => ["ev_tenant", tenant, key],
  eventsOfTenant: (tenant: TenantId) => ["ev_tenant", tenant],
  eventOfPartner: (partner: PartnerId, key: EventKey) => ["ev_partner", partner, key],
  eventsOfPartner: (partner: PartnerId) => ["ev_partner", partner],
  /** Platform events not yet fanned out; the value is their time. The sweep looks here. */
  platformPending: (key: EventKey) => ["ev_pending", key],
  platformPendings: () => ["ev_pending"],
  /** Platform events without a tenant. Retention finds them here. */
  platformEvent: (key: EventKey) => ["ev_platform", key],
  platformEvents: () => ["ev_platform"],
  /** Events that carry a message. An erasure finds them here. */
  eventOfMessage: (message: string, key: EventKey) => ["ev_message", message, key],
  eventsOfMessage: (message: string) => ["ev_message", message],

  // jobs
  job: (shard: number, due: number, jobId: JobId) => ["job", shard, due, jobId],
  jobsOfShard: (shard: number) => ["job", shard],
  jobs: () => ["job"],
  /** Jobs that wait until their partner is active again, or their paused endpoint goes on. */
  parked: (whose: PartnerId | EndpointId, jobId: JobId) => ["parked", whose, jobId],
  parkedOf: (whose: PartnerId | EndpointId) => ["parked", whose],
  parkedAll: () => ["parked"],
  deadLetter: (dlq: Id<"deadLetter">) => ["dlq", dlq],
  deadLetters: () => ["dlq"],
  heartbeat: (instance: string) => ["instance", instance],
  heartbeats: () => ["instance"],

  // order
  /** Some endpoint was given an order at some time. Until then no append asks for `orders`. */
  ordering: () => ["ordering"],
  orders: (whose: ScopeName) => ["orders", whose],
  line: (l: LineRef) => ["line", l.endpoint, l.order, l.owner],
  linesRevision: () => ["lines_revision"],
  linesOf: (endpoint: EndpointId) => ["line", endpoint],
  place: (l: LineRef, seq: number) => ["place", l.endpoint, l.order, l.owner, seq],
  placesOfLine: (l: LineRef) => ["place", l.endpoint, l.order, l.owner],
  placesOf: (endpoint: EndpointId) => ["place", endpoint],
  places: () => ["place"],

  // endpoints
  endpoint: (endpoint: EndpointId) => ["endpoint", endpoint],
  endpoints: () => ["endpoint"],
  endpointOfScope: (scope: Scope, endpoint: EndpointId) => ["endpoint_of", scopeName(scope), endpoint],
  endpointsOfScope: (scope: Scope) => ["endpoint_of", scopeName(scope)],
  /**
   * Written by every change of an endpoint, a tenant's partner or a partner's status, and by what erases
   * events. One read of it tells whether a cache is fresh.
   */
  endpointsRevision: () => ["endpoints_revision"],
  /** How many endpoints a scope has. Its check keeps the limit of 20 when two are made at once. */
  endpointCount: (scope: Scope) => ["endpoint_count", scopeName(scope)],
  health: (endpoint: EndpointId) => ["health", endpoint],
  attempt: (endpoint: EndpointId, delivery: AttemptId) => ["attempt", endpoint, delivery],
  attemptsOf: (endpoint: EndpointId) => ["attempt", endpoint],
  /** A row that several attempts share. `position` sorts it among their ids. */
  attemptsAt: (endpoint: EndpointId, position: string) => ["attempt", endpoint, position],
  /** What became of an event at an endpoint: `deliveryState`. */
  deliveryState: (endpoint: EndpointId, event: EventKey) => ["pair", endpoint, event],
  deliveryStatesOf: (endpoint: EndpointId) => ["pair", endpoint],
  /** What was sent and what came back. */
  exchange: (endpoint: EndpointId, exchange: ExchangeId) => ["exchange", endpoint, exchange],
  exchangesOf: (endpoint: EndpointId) => ["exchange", endpoint],
  /** Exchanges with events of an identity. An erasure finds them here. */
  exchangeOfIdentity: (identity: IdentityId, endpoint: EndpointId, exchange: ExchangeId) => [
    "exchange_of",
    identity,
    endpoint,
    exchange,
  ],
  exchangesOfIdentity: (identity: IdentityId) => ["exchange_of", identity],
  /** An event that a disabled endpoint would have received, and did not. A replay of it removes the row. */
  missed: (endpoint: EndpointId, event: EventKey) => ["missed", endpoint, event],
  missedOf: (endpoint: EndpointId) => ["missed", endpoint],
  allMissed: () => ["missed"],
  /**
   * A retry of the run that began with attempt `first` still waits, and will be dropped: a replay has begun a newer
   * run. Without this row the delivery would count as two that wait.
   */
  superseded: (endpoint: EndpointId, event: EventKey, first: number) => [
    "superseded",
    endpoint,
    event,
    first,
  ],
  supersededOf: (endpoint: EndpointId) => ["superseded", endpoint],
  allSuperseded: () => ["superseded"],
  recovery: (endpoint: EndpointId, recovery: Id<"recovery">) => ["recovery", endpoint, recovery],
  recoveries: () => ["recovery"],
  recoveriesOf: (endpoint: EndpointId) => ["recovery", endpoint],
  /** Keys of events. */
  recoveryPage: (
    endpoint: EndpointId,
    recovery: Id<"recovery">,
    page: number,
  ) => ["recovery_page", endpoint, recovery, page],
  /** Recoveries that are running. */
  running: (endpoint: EndpointId, recovery: Id<"recovery">) => ["recovering", endpoint, recovery],
  allRunning: () => ["recovering"],
  runningOf: (endpoint: EndpointId) => ["recovering", endpoint],
  /**
   * Written by every replay at an endpoint. One check of it replaces a check of each state that was read
   * after it.
   */
  replays: (endpoint: EndpointId) => ["replays", endpoint],

  // tenancy
  partner: (partner: PartnerId) => ["partner", partner],
  partners: () => ["partner"],
  tenant: (tenant: TenantId) => ["tenant", tenant],
  tenants: () => ["tenant"],
  usage: (tenant: TenantId) => ["usage", tenant],
  /**
   * The id of the tenant with a slug. It is unique among a partner's tenants, or among those of no partner.
   * So asking for one tells nothing of another partner's.
   */
  tenantSlug: (scope: Scope, slug: string) => ["tenant_slug", scopeName(scope), slug],
  /** The id of the tenant that an application calls so. It is unique as a slug is. */
  tenantExternal: (scope: Scope, external: ExternalId) => ["tenant_external", scopeName(scope), external],
  tenantOfPartner: (partner: PartnerId, tenant: TenantId) => ["tenant_of", partner, tenant],
  tenantsOfPartner: (partner: PartnerId) => ["tenant_of", partner],
  /** The `OwnerRef` of an identity, a domain or a request. */
  ownerOf: (ownerId: string) => ["owner_of", ownerId],
  ownersOfTenant: (tenant: TenantId, kind: OwnerKind) => ["owners", tenant, kind],
  ownerOfTenant: (o: OwnerRef) => ["owners", o.tenant, o.kind, o.id],
  /** Which identity and address take a tenant's mail for an address (lower case). */
  mailAddress: (tenant: TenantId, address: string) => ["mail_address", tenant, address],
  /** A former primary address, by when to retire it (Unix ms). The value is the mailbox's `OwnerRef`. */
  retireDue: (at: number, address: string, o: OwnerRef) => ["retire_due", at, address, o.tenant, o.id],
  retireDues: () => ["retire_due"],
  eventType: (whose: ScopeName, name: string) => ["event_type", whose, name],
  eventTypes: (whose: ScopeName) => ["event_type", whose],
  /** All rows of an owner's state. */
  ownerStates: (o: OwnerRef) => ["own", o.kind, o.tenant, o.id],
  /** Which domain of a tenant has a name. */
  domainName: (tenant: TenantId, name: string) => ["domain_name", tenant, name],
  /** An owner that waits for a time, by when to look at it next (Unix ms). The value is its `OwnerRef`. */
  ownerDue: (kind: OwnerKind, due: number, id: string) => [`${kind}_due`, due, id],
  ownersDue: (kind: OwnerKind) => [`${kind}_due`],

  // transformations
  transformation: (endpoint: EndpointId, version: number) => ["transformation", endpoint, version],
  transformationsOf: (endpoint: EndpointId) => ["transformation", endpoint],
  output: (o: OutputRef, version: number) => [...outputsAt(o), version],
  outputSent: (o: OutputRef) => [...outputsAt(o), "sent"],
  outputsOf: (tenant: TenantId | null) => ["output", tenant ?? "platform"],
  outputs: () => ["output"],
  /** A job that waits until its endpoint has another version than this one. */
  parkedForCode: (
    endpoint: EndpointId,
    jobId: JobId,
    version: number,
  ) => ["parked", endpoint, jobId, version],

  // control plane
  apiKey: (lookup: string) => ["key", lookup],
  /** The public part of a key, under its id. */
  apiKeyById: (key: Id<"key">) => ["key_id", key],
  apiKeyOfScope: (scope: string, key: Id<"key">) => ["key_of", scope, key],
  apiKeysOfScope: (scope: string) => ["key_of", scope],
  idempotency: (key: string, scope: string, idempotencyKey: string) => ["idem", key, scope, idempotencyKey],
  idempotencyChunk: (key: string, scope: string, idempotencyKey: string, index: number) => [
    "idem_chunk",
    key,
    scope,
    idempotencyKey,
    index,
  ],
  /** `place`: of the part's first event. */
  idempotencyPart: (key: string, scope: string, idempotencyKey: string, place: number) => [
    "idem_part",
    key,
    scope,
    idempotencyKey,
    place,
  ],
  idempotencyParts: (key: string, scope: string, idempotencyKey: string) => [
    "idem_part",
    key,
    scope,
    idempotencyKey,
  ],
  audit: (scope: Scope, audit: Id<"audit">) => ["audit", scopeName(scope), audit],
  auditOf: (scope: Scope) => ["audit", scopeName(scope)],

  // notifications
  notificationPref: (tenant: TenantId, user: Id<"user">) => ["notify_pref", tenant, user],
  notificationPrefs: (tenant: TenantId) => ["notify_pref", tenant],
  /** What is gathered for a user. */
  notify: (tenant: TenantId, user: Id<"user">) => ["notify", tenant, user],
  /** A user, by when to look next at what is gathered (Unix ms). */
  notifyDue: (due: number, tenant: TenantId, user: Id<"user">) => ["notify_due", due, tenant, user],
  notifyDues: () => ["notify_due"],
  notification: (
    tenant: TenantId,
    notification: Id<"notification">,
  ) => ["notification", tenant, notification],
  notificationsOf: (tenant: TenantId) => ["notification", tenant],

  // console
  session: (hash: string) => ["session", hash],
  portalLink: (hash: string) => ["portal_link", hash],
  branding: (whose: PartnerId | "platform") => ["branding", whose],
  /**
   * `subject`: an endpoint, a partner (its own and its tenants' endpoints) or `all`. `hour`: its start, Unix
   * ms. Each instance writes its own rows, so none waits for another.
   */
  hour: (subject: string, hour: number, instance: string) => ["hour", subject, hour, instance],
  hoursOf: (subject: string) => ["hour", subject],
  replayRun: (endpoint: EndpointId, run: string) => ["replay_run", endpoint, run],

  // outboxes of applications
  outbox: (name: string) => ["outbox", name],
  outboxes: () => ["outbox"],

  // store
  schema: () => ["schema"],
  localSecrets: () => ["local_secrets"],
  retention: () => ["retention"],
  masterRotation: () => ["master_rotation"],
  /** Number of the last commit that went through a slot of a process (`drivers/known_commits.ts`). */
  witness: (instance: string, slot: number) => ["witness", instance, slot],
  /** What `pmail doctor` writes, to see how long that takes. */
  probe: () => ["probe"],
} satisfies Record<string, (...args: never[]) => Deno.KvKey>;
