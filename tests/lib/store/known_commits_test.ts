/** The witnesses that tell the result of a commit. How they do under faults is for the simulator. */
import assert from "node:assert/strict";
import { DAY_MS } from "../../../lib/limits.ts";
import { overNetwork } from "../../../lib/store/drivers/over_network.ts";
import { consoleKeys } from "../../../lib/store/rows/console.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { openStore } from "../../support/deno_store.ts";
import { SimStore } from "../../sim/store.ts";
import { calmKv } from "../../support/sim_kv.ts";
import { startKvConnect } from "../../support/kv_connect/server.ts";
import { ManualTime } from "../../support/manual_time.ts";

Deno.test("W1: many commits at once are written after days with few, though the store has removed old witnesses", async () => {
  const time = new ManualTime(), { timers } = time.group(), store = new SimStore();
  store.expiring = (key, ms, versionstamp) => void timers.after(ms, () => store.expire(key, versionstamp));
  const now = () => time.now;
  const { kv } = overNetwork(calmKv(store, timers), { timers, now, clock: now, ids: { ulid: () => "01K6" } });
  const write = async (count: number) => {
    const results = Promise.all(
      Array.from({ length: count }, (_, i) => kv.atomic().set(consoleKeys.hour("x", i, "y"), 1).commit()),
    );
    while (time.step(time.now)) await undefined;
    return (await results).filter(({ ok }) => ok).length;
  };
  assert.equal(await write(8), 8);
  for (let day = 0; day < 9; day++) {
    const tomorrow = time.now + DAY_MS;
    while (time.step(tomorrow));
    time.now = tomorrow;
    assert.equal(await write(1), 1);
  }
  assert.equal(await write(8), 8);
});

Deno.test("W1: a commit that was written is told so, whatever came instead of the answers", async () => {
  await using store = startKvConnect();
  const { kv } = await openStore(store.url);
  for (const answer of [400, 401, 429, 503]) {
    const key = consoleKeys.hour("x", answer, "y");
    store.conditions.fault = { on: "write", when: "after", answer, count: 2 };
    const written = await kv.atomic().check({ key, versionstamp: null }).set(key, answer).commit();
    const { value, versionstamp } = await kv.get(key);
    assert.deepEqual([written, value], [{ ok: true, versionstamp }, answer]);
  }
  kv.close();
});

Deno.test("W1: no witness is written more than 500 times: PostgreSQL may have to go through all its versions", async () => {
  const time = new ManualTime(),
    { timers } = time.group(),
    now = () => time.now,
    ids = { ulid: () => "01K6" };
  const { kv } = overNetwork(calmKv(new SimStore(), timers), { timers, now, clock: now, ids });
  const done = async <T>(work: Promise<T>): Promise<T> => {
    let ended = false;
    void work.finally(() => ended = true);
    while (!ended) (time.step(time.now), await undefined);
    return await work;
  };
  for (let n = 0; n < 1_200; n++) await done(kv.atomic().set(consoleKeys.hour("x", 1, "y"), n).commit());
  const values = await done(Promise.all([0, 1, 2, 3].map((slot) => kv.get(storeKeys.witness("01K6", slot)))));
  assert.deepEqual(values.map(({ value }) => value), [500, 500, 200, null]);
});
