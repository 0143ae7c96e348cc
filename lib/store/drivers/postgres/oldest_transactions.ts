/** Reads which transactions hold back vacuum in the store's database. */
import { PgError } from "../../../postgres/connection.ts";
import type { OpenTransaction } from "../driver.ts";
import type { Pool } from "./pool.ts";

/**
 * A snapshot counts only in this database, and a transaction that has written counts in any. Every role sees the
 * transaction ids of other roles, but `xact_start` and `query` need `pg_read_all_stats`. Autovacuum has no role.
 */
export const OLDEST_TRANSACTIONS =
  `select case when datname is null then 'standby' else 'session' end, pid::text,
    concat_ws(', ', 'role ' || usename, 'database ' || datname, 'application ' || nullif(application_name, '')),
    (extract(epoch from now() - xact_start) * 1000)::bigint, greatest(age(backend_xid), age(backend_xmin)) as since
  from pg_catalog.pg_stat_activity
  where (backend_xid is not null or backend_xmin is not null and coalesce(datname = current_database(), true))
    and pid <> pg_backend_pid() and usename is not null and query !~* '^vacuum'
  union all select 'prepared', quote_literal(gid), concat('role ', owner, ', database ', database),
    (extract(epoch from now() - prepared) * 1000)::bigint, age(transaction) from pg_catalog.pg_prepared_xacts
  union all select 'slot', quote_literal(slot_name), case when active then 'active' else 'inactive' end, null, age(xmin)
  from pg_catalog.pg_replication_slots where xmin is not null
  order by since desc, 4 desc nulls last limit 3`;

/** SQLSTATE of a server whose administrator has closed `pg_stat_activity` to the role. */
const DENIED = "42501";

export async function oldestTransactions(pool: Pick<Pool, "call">): Promise<OpenTransaction[]> {
  const rows = await pool.call("read_transactions", []).catch((error) =>
    error instanceof PgError && error.code === DENIED ? [] : Promise.reject(error)
  );
  return rows.map(([kind, id, details, ageMs, since]) => ({
    kind: kind as OpenTransaction["kind"],
    id: String(id),
    details: String(details),
    ageMs: ageMs === null ? null : Number(ageMs),
    transactionsSince: Number(since),
  }));
}
