/** Makes the store's schema, or brings it to what this release needs. Several instances may do so at once. */
import { SECOND_MS } from "../../../../limits.ts";
import { type Connection, ConnectionEnded, PgError, silence } from "../../../../postgres/connection.ts";
import type { Timers } from "../../../../runtime/ports.ts";
import { inTime } from "../../../../runtime/waits.ts";
import { NoStoreError } from "../../../faults/store_fault.ts";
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
import { readRelease } from "./layout.ts";
import queue from "./queue.sql" with { type: "text" };
import rows from "./rows.sql" with { type: "text" };

/** A release refuses a store with a higher version. */
const VERSION = 1;
/** Changes that the previous release can work with (U1). The first adds the queue's table. A start does not wait for the others. */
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
export const BEGIN = `begin isolation level read committed; set local search_path = pg_catalog;
  set local standard_conforming_strings = on; set local statement_timeout = 0; set local lock_timeout = ${LOCK_TIMEOUT_MS};
  set local idle_in_transaction_session_timeout = ${STATEMENT_MS}; select pg_advisory_xact_lock(5796210177)`;

/**
 * @returns why the later revisions have to wait, and what to do, for people. Null: the schema is up to date.
 * @throws PgError, UnusableSchemaError, NewerSchemaError, NoStoreError, ConnectionEnded. The caller then closes the connection.
 */
export const migrate = (connection: Connection, timers: Timers, mustExist = false): Promise<string | null> =>
  withDeadline(applySteps(connection, mustExist), timers);

/** @throws ConnectionEnded when the server is silent */
export async function withDeadline<T>(work: Promise<T>, timers: Timers): Promise<T> {
  const done = await inTime(work.then((value) => ({ value })), DEADLINE_MS, null, timers);
  if (done === null) throw new ConnectionEnded(true, silence(DEADLINE_MS));
  return done.value;
}

async function applySteps(connection: Connection, mustExist: boolean): Promise<string | null> {
  let revision = await revisionOf(connection);
  if (revision === null && mustExist) throw new NoStoreError();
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
    if (revision === 0 && obstacle !== null) {
      throw new UnusableSchemaError(`the store needs the table pylota_store.queue. ${obstacle}`);
    }
    await connection.run("commit");
    return obstacle;
  } catch (error) {
    await connection.run("rollback").catch(() => {}); // the first error says more
    if (revision === null || revision === 0 || !(error instanceof PgError)) throw error;
    return `PostgreSQL refused the change (${error.message}). The next start tries again.`;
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
  const row = await readRelease(connection);
  // The tables were created for a replication or a restore, which has not filled them.
  if (row === null) {
    throw new UnusableSchemaError(
      "the table pylota_store.release is empty. Copy the rows of all tables in pylota_store, then start again.",
    );
  }
  const { schema_version: version, revision = 0 } = row;
  if (version <= VERSION && tables === "broken") throw brokenSchema(); // a newer release may have other tables
  if (version <= VERSION) return revision;
  throw new NewerSchemaError(
    `a newer release changed the store (schema ${version}, this release knows ${VERSION}). Start that release.`,
  );
}
