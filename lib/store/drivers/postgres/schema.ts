/** Makes the store's schema, or brings it to what this release needs. Several instances may do so at once. */
import { SECOND_MS } from "../../../limits.ts";
import { type Connection, ConnectionEnded, silence } from "../../../postgres/connection.ts";
import type { Timers } from "../../../runtime/ports.ts";
import { inTime } from "../../../runtime/waits.ts";
import first from "./schema.sql" with { type: "text" };
import { STATEMENT_MS } from "./statements.ts";

/** Each step makes the next version. Instances of the release before may go on working on it. */
const STEPS = [first];
const VERSION = STEPS.length;

const LOCK_TIMEOUT_MS = 30 * SECOND_MS;
/** Ends the wait for a silent server. It covers all steps: one that rewrites a table needs more. */
const DEADLINE_MS = LOCK_TIMEOUT_MS + 15 * SECOND_MS;

/** One instance at a time, and one that vanishes loses the lock. The number is any that nobody else takes. */
const BEGIN = `begin; set local statement_timeout = 0; set local lock_timeout = ${LOCK_TIMEOUT_MS};
  set local idle_in_transaction_session_timeout = ${STATEMENT_MS}; select pg_advisory_xact_lock(5796210177)`;

/** The message is for people. */
export class NewerSchemaError extends Error {
  override name = "NewerSchemaError";
}

/** The tables were created for a replication or a restore, which has not filled them. The message is for people. */
export class UnfilledSchemaError extends Error {
  override name = "UnfilledSchemaError";
  constructor() {
    super(
      "the table pylota_store.release is empty. Copy the rows of both tables in pylota_store, then start again.",
    );
  }
}

/** @throws PgError, UnfilledSchemaError, NewerSchemaError, ConnectionEnded. The caller then closes the connection. */
export async function migrate(connection: Connection, timers: Timers): Promise<void> {
  if (await inTime<unknown>(applySteps(connection), DEADLINE_MS, "late", timers) === "late") {
    throw new ConnectionEnded(true, silence(DEADLINE_MS));
  }
}

async function applySteps(connection: Connection): Promise<void> {
  if (await versionOf(connection) === VERSION) return;
  await connection.run(BEGIN);
  try {
    const version = await versionOf(connection);
    if (version > VERSION) {
      throw new NewerSchemaError(
        `a newer release changed the store (schema ${version}, this release knows ${VERSION}). Start that release.`,
      );
    }
    for (const step of STEPS.slice(version)) await connection.run(step);
    await connection.run("commit");
  } catch (error) {
    await connection.run("rollback").catch(() => {}); // the first error says more
    throw error;
  }
}

/** 0: there is no schema. */
async function versionOf(connection: Connection): Promise<number> {
  // Not `to_regclass`: within a transaction it may not see what another one has made since.
  const tables = await connection.rows(
    "select from pg_tables where schemaname = 'pylota_store' and tablename = 'release'",
  );
  if (tables.length === 0) return 0;
  const [row] = await connection.rows("select schema_version from pylota_store.release");
  if (row === undefined) throw new UnfilledSchemaError();
  return Number(row.schema_version);
}
