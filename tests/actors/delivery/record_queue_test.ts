/** A healthy tenant beside a long queue of other endpoints' failures that wait to be recorded. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { LEAST_CHECKS_PER_COMMIT } from "../../../lib/store/kv.ts";
import { world } from "../../support/world.ts";

const HEALTHY = "https://healthy.example.com/in";
/** With the fewest checks, a commit records four of these failures. */
const FAILING = 60;

Deno.test("F1: a healthy tenant's ordered events are committed and delivered ahead of others' queued failures", () =>
  world(async (w) => {
    const healthy = await w.tenant(), response = Promise.withResolvers<number>(), { kv } = w.first;
    await w.endpoint(healthy, HEALTHY, { ordering: "owner" });
    await w.jump(MINUTE_MS);
    for (let i = 0; i < FAILING; i++) {
      const tenant = await w.tenant(), url = `https://failing.example.com/${i}`;
      await w.endpoint(tenant, url);
      w.net.at(url, () => response.promise);
      await w.done(w.append(tenant));
    }
    let records = 0;
    const recordsAtArrival: number[] = [];
    w.net.at(HEALTHY, () => (recordsAtArrival.push(records), 200));
    kv.beforeCommit = async (keys) => {
      if (keys.some(([family]) => family === "failure") && ++records === 1) void w.append(healthy, 2);
      // Commits are slower than reads and decryption, as on a disk.
      do await new Promise((resolve) => setTimeout(resolve)); while (kv.busy > 1 || w.offThread > 0);
    };
    response.resolve(500);
    await w.settle();
    kv.beforeCommit = null;
    assert.equal(recordsAtArrival.length, 2);
    assert.ok(recordsAtArrival[1]! <= records / 2, `arrived after ${recordsAtArrival} of ${records} records`);
  }, { checksPerCommit: LEAST_CHECKS_PER_COMMIT }));
