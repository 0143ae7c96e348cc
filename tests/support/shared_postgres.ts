/** One PostgreSQL server for all tests of a file. It starts with the first that asks, and stops after the last. */
import { Connection } from "../../lib/postgres/connection.ts";
import { postgresPorts } from "../../runtimes/deno/sockets.ts";
import { PgServer } from "./postgres.ts";

let shared: PgServer | null = null;

Deno.test.afterAll(() => shared?.[Symbol.asyncDispose]());

/**
 * The file's server, with a new, empty database `postgres`. The databases, roles and sessions of the test before are
 * gone. A test may stop or crash it, but neither changes its configuration nor disposes of it.
 */
export async function sharedPostgres(): Promise<PgServer> {
  if (shared === null) return shared = await PgServer.start();
  if (!shared.running) await shared.go();
  const admin = await Connection.open(shared.url("template1"), postgresPorts);
  try {
    const drops = await admin.rows<{ statement: string }>(`
      select 1 as turn, format('drop database %I with (force)', datname) as statement
        from pg_database where not datistemplate
      union all
      select 2, format('drop role %I', rolname) from pg_roles where rolname !~ '^pg_' and rolname <> current_user
      order by turn`);
    for (const { statement } of drops) await admin.run(statement);
    await admin.run("create database postgres");
  } finally {
    admin.close();
  }
  return shared;
}
