/** What follows the setting `memoryBytes`. */
import assert from "node:assert/strict";
import { sendable } from "../../../actors/delivery/resend/select/sendable.ts";
import { MemoryBudget } from "../../../actors/delivery/scheduling/memory_budget.ts";
import { MAX_BODY_BYTES, MAX_ENVELOPE_BYTES } from "../../../lib/limits.ts";
import { capacityOf, fitted, MAX_PAYLOADS_PER_READ } from "../../../lib/memory.ts";
import { Cache } from "../../../lib/runtime/cache.ts";
import { BodyMemory } from "../../../lib/runtime/fair/body_memory.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { refused } from "../../routes/api/support.ts";
import { times } from "../../e2e/hostile/costly_work.ts";
import { events } from "../../support/rows.ts";
import { scene } from "../../actors/delivery/transform/support.ts";

const EVENTS = eventKeys.events()[0];
const SMALL = { memoryBytes: 128_000_000 };

Deno.test("memory: limits shrink in proportion, but not without end", () => {
  const sizes = [undefined, null, 4e9, 128e6, 1].map((memoryBytes) => fitted(1_000, { memoryBytes }));
  assert.deepEqual(sizes, [1_000, 1_000, 1_000, 128, 100]);
});

Deno.test("memory: a cache counts bytes where memory is tight, and keeps a value that is larger than all of it", async () => {
  const loadsOf = async (memory: object, sizes: number[]): Promise<number> => {
    const cache = new Cache<string, number>(
      () => 0,
      1,
      ...capacityOf<number>(memory, 10, 100_000, (size) => size),
    );
    let loads = 0;
    for (const size of [...sizes, ...sizes]) await cache.get(`${size}`, async () => (loads++, size));
    return loads;
  };
  assert.equal(await loadsOf({}, [8_000, 9_000]), 2);
  assert.equal(await loadsOf(SMALL, [8_000, 9_000]), 4);
  assert.equal(await loadsOf(SMALL, [5_000, 6_000]), 2);
  assert.equal(await loadsOf(SMALL, [1e9]), 1);
});

Deno.test("memory: a tenant keeps fewer payloads in the pipeline", () => {
  const event = { tenant: "ten_1", partner: null, body: { length: MAX_ENVELOPE_BYTES } };
  const kept = [{}, SMALL].map((memory) => {
    const budget = new MemoryBudget(512, () => {}, memory);
    while (budget.has("ten_1")) budget.promiseEvents([event as never]);
    return budget.size;
  });
  assert.deepEqual(kept, [64, 9]);
});

Deno.test("F1: a sender's large bodies wait for each other, and another sender's does not", async () => {
  const memory = new BodyMemory(SMALL),
    begun: number[] = [],
    rooms = ["a", "a", "a", "b"].map((who) => memory.roomOf(who));
  const all = rooms.map((room, i) => room.reserve(MAX_BODY_BYTES).then(() => begun.push(i)));
  await all[3];
  assert.deepEqual(begun, [0, 3]);
  for (const i of [1, 0, 3]) rooms[i]!.release(); // the second has given up while it waited
  await Promise.all(all);
  assert.equal(memory.used, MAX_BODY_BYTES);
});

Deno.test(
  "memory: large requests are read one after the other, and each gives its room back",
  scene(async ({ api, key, tenant }) => {
    const memory = api.services.bodyMemory!, seen: number[] = [], { budgetOf } = api.services;
    api.services.budgetOf = (...who) => ({
      ...budgetOf(...who),
      willRead: () => void seen.push(memory.used),
    });
    const body = `{"name":"${"x".repeat(600_000)}`;
    const answers = await Promise.all(
      times(4, () => api.call("PATCH", `/v1/tenants/${tenant.id}`, { key, body })),
    );
    for (const answer of answers) refused(answer, 400, "invalid_request");
    assert.deepEqual([seen, memory.used], [Array(4).fill(MAX_BODY_BYTES), 0]);
  }, SMALL),
);

Deno.test(
  "memory: a schema that would not fit the cache is refused with both sizes",
  scene(async ({ api, key, tenant }) => {
    const put = (count: number) => {
      const schema = { allOf: times(count, (i) => ({ pattern: `^o_${i}$` })) };
      return api.call("PUT", `/v1/tenants/${tenant.id}/event-types/a.b`, { key, body: { schema } });
    };
    const answer = await put(7_000);
    refused(answer, 400, "invalid_request", ["schema"]);
    assert.match(answer.text, /needs \d+\.\d MB of memory, and this service allows 12\.8 MB/);
    assert.equal((await put(100)).status, 201);
  }, SMALL),
);

Deno.test(
  "memory: a replay reads few payloads at once",
  scene(async ({ w, tenant, id }) => {
    const sent = await w.done(w.append(tenant, times(25, () => ({ data: 1 }))));
    const { system } = w.first, target = (await system.directory.endpoint(id))!;
    /** Payloads that were read when the first was judged. */
    let read = 0, readAtFirst: number | undefined;
    const kv = {
      list: w.store.list.bind(w.store),
      get: w.store.get.bind(w.store),
      getMany: (
        keys: Deno.KvKey[],
      ) => (read += keys.filter(([family]) => family === EVENTS).length, w.store.getMany(keys)),
    };
    const matcher = { verdict: async () => (readAtFirst ??= read, null) };
    const d = { ...SMALL, kv, matcher, now: w.now, windowOf: async () => Infinity };
    const found = await sendable(target, (await events(w.store)).map(({ key }) => key), d as never);
    assert.deepEqual([found.length, readAtFirst], [sent.length, MAX_PAYLOADS_PER_READ]);
  }),
);
