/** Reads which service has claimed an outbox, and which database this is. `origin.ts` compares the two. */
import type { Connection } from "../../../../lib/postgres/connection.ts";
import { SERVER_START } from "../../../../lib/postgres/pooler.ts";
import { CLAIM, COUNT_IDS } from "../statements.ts";
import type { DatabaseIdentity, Origin } from "./origin.ts";

export interface Claim {
  service: string;
  /** Null: no relay has recorded it. */
  origin: Origin | null;
}

/**
 * A provider may have revoked the function, a restore without privileges leaves `pylota.ids` unreadable, and an outbox of
 * version 6 has no stamps.
 */
const READABLE =
  `select pg_catalog.has_function_privilege('pg_catalog.pg_control_system()', 'execute') as cluster,
  pg_catalog.has_table_privilege('pylota.ids', 'select') as ids,
  exists (select from pg_catalog.pg_attribute where attrelid = 'pylota.outbox'::regclass and attname = 'stamp') as stamp`;

/** `pylota.relayed` may be large, so its index is read by a skip scan. */
const STAMPS = `with recursive copies (stamp) as (
    select min(stamp) from pylota.relayed
    union all select (select min(stamp) from pylota.relayed where stamp > c.stamp) from copies c where c.stamp is not null
  ) select stamp from copies where stamp is not null union select distinct stamp from pylota.outbox order by stamp`;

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
      ${can!.stamp === "t" ? "pylota.stamp()" : "null"} as stamp,
      ${can!.stamp === "f" && can!.ids === "t" ? COUNT_IDS : "null"} as ids
    from pg_catalog.pg_database where datname = current_database()`,
  );
  const { table, database, started_at, stamp, ids } = row!;
  return {
    table: table!,
    database: database!,
    started_at: started_at!,
    address,
    stamp: stamp ?? undefined,
    ids: ids === null ? null : Number(ids),
  };
}

/** The distinct stamps of the waiting events and of the copies. An outbox of version 6 has none. */
export async function readStamps(connection: Connection, here: DatabaseIdentity): Promise<string[]> {
  if (here.stamp === undefined) return [];
  return (await connection.rows(STAMPS)).map(({ stamp }) => stamp!);
}
