/** The SQL of a relay's turn (`queue.ts`). */
import { ID_CONFLICT } from "../../../lib/errors.ts";
import { MAX_SENT_EVENTS, SECOND_MS } from "../../../lib/limits.ts";
import { SERVER_START } from "../../../lib/postgres/pooler.ts";
import { MAX_TURN_BYTES, type Waiting } from "./events.ts";
import { TURN_LEASE_MS } from "./session.ts";

/** Runs a statement in the relay's session. */
export type Query = <T = Record<string, string | null>>(sql: string, values?: string[]) => Promise<T[]>;

/** An array literal of numbers or ids. */
export const arrayOf = (values: readonly (string | null)[]): string => `{${values.map(String).join(",")}}`;

/** JSON that a database of any encoding can store. */
export const asciiJson = (value: object): string =>
  JSON.stringify(value).replace(
    /[^\0-\x7f]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

/** The locks of `outbox.sql` have this class. */
export const LOCKS = 1_887_005_807;
/** Up to this number they are those of owners. */
export const LAST_OWNER = 256, SLEEPING = 257, TURN = 258;

const LOCK_WAIT_MS = 10 * SECOND_MS, STATEMENT_MS = 30 * SECOND_MS;
const MAX_RETRY_DELAY = "interval '60 s'";
/** Owners that are tried again in a turn, and how many events of each. */
const MAX_OWNERS = 200, MAX_OF_OWNER = 100;

/**
 * Without statistics that fit, PostgreSQL might read whole tables, with all that was deleted. The role or the database
 * may have settings for other work: they count no more. Rows that a policy hides are an error, not an empty outbox.
 * `tcp_user_timeout` ends the session of a frozen relay that reads neither results nor notifications.
 */
export const SETTINGS = `
  set local search_path = pg_catalog;
  set local row_security = off;
  set local default_transaction_isolation = 'read committed';
  set local idle_in_transaction_session_timeout = ${TURN_LEASE_MS};
  set local tcp_user_timeout = ${TURN_LEASE_MS};
  set local lock_timeout = ${LOCK_WAIT_MS};
  set local statement_timeout = ${STATEMENT_MS};
  set local enable_seqscan = off;
  set local enable_bitmapscan = off;
  set local enable_hashjoin = off;
  set local enable_mergejoin = off;
  set local jit = off;
  set local plan_cache_mode = force_generic_plan;`;
export const BEGIN = "begin isolation level read committed;";

/** Of the event `e`. It is part of the event's id, so it must not depend on how a server's version rounds. */
export const EMITTED_AT =
  "greatest(0, (extract(epoch from date_trunc('milliseconds', e.created_at)) * 1000)::bigint) as emitted_at";
/** Whether a row is in its owner's line. One that stays because of its id is beside the line, and holds back nothing. */
const inLine = (row: string): string =>
  `${row}.position is not null and ${row}.refusal ->> 'code' is distinct from '${ID_CONFLICT}'`;
export const HELD = `exists (
    select from pylota.outbox b where b.tenant = e.tenant and b.owner = e.owner and ${inLine("b")}
  )`;

export const COUNT_IDS = "(select count(*) from pylota.ids)";

/** Where the stamp of the row `e` comes from. Version 6 has no column, so the number of its ids stands for every row. */
export type StampSource = "column" | "ids" | "none";

/** Builds a statement once for each source of stamps. */
export function byStamps(build: (stamp: string) => string): Record<StampSource, string> {
  return { column: build("e.stamp"), ids: build(`${COUNT_IDS}::text`), none: build("null::text") };
}

/**
 * From $1 on. Of the commit at $2 the events up to the place $3 are done. `offset 0` and `limit` keep PostgreSQL from
 * going the other way round, from events to commits.
 */
export const NEXT = byStamps((stamp) =>
  `select * from (
    select e.*, c.position, ${HELD} as held,
      sum(e.size) over (order by c.position, e.place) as upto
    from (
      select position, batch from pylota.commits where position > $1 order by position offset 0
    ) c cross join lateral (
      select id, tenant, owner, type, data, event_id, batch, place, size, ${stamp} as stamp, ${EMITTED_AT}
        from pylota.outbox e
        where batch = c.batch and place > case when c.position = $2 then $3 else 0 end and position is null
        order by place limit ${MAX_SENT_EVENTS}
    ) e
    order by c.position, e.place limit ${MAX_SENT_EVENTS}
  ) next where upto <= ${MAX_TURN_BYTES}`
);

/**
 * Events that could not go out and are due again, each with the later ones of its owner. One that somebody is
 * correcting is left for later, for the turn would wait for him. A time beyond the longest delay is from before
 * the clock went back, and is due too.
 */
export const DUE = byStamps((stamp) =>
  `select * from (
    select e.id, e.tenant, e.owner, e.type, e.data, e.event_id, e.batch, e.place, e.position, false as held,
      ${stamp} as stamp, ${EMITTED_AT},
      sum(e.size) over (order by first.retry_at, first.place, e.position, e.place) as upto
    from (
      select * from pylota.outbox where retry_at is not null and retry_at not between now() and clock_timestamp() + ${MAX_RETRY_DELAY}
        order by retry_at limit ${MAX_OWNERS} for update skip locked
    ) first cross join lateral (
      select first.* where first.owner is null or not (${inLine("first")})
      union all (
        select * from pylota.outbox o
          where o.tenant = first.tenant and o.owner = first.owner and ${inLine("o")} and ${inLine("first")}
          order by o.position, o.place limit ${MAX_OF_OWNER}
      )
    ) e
    order by first.retry_at, first.place, e.position, e.place limit ${MAX_SENT_EVENTS}
  ) due where upto <= ${MAX_TURN_BYTES}`
);

/**
 * The rows with the batches $1 and the places $2. This must not be a join: with statistics that say the table is empty,
 * PostgreSQL would read the whole index for it. `is true` keeps the last condition from becoming one.
 */
const LISTED = `batch = any($1::bigint[])
  and place between (select min(p) from unnest($2::bigint[]) p) and (select max(p) from unnest($2::bigint[]) p)
  and ((batch, place) in (select * from unnest($1::bigint[], $2::bigint[]))) is true`;

export const keysOf = (
  events: readonly Waiting[],
): string[] => [arrayOf(events.map(({ batch }) => batch)), arrayOf(events.map(({ place }) => place))];

export const DELETE = `delete from pylota.outbox where ${LISTED}`;

/** What is refused is tried again after 5 s, and more and more seldom: up to once a minute. $3 is keyed by "batch place". */
export const KEEP = `update pylota.outbox o set (position, refusal, refused_at, retry_at) = (
    select kept.position, kept.refusal::json,
      case when not kept.soon then coalesce(o.refused_at, now()) end,
      case
        when kept.soon then now() + interval '1 s'
        when kept.refusal is not null then now() + least(greatest((now() - o.refused_at) / 2, interval '5 s'), ${MAX_RETRY_DELAY})
      end
    from jsonb_to_record($3::jsonb -> concat(o.batch, ' ', o.place)) kept (position bigint, refusal text, soon bool)
  ) where ${LISTED}`;

/**
 * Makes the lines of the listed rows' owners go on. The outbox's trigger makes an owner's oldest row due, which may be
 * beside the line.
 */
export const GO_ON = `update pylota.outbox set retry_at = now() where retry_at is null and ctid = any(array(
    select head.ctid from (select distinct tenant, owner from pylota.outbox where ${LISTED}) e cross join lateral (
      select ctid from pylota.outbox b where b.tenant = e.tenant and b.owner = e.owner and ${inLine("b")}
        order by position, place limit 1
    ) head
  ))`;

/** Transactions that may have a position and are still to commit. One without a process is prepared. */
export const COMMITTING = `select virtualtransaction as name, pid from pg_locks
  where locktype = 'advisory' and classid = ${LOCKS} and objsubid = 2 and objid <= ${LAST_OWNER}
    and database = (select oid from pg_database where datname = current_database())`;

/** The row of `pylota.service` as JSON. */
export const CLAIM = "(select to_json(s) from pylota.service s)";

export const TAKE_TURN = `select pg_try_advisory_xact_lock(${LOCKS}, ${TURN}) as mine,
  concat_ws(' ', pg_relation_filenode('pylota.commits'), pg_relation_filenode('pylota.places'),
    to_regclass('pylota.relayed')::oid, to_regclass('pylota.relayed_stamp')::oid, ${SERVER_START}) as file,
  (select last_value from pylota.places) as sequence,
  ${CLAIM} as claim`;

/** A row of `TAKE_TURN`. */
export type TurnRow = Record<string, string | null>;

/**
 * Whether a statement waits for all sessions to leave the database, in order to drop it, rename it or use it as a
 * template. PostgreSQL waits 5 s for that. A new session waits for the statement's end.
 */
export const EXCLUSIVE_USE = `select from pg_catalog.pg_locks
  where locktype = 'object' and classid = 'pg_catalog.pg_database'::regclass and mode in ('AccessExclusiveLock', 'ShareLock')
    and objid = (select oid from pg_catalog.pg_database where datname = pg_catalog.current_database())`;

/** The server's own timeout comes first. */
const EVICT_AFTER_MS = TURN_LEASE_MS + SECOND_MS;

/**
 * Ends the session that holds the turn, if it has waited for its client for longer than the lease. No timeout covers a
 * relay that froze in the middle of a message.
 */
export const EVICT = `select pg_catalog.pg_terminate_backend(l.pid)
  from pg_catalog.pg_locks l join pg_catalog.pg_stat_activity a using (pid)
  where l.locktype = 'advisory' and l.classid = ${LOCKS} and l.objid = ${TURN} and l.objsubid = 2 and l.granted
    and a.datname = pg_catalog.current_database() and a.usename = current_user and a.wait_event_type = 'Client'
    and a.state_change < pg_catalog.clock_timestamp() - interval '${EVICT_AFTER_MS} ms'`;

const DRAWN = "(select last_value - (not is_called)::int from pylota.places)";

/** Finds a row if commits have appeared up to the floor $1, or the sequence is behind, as after logical replication. */
export const OUT_OF_STEP = `select where exists (select from pylota.commits where position <= $1)
  or exists (select from pylota.commits where position > ${DRAWN})
  or exists (select from pylota.outbox where position > ${DRAWN})`;

/** An unused number below all others. As batch and position, it puts events ahead of all that wait. */
export const FRONT = "(select least((select batch from pylota.outbox order by batch limit 1), 0) - 1)";
