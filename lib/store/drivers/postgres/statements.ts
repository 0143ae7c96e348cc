/**
 * What a session of the store is given when it begins: its settings and its prepared statements.
 * Behind a pooler the session is shared, so each transaction gets them instead.
 */
import { SECOND_MS } from "../../../limits.ts";
import { type Connection, NO_TIME_LIMIT, PgError } from "../../../postgres/connection.ts";
import { isDirect, SERVER_START } from "../../../postgres/pooler.ts";
import { OLDEST_TRANSACTIONS } from "./oldest_transactions.ts";
import { PooledCalls } from "./pooled_calls.ts";
import { type Layout, readRelease, type Table } from "./schema/layout.ts";
import type { ServerWatch } from "./server.ts";
import type { Caller } from "./session.ts";
import { ADVANCE_VERSIONS, type Versions } from "./commit/versions.ts";

/** The server ends a statement after so long. It is less than a caller waits, so nothing lands behind its back. */
export const STATEMENT_MS = 5 * SECOND_MS;
/**
 * A row that is locked for longer is kept by a person, or by a session that hangs. Of two commits that wait for each
 * other the server ends one before that, after a second, and the other goes on.
 */
const LOCK_MS = 2 * SECOND_MS;

/**
 * Every statement finds its rows by their keys. Statistics of a queue are always old, so the planner is told. The role or
 * the database may have settings for other work: they count no more.
 */
const SETTINGS = {
  search_path: "pg_catalog",
  default_transaction_isolation: "read committed",
  statement_timeout: STATEMENT_MS,
  lock_timeout: LOCK_MS,
  plan_cache_mode: "force_generic_plan",
  enable_seqscan: "off",
  enable_bitmapscan: "off",
  enable_hashjoin: "off",
  enable_mergejoin: "off",
  jit: "off",
};

const setAll = (how: "set" | "set local"): string =>
  Object.entries(SETTINGS).map(([name, value]) => `${how} ${name} = '${value}'`).join(";");

/** What is acknowledged is on the disk, also where others on this server do without. */
const SET_SESSION = `${setAll("set")}; ${NO_TIME_LIMIT};
  select set_config('synchronous_commit', 'on', false) where current_setting('synchronous_commit') = 'off'`;

/**
 * Begins a transaction behind a pooler. A client that vanishes in the middle of one keeps no row locked. The last
 * statement does what `SET_SESSION` does for a session.
 */
export const BEGIN_POOLED = `begin isolation level read committed; ${setAll("set local")};
  set local idle_in_transaction_session_timeout = ${STATEMENT_MS};
  select case when current_setting('synchronous_commit') = 'off' then set_config('synchronous_commit', 'on', true) end,
    case when current_setting('transaction_timeout', true) <> '0' then set_config('transaction_timeout', '0', true) end`;

/** Rows that one statement removes when their time is over. */
export const EXPIRED_AT_ONCE = 2_000;

/** SQLSTATE of a server that was demoted. */
export const READ_ONLY = "25006";

/** The first half of the advisory locks of `reservations.ts`. The number is any that nobody else takes. */
const RESERVATION_LOCKS = 1887005808;

/**
 * Takes the locks $2 and reads the rows $1, and releases the locks $3. Only in a session of our own: the locks outlast
 * the transaction. The snapshot is older than the locks, so a row can miss a commit whose instance released it in
 * between. That is rare, and the check of the next commit finds it.
 */
const RESERVE =
  `select c.position::int, pg_try_advisory_lock(${RESERVATION_LOCKS}, c.lock)::int, r.value, r.version
    from unnest($1::bytea[], $2::int[]) with ordinality as c(key, lock, position)
    left join pylota_store.rows r on r.key = c.key
  union all
  select null, null, null, null from unnest($3::int[]) as c(lock)
    where pg_advisory_unlock(${RESERVATION_LOCKS}, c.lock) is null`;

/** The channel of `bells.ts`, and the statement that notifies it. */
export const CHANNEL = "pylota_store";
export const RING = `select pg_notify('${CHANNEL}', message) from unnest($1::text[]) message`;

const HISTORY = "only pylota_store.rows", QUEUE = "pylota_store.queue";

function readsOf(table: Table, from: string): Record<string, string> {
  const select = `select key, value, version from ${from}`;
  return {
    [`get_${table}`]: `${select} where key = $1`,
    [`get_many_${table}`]: `${select} where key = any($1::bytea[])`,
    [`list_${table}`]: `${select} where key >= $1 and key < $2 order by key limit $3::int`,
    [`list_back_${table}`]: `${select} where key >= $1 and key < $2 order by key desc limit $3::int`,
    // The keys $1 of both tables, and ranges of this one: their starts, ends and limits.
    [`read_${table}`]: `select key, value, version, 0 from pylota_store.rows where key = any($1::bytea[])
      union all
      select r.*, c.position from (
        select unnest($2::bytea[]), unnest($3::bytea[]), unnest($4::int[]), generate_series(1, cardinality($4::int[]))
      ) c(low, high, most, position),
      lateral (${select} where key >= c.low and key < c.high order by key limit c.most) r`,
  };
}

/** Deletes by position, since the keys are scattered over the index. A row that is being written is left for later. */
const expiryOf = (from: string): string =>
  `with gone as (delete from ${from} where ctid = any(array(
    select ctid from ${from} where expires > 0 and expires between $1::int and $2::int
    order by expires limit ${EXPIRED_AT_ONCE} for update skip locked
  )) returning expires) select count(*)::int, max(expires) from gone`;

const COMMIT_STEPS = "select pylota_store.commit_steps($1, $2, $3, $4, $5, $6)";
const peekingAt = (from: string): string => `${COMMIT_STEPS}, (select version from ${from} where key = $7)`;
const COMMITS: Record<string, string> = {
  commit_steps: COMMIT_STEPS,
  commit_peek_history: peekingAt(HISTORY),
  commit_peek_queue: peekingAt(QUEUE),
};

/** Gives the row $1 a new version, and leaves its value. */
const RENEW_ROW = "update pylota_store.rows set version = nextval('pylota_store.versions') where key = $1";

const STATEMENTS: Record<string, string> = {
  ...readsOf("history", HISTORY),
  ...readsOf("queue", QUEUE),
  ...readsOf("both", "pylota_store.rows"),
  ...COMMITS,
  advance: ADVANCE_VERSIONS,
  renew: RENEW_ROW,
  reserve: RESERVE,
  ring: RING,
  time: "select (extract(epoch from clock_timestamp()) * 1000)::bigint",
  read_transactions: OLDEST_TRANSACTIONS,
  expire_queue: expiryOf(QUEUE),
  expire_history: expiryOf(HISTORY),
};

const READS = /^(get|list|read|time)/;

/** @throws PgError with the code 25006 when the server takes no writes: it is a standby. */
export async function refuseStandby(connection: Connection): Promise<void> {
  const [row] = await connection.rows("show transaction_read_only");
  if (row!.transaction_read_only === "on") {
    throw new PgError({ C: READ_ONLY, M: "cannot write in a read-only transaction" });
  }
}

interface PrepareDeps {
  versions: Versions;
  layout: Layout;
  serverWatch: ServerWatch;
  /** Called when a failover or a restore has taken the store back to before the move of its queue. */
  migrate(): Promise<void>;
}

/** @throws PgError */
export async function prepare(
  connection: Connection,
  { versions, layout, serverWatch, migrate }: PrepareDeps,
): Promise<Caller> {
  await refuseStandby(connection);
  while (!layout.update(await readRelease(connection))) await migrate();
  const call = await isDirect(connection) ? await prepareDirect(connection) : await preparePooled(connection);
  const [row] = await call("advance", versions.advanceParameters());
  versions.record(row![0] as bigint);
  await serverWatch.observe(connection, call);
  return call;
}

async function prepareDirect(connection: Connection): Promise<Caller> {
  await connection.run(SET_SESSION);
  // The others are prepared at their first use. This one shows at the start that the schema is whole.
  await connection.prepare("commit_steps", COMMIT_STEPS);
  return (name, values) => connection.call(name, values, STATEMENTS[name]);
}

/**
 * The connection to a pooler outlives a failover. So a commit runs only on the server on which versions were skipped.
 * On another one the connection is replaced, which skips them there.
 */
async function preparePooled(connection: Connection): Promise<Caller> {
  const [row] = await connection.rows(`select ${SERVER_START} as started`);
  const isSameServer = `${SERVER_START} = ${BigInt(row!.started!)}`;
  const statements = { ...STATEMENTS };
  for (const name in COMMITS) statements[name] += ` where ${isSameServer}`;
  const calls = new PooledCalls(connection, BEGIN_POOLED);
  return async (name, values) => {
    if (name === "reserve") return [];
    const rows = await calls.call({ sql: statements[name]!, isRead: READS.test(name) }, values);
    if (name.startsWith("commit") && rows.length === 0) {
      throw calls.abandon("the server or its sequence has changed");
    }
    return rows;
  };
}
