/**
 * Releases 0.12.0 to 0.15.0 ran five migrations in the background. Each had a flag in the schema row, and most had a row
 * for their cursor. A migration that such a release has finished is not repeated.
 */
import { change } from "../lib/store/commit/change.ts";
import type { KvKey } from "../lib/store/key.ts";
import { setRow, type Write } from "../lib/store/kv.ts";
import { type SchemaRow, storeKeys } from "../lib/store/rows/store.ts";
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

/** Runs after those five. It sets their flags, so that a running 0.15.0 does not repeat them, and deletes its cursors. */
export const setBackgroundFlags: Migration<never> = {
  name: "background_flags",
  isNeedless: (row) => FLAGS.every((flag) => hasFlag(row, flag)),
  async step({ kv, committer }) {
    await change(committer, "background flags", async () => {
      const stored = await kv.get(storeKeys.schema());
      const flagged = { ...stored.value!, ...Object.fromEntries(FLAGS.map((flag) => [flag, true])) };
      const writes: Write[] = [
        setRow(storeKeys.schema(), flagged),
        ...CURSORS.map((key): Write => ({ op: "delete", key })),
      ];
      return { unit: { checks: [stored], writes }, result: undefined };
    });
    return null;
  },
};
