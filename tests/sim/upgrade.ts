/** The store's version as one instance sees it during the upgrade from format 7 to the newest format. */
import type { JobId } from "../../lib/ids.ts";
import type { Jobs } from "../../lib/store/jobs/jobs.ts";
import { setRow } from "../../lib/store/kv.ts";
import { jobKeys } from "../../lib/store/rows/jobs.ts";
import { FORMAT_8 } from "../../lib/store/versions/formats.ts";
import { storeKeys } from "../../lib/store/rows/store.ts";
import type { Schema } from "../../lib/store/versions/schema.ts";
import { VERSIONS } from "../../migrations/versions.ts";

/** Longer than the clocks of two instances differ. */
const SETTLED_MS = 10_000;

/** For a store without a schema row. Each instance finds out for itself that the old rows have been converted. */
export function upgradingSchema(msSinceUpgrade: () => number, now: () => number): Schema {
  const migrated = new Set<string>();
  const schema = {
    get version(): number {
      return msSinceUpgrade() >= 0 ? VERSIONS.length : FORMAT_8;
    },
    get versionEverywhere(): number {
      return msSinceUpgrade() >= SETTLED_MS ? VERSIONS.length : FORMAT_8 - 1;
    },
    reachedAt: () => now() - msSinceUpgrade(),
    release: "simulated",
    newestVersion: VERSIONS.length,
    isMigrated: (flag) => migrated.has(flag),
    noteMigrated: async (flag) => void migrated.add(flag),
    check: () => ({ key: storeKeys.schema(), versionstamp: null }),
    refresh: () => Promise.resolve(),
    raise: () => Promise.resolve(),
  } satisfies Partial<Schema>;
  return schema as unknown as Schema;
}

/** While `isOlder` holds, the instance stands for an earlier release, and writes its waiting deliveries to the shards. */
export function writeJobsInFormat7(jobs: Jobs, isOlder: () => boolean): void {
  const { write } = jobs;
  jobs.write = (job, due) => {
    const made = write(job, due);
    if (job.kind !== "deliver" || !isOlder()) return made;
    const key = jobKeys.job(jobs.shardOf(job.endpoint), due, made.row.key[3] as JobId);
    const doorbells = made.writes.filter(({ op }) => op === "enqueue");
    return { ...made, row: { ...made.row, key }, writes: [setRow(key, made.row.job), ...doorbells] };
  };
}
