/** A durable PostgreSQL server that counts statements with `pg_stat_statements`. */
import { PgServer } from "../../../tests/support/postgres.ts";
import { allRows, databaseName, DURABLE } from "../../databases.ts";
import { figure, table } from "../../report.ts";

export interface Statement {
  query: string;
  calls: number;
  rows: number;
  ms: number;
}

export async function startPostgres(settings: Record<string, string> = {}): Promise<PgServer> {
  const server = await PgServer.start({
    settings: { ...DURABLE, shared_preload_libraries: "pg_stat_statements", ...settings },
  });
  await allRows(server.url(), "create extension if not exists pg_stat_statements");
  return server;
}

export async function resetStatements(server: string): Promise<void> {
  await allRows(server, "select pg_stat_statements_reset()");
}

/** The statements that clients sent to the database `store` since the reset, the most frequent first. */
export async function readStatements(server: string, store: string): Promise<Statement[]> {
  const found = await allRows(
    server,
    `select query, calls, rows, total_exec_time as ms from pg_stat_statements join pg_database d on d.oid = dbid
     where datname = '${databaseName(store)}' order by calls desc`,
  );
  return found.map(({ query, calls, rows, ms }) => ({
    query: String(query).replace(/\s+/g, " "),
    calls: Number(calls),
    rows: Number(rows),
    ms: Number(ms),
  }));
}

export const statementsTable = (statements: readonly Statement[]): string =>
  table([
    ["calls", "rows", "ms", "statement"],
    ...statements.map(({ calls, rows, ms, query }) => [`${calls}`, `${rows}`, figure(ms), query]),
  ]);
