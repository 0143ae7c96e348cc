/** The last reported state of each outbox in an application's database. */
import * as z from "zod";
import type { EventKey, TenantId } from "../../ids.ts";
import { DAY_MS } from "../../limits.ts";
import type { Key, Prefix } from "../key.ts";
import { id, ms } from "./columns.ts";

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

export const MAX_OUTBOX_IDS = 20;

/** What identifies an outbox at any address. */
export const outboxIdentity = z.object({
  /** The rows of `pylota.ids`, which a copy of the database has too. Up to version 4 an outbox has none. */
  ids: z.array(z.string().max(100)).max(MAX_OUTBOX_IDS),
  /** The running server and the database in it. No copy has the same. */
  instance: z.string().max(100),
});
export type OutboxIdentity = z.infer<typeof outboxIdentity>;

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
  /** Version of the outbox SQL. */
  sql_version: z.int().positive().optional(),
  /** No relay has read yet what waits there. */
  unseen: z.literal(true).optional(),
  /** With the first and the last time that a relay read it at this address. */
  identity: outboxIdentity.extend({ first_at: ms, last_at: ms }).optional(),
  told_at: ms,
});
export type OutboxRow = z.infer<typeof outboxRow>;

/** The end of an outbox's chain of receipts (`actors/ingest/receipts.ts`). */
export const receiptsRow = z.object({
  /** The receipt that the relay last presented. Null at the start of the chain. */
  after: z.string().nullable(),
  /** The receipts that follow it: several, if a turn was sent more than once. */
  issued: z.array(z.string()),
});
export type ReceiptsRow = z.infer<typeof receiptsRow>;

/** The row expires so long after its last write. */
export const RECEIPTS_KEPT_MS = DAY_MS;

/** An entry in the log of withdrawals (`actors/outbox/relay/withdrawals.ts`). */
export const withdrawalRow = z.union([
  z.object({ events: z.array(id<EventKey>()) }),
  z.object({ tenant: id<TenantId>() }),
  // A promotion names events that its store lacks.
  z.object({ digests: z.array(z.object({ tenant: z.string(), digest: z.string() })) }),
]);
export type WithdrawalRow = z.infer<typeof withdrawalRow>;

/** An entry expires after this time. No relay sends a copy again that is older than its receipt's row can be. */
export const WITHDRAWALS_KEPT_MS = RECEIPTS_KEPT_MS;

export const outboxKeys = {
  withdrawal: (number: number): Key<WithdrawalRow> => ["outbox_withdrawal", number],
  lastWithdrawal: (): Key<number> => ["outbox_withdrawals"],
  allReceipts: (): Prefix<ReceiptsRow> => ["outbox_receipts"],
  receipts: (chain: string): Key<ReceiptsRow> => ["outbox_receipts", chain],
  outbox: (name: string): Key<OutboxRow> => ["outbox", name],
  outboxes: (): Prefix<OutboxRow> => ["outbox"],
};
