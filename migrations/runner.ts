/**
 * Runs every unfinished migration to its end. A start does this before it serves or delivers, so that no other code
 * has to read an older form of a row.
 *
 * The progress is one row, which changes after each step. A killed process resumes from it, and processes that start
 * together share it. The previous release may be running meanwhile (U1).
 */
import type { Ids } from "../lib/ids.ts";
import type { Random, Timers } from "../lib/runtime/ports.ts";
import type { Sealer } from "../lib/runtime/seal.ts";
import { pause } from "../lib/runtime/waits.ts";
import { type Committer, makeCommitter } from "../lib/store/commit/committer.ts";
import { type Kv, setRow, type Write } from "../lib/store/kv.ts";
import { type MigrationsRow, type SchemaRow, storeKeys } from "../lib/store/rows/store.ts";
import { usableRow } from "../lib/store/versions/schema.ts";
import { VERSIONS } from "./versions.ts";
import type { Progress } from "../lib/store/drivers/driver.ts";
import { UnmigratedStoreError } from "../lib/store/versions/unmigrated.ts";

export interface MigrationDeps {
  kv: Kv;
  /** Every write goes through it, with a check of each row that the write depends on. */
  committer: Committer;
  checksPerCommit: number;
  jobShards: number;
  /** Unix ms. */
  now(): number;
  ids: Ids;
  random: Random;
  sealer: Pick<Sealer, "seal" | "open">;
  hashKey: Uint8Array;
}

export interface Migration<Cursor> {
  /** Names it in the progress row and in the log, so it never changes. */
  name: string;
  /** Whether the schema row alone shows that there is nothing to convert. */
  isNeedless?(row: SchemaRow): boolean;
  /**
   * Converts one page, into forms that the previous release reads. A crash or a second process may repeat the step.
   * @param cursor null at the start
   * @returns the next cursor, how many rows were read, and writes for the cursor's commit. Null: nothing is left.
   */
  step(d: MigrationDeps, cursor: Cursor | null): Promise<Page<Cursor> | null>;
}

export interface Page<Cursor> {
  next: Cursor;
  rows: number;
  writes?: Write[];
}

export interface RunnerDeps extends Omit<MigrationDeps, "committer" | "jobShards"> {
  timers: Timers;
  /** Called after each step. What it throws ends the run, and the next run resumes. */
  progressed(progress: Progress): void;
}

/** Only a running service raises a store to the newest version, and its start has finished every migration. */
export const mayNeedMigrations = (version: number): boolean => version < VERSIONS.length;

/** The first migration that has not ended on this store, if any. */
const nextMigration = (
  migrations: readonly Migration<unknown>[],
  progress: MigrationsRow | null,
): Migration<unknown> | undefined => migrations.find(({ name }) => !progress?.done.includes(name));

/**
 * For a command that reads every kind of row, and must leave an older store to the release that runs on it.
 * @returns the schema row, if the store has one
 * @throws UnmigratedStoreError
 */
export async function requireMigrated(
  migrations: readonly Migration<unknown>[],
  kv: Kv,
): Promise<SchemaRow | null> {
  const [schema, progress] = await kv.getMany([storeKeys.schema(), storeKeys.migrations()]);
  const row = usableRow(schema.value, VERSIONS.length);
  if (row === null || !mayNeedMigrations(row.version) || !nextMigration(migrations, progress.value)) {
    return row;
  }
  throw new UnmigratedStoreError();
}

/**
 * The store must have been opened with `openSchema`.
 * @throws StoreInTransferError, SchemaTooNewError when that happens to the store meanwhile
 */
export async function runMigrations(migrations: readonly Migration<unknown>[], d: RunnerDeps): Promise<void> {
  for (;;) {
    const [schema, stored] = await d.kv.getMany([storeKeys.schema(), storeKeys.migrations()]);
    const row = usableRow(schema.value, VERSIONS.length)!,
      migration = nextMigration(migrations, stored.value);
    if (migration === undefined || !mayNeedMigrations(row.version)) return;

    const { name } = migration, done = stored.value?.done ?? [];
    const current = stored.value?.current?.name === name ? stored.value.current : { cursor: null, rows: 0 };
    const committer = whileUsable(d, schema.versionstamp);
    // One check of each commit is the schema row's.
    const deps = { ...d, committer, checksPerCommit: d.checksPerCommit - 1, jobShards: row.job_shards! };
    const page = migration.isNeedless?.(row) ? null : await migration.step(deps, current.cursor);

    const rows = current.rows + (page?.rows ?? 0);
    const progress: MigrationsRow = page === null
      ? { done: [...done, name] }
      : { done, current: { name, cursor: page.next, rows } };
    // The check fails if another process has made the same step. This one then continues from that one's cursor.
    const writes = [...page?.writes ?? [], setRow(storeKeys.migrations(), progress)];
    await committer.commit({ checks: [stored], writes });
    if (rows > 0) d.progressed({ name, rows, isDone: page === null });
    if (page !== null) await pause(0, d.timers); // A store may respond without yielding to the event loop (L1).
  }
}

/**
 * A committer that writes only while the store is usable. A migrating process has no heartbeat, so an export would not
 * wait for it, and could miss a row that it moves.
 */
function whileUsable({ kv, checksPerCommit }: RunnerDeps, versionstamp: string | null): Committer {
  const committer = makeCommitter(kv, { maxInFlight: 1, maxChecks: checksPerCommit });
  return {
    idle: committer.idle,
    async commit(unit) {
      for (;;) {
        const check = { key: storeKeys.schema(), versionstamp };
        const settled = await committer.commit({ ...unit, checks: [...unit.checks, check] });
        if (settled.ok) return settled;
        const found = await kv.get(storeKeys.schema());
        if (found.versionstamp === check.versionstamp) return settled;
        usableRow(found.value, VERSIONS.length);
        versionstamp = found.versionstamp;
      }
    },
  };
}
