/** The store's version as one instance sees it during the upgrade from the previous release. */
import { storeKeys } from "../../lib/store/rows/store.ts";
import { ALWAYS_WRITTEN } from "../../lib/store/versions/formats.ts";
import type { Schema } from "../../lib/store/versions/schema.ts";
import { VERSIONS } from "../../migrations/versions.ts";

/** Its check is of a row that never exists, so it passes whatever the schema row has. */
export function upgradingSchema(msSinceUpgrade: () => number, now: () => number): Schema {
  const schema = {
    get version(): number {
      return msSinceUpgrade() >= 0 ? VERSIONS.length : ALWAYS_WRITTEN;
    },
    reachedAt: () => now() - msSinceUpgrade(),
    release: "simulated",
    newestVersion: VERSIONS.length,
    check: () => ({ key: [...storeKeys.schema(), "simulated"], versionstamp: null }),
    refresh: () => Promise.resolve(),
    raise: () => Promise.resolve(),
  } satisfies Partial<Schema>;
  return schema as unknown as Schema;
}
