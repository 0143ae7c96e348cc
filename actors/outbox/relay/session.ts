/**
 * What a relay needs of an application's database. `queue.ts` implements it, and so does the simulator.
 *
 * A turn is a transaction under a lock: `take` begins it, and `keep`, `requeue`, `expire`, `withdraw` or `leave` ends it. The database
 * ends the session of a relay that is silent in its turn for `TURN_LEASE_MS`. Every call on an ended session rejects.
 *
 * PostgreSQL notifies no session that is in a transaction. So an extended turn, which waits for further commits, holds
 * the lock and the lease without one.
 */
import { SECOND_MS } from "../../../lib/limits.ts";
import type { OutboxState } from "./outboxes.ts";
import type { Withdrawn } from "./service.ts";
import type { Kept, Waiting } from "./events.ts";

export const TURN_LEASE_MS = 10 * SECOND_MS;

/** The service's proof that its store has the events of a turn, and those of all turns before. */
export interface Receipt {
  id: string;
  /** For each event, the id of the tenant that has it. Null: the event was not stored. */
  tenants: (string | null)[];
}

/** Events that nobody has tried yet, those that are to be tried again, or the lock alone. */
export type Selection = "next" | "due" | "none";

export interface OutboxSession {
  /** No pooler is in between, so the relay can sleep until a commit notifies it. */
  readonly isDirect: boolean;
  /** The receipt of the newest retained turn, as of the last `take`. Null: no event is retained. */
  readonly lastReceipt: string | null;
  /** Begins a turn. Null: another relay has the turn. @throws OtherService, CopiedOutbox, ServiceFailure */
  take(which: Selection): Promise<Waiting[] | null>;
  /** Whether the open turn can be extended. */
  readonly canExtend: boolean;
  /** Extends a turn whose `take("next")` returned all that waited. From now on the session is notified of commits. */
  extend(): Promise<void>;
  /**
   * In an extended turn: the events of all commits that the turn has not taken yet, in order.
   * Null: they are `limit` or more, or the outbox has changed. The turn must end then.
   */
  takeNew(limit: number): Promise<Waiting[] | null>;
  /** Renews the turn's lease. */
  renew(): Promise<void>;
  /** Ends a turn in which nothing changed. */
  leave(): Promise<void>;
  /**
   * Ends a turn: the `sent` events leave the outbox, and the `kept` ones stay.
   * @param next all events of the turn, if nobody had tried them before. It may be a prefix of what `take` returned.
   * @param receipt with a tenant for each of `sent`. The events that have a tenant are retained under it.
   */
  keep(
    sent: readonly Waiting[],
    kept: readonly Kept[],
    next: readonly Waiting[] | null,
    receipt?: Receipt,
  ): Promise<void>;
  /** In a turn: the tenant ids of the events that `requeue` would look at. */
  tenantsAfter(surviving: readonly string[]): Promise<string[]>;
  /**
   * Ends a turn. Events that were retained after the newest of the `surviving` receipts (all, if none is known) are due
   * again, in their order and ahead of all that wait. Those of `deletedTenants` are dropped.
   * @returns how many are due again
   */
  requeue(surviving: readonly string[], deletedTenants: readonly string[]): Promise<number>;
  /**
   * Ends a turn, and deletes events that have been retained for over `ageMs`.
   * @param isConfirmed the store is known to have them
   * @returns whether more are that old
   */
  expire(ageMs: number, isConfirmed: boolean): Promise<boolean>;
  /**
   * Ends a turn. The copies of withdrawn events lose their content and are never sent again, but keep their receipts.
   * It searches a limited number of copies, the newest first.
   * @param before what the call before returned. Null starts with the newest.
   * @returns where to continue. Null: all are searched.
   */
  withdraw(withdrawn: Withdrawn, before: string | null): Promise<string | null>;
  /** Outside a turn: ends the session of a relay whose lease has run out, where the database does not by itself. */
  evictFrozen?(): Promise<void>;
  /** From now on each commit notifies. False: one is under way that does not, or another relay sleeps. */
  sleep(): Promise<boolean>;
  /** Commits need not notify any more. */
  wake(): Promise<void>;
  /** Outside a turn. Retained events do not count as waiting. */
  state(): Promise<Omit<OutboxState, "name" | "fault">>;
  /** Outside a turn: whether this session keeps somebody from dropping, renaming or cloning the database. */
  isInTheWay?(): Promise<boolean>;
  /** Rolls back an open turn, and releases the session's locks. */
  close(): void;
}

/** Opens a session, or rejects in bounded time. @param notified called for a commit, and when the session ends */
export type OpenOutbox = (notified: () => void) => Promise<OutboxSession>;
