import assert from "node:assert/strict";
import { realClock, realIds, realNow, realTimers } from "../../../lib/runtime/ports.ts";
import { MAX_WRITES } from "../../../lib/store/drivers/known_commits.ts";
import { overNetwork } from "../../../lib/store/drivers/over_network.ts";

Deno.test("failover: lost commits are noticed also when the witness is being replaced", async () => {
  const store = await Deno.openKv(":memory:");
  const { kv } = overNetwork(store, {
    timers: realTimers,
    clock: realClock,
    now: realNow,
    ids: realIds(realNow),
  }, true);
  using _ = { [Symbol.dispose]: () => kv.close() };
  const commit = (value: unknown) => kv.atomic().set(["row"], value).commit();
  let failovers = 0;
  kv.onFailover!(() => failovers++);
  for (let i = 0; i < 2 * MAX_WRITES; i++) await commit("before");
  assert.equal(failovers, 0, "the first witness was replaced without a loss");
  for await (const { key } of store.list({ prefix: ["witness"] })) await store.delete(key);
  await assert.rejects(commit("stale"), { fault: "unanswered" });
  assert.deepEqual([failovers, (await store.get(["row"])).value], [1, "before"]);
  assert.equal((await commit("after")).ok, true);
});
