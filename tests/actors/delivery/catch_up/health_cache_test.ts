import assert from "node:assert/strict";
import { healthy, observe } from "../../../../actors/delivery/endpoints/health.ts";
import { HealthCache } from "../../../../actors/delivery/endpoints/health_cache.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { world } from "../../../support/world.ts";

Deno.test("C2: a failure that a success has overtaken does not erase another instance's streak", () =>
  world(async (w) => {
    const id = w.first.ids.next("endpoint"), key = endpointKeys.health(id), cache = new HealthCache(w.store);
    await w.store.set(key, { ...healthy, last_success_at: 20 });
    await cache.load([id]);
    await w.store.set(key, {
      ...cache.of(id),
      consecutive_failures: 1,
      failing_since: 30,
      last_failure_at: 30,
    });
    const timeout = { kind: "failed", at: 10, overtaken: true, delivery: { target: { row: {} } } };
    const unit = cache.write(new Map([[id, observe(cache.of(id), timeout)]]));
    assert.equal((await w.first.system.committer.commit(unit)).ok, false);
  }));
