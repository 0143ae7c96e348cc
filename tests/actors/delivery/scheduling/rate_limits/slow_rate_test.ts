/** A `max_per_second` below 1 holds across instances and restarts, and its backlog waits in the store. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../../../actors/accounts/endpoints/endpoints.ts";
import { SECOND_MS } from "../../../../../lib/limits.ts";
import { endpointKeys } from "../../../../../lib/store/rows/endpoints.ts";
import { eventually } from "../../../../support/within.ts";
import { type World, world } from "../../../../support/world.ts";

const URL = "https://hooks.example.com/in";

function assertGaps(w: World, gapMs: number, count: number): void {
  const gaps = w.net.received.slice(1).map(({ at }, i) => at - w.net.received[i]!.at);
  assert.ok(gaps.every((gap) => gap >= gapMs && gap <= gapMs + 600), `${gaps}`);
  assert.equal(w.net.received.length, count);
}

for (const [rate, count] of [[0.5, 40], [0.083, 8], [0.01, 3]] as const) {
  Deno.test(`J3: ${count} events at ${rate} a second go out evenly and in order`, () =>
    world(async (w) => {
      const tenant = await w.tenant();
      await w.endpoint(tenant, URL, { max_per_second: rate });
      const events = await w.append(tenant, count);
      await w.advance((count - 0.5) * SECOND_MS / rate);
      assertGaps(w, SECOND_MS / rate, count);
      assert.deepEqual(w.net.received.map(({ id }) => id), events.map(({ id }) => id));
    }));
}

Deno.test("max_per_second: two instances keep a slow rate together, and one of them alone gets all of it", () =>
  world(async (w) => {
    const second = await w.isolate(), tenant = await w.tenant();
    await w.endpoint(tenant, URL, { max_per_second: 0.5 });
    await Promise.all([w.append(tenant, 12, "a"), w.append(tenant, 3, "b", second)]);
    await w.advance(30 * SECOND_MS);
    assertGaps(w, 2 * SECOND_MS, 15);
  }));

for (const slowRead of [false, true]) {
  const name = slowRead
    ? "delays no request that is queued while the slot is read"
    : "grants no extra request";
  Deno.test(`max_per_second: a restart ${name}`, () =>
    world(async (w) => {
      const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL, { max_per_second: 0.1 });
      await w.append(tenant);
      await w.advance(SECOND_MS);
      w.first.crash();
      const next = await w.isolate();
      next.kv.beforeRead = async ([family]) => {
        if (!slowRead || family !== endpointKeys.lastRequest(id)[0]) return;
        next.kv.beforeRead = null;
        await eventually("the second event is queued", () => next.system.flow.lanes.waiting > 0);
      };
      await w.append(tenant, 2, "owner", next);
      await w.advance(20 * SECOND_MS);
      assert.equal(next.kv.beforeRead === null, slowRead, "the read was held");
      assertGaps(w, 10 * SECOND_MS, 3);
    }));
}

Deno.test("max_per_second: a higher rate applies at once to what waits", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { system } = w.first;
    const { id } = await w.endpoint(tenant, URL, { max_per_second: 0.001 });
    await w.append(tenant, 30);
    await w.advance(3 * SECOND_MS);
    await w.done(updateEndpoint(system, id, { max_per_second: 100 }, null));
    await w.done(system.deliveries.wake(id));
    await w.advance(2 * SECOND_MS);
    assert.equal(w.net.received.length, 30);
  }));

for (const rate of [0.5, 1]) {
  Deno.test(`max_per_second: ${rate} a second holds at the receiver when a first request is slow to arrive`, () =>
    world(async (w) => {
      const tenant = await w.tenant(), addresses = { a: ["93.184.216.34"], aaaa: [] };
      await w.endpoint(tenant, URL, { max_per_second: rate });
      let lookups = 0;
      w.net.name("hooks.example.com", () => w.later(lookups++ % 3 === 0 ? 150 : 0, 0).then(() => addresses));
      for (let burst = 0; burst < 2; burst++) {
        const before = w.net.received.length;
        await w.append(tenant, 3);
        await w.advance(10 * SECOND_MS);
        const [first, ...rest] = w.net.received.slice(before).map(({ at }) => at);
        assert.deepEqual(rest.map((at) => at - first!), [SECOND_MS / rate, 2 * SECOND_MS / rate]);
      }
    }));
}

for (const [from, to, count, sent] of [[10, 1, 60, 3], [1, 100, 15, 15]] as const) {
  Deno.test(`max_per_second: a change from ${from} to ${to} applies to what waits in memory`, () =>
    world(async (w) => {
      const tenant = await w.tenant(), { system } = w.first;
      const { id } = await w.endpoint(tenant, URL, { max_per_second: from });
      await w.append(tenant, count);
      await w.advance(50);
      await w.done(updateEndpoint(system, id, { max_per_second: to }, null));
      await w.done(system.deliveries.wake(id));
      await w.advance(1_950);
      assert.equal(w.net.received.length, sent);
    }));
}
