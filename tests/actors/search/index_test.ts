/** The search index: it finds what reading every event finds, with few reads, whatever happens to the store. */
import assert from "node:assert/strict";
import { BATCH_EVENTS } from "../../../actors/search/index/batches.ts";
import { Indexer } from "../../../actors/search/index/indexer.ts";
import { NameLookup } from "../../../actors/search/index/lookup.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { realRandom, realTimers } from "../../../lib/runtime/ports.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { searchKeys } from "../../../lib/store/rows/search.ts";
import { type Api, withApi, world as accounts } from "../../routes/api/support.ts";
import { world } from "../../support/world.ts";
import { allPages, apiOf, idsOf, plant, search } from "./support.ts";
import { fullSizeTest } from "../../support/sizes.ts";

const indexerOf = ({ services }: Api): Indexer =>
  new Indexer({ ...services, timers: realTimers, random: realRandom });

/** As after a pass of retention. */
function maintain(indexer: Indexer, stopping = (): boolean => false): Promise<void> {
  indexer.wantMaintenance();
  return indexer.run(stopping);
}

const newestIds = (events: readonly StoredEvent[]): string[] => events.map(({ id }) => id).sort().reverse();

const rowsOf = (kv: Deno.Kv, family: string) => Array.fromAsync(kv.list({ prefix: [family] }));

for (const others of [0, 20]) {
  Deno.test(
    `search index: with ${
      3 + others
    } tenants, two indexers and a stop, every owner and type is found in each scope`,
    withApi(async (api) => {
      const { platform, p, q, lone } = await accounts(api), start = api.now - HOUR_MS;
      for (let i = 0; i < others; i++) await api.tenant(platform, `other-${i}`);
      const scopes = [{ tenant: p.tenant, partner: p.id }, { tenant: q.tenant, partner: q.id }, {
        tenant: lone,
      }];
      const events = await plant(
        api.kv,
        Array.from({ length: BATCH_EVENTS + 500 }, (_, i) => ({
          ...scopes[i % 3]!,
          owner: i % 40 === 7 ? "frequent" : `order-${i % 1_000}`,
          type: i % 2_000 === 1 ? "order.refunded" : "order.paid",
          at: start + (i >> 4),
        })),
      );
      await maintain(indexerOf(api), () => true); // one batch
      await Promise.all([maintain(indexerOf(api)), maintain(indexerOf(api))]);
      events.push(...await plant(api.kv, [{ ...scopes[0]!, owner: "order-0", at: api.now }]));
      assert.equal((await rowsOf(api.kv, "search_batch")).length, 2);
      assert.doesNotMatch(JSON.stringify(await rowsOf(api.kv, "search")), /order[- .]|frequent|ten_/);

      const keys: [string, (event: StoredEvent) => boolean][] = [
        [platform, () => true],
        [q.key, ({ partner }) => partner === q.id],
        [p.tenantKey, ({ tenant }) => tenant === p.tenant],
      ];
      for (const [key, reaches] of keys) {
        for (const name of ["order-0", "order-95", "order-96", "frequent", "order.refunded", "absent"]) {
          const wanted = events.filter((event) => reaches(event) && [event.owner, event.type].includes(name));
          const pages = await allPages(api, key, {
            q: name,
            match: "id",
            limit: name === "frequent" ? "30" : "2",
          });
          assert.deepEqual(idsOf(...pages), newestIds(wanted), name);
        }
      }
      const [since, until] = [start + 62, start + 250].map((at) => new Date(at).toISOString()) as [
        string,
        string,
      ];
      const inWindow = await search(api, platform, { owner_id: "order-0", since, until });
      assert.deepEqual(idsOf(inWindow), newestIds([1_000, 2_000, 3_000].map((i) => events[i]!)));

      // The tail's one event, the owner's five, and a mark for a batch.
      const lookup = new NameLookup({ ...api.services, late: indexerOf(api).late, behind() {} }, {
        level: "platform",
      });
      assert.ok((await Array.fromAsync(lookup.find(["order-0"], {}))).length <= 8);
    }),
  );
}

Deno.test("search index: the sweep builds it, and an event from a clock that is behind is found at once and later", () =>
  world(async (w) => {
    const { api, key } = await apiOf(w), tenant = await w.tenant();
    const sweep = async (at = w.first) => await w.done(at.system.sweep());
    await w.jump(MINUTE_MS);
    for (let i = 0; i < 3; i++) await w.done(w.append(tenant, 100, `order-${i}`));
    await w.jump(MINUTE_MS);
    await sweep();
    await w.settle();
    assert.equal((await w.store.get(searchKeys.batch(""))).value === null, false);

    w.skewMs = -90_000;
    const behind = await w.isolate(), [late] = await w.done(w.append(tenant, 1, "order-late", behind));
    w.skewMs = 0;
    await w.advance(2_000);
    const there = await apiOf(w, behind), query = { q: "order-late", match: "id" };
    await sweep(behind);
    await w.settle();
    assert.deepEqual(idsOf(await search(there.api, there.key, query)), [late!.id]);
    assert.deepEqual(idsOf(await search(api, key, query)), [late!.id]);
  }));

fullSizeTest(
  "search index: late events split a batch, a day later overlooked ones are in it, and it leaves with its events",
  withApi(async (api) => {
    const key = (await api.key()).secret, tenant = await api.tenant(key, "shop"), start = api.now - HOUR_MS;
    const some = (count: number, name: string) =>
      plant(
        api.kv,
        Array.from({ length: count }, (_, i) => ({ tenant, owner: `${name}-${i}`, at: start + i % 300 })),
      );
    const found = async (q: string) => idsOf(await search(api, key, { q, match: "id" }));
    const indexer = indexerOf(api), first = await some(300, "first");
    await maintain(indexer);
    const late = await some(2 * BATCH_EVENTS, "late");
    indexer.see(late[0]!);
    const lookup = new NameLookup({ ...api.services, late: indexer.late, behind() {} }, {
      level: "platform",
    });
    assert.ok((await Array.fromAsync(lookup.find(["late-0"], {}))).some(({ key }) => key === late[0]!.key));
    await maintain(indexer);
    assert.ok(indexer.late.isEmpty && (await rowsOf(api.kv, "search_batch")).length === 2);
    for (const { owner, id } of [first[0]!, first[299]!, late[0]!, late[298]!, late[299]!]) {
      assert.deepEqual(await found(owner), [id], owner);
    }

    const [overlooked] = await some(1, "overlooked");
    const pages = await allPages(api, key, { q: "overlooked-0", until: new Date(start + 1).toISOString() });
    assert.deepEqual(idsOf(...pages), [overlooked!.id], "the scan finds what the index lacks");
    await api.kv.delete(eventKeys.eventOfTenant(tenant, first[0]!.key));
    api.now += DAY_MS + MINUTE_MS;
    await maintain(indexer);
    assert.deepEqual(await found("overlooked-0"), [overlooked!.id]);
    assert.ok(!JSON.stringify(await rowsOf(api.kv, "search")).includes(first[0]!.key));

    const gone = [...await rowsOf(api.kv, "ev"), ...await rowsOf(api.kv, "ev_tenant")];
    while (gone.length > 0) {
      await gone.splice(0, 900).reduce((commit, { key }) => commit.delete(key), api.kv.atomic()).commit();
    }
    api.now += MINUTE_MS;
    await maintain(indexer);
    assert.deepEqual([await rowsOf(api.kv, "search"), await rowsOf(api.kv, "search_batch")], [[], []]);
  }),
);

Deno.test("search index: events that no instance has seen are indexed after a pass of retention", () =>
  world(async (w) => {
    const tenant = (await w.tenant()).id, at = w.now() - HOUR_MS;
    await plant(w.store, Array.from({ length: 300 }, (_, i) => ({ tenant, owner: `order-${i}`, at })));
    for (const [minutes, batches] of [[1, 0], [9, 1]] as const) {
      await w.jump(minutes * MINUTE_MS);
      await w.done(w.first.system.sweep());
      await w.settle();
      assert.equal((await rowsOf(w.store, "search_batch")).length, batches);
    }
  }));
