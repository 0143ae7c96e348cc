/** U1: the failures that older releases stored are listed before, during and after the backfill of the index. */
import assert from "node:assert/strict";
import { STATES_PER_STEP } from "../../../../../migrations/format_8/index_failures.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../../../lib/limits.ts";
import { makeCommitter } from "../../../../../lib/store/commit/committer.ts";
import { storeKeys } from "../../../../../lib/store/rows/store.ts";
import { openSchema } from "../../../../../migrations/versions.ts";
import { siteOf } from "../../../accounts/deletion/support.ts";
import { answerAsReceivers, opened, RELEASES } from "../../../../support/snapshots/opened.ts";
import { watch } from "../../../../support/watched_kv.ts";
import { migrateSteps } from "../../../../support/migrations.ts";
import { World } from "../../../../support/world.ts";
import { allOf, checkEventFilters, checkIndex, indexKeys, pickyEndpoint, refusedEvents } from "./support.ts";
import { openMemoryStore } from "../../../../support/memory_store.ts";
import { sampleOf } from "../../../../support/sizes.ts";

for (const release of sampleOf(RELEASES)) {
  Deno.test(`upgrade from ${release}: every migration ends, and its failures are in the index`, () =>
    opened(release, async (kv, facts) => {
      const w = new World(kv, 1);
      w.time.now = facts.now;
      answerAsReceivers(w, facts);
      // The raise has settled, while the retries of the snapshot still wait.
      const schema = await openSchema({ kv, now: () => w.now() + HOUR_MS, jobShards: 8 });
      const site = await siteOf(w, await w.isolate({ schema }));
      await w.done(w.first.system.sweep());
      await w.advance(2 * SECOND_MS);
      for (const flag of ["failures_indexed", "jobs_queued", "urls_sealed", "audit_indexed"] as const) {
        assert.ok(schema.isMigrated(flag), flag);
      }
      await checkIndex(w);
      assert.ok(
        (await checkEventFilters(site, `&tenant_id=${facts.tenant}`)).includes(
          "retrying",
        ),
      );
    }));
}

Deno.test("U1: the backfill waits for all instances, resumes after a stop, and yields to a retry", async () => {
  using store = await openMemoryStore();
  await store.set(storeKeys.schema(), { version: 7, job_shards: 1 });
  const w = new World(store, 1),
    schema = await openSchema({ kv: store, now: w.now, jobShards: 1 });
  const site = await siteOf(w, await w.isolate({ schema })),
    { tenant, id } = await pickyEndpoint(w);
  const count = STATES_PER_STEP + 5, kv = watch(store);
  const backfill = (steps: number) =>
    migrateSteps("failure_index", { kv, committer: makeCommitter(kv, { maxInFlight: 1 }), schema }, steps);
  async function checkLists(undelivered: number): Promise<void> {
    assert.equal(
      (await allOf(site, `/v1/webhooks/${id}/deliveries?status=failed`)).length,
      count,
    );
    assert.equal(
      (await allOf(site, "/v1/events?delivery_status=undelivered")).length,
      undelivered,
    );
  }
  await site.ok("PATCH", `/v1/webhooks/${id}`, { retry_schedule: [3_600] });
  await w.done(w.append(tenant, Array(count).fill(refusedEvents(1, 0)).flat()));
  await w.advance(5 * SECOND_MS);
  for (const key of await indexKeys(w)) await store.delete(key.split(" ")); // Format 7 has no index.
  await w.jump(MINUTE_MS);
  await backfill(9);
  assert.deepEqual([schema.version, await indexKeys(w)], [8, []]);
  await checkLists(count);

  await w.jump(MINUTE_MS);
  await backfill(1);
  assert.ok(!schema.isMigrated("failures_indexed") && (await indexKeys(w)).length > 0);
  await checkLists(count);

  kv.beforeCommit = async () => {
    kv.beforeCommit = null;
    await site.ok("POST", `/v1/webhooks/${id}/retry-now`);
    await w.advance(20 * SECOND_MS);
  };
  await backfill(9);
  assert.ok(schema.isMigrated("failures_indexed"));
  await checkIndex(w);
  await checkLists(0);
});

Deno.test("backfills that end together are all noted", async () => {
  using kv = await openMemoryStore();
  await kv.set(storeKeys.schema(), { version: 8, job_shards: 1, raised_at: 0 });
  const schema = await openSchema({ kv, now: () => HOUR_MS, jobShards: 1 });
  await Promise.all([
    schema.noteMigrated("audit_indexed"),
    schema.noteMigrated("failures_indexed"),
    schema.noteMigrated("urls_sealed"),
  ]);
  assert.deepEqual([
    schema.isMigrated("audit_indexed"),
    schema.isMigrated("failures_indexed"),
    schema.isMigrated("urls_sealed"),
  ], [true, true, true]);
});
