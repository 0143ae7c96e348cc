/**
 * Tells a copy of an application's database from its original. Pure.
 *
 * A failover and a move change the database and keep the service's store. The loss of a store changes the store and keeps
 * the database. Only a copy, such as a dump that is restored into staging, changes both.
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
  /** The rows of `pylota.ids`. They become more whenever a dump is loaded into this outbox. Null: unreadable. */
  ids: number | null;
}

/** Where an outbox was last relayed, and for whom. */
export type Origin = Relayer & DatabaseIdentity;

/** A physical copy runs on another server at another address. A restart or a pooler changes only one of the two. */
export const isSameDatabase = (origin: Origin, here: DatabaseIdentity): boolean =>
  origin.table === here.table && origin.database === here.database &&
  (origin.started_at === here.started_at || origin.address === here.address);

/** Whether the tables have stayed and got the rows of another outbox, as from a restore that has not dropped them. */
export const hasForeignRows = (origin: Origin, here: DatabaseIdentity): boolean =>
  isSameDatabase(origin, here) && (here.ids ?? 0) > (origin.ids ?? Infinity);

/** Why the outbox looks like a copy to this service. Null: the service may take its events. */
export function whyCopy(origin: Origin, here: DatabaseIdentity, relayer: Relayer): string | null {
  if (hasForeignRows(origin, here)) return "the data of another outbox was loaded into it";
  if (origin.store === relayer.store) return null;
  if (isSameDatabase(origin, here) && origin.environment === relayer.environment) return null;
  return `a service with another store relayed it at ${origin.address}, in the environment "${origin.environment}"`;
}
