/** Opens a Deno KV file and runs transactions on it. The schema is that of denoland/denokv, `sqlite/backend.rs`. */
import { existsSync, statfsSync } from "node:fs";
import { DatabaseSync, type StatementSync } from "node:sqlite";
import { DISK_LOW_SHARE } from "../../../../actors/outbox/storage/limits.ts";
import { realClock } from "../../../../lib/runtime/ports.ts";
import { IN_MEMORY } from "../protocol.ts";

/** How long a call waits for another process's lock, as in Deno KV. */
const LOCK_WAIT_MS = 5_000;
const MAX_LOCK_PAUSE_MS = 10;
/**
 * The log's size at which a commit copies it into the file, 32 MB. With SQLite's 1,000 pages, more than one event in a
 * hundred waits for that, and the pages of idempotency keys are copied again and again.
 */
const MAX_CHECKPOINT_PAGES = 8_000;
const MIN_CHECKPOINT_PAGES = 1_000;
const PAGE_BYTES = 4_096;
/** A growing log must not fill the part of a small disk that is reserved for the small tenants. */
const MAX_LOG_SHARE = DISK_LOW_SHARE / 10;
export const SQLITE_BUSY: number = 5;

/** Deno KV's migrations. The table `migration_state` counts those that a file has had. */
const MIGRATIONS = [
  `create table data_version (k integer primary key, version integer not null);
   insert into data_version (k, version) values (0, 0);
   create table kv (
     k blob primary key, v blob not null, v_encoding integer not null, version integer not null
   ) without rowid`,
  `create table queue (
     ts integer not null, id text not null, data blob not null,
     backoff_schedule text not null, keys_if_undelivered blob not null, primary key (ts, id)
   );
   create table queue_running (
     deadline integer not null, id text not null, data blob not null,
     backoff_schedule text not null, keys_if_undelivered blob not null, primary key (deadline, id)
   )`,
  `alter table kv add column seq integer not null default 0;
   alter table data_version add column seq integer not null default 0;
   alter table kv add column expiration_ms integer not null default -1;
   create index kv_expiration_ms_idx on kv (expiration_ms)`,
];

export function connect(path: string, readOnly: boolean): DatabaseSync {
  // A thread that restarts must not replace a deleted file with an empty store.
  if (path !== IN_MEMORY && !existsSync(path)) throw new Error("unable to open database file");
  const db = new DatabaseSync(path, { readOnly });
  try {
    if (!readOnly) retryWhileLocked(() => prepareForWrites(db, path));
    return db;
  } catch (error) {
    db.close();
    throw error;
  }
}

function checkpointPages(path: string): number {
  try {
    const { bavail, bsize } = statfsSync(path);
    const pages = Math.floor(MAX_LOG_SHARE * bavail * bsize / PAGE_BYTES);
    return Math.max(MIN_CHECKPOINT_PAGES, Math.min(MAX_CHECKPOINT_PAGES, pages));
  } catch {
    // The store is in memory, or its file system does not report free space.
    return MIN_CHECKPOINT_PAGES;
  }
}

function prepareForWrites(db: DatabaseSync, path: string): void {
  db.exec("pragma journal_mode = wal; pragma synchronous = full; pragma secure_delete = on");
  db.exec(`pragma wal_autocheckpoint = ${checkpointPages(path)}`);
  // A file that is up to date opens while another process holds the write lock.
  if (migrationsOf(db) === MIGRATIONS.length) return;
  inTransaction(db, "begin immediate", () => {
    for (const migration of MIGRATIONS.slice(migrationsOf(db))) db.exec(migration);
    db.exec(
      `create table if not exists migration_state (k integer not null primary key, version integer not null);
       replace into migration_state (k, version) values (0, ${MIGRATIONS.length})`,
    );
  });
}

function migrationsOf(db: DatabaseSync): number {
  if (db.prepare("select 1 from sqlite_master where name = 'migration_state'").get() === undefined) return 0;
  const count = Number(db.prepare("select version from migration_state where k = 0").get()?.version ?? 0);
  if (count <= MIGRATIONS.length) return count;
  throw new Error(`its format is version ${count}, and this release knows up to ${MIGRATIONS.length}`);
}

export function prepareAll<Name extends string>(
  db: DatabaseSync,
  statements: Record<Name, string>,
): Record<Name, StatementSync> {
  const prepared = Object.entries<string>(statements).map(([name, sql]) => [name, db.prepare(sql)]);
  return Object.fromEntries(prepared);
}

/** Commits what `work` did, or rolls it back if it throws. */
export function inTransaction<T>(db: DatabaseSync, begin: "begin" | "begin immediate", work: () => T): T {
  db.exec(begin);
  try {
    const result = work();
    db.exec("commit");
    return result;
  } catch (error) {
    if (db.isTransaction) db.exec("rollback"); // after some errors SQLite has rolled back by itself
    throw error;
  }
}

const sleeper = new Int32Array(new SharedArrayBuffer(4));

/**
 * Replaces SQLite's `busy_timeout`. That one sleeps up to 100 ms at a time, so a busy process would starve this
 * one, and it cannot be interrupted, so it would delay the process's exit.
 */
export function retryWhileLocked<T>(work: () => T, waitMs: number = LOCK_WAIT_MS): T {
  const startedAt = realClock();
  for (;;) {
    try {
      return work();
    } catch (error) {
      const waited = realClock() - startedAt;
      const locked = (((error as { errcode?: number }).errcode ?? 0) & 0xff) === SQLITE_BUSY;
      if (!locked || waited >= waitMs) throw error;
      Atomics.wait(sleeper, 0, 0, Math.min(1 + waited / 100, MAX_LOCK_PAUSE_MS));
    }
  }
}
