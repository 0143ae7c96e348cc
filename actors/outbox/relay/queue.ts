/**
 * The outbox in an application's database, as a relay works on it. `lib/postgres/outbox.sql` has its tables.
 *
 * A turn is one transaction: take events, send them, then delete what the service has. It holds a lock, so one relay
 * at a time works on a database. All of it also works through PgBouncer, which gives each transaction another session.
 * The outbox remembers the service of its first turn, and gives no other one a turn.
 *
 * Events are read in the order of their commits, from a floor on: PostgreSQL would else go through all that was deleted
 * before, for as long as any transaction might still see it. A commit becomes visible some time after it got its
 * position. So the floor rises only to a position below which no transaction is still to commit.
 */
import { SEND_AGAIN } from "../../../lib/errors.ts";
import { type Connection, NO_TIME_LIMIT } from "../../../lib/postgres/connection.ts";
import { OtherService } from "../../../lib/postgres/faults.ts";
import { isDirect, SERVER_START } from "../../../lib/postgres/pooler.ts";
import {
  MAX_BODY_BYTES,
  MAX_ENVELOPE_BYTES,
  MAX_SENT_EVENTS,
  MINUTE_MS,
  SECOND_MS,
} from "../../../lib/limits.ts";

/** Why the service does not take an event. */
export interface Refusal {
  code: string;
  message: string;
  fix: string;
}

/** What to do where the event waits. Nobody can send it again. */
export const refusalThere = ({ code, message, fix }: Refusal): Refusal => ({
  code,
  message,
  fix: fix === SEND_AGAIN ? "Correct the event in the outbox, or drop it." : fix,
});

/** The same, or null for an event of a deleted tenant. That one leaves the outbox like an accepted one. */
export const refusalToKeep = (
  error: Refusal & { details?: Record<string, unknown> | undefined },
): Refusal | null => error.code === "tenant_not_found" && error.details?.deleted ? null : refusalThere(error);

/** Whether it ends soon, and nobody has to do anything about it. */
export const isPassing = ({ code }: Refusal): boolean => code === "rate_limited" || code === "held_back";

/** A row of `pylota.outbox`. Whole numbers are text. */
export interface Waiting {
  id: string;
  tenant: string;
  owner: string | null;
  /** With its channels: see `type_column.ts`. */
  type: string;
  data: string;
  event_id: string | null;
  batch: string;
  place: string;
  /** In the order of commits. */
  position: string;
  /** `t`: an earlier event of its owner could not go out. So it has to wait, too. */
  held: "t" | "f";
  /** Bytes of a request with the events up to this one, at the most. */
  upto: string;
}

/** Whether nothing can be behind these events of a turn. */
export const isAll = (events: readonly Waiting[]): boolean =>
  events.length < MAX_SENT_EVENTS && Number(events.at(-1)!.upto) + MAX_EVENT_BYTES < MAX_TURN_BYTES;

/** What becomes of an event that stays. Null: it waits for an earlier one of its owner. */
export type Kept = { event: Waiting; refusal: Refusal | null };

/** The locks of `outbox.sql` have this class. */
const LOCKS = 1_887_005_807;
/** Up to this number they are those of owners. */
const LAST_OWNER = 256, SLEEPING = 257, TURN = 258;

/** A turn is one request. */
const MAX_TURN_BYTES = MAX_BODY_BYTES - 1_000, MAX_EVENT_BYTES = MAX_ENVELOPE_BYTES + 10_000;
/** A relay that vanished in its turn holds up the others for so long. A request must end sooner. */
const TURN_MS = MINUTE_MS;
/** After so many events it looks how far the floor may rise. */
const EVENTS_A_LOOK = 20;
const LOCK_WAIT_MS = 10 * SECOND_MS, STATEMENT_MS = 30 * SECOND_MS;
/** Owners that are tried again in a turn, and how many events of each. */
const MAX_OWNERS = 200, MAX_OF_OWNER = 100;

/**
 * Without statistics that fit, PostgreSQL might read whole tables, with all that was deleted. The role or the database
 * may have settings for other work: they count no more. Rows that a policy hides are an error, not an empty outbox.
 */
const SETTINGS = `
  set local search_path = pg_catalog;
  set local row_security = off;
  set local default_transaction_isolation = 'read committed';
  set local idle_in_transaction_session_timeout = ${TURN_MS};
  set local lock_timeout = ${LOCK_WAIT_MS};
  set local statement_timeout = ${STATEMENT_MS};
  set local enable_seqscan = off;
  set local enable_bitmapscan = off;
  set local enable_hashjoin = off;
  set local enable_mergejoin = off;
  set local jit = off;
  set local plan_cache_mode = force_generic_plan;`;
const BEGIN = "begin isolation level read committed;";

/**
 * From $1 on. Of the commit at $2 the events up to the place $3 are done. `offset 0` and `limit` keep PostgreSQL from
 * going the other way round, from events to commits.
 */
const NEXT = `select * from (
    select e.*, c.position,
      exists (
        select from pylota.outbox b where b.tenant = e.tenant and b.owner = e.owner and b.position is not null
      ) as held,
      sum(e.size) over (order by c.position, e.place) as upto
    from (
      select position, batch from pylota.commits where position > $1 order by position offset 0
    ) c cross join lateral (
      select id, tenant, owner, type, data, event_id, batch, place, size from pylota.outbox
        where batch = c.batch and place > case when c.position = $2 then $3 else 0 end and position is null
        order by place limit ${MAX_SENT_EVENTS}
    ) e
    order by c.position, e.place limit ${MAX_SENT_EVENTS}
  ) next where upto <= ${MAX_TURN_BYTES}`;

/**
 * Events that could not go out and are due again, each with the later ones of its owner. One that somebody is
 * correcting is left for later, for the turn would wait for him.
 */
const DUE = `select * from (
    select e.id, e.tenant, e.owner, e.type, e.data, e.event_id, e.batch, e.place, e.position, false as held,
      sum(e.size) over (order by first.retry_at, first.place, e.position, e.place) as upto
    from (
      select * from pylota.outbox where retry_at <= now() order by retry_at limit ${MAX_OWNERS}
        for update skip locked
    ) first cross join lateral (
      select first.* where first.owner is null
      union all (
        select * from pylota.outbox o
          where o.tenant = first.tenant and o.owner = first.owner and o.position is not null
          order by o.position, o.place limit ${MAX_OF_OWNER}
      )
    ) e
    order by first.retry_at, first.place, e.position, e.place limit ${MAX_SENT_EVENTS}
  ) due where upto <= ${MAX_TURN_BYTES}`;

const DELETE = `delete from pylota.outbox o using unnest($1::bigint[], $2::bigint[]) done (batch, place)
  where o.batch = done.batch and o.place = done.place`;

/** What is refused is tried again after 5 s, and more and more seldom: up to once a minute. */
const KEEP = `update pylota.outbox o set
    position = kept.position,
    refusal = kept.refusal::json,
    refused_at = case when not kept.soon then coalesce(o.refused_at, now()) end,
    retry_at = case
      when kept.soon then now() + interval '1 s'
      when kept.refusal is not null then now() + least(greatest((now() - o.refused_at) / 2, interval '5 s'), interval '60 s')
    end
  from json_to_recordset($1) kept (batch bigint, place bigint, position bigint, refusal text, soon bool)
  where o.batch = kept.batch and o.place = kept.place`;

/** Transactions that may have a position and are still to commit. One without a process is prepared. */
const COMMITTING = `select virtualtransaction as name, pid from pg_locks
  where locktype = 'advisory' and classid = ${LOCKS} and objsubid = 2 and objid <= ${LAST_OWNER}
    and database = (select oid from pg_database where datname = current_database())`;

const TAKE_TURN = `select pg_try_advisory_xact_lock(${LOCKS}, ${TURN}) as mine,
  concat(pg_relation_filenode('pylota.commits'), ' ', ${SERVER_START}) as file,
  (select id from pylota.service) as service`;

/** Its words may have characters that the database's encoding lacks. So it is stored in ASCII. */
const stored = ({ code, message, fix }: Refusal): string =>
  JSON.stringify({ code, message, fix }).replace(
    /[^\0-\x7f]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

export class Queue {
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

  /**
   * @param service the id of the one that gets the events
   * @param isDirect no pooler is in between, so the session stays the same: it keeps settings and statements.
   */
  private constructor(
    readonly connection: Connection,
    readonly service: string,
    readonly isDirect: boolean,
  ) {}

  static async over(connection: Connection, service: string): Promise<Queue> {
    const queue = new Queue(connection, service, await isDirect(connection));
    if (queue.isDirect) {
      await connection.run(SETTINGS.replaceAll("set local", "set"));
      await connection.rows(NO_TIME_LIMIT);
    }
    return queue;
  }

  #rows<T = Record<string, string | null>>(sql: string, values: string[] = []): Promise<T[]> {
    return this.connection.rows<T>(sql, values, this.isDirect);
  }

  /**
   * Begins a turn. Null: another relay has it. Else `keep` or `leave` must follow.
   * @param which what nobody has tried yet, or what is to be tried again
   * @throws OtherService
   */
  async take(which: "next" | "due"): Promise<Waiting[] | null> {
    const { connection } = this, { position, place } = this.#last;
    // They travel together. The lock is there before the events are read.
    const [, [turn], events] = await Promise.all([
      connection.run(this.isDirect ? BEGIN : BEGIN + SETTINGS),
      this.#rows(TAKE_TURN),
      which === "next"
        ? this.#rows<Waiting>(NEXT, [`${this.#floor}`, position, place])
        : this.#rows<Waiting>(DUE),
    ]);
    const { mine, file, service } = turn!;
    if (mine === "t" && file === this.#file && service === this.service) return events;
    await this.leave();
    if (service !== null && service !== this.service) throw new OtherService(service!);
    if (mine === "f") return null;
    if (service === null) await this.#claim();
    this.#file = file!;
    this.#begin();
    return await this.take(which);
  }

  /** The outbox is this service's now, unless another was quicker. */
  async #claim(): Promise<void> {
    await this.#rows("insert into pylota.service (id) values ($1) on conflict do nothing", [this.service]);
  }

  /** Reads from the start. */
  #begin(): void {
    this.#floor = this.#settled = 0;
    this.#last = { position: "0", place: "0" };
    this.#watched = { upTo: 0, committing: new Set() };
  }

  /** Ends a turn in which nothing changed. */
  async leave(): Promise<void> {
    await this.connection.run("rollback");
  }

  /**
   * Ends a turn: the service has the `sent`, and the others stay.
   * @param next all events of the turn, if nobody had tried them before
   */
  async keep(
    sent: readonly Waiting[],
    kept: readonly Kept[],
    next: readonly Waiting[] | null,
  ): Promise<void> {
    const { connection } = this, array = (numbers: string[]) => `{${numbers.join(",")}}`;
    const rows = kept.map(({ event: { batch, place, position }, refusal }) => {
      if (refusal === null) return { batch, place, position };
      return { batch, place, position, refusal: stored(refusal), soon: isPassing(refusal) };
    });
    await Promise.all([
      sent.length > 0 &&
      this.#rows(DELETE, [array(sent.map(({ batch }) => batch)), array(sent.map(({ place }) => place))]),
      rows.length > 0 && this.#rows(KEEP, [JSON.stringify(rows)]),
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

  /** From now on each commit notifies. False: one is under way that does not, or another relay sleeps. */
  async sleep(): Promise<boolean> {
    const [row] = await this.#rows(`select pg_try_advisory_lock(${LOCKS}, ${SLEEPING}) as asleep`);
    return row!.asleep === "t";
  }

  /** Commits need not notify any more. */
  async wake(): Promise<void> {
    await this.#rows(`select pg_advisory_unlock(${LOCKS}, ${SLEEPING})`);
  }
}
