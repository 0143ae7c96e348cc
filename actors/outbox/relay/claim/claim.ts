/** Reads which service has claimed an outbox, and which database this is. `origin.ts` compares the two. */
import type { Connection } from "../../../../lib/postgres/connection.ts";
import { SERVER_START } from "../../../../lib/postgres/pooler.ts";
import { CLAIM } from "../statements.ts";
import type { DatabaseIdentity, Origin } from "./origin.ts";

export interface Claim {
  service: string;
  /** Null: no relay has recorded it. */
  origin: Origin | null;
}

/** A provider may have revoked the function, and a restore without privileges leaves the table unreadable. */
const READABLE =
  `select pg_catalog.has_function_privilege('pg_catalog.pg_control_system()', 'execute') as cluster,
  pg_catalog.has_table_privilege('pylota.ids', 'select') as ids`;

/** @param row the result of `CLAIM` */
export function parseClaim(row: string | null): Claim | null {
  if (row === null) return null;
  const { id, origin, ids } = JSON.parse(row) as { id: string; origin: string | null; ids: number | null };
  return { service: id, origin: origin === null ? null : { ...JSON.parse(origin), ids } };
}

export async function readClaim(connection: Connection): Promise<Claim | null> {
  const [row] = await connection.rows(`select ${CLAIM} as claim`);
  return parseClaim(row!.claim ?? null);
}

export async function readDatabaseIdentity(
  connection: Connection,
  address: string,
): Promise<DatabaseIdentity> {
  const [can] = await connection.rows(READABLE);
  const cluster = can!.cluster === "t"
    ? "(select system_identifier from pg_catalog.pg_control_system())"
    : "null";
  const [row] = await connection.rows(
    `select concat_ws(' ', ${cluster}, 'pylota.outbox'::regclass::oid) as table, oid as database,
      ${SERVER_START} as started_at,
      ${can!.ids === "t" ? "(select count(*) from pylota.ids)" : "null"} as ids
    from pg_catalog.pg_database where datname = current_database()`,
  );
  const { table, database, started_at, ids } = row!;
  return {
    table: table!,
    database: database!,
    started_at: started_at!,
    address,
    ids: ids === null ? null : Number(ids),
  };
}
