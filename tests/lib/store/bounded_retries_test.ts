/** V1: loops that repeat a call of the store end or pause, and no cache outlives what a failover lost. */
import assert from "node:assert/strict";
import { TypeCache } from "../../../actors/event_types/type_cache.ts";
import { deleteType, patchType, putType, type RegistryDeps } from "../../../actors/event_types/registry.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { UNBOUNDED } from "../../../lib/runtime/budget.ts";
import { type Committer, makeCommitter } from "../../../lib/store/commit/committer.ts";
import { Answers } from "../../../lib/store/drivers/answers.ts";
import { ENDPOINT_CACHE_MS } from "../../../lib/store/rows/endpoints.ts";
import { StoreError } from "../../../lib/store/faults/store_fault.ts";
import { openStore } from "../../support/deno_store.ts";
import { ManualTime } from "../../support/manual_time.ts";
import { pause } from "../../support/within.ts";

const name = "order.paid";

async function openRegistry(now: () => number = () => 0): Promise<RegistryDeps & Disposable> {
  const { kv } = await openStore(":memory:"), committer = makeCommitter(kv, { maxInFlight: 1 });
  const cache = new TypeCache({ kv, now });
  return { kv, committer, now, cache, catalogue: new Map(), [Symbol.dispose]: () => kv.close() };
}

Deno.test("V1: a change of a type that always meets another writer ends with 503", async () => {
  using registry = await openRegistry();
  const { kv } = registry;
  await putType(registry, "platform", { name });
  let commits = 0;
  const committer: Committer = {
    ...registry.committer,
    async commit(unit) {
      assert.ok(++commits < 1_000, "it repeats without end");
      const { key, value } = await kv.get(unit.checks[0]!.key);
      await kv.atomic().set(key, value).commit();
      return await registry.committer.commit(unit);
    },
  };
  const overtaken = { ...registry, committer }, unavailable = { code: "unavailable" };
  await assert.rejects(putType(overtaken, "platform", { name }), unavailable);
  await assert.rejects(patchType(overtaken, "platform", { name, description: "new" }), unavailable);
  await assert.rejects(deleteType(overtaken, "platform", name), unavailable);
});

Deno.test("types: more callers than there are tries can register one type at once", async () => {
  using registry = await openRegistry();
  const all = await Promise.all(Array.from({ length: 150 }, () => putType(registry, "platform", { name })));
  assert.equal(all.filter(({ created }) => created).length, 1);
});

Deno.test("types: a schema that a failover lost leaves the cache when it expires", async () => {
  let now = 0;
  using registry = await openRegistry(() => now);
  const { cache } = registry, find = async () => (await cache.find("platform", name, UNBOUNDED))!;
  await putType(registry, "platform", { name, schema: { type: "object" } });
  const stored = await find(), lostVersion = "f".repeat(20);
  cache.registered("platform", name, { ...stored, versionstamp: lostVersion });
  assert.equal((await find()).versionstamp, lostVersion);
  now += ENDPOINT_CACHE_MS;
  assert.equal((await find()).versionstamp, stored.versionstamp);
});

Deno.test("V1: a read whose connection is cut each time backs off to one try a second", async () => {
  const time = new ManualTime(), answers = new Answers(time.group().timers, () => time.now);
  const began = time.now, tries: number[] = [];
  const read = answers.read(() =>
    tries.push(time.now - began) < 9 ? Promise.reject(new StoreError("unanswered")) : Promise.resolve("row")
  );
  do await pause(0); while (time.step(began + MINUTE_MS));
  assert.deepEqual(tries, [0, 0, 50, 150, 350, 750, 1_550, 2_550, 3_550]);
  assert.equal(await read, "row");
});
