/** Finds the states of the schema that only a person can fix, and which PostgreSQL's own errors would not explain. */
import type { Connection } from "../../../../postgres/connection.ts";

/** The message is for people. */
export class UnusableSchemaError extends Error {
  override name = "UnusableSchemaError";
}

/** The message is for people. */
export class NewerSchemaError extends Error {
  override name = "NewerSchemaError";
}

/** It is one statement, so a migration by another instance is seen whole or not at all. */
const TABLES = `select relname as name,
    exists (select from pg_catalog.pg_index where indrelid = c.oid and indisprimary) as has_key,
    exists (select from pg_catalog.pg_attribute where attrelid = c.oid and attname = 'revision') as has_revision
  from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = relnamespace
  where nspname = 'pylota_store' and relname in ('release', 'rows', 'queue')`;

/**
 * `pg_restore --clean` of an older dump cannot drop `rows`, on which `queue` and the views depend. It drops the primary
 * key, adds the dump's rows to the others, and replaces `release`.
 */
export async function inspectTables(connection: Connection): Promise<"none" | "whole" | "broken"> {
  // Not `to_regclass`: within a transaction it may not see what another one has made since.
  const found = await connection.rows(TABLES);
  if (found.length === 0) return "none";
  const { release, rows, queue } = Object.fromEntries(found.map((table) => [table.name!, table]));
  const isMixed = (queue?.has_key === "t") !== (release?.has_revision === "t");
  return rows?.has_key === "t" && !isMixed ? "whole" : "broken";
}

export function brokenSchema(): UnusableSchemaError {
  return new UnusableSchemaError(
    "the schema pylota_store is broken: a table or a primary key is missing, or its tables come from different " +
      "releases. pg_restore --clean over an upgraded store causes this, and so does an unfinished restore. " +
      "Restore the backup into an empty database.",
  );
}

/** @throws UnusableSchemaError when an administrator has prepared the schema, and the role cannot fill it */
export async function checkMayCreate(connection: Connection): Promise<void> {
  const [denied] = await connection.rows(
    `select quote_ident(current_user) as role from pg_catalog.pg_namespace
    where nspname = 'pylota_store' and not (has_schema_privilege(oid, 'create') and has_schema_privilege(oid, 'usage'))`,
  );
  if (denied === undefined) return;
  throw new UnusableSchemaError(
    "the role may not create tables in the schema pylota_store. " +
      `As the schema's owner run: grant usage, create on schema pylota_store to ${denied.role}`,
  );
}
