/**
 * Releases 0.12.0 to 0.15.0 ran five migrations in the background. Each had a flag in the schema row, and most had a row
 * for their cursor. A migration that such a release has finished is not repeated.
 */
import type { KvKey } from "../lib/store/key.ts";
import type { SchemaRow } from "../lib/store/rows/store.ts";
import type { Migration } from "./runner.ts";

/** The store version to which each migration converts rows. */
const FLAG_VERSIONS = {
  failures_indexed: 8,
  jobs_queued: 8,
  urls_sealed: 8,
  audit_indexed: 8,
  troubles_indexed: 9,
} as const;
type Flag = keyof typeof FLAG_VERSIONS;
const FLAGS = Object.keys(FLAG_VERSIONS) as Flag[];

const CURSORS: KvKey[] = [["failure_backfill"], ["url_backfill"], ["audit_backfill"], ["trouble_backfill"]];

/** Whether the migration has ended, or the store never had an older version. */
export const hasFlag = (row: SchemaRow, flag: Flag): boolean =>
  row[flag] ?? (row.raised_at === undefined && row.version >= FLAG_VERSIONS[flag]);

/** The flags for a row that gets `raised_at`. Only they tell then which migrations the store never needed. */
export const flagsOf = (row: SchemaRow): Pick<SchemaRow, Flag> =>
  Object.fromEntries(FLAGS.filter((flag) => hasFlag(row, flag)).map((flag) => [flag, true]));

export const deleteBackgroundCursors: Migration<never> = {
  name: "background_cursors",
  isNeedless: (row) => FLAGS.every((flag) => hasFlag(row, flag)),
  async step({ committer }) {
    await committer.commit({ checks: [], writes: CURSORS.map((key) => ({ op: "delete", key })) });
    return null;
  },
};
