/** Ends a service's claim on an outbox, with or without the events that wait in it. */
import type { Connection } from "../../../../lib/postgres/connection.ts";
import { readOutboxVersion } from "../../../../lib/postgres/outbox_version.ts";
import { LOCKS, TURN } from "../statements.ts";
import { readClaim, readDatabaseIdentity } from "./claim.ts";
import { hasForeignRows, isSameDatabase, type Origin } from "./origin.ts";

/** What the next service would get. */
export interface Contents {
  /** Events that no service has accepted, including refused ones. */
  waiting: number;
  /** Copies of accepted events. A service with the same `PM_HASH_KEY` and another store sends them again. */
  relayed: number;
}

export interface Inspection extends Contents {
  origin: Origin | null;
  /** The database is not the one that was last relayed, or holds the rows of another. */
  isCopy: boolean;
  /** Its tables were created since it was last relayed. */
  isRecreated: boolean;
}

/** How many transactions ago a table's primary key was created. */
const keyAge = (table: string): string =>
  `(select age(xmin) from pg_catalog.pg_constraint where conrelid = '${table}'::regclass and contype = 'p')`;

/**
 * The transactions that have emitted since a dump was restored. Such a restore, also a parallel one, creates a table's key
 * after it has loaded the rows. If the rows came after the schema, the claim is younger than its key, and this finds nothing.
 * $1 is false for a snapshot and a clone, whose keys may just have been rebuilt.
 */
const OWN_BATCHES = `select c.batch from pylota.commits c, pylota.service s
  where $1 and age(s.xmin) >= ${keyAge("pylota.service")} and age(c.xmin) < ${keyAge("pylota.commits")}`;

/** The newest commit always stays (`outbox.sql`). */
const DISCARD = `with own as (${OWN_BATCHES}), events as (
    delete from pylota.outbox o where not exists (select from own where own.batch = o.batch) returning 1
  ), commits as (
    delete from pylota.commits c where not exists (select from own where own.batch = c.batch)
      and position < (select max(position) from pylota.commits)
  ) select count(*) as events from events`;

async function countContents(connection: Connection): Promise<Contents> {
  const [row] = await connection.rows(
    "select count(*) as waiting, (select count(*) from pylota.relayed) as relayed from pylota.outbox",
  );
  return { waiting: Number(row!.waiting), relayed: Number(row!.relayed) };
}

/** @param address of the database, as `connection` has reached it @throws OlderOutbox, NewerOutbox */
export async function inspectOutbox(connection: Connection, address: string): Promise<Inspection> {
  await readOutboxVersion(connection);
  const origin = (await readClaim(connection))?.origin ?? null, contents = await countContents(connection);
  if (origin === null) return { ...contents, origin, isCopy: false, isRecreated: false };
  const here = await readDatabaseIdentity(connection, address);
  const isCopy = !isSameDatabase(origin, here) || hasForeignRows(origin, here);
  return { ...contents, origin, isCopy, isRecreated: origin.table !== here.table };
}

/**
 * One transaction, so that no relay finds the outbox released with events that are still to be discarded.
 * @returns the service that had the claim, how many waiting events were discarded, and what is left
 */
export async function releaseOutbox(
  connection: Connection,
  { discard, isRecreated }: { discard: boolean; isRecreated: boolean },
): Promise<Contents & { service: string | null; discarded: number }> {
  let discarded = 0;
  await connection.run("begin isolation level read committed");
  if (discard) {
    await connection.run(`select pg_catalog.pg_advisory_xact_lock(${LOCKS}, ${TURN})`);
    discarded = Number((await connection.rows(DISCARD, [`${isRecreated}`]))[0]!.events);
    await connection.run("delete from pylota.relayed");
  }
  const [claim] = await connection.rows<{ id: string }>("delete from pylota.service returning id");
  const left = await countContents(connection);
  await connection.run("commit");
  return { service: claim?.id ?? null, discarded, ...left };
}
