/** A store that takes nine checks a commit: everything is recorded as on any other, in more commits. */
import assert from "node:assert/strict";
import { HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { LEAST_CHECKS_PER_COMMIT } from "../../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { attempts, endpointRow, health, jobs } from "../../support/rows.ts";
import { type World, world } from "../../support/world.ts";
import { sized } from "../../support/sizes.ts";

const ENDPOINTS = 30;
const TYPE = "domain.created";
const events = (count: number) => Array.from({ length: count }, () => ({ type: TYPE }));
const url = (n: number) => `https://hooks${n}.example.com/in`;

const withFewChecks =
  (body: (w: World, tenant: TenantRow, endpoints: EndpointRow[]) => Promise<void>) => () =>
    world(async (w) => {
      const tenant = await w.tenant(), endpoints: EndpointRow[] = [];
      // A tenant has 20 endpoints by default.
      for (let i = 0; i < ENDPOINTS; i++) {
        endpoints.push(await w.endpoint(i < 20 ? tenant : null, url(i), { events: [TYPE] }));
      }
      await body(w, tenant, endpoints);
      assert.deepEqual(await jobs(w), []);
      assert.ok(w.first.kv.mostChecks <= LEAST_CHECKS_PER_COMMIT);
    }, { checksPerCommit: LEAST_CHECKS_PER_COMMIT });

Deno.test(
  "few_checks: thirty endpoints that fail together have each its streak and its retry",
  withFewChecks(async (w, tenant, endpoints) => {
    for (let i = 0; i < ENDPOINTS; i++) w.net.at(url(i), (_, nth) => nth <= 3 ? 500 : 200);
    await w.append(tenant, events(3));
    await w.settle();
    for (const { id } of endpoints) assert.equal((await health(w, id))!.consecutive_failures, 3);
    await w.advance(MINUTE_MS);
    for (const { id } of endpoints) {
      const succeeded = (await attempts(w, id)).map(({ status }) => status === "succeeded");
      assert.deepEqual(succeeded, [false, false, false, true, true, true]);
      assert.equal((await health(w, id))!.consecutive_failures, 0);
    }
  }),
);

Deno.test(
  "few_checks: thirty endpoints that answer 410 together are all disabled at once",
  withFewChecks(async (w, tenant, endpoints) => {
    for (let i = 0; i < ENDPOINTS; i++) w.net.at(url(i), 410);
    await w.append(tenant, events(1));
    await w.settle();
    for (const { id } of endpoints) assert.equal((await endpointRow(w, id)).disabled_reason, "gone");
    await w.advance(MINUTE_MS);
  }),
);

Deno.test(
  "few_checks: endpoints whose streaks come to an end together are disabled within a few failures",
  withFewChecks(async (w, tenant, endpoints) => {
    for (const { id } of endpoints) {
      const failing = {
        failing_since: w.now() - 25 * HOUR_MS,
        last_success_at: null,
        last_failure_at: w.now(),
      };
      await w.store.set(endpointKeys.health(id), { consecutive_failures: 99, ...failing });
    }
    for (let i = 0; i < ENDPOINTS; i++) w.net.at(url(i), 500);
    await w.append(tenant, events(1));
    await w.settle();
    // Fifteen minutes include the fourth attempt, which an endpoint needs if three commits had no check to spare.
    for (let i = 0; i < 90; i++) await w.jump(MINUTE_MS / 6);
    for (const { id } of endpoints) {
      assert.equal((await endpointRow(w, id)).disabled_reason, "failing");
      assert.ok((await health(w, id))!.consecutive_failures < 104);
    }
    await w.jump(HOUR_MS);
  }),
);

Deno.test(
  "few_checks: a replay of many events opens each delivery again",
  withFewChecks(async (w, tenant, [endpoint]) => {
    const count = sized(12, 25), appended = await w.append(tenant, events(count));
    await w.advance(MINUTE_MS);
    const event_ids = appended.map(({ id }) => id);
    const { queued } = await w.done(w.first.system.resender.replay(endpoint!.id, { event_ids }));
    assert.equal(queued, count);
    await w.settle();
    assert.equal(w.net.to(url(0)).length, 2 * count);
  }),
);
