/** Once a cancellation has returned, nothing that it selects is sent, wherever the delivery was. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import { HOUR_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { recoveryKeys } from "../../../../lib/store/rows/recoveries.ts";
import { jobs, parked } from "../../../support/rows.ts";
import { world } from "../../../support/world.ts";
import { sceneOf, URL } from "./support.ts";

const OFF = { deliveries: false };

for (const ordering of [null, "owner"] as const) {
  Deno.test(`cancel: with deliveries off it takes dead claims and Fanout jobs, and no later event (ordering ${ordering})`, () =>
    world(async (w) => {
      for (const name of ["order.paid", "order.sent"]) {
        await w.first.system.eventTypes.put("platform", { name, description: name });
      }
      const s = await sceneOf(w, { ordering, events: ["order.*"] });
      w.net.at(URL, "hang");
      const [claimed] = await s.append();
      await w.advance(3 * SECOND_MS);
      await s.restart(OFF);
      const [unrouted, kept] = await s.append([{}, { type: "order.sent" }, { type: "user.made" }]);
      assert.deepEqual(await s.preview(), { count: 3, under_way: 0 });
      assert.deepEqual(await s.cancel({ types: ["order.paid"] }), { count: 2, under_way: 0 });
      assert.deepEqual(await s.preview(), { count: 1, under_way: 0 });
      const [later] = await s.append();
      w.net.at(URL, 200);
      await s.restart({}, 9 * HOUR_MS);
      await w.advance(10 * SECOND_MS);
      assert.deepEqual(ordering ? s.sent() : s.sent().sort(), [claimed!.id, kept!.id, later!.id]);
      assert.deepEqual([await s.outcomes(claimed!), await s.outcomes(unrouted!)], [["cancelled"], [
        "cancelled",
      ]]);
      assert.deepEqual(await jobs(w), []);
    }));
}

for (const patch of [{ enabled: false }, { paused: true }]) {
  Deno.test(`cancel: an event in a Fanout job is neither missed nor parked at ${JSON.stringify(patch)}`, () =>
    world(async (w) => {
      const s = await sceneOf(w);
      await w.done(updateEndpoint(w.first.system, s.id, patch, null));
      const [event] = await s.append();
      assert.deepEqual(await s.cancel(), { count: 1, under_way: 0 });
      await s.restart();
      assert.deepEqual([await s.outcomes(event!), await parked(w)], [["cancelled"], []]);
      assert.deepEqual(await Array.fromAsync(w.store.list({ prefix: recoveryKeys.allMissed() })), []);
    }, OFF));
}

Deno.test("cancel: what waits in memory ends at once, and the request in flight gets no retry", () =>
  world(async (w) => {
    const s = await sceneOf(w, { retry_schedule: [36_000] });
    w.net.at(URL, () => w.later(SECOND_MS, 500));
    const [inFlight, waiting] = await s.append(2);
    assert.deepEqual(await s.cancel(), { count: 1, under_way: 1 });
    assert.deepEqual(await s.outcomes(waiting!), ["cancelled"]);
    await s.sweep();
    assert.deepEqual([s.sent(), await s.outcomes(inFlight!)], [[inFlight!.id], [500, "cancelled"]]);
  }, { maxPerEndpoint: 1 }));

Deno.test("cancel: another instance sends nothing more from its memory", () =>
  world(async (w) => {
    const s = await sceneOf(w);
    await w.isolate();
    await w.advance(5 * SECOND_MS);
    w.net.at(URL, () => w.later(SECOND_MS, 200));
    const [inFlight, waiting] = await w.done(w.append(s.tenant, 2));
    const cancelled = s.current().system.deliveries.cancel(s.id, {});
    await w.advance(10 * SECOND_MS);
    assert.deepEqual(await cancelled, { count: 0, under_way: 2 });
    assert.deepEqual([s.sent(), await s.outcomes(waiting!)], [[inFlight!.id], ["cancelled"]]);
  }, { maxPerEndpoint: 1 }));

Deno.test("cancel: a request is withdrawn while its host is looked up", () =>
  world(async (w) => {
    const s = await sceneOf(w), lookUp = Promise.withResolvers<{ a: string[]; aaaa: string[] }>();
    w.net.name("receiver.example.com", () => lookUp.promise);
    const [event] = await s.append();
    assert.deepEqual(await s.cancel(), { count: 0, under_way: 1 });
    lookUp.resolve({ a: ["93.184.216.34"], aaaa: [] });
    await w.advance(10 * SECOND_MS);
    assert.deepEqual([s.sent(), await s.outcomes(event!)], [[], ["cancelled"]]);
  }));

Deno.test("cancel: a later replay is sent with its retries, until the next cancellation", () =>
  world(async (w) => {
    const s = await sceneOf(w, { retry_schedule: [5, 5], catch_up: false });
    w.net.at(URL, 500);
    const [event] = await s.append();
    await s.cancel();
    await w.done(w.first.system.resender.replay(s.id, { event_ids: [event!.id] }));
    w.net.at(URL, () => w.later(3 * SECOND_MS, 500));
    await w.advance(7 * SECOND_MS);
    assert.deepEqual(await s.cancel(), { count: 0, under_way: 1 });
    await w.advance(30 * SECOND_MS);
    assert.deepEqual(await s.outcomes(event!), [500, "cancelled", 500, 500, "cancelled"]);
  }));

Deno.test("cancel: a resend is sent although the cancelled delivery has not ended yet", () =>
  world(async (w) => {
    const s = await sceneOf(w);
    await w.isolate();
    await w.advance(5 * SECOND_MS);
    w.net.at(URL, () => w.later(SECOND_MS, 200));
    const [inFlight, waiting] = await w.done(w.append(s.tenant, 2));
    const { deliveries, resender } = s.current().system, cancelled = deliveries.cancel(s.id, {});
    await w.advance(100);
    await cancelled;
    await w.done(resender.resend(s.id, { status: "all", event_ids: [waiting!.id] }));
    await w.advance(60 * SECOND_MS);
    assert.deepEqual([s.sent(), await s.outcomes(waiting!)], [[inFlight!.id, waiting!.id], [200]]);
  }, { maxPerEndpoint: 1 }));

Deno.test("K1: a cancellation from a clock that was ahead takes no event after its correction", () =>
  world(async (w) => {
    const s = await sceneOf(w);
    w.skewMs = HOUR_MS;
    await s.cancel();
    w.skewMs = 0;
    await s.restart();
    const [event] = await s.append();
    assert.deepEqual([s.sent(), await s.stored()], [[event!.id], 1]);
  }));
