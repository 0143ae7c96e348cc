/**
 * Tells a copy of an application's database from its original. Pure.
 *
 * A failover and a move change the database and keep the service. The loss of a store changes the store and keeps the
 * database. A copy, such as a dump that is restored into staging, changes both.
 *
 * Each row has the stamp of the database and the server that wrote it (`pylota.stamp` in `outbox.sql`). So a foreign row
 * is also recognised without the claim that it came with.
 */

/** The service that a relay works for, beyond its id, which follows from a secret that staging may share. */
export interface Relayer {
  /** The store's id. Null: the store has none yet, so it has relayed nothing. */
  store: string | null;
  /** `PM_ENV_NAME`, or else `PM_ENV`. */
  environment: string;
}

export interface DatabaseIdentity {
  /** The ids of the cluster and of the outbox's table. A restored dump has others. */
  table: string;
  /** The database's id, which tells a template from its clone. */
  database: string;
  /** When the server started. */
  started_at: string;
  /** `db.example.com:5432/shop`, as the client has reached it. */
  address: string;
  /** What a row gets that is written now. Absent: the outbox is version 6. */
  stamp?: string | undefined;
  /** In version 6, the rows of `pylota.ids`. Each dump that is loaded adds one. Null: unreadable, or a later version. */
  ids: number | null;
}

/** Where an outbox was last relayed, and for whom. */
export interface Origin extends Relayer, DatabaseIdentity {
  /** Other stamps of the outbox's own rows, from before a restart, a failover or a move. */
  adopted?: string[];
  /** The stamps of foreign rows that the relay has found. */
  foreign?: string[];
}

const hasSameIds = (origin: Origin, here: DatabaseIdentity): boolean =>
  origin.table === here.table && origin.database === here.database;

/** A physical copy runs on another server at another address. A restart or a pooler changes only one of the two. */
export const isSameDatabase = (origin: Origin, here: DatabaseIdentity): boolean =>
  hasSameIds(origin, here) && (origin.started_at === here.started_at || origin.address === here.address);

/** False after a restart, and in a physical copy at the same address. Nothing tells those two apart. */
export const isSameServer = (origin: Origin, here: DatabaseIdentity): boolean =>
  hasSameIds(origin, here) && origin.started_at === here.started_at;

/** Whether the tables of version 6 have stayed and got the rows of another outbox. */
export const wasLoaded = (origin: Origin, here: DatabaseIdentity): boolean =>
  isSameDatabase(origin, here) && (here.ids ?? 0) > (origin.ids ?? Infinity);

/** Why the claim looks like that of a copy to this service. Null: the service may continue it. */
export function whyCopy(origin: Origin, here: DatabaseIdentity, relayer: Relayer): string | null {
  if (wasLoaded(origin, here)) return FOREIGN_ROWS;
  const isSameStore = origin.store === relayer.store,
    isSameEnvironment = origin.environment === relayer.environment;
  const mayContinue = isSameStore
    ? isSameEnvironment || isSameDatabase(origin, here)
    : isSameEnvironment && isSameServer(origin, here);
  if (mayContinue) return null;
  const service = isSameStore ? "a service" : "a service with another store";
  return `${service} relayed it at ${origin.address}, in the environment "${origin.environment}"`;
}

const databaseOf = (stamp: string | undefined): string | undefined => stamp?.split(".")[0];

/** Whether this database, or a physical copy of it, wrote the stamp. */
export const isLocal = (stamp: string, here: DatabaseIdentity): boolean =>
  databaseOf(stamp) === databaseOf(here.stamp);

/** Whether a row is the outbox's own. @param origin of a claim that is continued, or null without a claim */
export function isOwn(stamp: string, origin: Origin | null, here: DatabaseIdentity): boolean {
  if (stamp === here.stamp || stamp === origin?.stamp || origin?.adopted?.includes(stamp)) return true;
  if (origin === null) return isLocal(stamp, here);
  // A relay has listed all stamps since this server started, so any other one was loaded later.
  if (origin.stamp === here.stamp || origin.foreign?.includes(stamp)) return false;
  // A claim from version 6 does not say which rows have moved with it.
  if (origin.stamp === undefined && !hasSameIds(origin, here)) return true;
  return isLocal(stamp, here) || databaseOf(stamp) === databaseOf(origin.stamp);
}

/** Whether a row was certainly written in a copy. An upgrade's stamp ends in `.0`, and may be on rows that came with it. */
export const isWrittenInCopy = (stamp: string, origin: Origin, here: DatabaseIdentity): boolean =>
  stamp === here.stamp || isLocal(stamp, here) && !hasSameIds(origin, here) && !stamp.endsWith(".0");

/** A relay may continue a claim before all rows have arrived, so it keeps this many stamps that no row has. */
const MAX_UNUSED_STAMPS = 8;

/** The origin that a relay records when it continues a claim. @param stamps those of the outbox's rows */
export function nextOrigin(
  origin: Origin | null,
  here: DatabaseIdentity,
  relayer: Relayer,
  stamps: readonly string[],
): Origin {
  if (here.stamp === undefined) return { ...relayer, ...here };
  const own = stamps.filter((stamp) => isOwn(stamp, origin, here));
  const unused = [origin?.stamp ?? [], origin?.adopted ?? []].flat().filter((stamp) => !own.includes(stamp));
  return {
    ...relayer,
    ...here,
    adopted: [...own, ...unused.slice(0, MAX_UNUSED_STAMPS)].filter((stamp) => stamp !== here.stamp),
    foreign: stamps.filter((stamp) => !own.includes(stamp)),
  };
}

export const FOREIGN_ROWS = "it holds events that were emitted in another database";
