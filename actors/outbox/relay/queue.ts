/**
 * The outbox in an application's database, as a relay works on it. `lib/postgres/outbox.sql` has its tables.
 *
 * A turn is one transaction: take events, send them, then delete what the service has. It holds a lock, so one relay
 * at a time works on a database. That also works through PgBouncer, which gives each transaction another session.
 * Without a pooler, a turn can be extended to take further commits (`extension.ts`).
 * The outbox remembers the service of its first turn, and gives no other one a turn (`claim/`).
 *
 * Events are read in the order of their commits, from a floor on: PostgreSQL would else go through all that was deleted
 * before, for as long as any transaction might still see it. A commit becomes visible some time after it got its
 * position. So the floor rises only to a position below which no transaction is still to commit.
 */
import { ID_CONFLICT } from "../../../lib/errors.ts";
import { type Connection, NO_TIME_LIMIT, PgError } from "../../../lib/postgres/connection.ts";
import { readOutboxVersion } from "../../../lib/postgres/outbox_version.ts";
import { isDirect } from "../../../lib/postgres/pooler.ts";
import { type OriginSource, SessionClaim } from "./claim/session_claim.ts";
import { isPassing, type Kept, type Refusal, type Waiting } from "./events.ts";
import { TurnExtension } from "./extension.ts";
import { RetainedTable, type RetentionClocks } from "./retained/table.ts";
import type { Withdrawn } from "./service.ts";
import type { OutboxSession, Receipt, Selection } from "./session.ts";
import { readState } from "./state.ts";
import {
  asciiJson,
  BEGIN,
  COMMITTING,
  DELETE,
  DUE,
  EVICT,
  EXCLUSIVE_USE,
  GO_ON,
  KEEP,
  keysOf,
  LOCKS,
  NEXT,
  OUT_OF_STEP,
  type Query,
  SETTINGS,
  SLEEPING,
  TAKE_TURN,
} from "./statements.ts";

/** After so many events it looks how far the floor may rise. */
const EVENTS_A_LOOK = 20;

/** Its words may have characters that the database's encoding lacks. So it is stored in ASCII. */
const stored = ({ code, message, fix }: Refusal): string => asciiJson({ code, message, fix });

export class Queue implements OutboxSession {
  lastReceipt: string | null = null;
  readonly #retained: RetainedTable;
  /** Nothing up to here is to be sent. */
  #floor = 0;
  /** The last event that was taken. */
  #last = { position: "0", place: "0" };
  /** Every transaction with a position up to `upTo` has ended, once none of `committing` is there any more. */
  #watched = { upTo: 0, committing: new Set<string>() };
  /** Every transaction with a position up to here had ended before the turn began. */
  #settled = 0;

  /** Events since the floor was last looked at. */
  #since = 0;
  /**
   * The file of the commits, and its server. It is another one when the tables were made anew, emptied, or came from a
   * backup, and after a failover behind a pooler.
   */
  #file: string | null = null;
  /** Null: a pooler is in between, or the server cannot limit the lease of a session without a transaction. */
  #extension: TurnExtension | null = null;

  /** @param isDirect no pooler is in between, so the session stays the same: it keeps settings and statements. */
  private constructor(
    readonly connection: Connection,
    readonly claim: SessionClaim,
    readonly isDirect: boolean,
    clocks: RetentionClocks,
  ) {
    this.#retained = new RetainedTable(this.#rows, claim, clocks);
  }

  /** @param service the id of the one that gets the events @param source without it, no copy is recognised */
  static async over(
    connection: Connection,
    service: string,
    clocks: RetentionClocks,
    source?: OriginSource,
  ): Promise<Queue> {
    const claim = new SessionClaim(connection, service, source);
    const queue = new Queue(connection, claim, await isDirect(connection), clocks);
    if (queue.isDirect) {
      await connection.run(SETTINGS.replaceAll("set local", "set"));
      await connection.rows(NO_TIME_LIMIT);
      queue.#extension = await TurnExtension.over(connection, claim);
    }
    return queue;
  }

  readonly #rows: Query = (sql, values = []) => this.connection.rows(sql, values, this.isDirect);

  async take(which: Selection): Promise<Waiting[] | null> {
    const { connection, claim } = this, { position, place } = this.#last;
    await claim.identifyRelayer();
    // They travel together. The lock is there before the events are read.
    const [, [turn], events, receipt] = await Promise.all([
      connection.run(this.isDirect ? BEGIN : BEGIN + SETTINGS),
      this.#rows(TAKE_TURN),
      which === "next"
        ? this.#rows<Waiting>(NEXT[claim.stampSource], [`${this.#floor}`, position, place])
        : which === "due"
        ? this.#rows<Waiting>(DUE[claim.stampSource])
        : [],
      this.#retained.lastReceipt(),
    ]);
    this.lastReceipt = receipt;
    const { mine, file, sequence } = turn!;
    if (Number(sequence) < Number(position)) this.#file = null;
    if (mine === "f") {
      await this.leave();
      await claim.refuseOtherService(turn!);
      return null;
    }
    const areOwn = claim.owns(events.map(({ stamp }) => stamp)), wasChecked = await claim.check(turn!);
    if (areOwn && wasChecked && file === this.#file) {
      this.#extension?.began(turn!, which === "next" ? events : []);
      return events;
    }
    if (file === this.#file && turn!.claim !== null) await connection.run("commit");
    else await this.#begin();
    this.#file = file!;
    return await this.take(which);
  }

  /** Ends the first turn on tables that are new to this session. The next turn reads from the start. */
  async #begin(): Promise<void> {
    await readOutboxVersion(this.connection);
    if (await this.#isOutOfStep(0)) await this.connection.run("select pylota.advance_places()");
    await this.connection.run("commit");
    this.#floor = this.#settled = 0;
    this.#last = { position: "0", place: "0" };
    this.#watched = { upTo: 0, committing: new Set() };
    this.#retained.resetFloor();
    this.#extension?.reset();
  }

  async #isOutOfStep(floor: number): Promise<boolean> {
    return (await this.connection.rows(OUT_OF_STEP, [`${floor}`])).length > 0;
  }

  get canExtend(): boolean {
    return this.#extension?.canStart(this.#floor) ?? false;
  }

  extend(): Promise<void> {
    return this.#extension!.start();
  }

  takeNew(limit: number): Promise<Waiting[] | null> {
    return this.#extension!.takeNew(this.#floor, limit);
  }

  async renew(): Promise<void> {
    await this.connection.run("select");
  }

  async leave(): Promise<void> {
    await (this.#extension?.isActive ? this.#extension.end() : this.connection.run("rollback"));
  }

  async keep(
    sent: readonly Waiting[],
    kept: readonly Kept[],
    next: readonly Waiting[] | null,
    receipt?: Receipt,
  ): Promise<void> {
    if (this.#extension?.isActive && !await this.#extension.resume()) return await this.leave();
    const { connection } = this, keys = keysOf(sent);
    const rows = kept.map(({ event: { batch, place, position }, refusal }) => [
      `${batch} ${place}`,
      refusal === null ? { position } : { position, refusal: stored(refusal), soon: isPassing(refusal) },
    ]);
    const conflicts = kept.filter(({ refusal }) => refusal?.code === ID_CONFLICT).map(({ event }) => event);
    await Promise.all([
      receipt !== undefined && this.#retained.add(keys, receipt),
      sent.length > 0 && this.#rows(DELETE, keys),
      rows.length > 0 &&
      this.#rows(KEEP, [
        ...keysOf(kept.map(({ event }) => event)),
        JSON.stringify(Object.fromEntries(rows)),
      ]),
      conflicts.length > 0 && this.#rows(GO_ON, keysOf(conflicts)),
      // Behind a pooler, a statement after the commit would have neither the turn's session nor its settings.
      next !== null && !this.isDirect && this.#passed(next),
      connection.run("commit"),
      next !== null && this.isDirect && this.#passed(next),
    ]);
  }

  /** All up to the last of these events is done. Now and then it raises the floor, as far as it may rise. */
  async #passed(events: readonly Waiting[]): Promise<void> {
    const { position, place } = events.at(-1)!, from = this.#floor;
    this.#last = { position, place };
    this.#since += events.length;
    if (this.#since < EVENTS_A_LOOK) return;
    this.#since = 0;
    // Its transaction may have more events.
    this.#floor = Math.max(from, Math.min(this.#settled, Number(position) - 1));
    const [[sequence], committing] = await Promise.all([
      this.#rows("select last_value from pylota.places"),
      this.#rows(COMMITTING),
      from < this.#floor &&
      this.#rows("delete from pylota.commits where position > $1 and position <= $2", [
        `${from}`,
        `${this.#floor}`,
      ]),
    ]);
    const there = new Set(committing.map(({ name }) => name!)), watched = this.#watched;
    const prepared = committing.some(({ pid }) => pid === null);
    if (prepared || !watched.committing.isDisjointFrom(there)) return;
    this.#settled = watched.upTo;
    this.#watched = { upTo: Number(sequence!.last_value), committing: there };
  }

  tenantsAfter(surviving: readonly string[]): Promise<string[]> {
    return this.#retained.tenantsAfter(surviving);
  }

  async requeue(surviving: readonly string[], deletedTenants: readonly string[]): Promise<number> {
    const count = await this.#retained.requeue(surviving, deletedTenants);
    await this.connection.run(count === null ? "rollback" : "commit");
    return count ?? 0;
  }

  async expire(ageMs: number, isConfirmed: boolean): Promise<boolean> {
    const hasMore = await this.#retained.expire(ageMs, isConfirmed);
    await this.connection.run(hasMore === null ? "rollback" : "commit");
    return hasMore ?? true;
  }

  async withdraw(withdrawn: Withdrawn, before: string | null): Promise<string | null> {
    const found = await this.#retained.withdraw(withdrawn, before ?? "infinity");
    await this.connection.run(found === null ? "rollback" : "commit");
    return found === null ? "infinity" : found.next;
  }

  async evictFrozen(): Promise<void> {
    try {
      await this.#rows(EVICT);
    } catch (error) {
      // Where the role may not end sessions, the server's timeouts remain.
      if (!(error instanceof PgError)) throw error;
    }
  }

  /** Also notices what changes without a new file: a sequence or a clock that was set back, and foreign rows. */
  async state(): ReturnType<OutboxSession["state"]> {
    const state = await readState(this.connection);
    if (await this.#isOutOfStep(this.#floor)) this.#file = null;
    this.#retained.resetFloor();
    await this.claim.scan();
    return state;
  }

  async isInTheWay(): Promise<boolean> {
    return this.isDirect && (await this.#rows(EXCLUSIVE_USE)).length > 0;
  }

  close(): void {
    this.connection.close();
  }

  async sleep(): Promise<boolean> {
    const [row] = await this.#rows(`select pg_try_advisory_lock(${LOCKS}, ${SLEEPING}) as asleep`);
    return row!.asleep === "t";
  }

  async wake(): Promise<void> {
    await this.#rows(`select pg_advisory_unlock(${LOCKS}, ${SLEEPING})`);
  }
}
