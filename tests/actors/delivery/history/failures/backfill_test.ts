/** U1: the failures that older releases stored are added to the index. */
import assert from "node:assert/strict";
import { STATES_PER_STEP } from "../../../../../migrations/format_8/index_failures.ts";
import { SECOND_MS } from "../../../../../lib/limits.ts";
import { storeKeys } from "../../../../../lib/store/rows/store.ts";
import { siteOf } from "../../../accounts/deletion/support.ts";
import { answerAsReceivers, opened, RELEASES } from "../../../../support/snapshots/opened.ts";
import { watch } from "../../../../support/watched_kv.ts";
import { migrateSteps, migrateStore } from "../../../../support/migrations.ts";
import { World } from "../../../../support/world.ts";
import { allOf, checkEventFilters, checkIndex, indexKeys, pickyEndpoint, refusedEvents } from "./support.ts";
import { openMemoryStore } from "../../../../support/memory_store.ts";
import { sampleOf } from "../../../../support/sizes.ts";

for (const release of sampleOf(RELEASES)) {
  Deno.test(`upgrade from ${release}: its failures are in the index`, () =>
    opened(release, async (kv, facts) => {
      const w = new World(kv, 1);
      w.time.now = facts.now;
      answerAsReceivers(w, facts);
      const site = await siteOf(w, await w.isolate());
      await w.advance(2 * SECOND_MS);
      await checkIndex(w);
      assert.ok(
        (await checkEventFilters(site, `&tenant_id=${facts.tenant}`)).includes(
          "retrying",
        ),
      );
    }));
}

Deno.test("U1: the backfill resumes after a stop, and yields to a retry of a running instance", async () => {
  using store = await openMemoryStore();
  const w = new World(store, 1), site = await siteOf(w, await w.isolate());
  const { tenant, id } = await pickyEndpoint(w), count = STATES_PER_STEP + 5, kv = watch(store);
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
  await store.set(storeKeys.schema(), { version: 10, job_shards: 4, raised_at: 0 });
  await migrateSteps(kv, "failure_index", 1);
  assert.equal((await indexKeys(w)).length, 2 * STATES_PER_STEP);

  kv.beforeCommit = async () => {
    kv.beforeCommit = null;
    await site.ok("POST", `/v1/webhooks/${id}/retry-now`);
    await w.advance(20 * SECOND_MS);
  };
  await migrateStore(kv);
  await checkIndex(w);
  await checkLists(0);
});
