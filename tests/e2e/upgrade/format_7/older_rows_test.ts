/** What came with store format 7 works on the rows of older releases: a search finds them, and their retries come early. */
import assert from "node:assert/strict";
import { MIN_NEW_EVENTS } from "../../../../actors/search/index/batches.ts";
import type { TenantId } from "../../../../lib/ids.ts";
import { HOUR_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { searchKeys } from "../../../../lib/store/rows/search.ts";
import { openSchema } from "../../../../migrations/versions.ts";
import { siteOf } from "../../../actors/accounts/deletion/support.ts";
import type { Json } from "../../../routes/api/support.ts";
import { plant } from "../../../actors/search/support.ts";
import { checkInvariants } from "../../../support/invariants.ts";
import { attempts, endpoints, events } from "../../../support/rows.ts";
import { answerAsReceivers, opened, RELEASES, releasesFrom } from "../../../support/snapshots/opened.ts";
import { World } from "../../../support/world.ts";
import { sampleOf } from "../../../support/sizes.ts";

const OLDER = RELEASES.filter((release) => !releasesFrom("0.9.0").includes(release));

for (const release of sampleOf(OLDER)) {
  Deno.test(`upgrade from ${release}: a search by owner finds its events, before and after they are indexed`, () =>
    opened(release, async (kv, facts) => {
      const w = new World(kv, 1), { tenant, id: owner, sequence } = facts.owner;
      w.time.now = facts.now;
      answerAsReceivers(w, facts);
      const stored = (await events(kv)).filter(({ row }) => row.owner === owner);
      const site = await siteOf(w, await w.isolate());
      async function checkSearch(): Promise<void> {
        const { data } = await site.ok("GET", `/v1/events?q=${owner}&limit=100`);
        assert.deepEqual(
          data.map(({ id }: Json) => id).sort(),
          stored.map(({ key, row }) => row.id ?? `evt_${key}`).sort(),
        );
        assert.equal(data.filter(({ tenant_id }: Json) => tenant_id === tenant).length, sequence);
      }
      await checkSearch();
      // Fewer events are not indexed.
      await plant(
        w.first.system.kv,
        Array(MIN_NEW_EVENTS).fill({ tenant: tenant as TenantId, owner: "other", at: w.now() }),
      );
      await w.jump(HOUR_MS - w.now() % HOUR_MS); // the hourly pass of retention starts the indexer
      await w.done(w.first.system.sweep());
      await w.advance(SECOND_MS);
      const { value: index } = await w.first.system.kv.get(searchKeys.state());
      assert.ok(stored.every(({ key }) => key < index!.upto), "they are indexed");
      await checkSearch();
      assert.deepEqual(w.first.failures, []);
    }));

  for (const [trigger, route] of [["a successful test", "test"], ["retry now", "retry-now"]]) {
    Deno.test(`upgrade from ${release}: ${trigger} sends its waiting retries early`, () =>
      opened(release, async (kv, facts) => {
        const w = new World(kv, 1), url = facts.retried[0]!.url;
        w.time.now = facts.now;
        answerAsReceivers(w, facts);
        const schema = await openSchema({ kv, now: w.now, jobShards: 8 });
        const waiting = facts.retried.filter((retry) => retry.url === url).map(({ event }) => event).sort();
        const { id } = (await endpoints(w)).find(({ value }) => value.url === url)!.value;
        const retried = async () =>
          (await attempts(w, id)).filter(({ event_id, attempt }) =>
            attempt > 1 && waiting.includes(event_id)
          );
        const site = await siteOf(w, await w.isolate({ schema }));
        const ask = () => w.done(site.ask("POST", `/v1/webhooks/${id}/${route}`));
        assert.ok((await ask()).status < 300);
        await w.advance(2 * SECOND_MS);
        assert.deepEqual(
          (await retried()).map(({ event_id, status, early }) => [event_id, status, early]).sort(),
          waiting.map((event) => [event, "succeeded", true]),
        );
        await checkInvariants(w);
        assert.deepEqual(w.first.failures, []);
      }));
  }
}
