/** Reads which transactions hold back vacuum in the store's database. */
import { PgError } from "../../../postgres/connection.ts";
import type { OpenTransaction } from "../driver.ts";
import type { Pool } from "./pool.ts";

/**
 * A snapshot counts only in this database, and a transaction that has written counts in any. Every role sees the
 * transaction ids of other roles, but `xact_start` and `query` need `pg_read_all_stats`. Autovacuum has no role.
 */
export const OLDEST_TRANSACTIONS = `select pid, usename::text, coalesce(datname::text, 'none'),
    (extract(epoch from now() - xact_start) * 1000)::bigint, greatest(age(backend_xid), age(backend_xmin)) as since
  from pg_catalog.pg_stat_activity
  where (backend_xid is not null or backend_xmin is not null and datname = current_database())
    and pid <> pg_backend_pid() and usename is not null and query !~* '^vacuum'
  order by since desc, xact_start limit 3`;

/** SQLSTATE of a server whose administrator has closed `pg_stat_activity` to the role. */
const DENIED = "42501";

export async function oldestTransactions(pool: Pick<Pool, "call">): Promise<OpenTransaction[]> {
  const rows = await pool.call("read_transactions", []).catch((error) =>
    error instanceof PgError && error.code === DENIED ? [] : Promise.reject(error)
  );
  return rows.map(([pid, role, database, ageMs, since]) => ({
    pid: Number(pid),
    role: String(role),
    database: String(database),
    ageMs: ageMs === null ? null : Number(ageMs),
    transactionsSince: Number(since),
  }));
}
