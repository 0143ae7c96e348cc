/** Delivery attempts, the requests and responses kept of them, and the state of each delivery. */
import * as z from "zod";
import { ATTEMPT_ERRORS, type AttemptError } from "../../failures/attempt_errors.ts";
import type {
  AttemptId,
  EndpointId,
  EventId,
  EventKey,
  ExchangeId,
  IdentityId,
  TenantId,
} from "../../ids.ts";
import type { Key, Prefix } from "../key.ts";
import { id, ms } from "./columns.ts";
import { ATTEMPT_STATUSES } from "../../events/statuses.ts";

/** `skipped`: the endpoint's code returned `cancel: true`. Written from store version 5 on. */
export const attemptStatus = z.enum(ATTEMPT_STATUSES);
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

/** An address that an attempt dialled without sending anything. `error` and `cause` are codes, as those of an attempt. */
export const failedAddress = z.object({
  address: z.string(),
  error: z.string(),
  cause: z.string().optional(),
});
export type FailedAddress = z.infer<typeof failedAddress>;

/** What a failed attempt, a test or a kept success stores of its request. */
export const attemptExchange = z.object({
  /** The `exchange` row that has the request and its answer. Absent: the answer has no lasting row. */
  id: id<ExchangeId>().optional(),
  /** The response budget was used up. A failure's response is stored until the delivery's next such failure. */
  over_budget: z.literal(true).optional(),
  /** The address that was dialled. Null: none. */
  address: z.string().nullable(),
  /** The attempt's other addresses. Absent: it dialled no other. */
  failed_addresses: z.array(failedAddress).optional(),
  timing,
  /** How many attempts had got this answer since the endpoint's last success, and since when. Absent: a test. */
  same: z.object({ count: z.int().positive(), since: ms }).optional(),
  /** The request ids of its own response, since the `exchange` row may be another attempt's: JSON of headers, sealed. */
  request_ids: z.string().optional(),
});

/**
 * A request and its answer: JSON of `Kept` (`actors/delivery/model/exchange.ts`), sealed. The row's
 * id names the event and the attempt that made it, so that rows are in the order of events.
 *
 *   ["exchange", "whk_1", "01K6…E.2"]   { sealed: "pm1.…", expires_at: 1790000000000 }
 */
export const exchangeRow = z.object({
  sealed: z.string(),
  /** Rows of earlier releases do not tell. */
  expires_at: ms.optional(),
  /** Its response was erased with an event. An attempt of another event that gets the same one stores it again. */
  replaceable: z.literal(true).optional(),
  /** In the row of a delivery's latest failure: the number of that attempt. */
  attempt: z.int().positive().optional(),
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
  /** A catch-up made it before its scheduled time. */
  early: z.literal(true).optional(),
  /** Early attempts of its run so far, this one included. */
  early_attempts: z.int().positive().optional(),
  status: attemptStatus,
  http_status: z.int().nullable(),
  error: attemptError.nullable(),
  /** An `AttemptCause`, or one of a later release. */
  cause: z.string().optional(),
  /** With the error `missing_form`: the payload version whose form the sender left out. */
  missing_form: z.string().optional(),
  duration_ms: z.int().nonnegative(),
  next_attempt_at: ms.nullable(),
  created_at: ms,
  exchange: attemptExchange.optional(),
  /** Of the URL that was called (`actors/delivery/attempts/called_urls.ts`). */
  url_hash: z.string().optional(),
  /** The endpoint's columns of these names, when the attempt was made. */
  body: z.literal("data").optional(),
  svix_headers: z.literal(true).optional(),
});
export type AttemptRow = z.infer<typeof attemptRow>;

/**
 * First attempts that succeeded, in one row, as JSON text. Like `eventBlock`, with an example in
 * `actors/delivery/attempts/first_attempts.ts`. `late_attempts.ts` has one with `ends`.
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
  /** `url_hash`. */
  urls: z.array(z.string().nullable()).min(1).optional(),
  /** Whether each attempt has `body`, and `svix_headers`. Absent: none has. */
  bare: z.array(z.boolean()).min(1).optional(),
  svix: z.array(z.boolean()).min(1).optional(),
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
  /** It was cancelled or skipped, its event is gone or lacks its form, or it was a test: no recovery sends it. */
  final: z.literal(true).optional(),
  /** That of the newest run's item, until the run's first attempt is recorded. */
  after_cancellation: z.int().positive().optional(),
  ids: z.array(id<AttemptId>()),
});
export type DeliveryState = z.infer<typeof deliveryState>;

/** A URL that an endpoint has had, a chat's masked. It had it at least from `since`, and up to `until`. */
export const pastUrlRow = z.object({
  url: z.string(),
  since: ms,
  until: ms,
  /** Of a URL that was replaced more than once: the first time. */
  first_until: ms.optional(),
});
export type PastUrlRow = z.infer<typeof pastUrlRow>;

export const attemptKeys = {
  pastUrl: (endpoint: EndpointId, hash: string): Key<PastUrlRow> => ["past_url", endpoint, hash],
  pastUrlsOf: (endpoint: EndpointId): Prefix<PastUrlRow> => ["past_url", endpoint],
  attempt: (endpoint: EndpointId, delivery: AttemptId): Key<AttemptRow> => ["attempt", endpoint, delivery],
  attemptsOf: (endpoint: EndpointId): Prefix<StoredAttempt> => ["attempt", endpoint],
  /** A row that several attempts share. `position` sorts it among their ids. */
  attemptsAt: (endpoint: EndpointId, position: string): Key<StoredAttempt> => ["attempt", endpoint, position],
  /** What became of an event at an endpoint: `deliveryState`. */
  deliveryState: (endpoint: EndpointId, event: EventKey): Key<DeliveryState> => ["pair", endpoint, event],
  deliveryStatesOf: (endpoint: EndpointId): Prefix<DeliveryState> => ["pair", endpoint],
  deliveryStates: (): Prefix<DeliveryState> => ["pair"],
  /** What was sent and what came back. */
  exchange: (
    endpoint: EndpointId,
    exchange: ExchangeId,
  ): Key<ExchangeRow> => ["exchange", endpoint, exchange],
  exchangesOf: (endpoint: EndpointId): Prefix<ExchangeRow> => ["exchange", endpoint],
  exchanges: (): Prefix<ExchangeRow> => ["exchange"],
  /** Exchanges with events of an identity. An erasure finds them here. */
  exchangeOfIdentity: (
    identity: IdentityId,
    endpoint: EndpointId,
    exchange: ExchangeId,
  ): Key<true> => ["exchange_of", identity, endpoint, exchange],
  exchangesOfIdentity: (identity: IdentityId): Prefix<true> => ["exchange_of", identity],
};
