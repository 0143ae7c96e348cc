/** Ends a service's claim on an outbox, and discards or keeps the rows that came from another database. */
import type { Connection } from "../../../../lib/postgres/connection.ts";
import { readOutboxVersion } from "../../../../lib/postgres/outbox_version.ts";
import { LOCKS, TURN } from "../statements.ts";
import { readClaim, readDatabaseIdentity, readStamps } from "./claim.ts";
import {
  type DatabaseIdentity,
  isLocal,
  isOwn,
  isSameDatabase,
  isSameServer,
  isWrittenInCopy,
  type Origin,
  wasLoaded,
} from "./origin.ts";

export interface Contents {
  /** Events that no service has accepted, including refused ones. */
  waiting: number;
  /** Copies of accepted events. A service with the same `PM_HASH_KEY` and another store sends them again. */
  relayed: number;
}

export interface Inspection extends Contents {
  /**
   * `copy`: the database is not the one that was last relayed, or holds the rows of another.
   * `restarted`: it has rows from before its server started, and no relay has reached it since. A physical copy at the
   * same address looks like that too.
   */
  kind: "original" | "copy" | "restarted";
  /** Where it was last relayed, if that was another database. */
  copiedFrom: string | null;
  /** The part of its contents that came from elsewhere, or from before the restart. */
  foreign: Contents;
  /** `foreign` includes the events that were emitted here, because version 6 cannot tell them apart. */
  includesOwn: boolean;
}

/** What becomes of the foreign rows. With `leave` they stay foreign, and `discard_all` also deletes the outbox's own. */
export type Choice = "leave" | "keep" | "discard" | "discard_all";

/** The conditions on the rows of `pylota.outbox` and of `pylota.relayed`, with their values. */
interface Rows {
  events: string;
  copies: string;
  values: string[];
}

const where = (condition: string, ...values: string[]): Rows => ({
  events: condition,
  copies: condition,
  values,
});
const ALL = where("true");
const stamped = (stamps: readonly string[]): Rows =>
  where("stamp in (select json_array_elements_text($1))", JSON.stringify(stamps));

/** How many transactions ago a table's primary key was created. */
const keyAge = (table: string): string =>
  `(select age(xmin) from pg_catalog.pg_constraint where conrelid = '${table}'::regclass and contype = 'p')`;

/**
 * Without stamps, the rows that a restored dump has brought. A restore, also a parallel one, creates a table's key after
 * it has loaded the rows. If the rows came after the schema, the claim is younger than its key, and this takes all.
 */
const RESTORED: Rows = {
  ...ALL,
  events: `batch not in (select c.batch from pylota.commits c, pylota.service s
    where age(s.xmin) >= ${keyAge("pylota.service")} and age(c.xmin) < ${keyAge("pylota.commits")})`,
};

interface Survey extends Pick<Inspection, "kind" | "copiedFrom"> {
  here: DatabaseIdentity;
  stamps: string[];
  foreignStamps: string[];
  foreign: Rows;
}

/** The newest commit always stays (`outbox.sql`). */
const DELETE_EMPTY_COMMITS = `delete from pylota.commits c
  where not exists (select from pylota.outbox where batch = c.batch)
    and position < (select max(position) from pylota.commits)`;

const COPY =
  "relayed_at, ordinal, service, receipt, tenant_id, id, tenant, owner, type, data, event_id, created_at, size";

/** A relay's role has no grant to update a copy. */
const restampCopies = (condition: string): string =>
  `with old as (delete from pylota.relayed where ${condition} returning *)
  insert into pylota.relayed (${COPY}, stamp) select ${COPY}, pylota.stamp() from old`;

/** Events that were loaded without their rows of `pylota.commits` would never be read. They are queued like refused ones. */
const QUEUE_ORPHANS =
  `update pylota.outbox o set position = o.batch, retry_at = case when orphan.is_first then now() end
  from (
    select batch, place, owner is null or row_number() over (partition by tenant, owner order by batch, place) = 1
        and not exists (select from pylota.outbox b where b.tenant = e.tenant and b.owner = e.owner and b.position is not null)
      as is_first
    from pylota.outbox e where position is null and not exists (select from pylota.commits where batch = e.batch)
  ) orphan where o.batch = orphan.batch and o.place = orphan.place`;

async function count(connection: Connection, { events, copies, values }: Rows): Promise<Contents> {
  const [row] = await connection.rows(
    `select count(*) as waiting, (select count(*) from pylota.relayed where ${copies}) as relayed
      from pylota.outbox where ${events}`,
    values,
  );
  return { waiting: Number(row!.waiting), relayed: Number(row!.relayed) };
}

async function survey(connection: Connection, address: string): Promise<Survey> {
  const origin: Origin | null = (await readClaim(connection))?.origin ?? null;
  const here = await readDatabaseIdentity(connection, address), stamps = await readStamps(connection, here);
  const copiedFrom = origin === null || isSameDatabase(origin, here) ? null : origin.address;
  const loaded = stamps.filter((stamp) => !isOwn(stamp, origin, here));
  const kind = copiedFrom !== null || loaded.length > 0 || origin !== null && wasLoaded(origin, here)
    ? "copy"
    : origin === null || isSameServer(origin, here)
    ? "original"
    : "restarted";
  const isClaimForeign = copiedFrom !== null || kind === "restarted";
  const foreignStamps = isClaimForeign
    ? stamps.filter((stamp) => !isWrittenInCopy(stamp, origin!, here))
    : loaded;
  const unstamped = kind === "original" ? where("false") : origin!.table === here.table ? ALL : RESTORED;
  const foreign = here.stamp === undefined ? unstamped : stamped(foreignStamps);
  return { kind, copiedFrom, here, stamps, foreignStamps, foreign };
}

/** @param address of the database, as `connection` has reached it @throws OlderOutbox, NewerOutbox */
export async function inspectOutbox(connection: Connection, address: string): Promise<Inspection> {
  await readOutboxVersion(connection);
  const { kind, copiedFrom, foreign: rows } = await survey(connection, address);
  const foreign = await count(connection, rows), isHarmless = foreign.waiting + foreign.relayed === 0;
  return {
    ...await count(connection, ALL),
    kind: kind === "restarted" && isHarmless ? "original" : kind,
    copiedFrom,
    foreign,
    includesOwn: rows === ALL,
  };
}

/**
 * One transaction, so that no relay finds the outbox released with events that are still to be discarded.
 * @returns the service that had the claim, how many waiting events were discarded, and what is left
 */
export async function releaseOutbox(
  connection: Connection,
  address: string,
  choice: Choice,
): Promise<Contents & { service: string | null; discarded: number }> {
  let discarded = 0;
  await connection.run("begin isolation level read committed");
  await connection.run(`select pg_catalog.pg_advisory_xact_lock(${LOCKS}, ${TURN})`);
  const { here, stamps, foreignStamps, foreign } = await survey(connection, address);
  if (choice === "discard" || choice === "discard_all") {
    const { events, copies, values } = choice === "discard" ? foreign : ALL;
    const [row] = await connection.rows(
      `with copies as (delete from pylota.relayed where ${copies}),
        events as (delete from pylota.outbox where ${events} returning 1) select count(*) as events from events`,
      values,
    );
    discarded = Number(row!.events);
    await connection.run(DELETE_EMPTY_COMMITS);
  }
  // Without a claim, only rows with this database's stamp are its own.
  const adopted = stamps.filter((stamp) =>
    !isLocal(stamp, here) && (choice === "keep" || !foreignStamps.includes(stamp))
  );
  if (adopted.length > 0) {
    const { events, copies, values } = stamped(adopted);
    await connection.rows(`update pylota.outbox set stamp = pylota.stamp() where ${events}`, values);
    await connection.rows(restampCopies(copies), values);
  }
  if (choice === "keep") await connection.run(QUEUE_ORPHANS);
  const [claim] = await connection.rows<{ id: string }>("delete from pylota.service returning id");
  const left = await count(connection, ALL);
  await connection.run("commit");
  return { service: claim?.id ?? null, discarded, ...left };
}
