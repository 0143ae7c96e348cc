/** Makes the store's schema, or brings it to what this release needs. Several instances may do so at once. */
import { SECOND_MS } from "../../../../limits.ts";
import { type Connection, ConnectionEnded, PgError, silence } from "../../../../postgres/connection.ts";
import type { Timers } from "../../../../runtime/ports.ts";
import { inTime } from "../../../../runtime/waits.ts";
import { STATEMENT_MS } from "../statements.ts";
import decode from "../views/decode.sql" with { type: "text" };
import views from "../views/views.sql" with { type: "text" };
import commit from "./commit.sql" with { type: "text" };
import {
  brokenSchema,
  checkMayCreate,
  inspectTables,
  NewerSchemaError,
  UnusableSchemaError,
} from "./inspect.ts";
import { READ_RELEASE, type ReleaseRow } from "./layout.ts";
import queue from "./queue.sql" with { type: "text" };
import rows from "./rows.sql" with { type: "text" };

/** A release refuses a store with a higher version. */
const VERSION = 1;
/** Changes that older releases can work with (U1). This release also runs without them, so none holds up a start. */
const REVISIONS: readonly string[] = [
  queue + commit,
  /* earlier functions and views */ "",
  "",
  "",
  decode + views,
];
/** Autovacuum gives way to a lock request after a second. */
const REVISION_LOCK_MS = 3 * SECOND_MS;

const LOCK_TIMEOUT_MS = 30 * SECOND_MS;
/** Ends the wait for a silent server. It covers all steps: one that rewrites a table needs more. */
const DEADLINE_MS = LOCK_TIMEOUT_MS + 15 * SECOND_MS;

/** One instance at a time, and one that vanishes loses the lock. The number is any that nobody else takes. */
const BEGIN = `begin isolation level read committed; set local search_path = pg_catalog;
  set local standard_conforming_strings = on; set local statement_timeout = 0; set local lock_timeout = ${LOCK_TIMEOUT_MS};
  set local idle_in_transaction_session_timeout = ${STATEMENT_MS}; select pg_advisory_xact_lock(5796210177)`;

/**
 * @returns why the revisions have to wait, and what to do, for people. Null: the schema is up to date.
 * @throws PgError, UnusableSchemaError, NewerSchemaError, ConnectionEnded. The caller then closes the connection.
 */
export async function migrate(connection: Connection, timers: Timers): Promise<string | null> {
  const obstacle = await inTime<string | null | false>(applySteps(connection), DEADLINE_MS, false, timers);
  if (obstacle === false) throw new ConnectionEnded(true, silence(DEADLINE_MS));
  return obstacle;
}

async function applySteps(connection: Connection): Promise<string | null> {
  let revision = await revisionOf(connection);
  if (revision !== null && revision >= REVISIONS.length) return null;
  try {
    await connection.run(BEGIN);
    revision = await revisionOf(connection);
    let obstacle: string | null = null;
    if (revision === null) {
      await checkMayCreate(connection);
      await connection.run(
        `${rows} ${revisionsFrom(0)} update pylota_store.release set moved_before = '\\xff'`,
      );
    } else if (revision < REVISIONS.length) obstacle = await revise(connection, revision);
    await connection.run("commit");
    return obstacle;
  } catch (error) {
    await connection.run("rollback").catch(() => {}); // the first error says more
    if (revision === null || !(error instanceof PgError)) throw error;
    return `PostgreSQL refused the change (${error.message}). The service tries again every minute.`;
  }
}

/** Each function runs with its caller's rights, so the grant gives access to no row. */
const revisionsFrom = (revision: number): string =>
  `${REVISIONS.slice(revision).join("")} grant execute on all functions in schema pylota_store to public;
  update pylota_store.release set revision = ${REVISIONS.length};`;

/** @returns as `migrate` does */
async function revise(connection: Connection, revision: number): Promise<string | null> {
  const [found] = await connection.rows(`
    select relowner::regrole as owner, pg_has_role(relowner, 'member') as is_owner, (
      select pubname from pg_publication_tables where schemaname = 'pylota_store' group by pubname
        having bool_or(tablename = 'rows') and not bool_or(tablename = 'queue') limit 1
    ) as publication from pg_class where oid = 'pylota_store.rows'::regclass`);
  const { owner, is_owner, publication } = found!;
  if (is_owner !== "t") {
    return `Only the role ${owner} may change the schema. Run pylota-webhooks doctor once with its URL as PM_STORE.`;
  }
  if (publication !== null) {
    return `The subscribers of the publication ${publication} would lose the queue. Drop it, or see "Upgrade the tables" in docs/operate/postgres-store.md.`;
  }
  await connection.run(
    `set local role ${owner}; set local lock_timeout = ${REVISION_LOCK_MS}; ${revisionsFrom(revision)}`,
  );
  return null;
}

/** Null: there is no schema. */
async function revisionOf(connection: Connection): Promise<number | null> {
  const tables = await inspectTables(connection);
  if (tables === "none") return null;
  const [row] = await connection.rows(READ_RELEASE);
  // The tables were created for a replication or a restore, which has not filled them.
  if (row === undefined) {
    throw new UnusableSchemaError(
      "the table pylota_store.release is empty. Copy the rows of all tables in pylota_store, then start again.",
    );
  }
  const { schema_version: version, revision = 0 }: ReleaseRow = JSON.parse(row.release!);
  if (version <= VERSION && tables === "broken") throw brokenSchema(); // a newer release may have other tables
  if (version <= VERSION) return revision;
  throw new NewerSchemaError(
    `a newer release changed the store (schema ${version}, this release knows ${VERSION}). Start that release.`,
  );
}
