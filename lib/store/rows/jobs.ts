/**
 * Jobs, dead letters and the heartbeats of the instances that claim jobs. They hold pointers only (P1). Until an
 * event's last attempt is recorded, a job row says what is still to do:
 *
 *   ["job", 3, 1790000060000, "01K6…J"]   { kind: "fanout", events: ["01K6…E"], … }
 */
import * as z from "zod";
import { invariant } from "../../errors.ts";
import type { EndpointId, EventId, EventKey, Id, JobId } from "../../ids.ts";
import { COMMIT_SLACK_MS, SECOND_MS, VISIBILITY_MS } from "../../limits.ts";
import type { Key, KvKey, Prefix } from "../key.ts";
import { id, ms } from "./columns.ts";

export const JOB_RETRY_MS = 30 * SECOND_MS;
export const MAX_JOB_THROWS = 13;
export const MAX_ITEMS_PER_JOB = 20;
/** Attempts that last longer than this get Deliver jobs of their own, so that the Fanout job can end. */
export const HANDOVER_AFTER_MS = 2 * SECOND_MS;
/**
 * The first attempt of the hot path is recorded without a look at its state for so long after the event
 * (record_batch.ts). A replay of a delivery that has no state yet starts after that, and then finds what the
 * first attempt came to (D1).
 */
export const KEEP_OFF_MS = HANDOVER_AFTER_MS + SECOND_MS + COMMIT_SLACK_MS;
invariant(HANDOVER_AFTER_MS < VISIBILITY_MS, "J1");

export const fanoutJob = z.object({
  v: z.literal(1),
  kind: z.literal("fanout"),
  /** Keys of events that one commit wrote, or several whose jobs were claimed together. */
  events: z.array(id<EventKey>()),
  /** The tenant, partner or `platform` whose events they all are. Absent: they may be of several. */
  whose: z.string().optional(),
  /** About how many deliveries it makes. Only in a part of a job that was split, which is not merged again. */
  deliveries: z.int().optional(),
  /** Nobody has claimed it yet, so no first attempt of its events is under way. */
  untouched: z.literal(true).optional(),
  /** Another job has the same events, and they count as usage there. Earlier releases ignore it. */
  repeated: z.literal(true).optional(),
  /** Its writer's clock had just gone back, so its events may be dated too early (K1). Earlier releases ignore it. */
  rewound: z.literal(true).optional(),
  /** Its deliveries are `resent`. */
  resent: z.literal(true).optional(),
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

/**
 * What a failure says about the receiver (`actors/delivery/model/failure_kind.ts`). `unreachable`: no connection. `refused`: 429
 * or 503. `gateway`: 502 or 504. `unavailable`: a timeout, a login or a missing route. `error` and `rejected`: any other 5xx or 4xx.
 */
const KINDS = ["unreachable", "refused", "reset", "gateway", "unavailable", "error", "rejected"] as const;
export type FailureKind = typeof KINDS[number];

/** What a retry waits for (`actors/delivery/attempts/early_retries.ts`). Times are Unix ms. */
export const backoff = z.object({
  /** It counts only while the item has this attempt. */
  attempt: z.int().positive(),
  /** When the attempt before began. */
  failed_at: ms,
  /** When the scheduled attempt is due. */
  due: ms,
  /** The end of the `Retry-After` that the attempt before got. */
  not_before: ms.optional(),
  /** Early attempts that may have repeated the handler's work, since the last scheduled one. */
  early_failures: z.int().nonnegative().optional(),
  /** The attempt before has failed with a 429, or without a connection. Absent: the handler may have run. */
  before_work: z.literal(true).optional(),
  /** The attempt before has lost a reused connection. */
  stale: z.literal(true).optional(),
  /** How the attempt before has failed. */
  kind: z.enum(KINDS).optional(),
  /** A person has brought it forward, so that attempt is outside the budget. */
  is_manual: z.literal(true).optional(),
  /** No catch-up has brought it forward, but a probe or its refusal. */
  is_probe: z.literal(true).optional(),
  /** Counts the early attempts in a row that repeat one which failed for another reason than the outage before it. */
  repeats: z.int().positive().optional(),
  /** Failures in a row that did not count, because the clock was in doubt. Earlier releases ignore it. */
  excused: z.int().positive().optional(),
});
export type Backoff = z.infer<typeof backoff>;

export const deliverItem = z.object({
  event: id<EventKey>(),
  id: id<EventId>(),
  type: z.string(),
  attempt: z.int().positive(),
  first: z.int().positive(),
  replay: z.boolean(),
  /** The size of its payload, which a resend knows. Absent: the memory for a large one is set aside. */
  bytes: z.int().positive().optional(),
  /** See `isUrgent`. Earlier releases ignore it, and let the delivery wait. */
  urgent: z.literal(true).optional(),
  /** A person has resent it without a replay: by "retry now" or a redrive. Earlier releases ignore it. */
  resent: z.literal(true).optional(),
  /** Its event has `priority: "low"`. Earlier releases ignore it, and send the delivery in its turn. */
  low: z.literal(true).optional(),
  /** A person has resent it after the cancellation with this number, so only later ones select it. Earlier releases ignore it. */
  after_cancellation: z.int().positive().optional(),
  line: inLine.optional(),
  backoff: backoff.optional(),
  /** The `until` of the catch-up that has brought it forward. */
  forward: ms.optional(),
  /** Attempts of its run that were early, and do not count for its schedule. */
  early_attempts: z.int().positive().optional(),
  /** Those of them that may have repeated the handler's work. */
  after_work: z.int().positive().optional(),
  /** Its repeated failures before each of which the receiver had accepted another event. */
  singled_out: z.int().positive().optional(),
  /** Its scheduled attempts that only the receiver's limit has refused, and how many of those it has got back. */
  limited: z.int().positive().optional(),
  made_up: z.int().positive().optional(),
  /** The rank of the payload version of its first attempt, for an event with several forms. */
  rank: z.number().optional(),
});
export type DeliverItem = z.infer<typeof deliverItem>;

/** Whether somebody has resent this one event during a throttle. That attempt does not wait for it, but its retries do. */
export const isUrgent = ({ urgent, attempt, first }: DeliverItem): boolean =>
  urgent === true && attempt === first;

/** Whether the delivery yields to all others of its endpoint. At an ordered endpoint, an owner's order wins. */
export const isLow = (item: DeliverItem): boolean => item.low === true && !item.line && !isUrgent(item);

export const isRetry = ({ attempt, first }: DeliverItem): boolean => attempt > first;

/** Whether a person has asked for the delivery, so that its latency says nothing about the service. */
export const isResend = ({ replay, urgent, resent }: DeliverItem): boolean => replay || !!urgent || !!resent;

export const deliverJob = z.object({
  v: z.literal(1),
  kind: z.literal("deliver"),
  endpoint: id<EndpointId>(),
  items: z.array(deliverItem),
  by: z.string().optional(),
  throws: z.int().optional(),
  /** They wait for room alone: where their endpoint has some, they may begin before they are due. */
  early: z.literal(true).optional(),
  /** They end dead without a request: somebody cancelled them, or their mailbox is deleted. */
  cancelled: z.literal(true).optional(),
});

export const job = z.discriminatedUnion("kind", [fanoutJob, deliverJob]);
export type FanoutJob = z.infer<typeof fanoutJob>;
export type DeliverJob = z.infer<typeof deliverJob>;
export type Job = z.infer<typeof job>;

/** A row that could not be read (`lib/store/damage/`). */
const damage = z.object({
  /** For a damaged page of a file: only the family that was read. */
  key: z.custom<KvKey>(Array.isArray),
  state: z.enum(["removed", "rebuilt", "kept", "page"]),
  /** What was left of a job. */
  bytes: z.custom<Uint8Array>().optional(),
});
export type Damage = z.infer<typeof damage>;

export const deadLetter = z.object({
  id: id<Id<"deadLetter">>(),
  job,
  /** Code of the last throw, never its text. */
  error: z.string(),
  created_at: ms,
  /** The letter reports a damaged row, and its job is empty. */
  damage: damage.optional(),
});
export type DeadLetter = z.infer<typeof deadLetter>;

/**
 * An instance's sign of life, written every few seconds. `latest` is there once its clock went back: the latest
 * time it ever showed. Claims it made then lie as far ahead.
 */
export const heartbeat = z.object({
  at: ms,
  started_at: ms,
  latest: ms.optional(),
  release: z.string().optional(),
  /** The newest store version that it knows. Two builds may have the same release number, and differ in this. */
  store_version: z.int().optional(),
  /** For how long it may be silent, ms. */
  dead_after: ms.optional(),
  /** It sends nothing: its store is held, or its deliveries are off. */
  deliveries_off: z.literal(true).optional(),
  /** The background tasks that have made no progress for `ms`. Absent: none is stuck. */
  stuck: z.array(z.object({ task: z.string(), ms })).optional(),
});
export type Heartbeat = z.infer<typeof heartbeat>;
/** For a heartbeat that does not say how long its instance may be silent. */
const DEFAULT_DEAD_AFTER_MS = 5 * SECOND_MS;
/** For how long an instance may be silent, ms. Each says it itself, for not all have the same pace. */
export const deadAfterOf = ({ dead_after = DEFAULT_DEAD_AFTER_MS }: Heartbeat): number => dead_after;

/** An endpoint's id, with a suffix for all but its main queue (`job_queues.ts`). */
export type QueueName = EndpointId | `${EndpointId}${string}`;

export const jobKeys = {
  job: (shard: number, due: number, jobId: JobId): Key<Job> => ["job", shard, due, jobId],
  jobsOfShard: (shard: number): Prefix<Job> => ["job", shard],
  /** All queues sort before the shards. */
  queued: (queue: QueueName, due: number, jobId: JobId): Key<Job> => ["job", queue, due, jobId],
  queue: (queue: QueueName): Prefix<Job> => ["job", queue],
  jobs: (): Prefix<Job> => ["job"],
  wakeup: (due: number, endpoint: EndpointId, id: string): Key<true> => ["job_wake", due, endpoint, id],
  mergedWakeup: (due: number, endpoint: EndpointId): Key<true> => ["job_wake", due, endpoint],
  wakeups: (): Prefix<true> => ["job_wake"],
  /** Jobs that wait until their partner is active again, or their paused endpoint goes on. */
  parked: (endpoint: EndpointId, jobId: JobId): Key<DeliverJob> => ["parked", endpoint, jobId],
  parkedOf: (endpoint: EndpointId): Prefix<DeliverJob> => ["parked", endpoint],
  parkedAll: (): Prefix<DeliverJob> => ["parked"],
  /** A job that waits until its endpoint has another version than this one. */
  parkedForCode: (
    endpoint: EndpointId,
    jobId: JobId,
    version: number,
  ): Key<DeliverJob> => ["parked", endpoint, jobId, version],
  deadLetter: (dlq: Id<"deadLetter">): Key<DeadLetter> => ["dlq", dlq],
  deadLetters: (): Prefix<DeadLetter> => ["dlq"],
  heartbeat: (instance: string): Key<Heartbeat> => ["instance", instance],
  heartbeats: (): Prefix<Heartbeat> => ["instance"],
};
