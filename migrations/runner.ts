/**
 * Runs a migration, which converts the rows from before a store version in the background. It starts once every
 * instance writes that version, and sets its flag in the schema row when it ends. Any instance can resume it.
 */
import type { Pipeline } from "../actors/delivery/wire_pipeline.ts";
import type { Run } from "../lib/runtime/background/task.ts";
import type { Key } from "../lib/store/key.ts";
import { setRow, type Write } from "../lib/store/kv.ts";
import { MIGRATION_VERSIONS, type MigrationFlag } from "../lib/store/versions/formats.ts";

export interface Migration<Cursor> {
  doneFlag: MigrationFlag;
  /** Absent: the cursor is not stored, because the steps remove the rows that they read. */
  cursorKey?: Key<Cursor>;
  /**
   * Converts one page. A crash or a second instance may repeat the step.
   * @param cursor null at the start
   * @returns the next cursor, how many rows were read, and writes for the cursor's commit. Null: nothing is left.
   */
  step(d: Pipeline, cursor: Cursor | null): Promise<{ next: Cursor; rows: number; writes?: Write[] } | null>;
}

export async function migrate<Cursor>(migration: Migration<Cursor>, d: Pipeline, run: Run): Promise<void> {
  const { doneFlag, cursorKey: key, step } = migration, { kv, committer, schema } = d;
  if (schema === undefined || schema.versionEverywhere < MIGRATION_VERSIONS[doneFlag]) return;
  let cursor: Cursor | null = null;
  while (!schema.isMigrated(doneFlag) && !run.checkpoint()) {
    const stored = key && await kv.get(key), page = await step(d, stored ? stored.value : cursor);
    if (page === null) {
      await schema.noteMigrated(doneFlag);
      if (key && schema.isMigrated(doneFlag)) await kv.atomic().delete(key).commit();
      return;
    }
    cursor = page.next;
    if (key && stored) {
      const writes = [...page.writes ?? [], setRow(key, cursor)];
      // The check fails if another instance made the same step. That instance continues alone.
      if (!(await committer.commit({ checks: [stored], writes })).ok) return;
    }
    await run.pace(page.rows);
  }
}
