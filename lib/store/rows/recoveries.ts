/** What an endpoint has not received, and the replays and recoveries that send it again. */
import * as z from "zod";
import type { EndpointId, EventKey, Id } from "../../ids.ts";
import { STOP_REASONS, type StopReason } from "../../failures/stop_reasons.ts";
import type { Key, Prefix } from "../key.ts";
import { id, ms } from "./columns.ts";
import { STORED_SELECTORS } from "../../events/statuses.ts";

/** Why an event has not reached an endpoint: that was disabled, its last attempt failed, or it fails and is tried again. */
export const loss = z.enum(["missed", "dead", "failing"]);
export type Loss = z.infer<typeof loss>;
/** Selects stored events, which need not be lost, by their delivery's status. */
export const storedSelector = z.enum(STORED_SELECTORS);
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
  /** The two times are those of a failed attempt, however old its event is. */
  by_attempts: z.literal(true).optional(),
  /** A resend started it. It leaves out the retries that are due, or that a catch-up sends. */
  resend: z.literal(true).optional(),
  /**
   * It sends the stored events of this status instead of the losses. Their count is not repeated, and is a lower bound
   * unless it is `exact`.
   */
  stored: z.object({ status: storedSelector, count: z.int().nonnegative(), exact: z.boolean() }).optional(),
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

export const recoveryKeys = {
  /** An event that a disabled endpoint would have received, and did not. A replay of it removes the row. */
  missed: (endpoint: EndpointId, event: EventKey): Key<true> => ["missed", endpoint, event],
  missedOf: (endpoint: EndpointId): Prefix<true> => ["missed", endpoint],
  allMissed: (): Prefix<true> => ["missed"],
  /**
   * A retry of the run that began with attempt `first` still waits, and will be dropped: a replay has begun a newer
   * run. Without this row the delivery would count as two that wait.
   */
  superseded: (
    endpoint: EndpointId,
    event: EventKey,
    first: number,
  ): Key<true> => ["superseded", endpoint, event, first],
  supersededOf: (endpoint: EndpointId): Prefix<true> => ["superseded", endpoint],
  allSuperseded: (): Prefix<true> => ["superseded"],
  recovery: (
    endpoint: EndpointId,
    recovery: Id<"recovery">,
  ): Key<RecoveryRow> => ["recovery", endpoint, recovery],
  recoveries: (): Prefix<RecoveryRow> => ["recovery"],
  recoveriesOf: (endpoint: EndpointId): Prefix<RecoveryRow> => ["recovery", endpoint],
  /** Keys of events. */
  recoveryPage: (
    endpoint: EndpointId,
    recovery: Id<"recovery">,
    page: number,
  ): Key<EventKey[]> => ["recovery_page", endpoint, recovery, page],
  recoveryPagesOf: (endpoint: EndpointId): Prefix<EventKey[]> => ["recovery_page", endpoint],
  /** Recoveries that are running. */
  running: (endpoint: EndpointId, recovery: Id<"recovery">): Key<true> => ["recovering", endpoint, recovery],
  allRunning: (): Prefix<true> => ["recovering"],
  runningOf: (endpoint: EndpointId): Prefix<true> => ["recovering", endpoint],
  /**
   * Written by every replay at an endpoint. One check of it replaces a check of each state that was read
   * after it.
   */
  replays: (endpoint: EndpointId): Key<true> => ["replays", endpoint],
};
