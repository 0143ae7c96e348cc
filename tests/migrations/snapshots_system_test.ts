/** Each release's snapshot on PostgreSQL, in the single table that releases before 0.12.0 had. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../lib/limits.ts";
import { createFirstSchema, open, test } from "../lib/store/postgres/support.ts";
import { migrateStore } from "../support/migrations.ts";
import { checkShapes } from "../support/row_shapes.ts";
import { sharedPostgres } from "../support/shared_postgres.ts";
import { sampleOf } from "../support/sizes.ts";
import { rowsOf } from "../support/snapshots/dump.ts";
import { readSnapshot, RELEASES } from "../support/snapshots/opened.ts";
import { oldRowsIn } from "./support/old_rows.ts";
import { checkOwedIsDelivered } from "./support/owed.ts";

for (const release of sampleOf(RELEASES)) {
  test(`the snapshot of ${release} opens whole, and what was owed is delivered`, async () => {
    const url = (await sharedPostgres()).url(), { rows, facts } = await readSnapshot(release);
    await createFirstSchema(url, rowsOf(rows));
    using store = await open(url);
    await migrateStore(store.kv, { now: () => facts.now + MINUTE_MS });
    assert.deepEqual(await oldRowsIn(store.kv), []);
    await checkShapes(store.kv);
    await checkOwedIsDelivered(store.kv, facts);
  });
}
