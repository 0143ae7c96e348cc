/** F1 through the whole pipeline: what one tenant does holds up no other, in memory and in the store. */
import assert from "node:assert/strict";
import { MINUTE_MS, SECOND_MS } from "../../../../../lib/limits.ts";
import { jobs } from "../../../../support/rows.ts";
import { type World, world } from "../../../../support/world.ts";
import { fullSizeTest } from "../../../../support/sizes.ts";

const CALM = "https://calm.example.com/in";
const BUSY = "https://busy.example.com/in";

/** A tenant with endpoints that never answer. */
async function attacker(w: World, endpoints: number) {
  const tenant = await w.tenant();
  for (let i = 0; i < endpoints; i++) {
    const url = `https://hang${i}.example.com/in`;
    await w.endpoint(tenant, url);
    w.net.at(url, "hang");
  }
  return tenant;
}

Deno.test("F1: 20 endpoints that never answer and a stream of events delay no delivery of another tenant", () =>
  world(async (w) => {
    const bad = await attacker(w, 20), good = await w.tenant();
    await w.endpoint(good, CALM);
    for (let i = 1; i <= 18; i++) {
      await w.append(bad, 5, "bad");
      await w.append(good, 1, "good");
      await w.settle();
      assert.equal(w.net.to(CALM).length, i, "delivered at once");
      await w.advance(SECOND_MS);
    }
  }, { maxInFlight: 16 }));

Deno.test("F1: a tenant whose work fills its room in memory leaves the hot hand-off to others", () =>
  world(async (w) => {
    const bad = await w.tenant(), good = await w.tenant();
    await w.endpoint(good, CALM);
    const gate = Promise.withResolvers<number>();
    const busy = Array.from({ length: 8 }, (_, i) => `https://busy${i}.example.com/in`); // one lane does not fill it
    for (const url of busy) {
      await w.endpoint(bad, url);
      w.net.at(url, gate.promise);
    }
    for (let i = 0; i < 10; i++) await w.append(bad, 10, "bad");
    await w.settle();
    const free = (await jobs(w)).filter(({ job }) => job.by === undefined);
    assert.ok(free.length > 0, "what has no room waits in the store");
    assert.ok(free.every(({ job }) => job.kind === "deliver" || job.whose === bad.id));
    await w.done(w.first.system.flow.pump.stop()); // nothing is found in the store from now on
    // One commit holds both tenants' events.
    await Promise.all([w.append(bad, 10, "bad"), w.append(good, 1, "good")]);
    await w.settle();
    assert.equal(w.net.to(CALM).length, 1);
    w.first.system.flow.pump.start();
    gate.resolve(200);
    await w.settle();
    await w.advance(MINUTE_MS);
    for (const url of busy) assert.equal(new Set(w.net.to(url).map((request) => request.id)).size, 110);
  }, { maxInFlight: 10 }));

fullSizeTest(
  "F1: due rows of a tenant without room keep nobody else's from being found",
  () =>
    world(async (w) => {
      const bad = await w.tenant(), good = await w.tenant();
      await w.endpoint(bad, BUSY);
      await w.endpoint(good, CALM);
      const gate = Promise.withResolvers<number>();
      w.net.at(BUSY, gate.promise);
      for (let i = 0; i < 800; i++) await w.append(bad, 1, "bad");
      await w.append(good, 1, "good");
      await w.settle();
      assert.ok((await jobs(w)).length > 600, "they wait in the store");
      assert.equal(w.net.to(CALM).length, 1, "found behind them");
      await w.append(good, 1, "good");
      await w.settle();
      assert.equal(w.net.to(CALM).length, 2);
      gate.resolve(200);
      for (let i = 0; i < 10; i++) await w.advance(SECOND_MS);
      assert.equal(new Set(w.net.to(BUSY).map((request) => request.id)).size, 800);
    }, { maxInFlight: 10, hotHandOff: false, jobShards: 1 }),
);

fullSizeTest(
  "F1: a replay of 1,000 events to an endpoint that fails is few requests a second",
  () =>
    world(async (w) => {
      const tenant = await w.tenant();
      const endpoint = await w.endpoint(tenant, BUSY);
      for (let i = 0; i < 10; i++) await w.append(tenant, 100);
      await w.settle();
      await w.advance(20 * SECOND_MS);
      assert.equal(w.net.to(BUSY).length, 1_000);
      w.net.at(BUSY, 404);
      const window = { since: 0, until: w.now() + 1 };
      const { queued } = await w.done(w.first.system.resender.replay(endpoint.id, window));
      assert.equal(queued, 1_000);
      await w.advance(10 * SECOND_MS);
      const sent = w.net.to(BUSY).length - 1_000;
      assert.ok(sent >= 10 && sent <= 150, `${sent} requests in ten seconds`);
    }),
);
