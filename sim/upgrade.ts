/** The store's version as one instance sees it during the upgrade from format 7 to the newest format. */
import { FORMAT_8 } from "../lib/store/versions/formats.ts";
import { storeKeys } from "../lib/store/rows/store.ts";
import type { Schema } from "../lib/store/versions/schema.ts";
import { VERSIONS } from "../migrations/versions.ts";

/** For a store without a schema row. Each instance finds out for itself that the old rows have been converted. */
export function upgradingSchema(msSinceUpgrade: () => number, now: () => number): Schema {
  const schema = {
    get version(): number {
      return msSinceUpgrade() >= 0 ? VERSIONS.length : FORMAT_8 - 1;
    },
    get raisedAt(): number {
      return now() - msSinceUpgrade();
    },
    release: "simulated",
    jobsQueued: false as boolean,
    noteJobsQueued: async (): Promise<void> => void (schema.jobsQueued = true),
    auditIndexed: false as boolean,
    noteAuditIndexed: async (): Promise<void> => void (schema.auditIndexed = true),
    urlsSealed: false as boolean,
    noteUrlsSealed: async (): Promise<void> => void (schema.urlsSealed = true),
    failuresIndexed: false as boolean,
    noteFailuresIndexed: async (): Promise<void> => void (schema.failuresIndexed = true),
    check: () => ({ key: storeKeys.schema(), versionstamp: null }),
    refresh: () => Promise.resolve(),
    raise: () => Promise.resolve(),
  } satisfies Partial<Schema>;
  return schema as unknown as Schema;
}
