/** Each release's snapshot in a file, and on PostgreSQL in the single table that releases before 0.12.0 had. */
import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MINUTE_MS } from "../../lib/limits.ts";
import { createFirstSchema, open, test } from "../lib/store/postgres/support.ts";
import { migrateStore } from "../support/migrations.ts";
import { checkShapes } from "../support/row_shapes.ts";
import { sharedPostgres } from "../support/shared_postgres.ts";
import { load, rowsOf } from "../support/snapshots/dump.ts";
import { readSnapshot, RELEASES } from "../support/snapshots/opened.ts";
import { oldRowsIn } from "./support/old_rows.ts";
import { checkOwedIsDelivered } from "./support/owed.ts";

async function checkOpensWhole(kv, facts) {
  await migrateStore(kv, { now: () => facts.now + MINUTE_MS });
  assert.deepEqual(await oldRowsIn(kv), []);
  await checkShapes(kv);
  await checkOwedIsDelivered(kv, facts);
}

for (const release of RELEASES) {
  Deno.test(`the snapshot of ${release} opens whole in a file, and what was owed is delivered`, async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "pm-snapshot-"));
    using kv = await Deno.openKv(join(folder.path, "pm.db"));
    const { rows, facts } = await readSnapshot(release);
    await load(kv, rows);
    await checkOpensWhole(kv, facts);
  });

  test(`the snapshot of ${release} opens whole, and what was owed is delivered`, async () => {
    const url = (await sharedPostgres()).url(), { rows, facts } = await readSnapshot(release);
    await createFirstSchema(url, rowsOf(rows));
    using store = await open(url);
    await checkOpensWhole(store.kv, facts);
  });
}
