/** The endpoints' queues and their wake-ups: what a backlog costs while it waits, and that none is forgotten. */
import assert from "node:assert/strict";
import { checkJobs } from "../../../../../actors/doctor/store.ts";
import { updatePartner } from "../../../../../actors/accounts/tenants/tenancy.ts";
import type { JobId } from "../../../../../lib/ids.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../../../lib/limits.ts";
import { firstDue } from "../../../../../lib/store/jobs/jobs.ts";
import { setRow } from "../../../../../lib/store/kv.ts";
import { jobKeys } from "../../../../../lib/store/rows/jobs.ts";
import { storeKeys } from "../../../../../lib/store/rows/store.ts";
import { migrateSteps, migrateStore } from "../../../../support/migrations.ts";
import { watch } from "../../../../support/watched_kv.ts";
import { meterRows } from "../../../../support/row_meter.ts";
import { jobs } from "../../../../support/rows.ts";
import { type World, world } from "../../../../support/world.ts";
import { commitAll, enqueue, jobOf, QUEUE_FAMILIES, unsentItems } from "./support.ts";
import { fullSizeTest } from "../../../../support/sizes.ts";

const URL = "https://receiver.example.com/hook";

const keysOf = (w: World, prefix: Deno.KvKey): Promise<Deno.KvKey[]> =>
  Array.fromAsync(w.store.list({ prefix }), ({ key }) => key);

async function setUp(w: World, count: number, settings: Parameters<World["endpoint"]>[2] = {}) {
  const { system } = w.first, partner = await w.partner(), tenant = await w.tenant(partner);
  const items = await w.done(unsentItems(system, tenant.id, count));
  await w.advance(1);
  return { system, partner, tenant, items, id: (await w.endpoint(tenant, URL, settings)).id };
}

for (const hotHandOff of [true, false]) {
  Deno.test(`a first attempt that succeeds touches no queue or wake-up (hot hand-off: ${hotHandOff})`, () =>
    world(async (w) => {
      const { tenant } = await setUp(w, 0), touched: Deno.KvKey[] = [];
      w.first.kv.beforeRead = (key) => void touched.push(key);
      w.first.kv.beforeCommit = (keys) => void touched.push(...keys);
      await w.done(w.append(tenant));
      assert.equal(w.net.received.length, 1);
      const ofQueues = touched.filter(([family, part]) =>
        family === "job_wake" || family === "job" && typeof part === "string"
      );
      assert.deepEqual(ofQueues, []);
    }, { hotHandOff }));
}

fullSizeTest(
  "a dead endpoint's overdue backlog is neither read nor written while it waits",
  () =>
    world(async (w) => {
      const { system, id, items } = await setUp(w, 3_000);
      w.net.at(URL, () => w.later(2 * SECOND_MS, 500));
      await enqueue(system, id, items, w.now());
      system.poke();
      await w.advance(90 * SECOND_MS);
      await system.backlog.sample();
      const before = w.net.received.length;
      const { read, written } = await meterRows(w.first.kv, async () => {
        await w.advance(30 * SECOND_MS);
        await w.done(system.sweep());
        assert.equal((await system.backlog.sample()).endpoints.get(id)!.waiting, 3_000);
      }, QUEUE_FAMILIES);
      assert.ok(w.net.received.length > before, "it is still tried");
      assert.ok(read < 1_000 && written < 300, `${read} rows read, ${written} written`);
    }, { maxInFlight: 16 }),
);

fullSizeTest("sweeps and samples skip a parked backlog, until it is cancelled", () =>
  world(async (w) => {
    const { system, partner, id, items } = await setUp(w, 1_000);
    await w.done(updatePartner(system, partner, { status: "suspended" }, null));
    await commitAll(
      system,
      items.map((item) => setRow(jobKeys.parked(id, `${item.event}` as JobId), jobOf(id, item))),
    );
    const sampled = async () => (await system.backlog.sample()).endpoints.get(id)?.waiting;
    await sampled();
    const { read } = await meterRows(w.first.kv, async () => {
      await w.done(system.sweep());
      assert.equal(await sampled(), 1_000);
    }, QUEUE_FAMILIES);
    assert.ok(read < 100, `${read} rows read`);
    await w.done(system.deliveries.cancel(id, {}));
    assert.equal(await sampled(), undefined);
  }));

Deno.test("a retry and a cancellation do not wait behind the endpoint's replays", () =>
  world(async (w) => {
    const { system, tenant, id, items } = await setUp(w, 200, { max_per_second: 1, retry_schedule: [5] });
    w.net.at(URL, (_, nth) => nth === 1 ? 500 : 200);
    const [retried] = await w.done(w.append(tenant));
    await enqueue(system, id, items.map((item) => ({ ...item, replay: true })), w.now());
    system.poke();
    await w.advance(10 * SECOND_MS);
    await w.done(system.erasures.eraseEvent(tenant.id, items.at(-1)!.event, []));
    const waiting = (await jobs(w)).flatMap(({ job }) => job.kind === "deliver" ? job.items : []);
    assert.ok(waiting.length > 150);
    assert.deepEqual(
      waiting.filter(({ event }) => event === retried!.key || event === items.at(-1)!.event),
      [],
    );
  }));

Deno.test("J4: an endpoint's wake-ups become one, which the alarm and the doctor see, and which goes with its last job", () =>
  world(async (w) => {
    const { system, id, items } = await setUp(w, 20), due = w.now() + HOUR_MS;
    for (const [i, item] of items.entries()) await enqueue(system, id, [item], due + i);
    await w.jump(MINUTE_MS);
    assert.deepEqual(await keysOf(w, jobKeys.wakeups()), [jobKeys.mergedWakeup(due, id)]);
    assert.equal(await firstDue(w.store, system.jobs.shards), due);
    assert.match(JSON.stringify(await checkJobs(w.store, 1, () => due + HOUR_MS)), /has waited 3600 s/);
    await w.jump(HOUR_MS);
    assert.equal(w.net.received.length, 20);
    assert.deepEqual(await keysOf(w, jobKeys.wakeups()), []);
  }));

Deno.test("J4: a wake-up that another instance writes again during a visit is kept", () =>
  world(async (w) => {
    const { system, id, items } = await setUp(w, 1), key = jobKeys.mergedWakeup(w.now(), id);
    await w.store.set(key, true);
    w.first.kv.beforeCommit = async () => {
      w.first.kv.beforeCommit = null;
      await w.store.atomic().set(jobKeys.queued(id, w.now(), "J" as JobId), jobOf(id, items[0]!)).set(
        key,
        true,
      ).commit();
    };
    system.poke();
    await w.settle();
    assert.equal(w.net.received.length, 1);
  }));

Deno.test("J4: the sweep restores a lost wake-up within ten minutes", () =>
  world(async (w) => {
    const { system, id, items } = await setUp(w, 1);
    await w.store.set(jobKeys.queued(id, w.now(), "J" as JobId), jobOf(id, items[0]!));
    await w.jump(MINUTE_MS);
    assert.equal(w.net.received.length, 0);
    for (let minute = 0; minute < 10; minute++) {
      await w.jump(MINUTE_MS);
      await w.done(system.sweep());
    }
    assert.equal(w.net.received.length, 1);
  }));

Deno.test("migration: the jobs of format 7 move to their queues in steps that survive a stop and a conflict", () =>
  world(async (w) => {
    const { system, partner, tenant, id, items } = await setUp(w, 100);
    await enqueue(system, id, items, w.now() + HOUR_MS);
    await w.done(updatePartner(system, partner, { status: "suspended" }, null));
    await w.done(w.append(tenant, 5));
    const expected = await jobs(w), queued = () => keysOf(w, jobKeys.queue(`${id}/first`));
    w.first.crash();
    for (
      const [prefix, holder] of [[jobKeys.queue(`${id}/first`), 0], [jobKeys.parkedOf(id), partner]] as const
    ) {
      for (const { key, value } of await Array.fromAsync(w.store.list({ prefix }))) {
        await w.store.atomic().delete(key).set(key.with(1, holder), value).commit();
      }
    }
    for (const key of await keysOf(w, jobKeys.wakeups())) await w.store.delete(key);
    await w.store.set(storeKeys.schema(), { version: 7, job_shards: 4 });

    const kv = watch(w.store), now = () => w.now() + MINUTE_MS;
    await migrateSteps(kv, "job_queues", 1, { now });
    assert.equal((await queued()).length, 8);
    kv.beforeCommit = async (keys) => {
      const old = keys.find(([family, shard]) => family === "job" && typeof shard === "number");
      if (old === undefined) return;
      kv.beforeCommit = null;
      await w.store.set(old, (await w.store.get(old)).value);
    };
    await migrateStore(kv, { now });
    assert.deepEqual(await jobs(w), expected);
    assert.equal((await keysOf(w, jobKeys.parkedOf(id))).length, 5);

    const { system: next } = await w.isolate();
    await w.done(updatePartner(next, partner, { status: "active" }, null));
    assert.equal(await w.done(next.deliveries.unpark(partner)), 5);
    await w.jump(HOUR_MS);
    await w.advance(SECOND_MS);
    assert.equal(w.net.received.length, 105);
  }));
