/** One PostgreSQL server for all tests of an isolate. It starts with the first that asks, and stops after the last. */
import { after } from "node:test";
import { Connection } from "../../lib/postgres/connection.ts";
import { PgServer } from "./postgres.ts";
import { postgresPorts } from "./postgres_ports.ts";
import { RUNTIME } from "./runtime.ts";

let shared: PgServer | null = null;

// Deno's own hook follows the tests of both `Deno.test` and `node:test`.
(RUNTIME === "deno" ? Deno.test.afterAll : after)(() => shared?.[Symbol.asyncDispose]());

/**
 * The shared server, with a new, empty database `postgres`. The databases, roles and sessions of the test before are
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
