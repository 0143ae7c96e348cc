/** E-mail alerts: their recipients, and the queue that sends them. Only the recipient lists hold addresses (P1). */
import * as z from "zod";
import { type AttemptId, type EndpointId, type Id, PREFIX } from "../../ids.ts";
import { SECOND_MS } from "../../limits.ts";
import type { Key, Prefix } from "../key.ts";
import { id, ms } from "./columns.ts";
import { DELAY_CAUSES } from "./delays.ts";
import { disabledReason } from "./endpoints.ts";
import type { ScopeName } from "./tenants.ts";

/** It is renewed while the e-mail is being sent. */
export const ALERT_LEASE_MS = 20 * SECOND_MS;

export const alertRecipient = z.object({
  id: id<Id<"alertRecipient">>(),
  address: z.string(),
  status: z.enum(["pending", "confirmed", "unsubscribed"]),
  created_at: ms,
  /** When the last confirmation e-mail was queued. */
  requested_at: ms,
  /** When the last e-mail to it was given up. Null: it was accepted, or there was none. */
  failed_at: ms.nullable(),
});
export type AlertRecipient = z.infer<typeof alertRecipient>;

/** A change of an endpoint that its recipients are to hear of, written in the commit of that change. */
export const alertNotice = z.object({
  kind: z.enum(["failing", "recovered", "disabled"]),
  at: ms,
  /** The first failure of the incident. */
  since: ms.nullable(),
  /** The failed attempt that caused it. */
  attempt: id<AttemptId>().nullable(),
  reason: disabledReason.nullable(),
  /** The endpoint has not recovered since the last `failing`. */
  continues: z.boolean(),
  /** Of a `failing`: only these types fail, or `failed` of `total` events. An earlier release mails it as failing. */
  degraded: z.object({
    types: z.array(z.string()),
    more_types: z.int(),
    failed: z.int(),
    total: z.int().nullable(),
  }).optional(),
  /** Of a `failing`: so many events have stopped advancing. An earlier release mails it as failing. */
  delayed: z.object({ cause: z.enum(DELAY_CAUSES), events: z.int() }).optional(),
  /** Of a `recovered`: what failed is no longer sent, and has not succeeded. */
  unresolved: z.boolean().optional(),
});
export type AlertNotice = z.infer<typeof alertNotice>;

/** An endpoint's latest alert in a digest, and how many of its alerts the digest replaces. */
const digestEntry = alertNotice.pick({ kind: true, at: true }).extend({
  scope: id<ScopeName>(),
  endpoint: id<EndpointId>(),
  alerts: z.int().positive(),
  /** Its status, where `kind` does not tell it. */
  status: z.enum(["degraded", "closed"]).optional(),
});
export type DigestEntry = z.infer<typeof digestEntry>;

/** `unlisted` counts the alerts of endpoints that it has no room for. */
const alertDigest = z.object({ entries: z.array(digestEntry), unlisted: z.int().nonnegative() });
export type AlertDigest = z.infer<typeof alertDigest>;

export const queuedEmail = z.object({
  /** A ULID, from which the Message-ID is made. */
  id: z.string(),
  /** The address's key (`actors/alerts/tokens.ts`). */
  to: z.string(),
  /** Null: a confirmation or a digest. */
  notice: alertNotice.nullable(),
  /** From store version 8: an earlier release would take a digest for a confirmation. */
  digest: alertDigest.optional(),
  created_at: ms,
  /** A lease moves it (J3). */
  due: ms,
  /** Names the current lease. */
  lease: z.string().nullable(),
  failures: z.int().nonnegative(),
  /** The `MailFault` of the last try, for the doctor. */
  fault: z.object({ reason: z.string(), status: z.int().optional() }).optional(),
});
export type QueuedEmail = z.infer<typeof queuedEmail>;

/** What an endpoint's recipients were sent. */
export const alertHistory = z.object({
  last: alertNotice.shape.kind.nullable(),
  /** When such alerts were queued lately. */
  failing: z.array(ms),
  disabled: z.array(ms),
  /** Recipients whose `failing` the server has accepted. Only they get `recovered`. */
  told: z.array(id<Id<"alertRecipient">>()),
});
export type AlertHistory = z.infer<typeof alertHistory>;

/** The confirmation e-mails that count against a limit. `mailbox` is a keyed hash. */
export const alertLimit = z.object({
  sent: z.array(z.object({ at: ms, mailbox: z.string() })),
  expires_at: ms,
});
export type AlertLimit = z.infer<typeof alertLimit>;

/** The alerts or digests of the last hour, oldest first. `email` is the id of a queued e-mail. */
export const alertBudget = z.object({
  sent: z.array(z.object({ at: ms, email: z.string() })),
  expires_at: ms,
});
export type AlertBudget = z.infer<typeof alertBudget>;

/** An endpoint, its scope as a whole, or the digests of an address. */
export type AlertSubject = EndpointId | ScopeName | `digest.${string}`;

export const isEndpointSubject = (subject: AlertSubject): subject is EndpointId =>
  subject.startsWith(PREFIX.endpoint);

export const alertKeys = {
  recipients: (
    scope: ScopeName,
    subject: AlertSubject,
  ): Key<AlertRecipient[]> => ["alert_recipients", scope, subject],
  recipientsOf: (scope: ScopeName): Prefix<AlertRecipient[]> => ["alert_recipients", scope],
  allRecipients: (): Prefix<AlertRecipient[]> => ["alert_recipients"],
  /** `sequence` is the endpoint's `told.alerts`, so the order does not depend on the clocks of instances. */
  notice: (
    scope: ScopeName,
    endpoint: EndpointId,
    sequence: number,
  ): Key<AlertNotice> => ["alert_notice", scope, endpoint, sequence],
  noticesOfEndpoint: (
    scope: ScopeName,
    endpoint: EndpointId,
  ): Prefix<AlertNotice> => ["alert_notice", scope, endpoint],
  noticesOf: (scope: ScopeName): Prefix<AlertNotice> => ["alert_notice", scope],
  notices: (): Prefix<AlertNotice> => ["alert_notice"],
  /** An endpoint's alerts, or a scope's confirmations, oldest first. Absent when empty. */
  queue: (scope: ScopeName, subject: AlertSubject): Key<QueuedEmail[]> => ["alert_queue", scope, subject],
  /** An address's digests may span tenants, so their queue is the platform's. */
  digests: (to: string): Key<QueuedEmail[]> => ["alert_queue", "platform", `digest.${to}`],
  queuesOf: (scope: ScopeName): Prefix<QueuedEmail[]> => ["alert_queue", scope],
  queues: (): Prefix<QueuedEmail[]> => ["alert_queue"],
  history: (scope: ScopeName, endpoint: EndpointId): Key<AlertHistory> => ["alert_history", scope, endpoint],
  limits: (): Prefix<AlertLimit | AlertBudget> => ["alert_limit"],
  histories: (): Prefix<AlertHistory> => ["alert_history"],
  historiesOf: (scope: ScopeName): Prefix<AlertHistory> => ["alert_history", scope],
  /** @param hash keyed, of a mailbox, of a scope, or of both for a mailbox that has declined */
  limit: (hash: string): Key<AlertLimit> => ["alert_limit", hash],
  /** @param hash keyed, of an address or a scope */
  budget: (hash: string): Key<AlertBudget> => ["alert_limit", hash],
};
