/** Channels in fan-out, replay, recovery, order and trace (S1, T1). */
import assert from "node:assert/strict";
import type { Json } from "../../../routes/api/support.ts";
import { FAILS_ON_FIRST, scene, URL } from "../transform/support.ts";

/** Their `data.n` is their index. */
const EVENTS = [{}, { channels: ["eu"] }, { channels: ["us"] }, { channels: ["us", "eu"] }, {
  channels: ["EU"],
}];
const numbers = (bodies: string[]): number[] => bodies.map((body) => JSON.parse(body).data.n).sort();

for (const hotHandOff of [true, false]) {
  Deno.test(
    `S1: an endpoint with channels needs one in common, and one without gets all (hot: ${hotHandOff})`,
    scene(async ({ w, tenant, id, base, call, bodies }) => {
      await w.endpoint(tenant, `${URL}/all`);
      assert.deepEqual((await call("PATCH", base, { channels: ["eu", "asia", "eu"] })).channels, [
        "eu",
        "asia",
      ]);
      assert.deepEqual((await call("PATCH", base, { description: "a" })).channels, ["eu", "asia"]);
      const events = await w.done(w.append(tenant, EVENTS));
      assert.deepEqual([numbers(bodies()), w.net.to(`${URL}/all`).length], [[1, 3], 5]);
      for (const [i, event] of events.entries()) {
        const trace = await call("GET", `/v1/events/${event.id}/trace`);
        const { state, rule } = trace.endpoints.find(({ webhook_id }: Json) => webhook_id === id);
        assert.deepEqual([state, rule], i % 2 === 1 ? ["succeeded", null] : ["not_matched", "channels"]);
        assert.deepEqual(trace.event.channels, EVENTS[i]!.channels ?? null);
      }
      assert.equal((await call("PATCH", base, { channels: null })).channels, null);
      await w.done(w.append(tenant));
      assert.deepEqual(numbers(bodies()), [0, 1, 3]);
    }, { hotHandOff }),
  );
}

Deno.test(
  "T1: only events of its channels are missed, and recovery and replay go by the channels as they are then",
  scene(async ({ w, tenant, id, base, call, bodies }) => {
    await call("PATCH", base, { channels: ["eu"], enabled: false });
    const events = await w.done(w.append(tenant, EVENTS));
    await w.advance(60_000);
    await call("PATCH", base, { channels: ["us"], enabled: true });
    assert.equal((await w.done(w.first.system.recoveries.start(id, { what: ["missed"] }))).count, 2);
    await w.advance(10_000);
    assert.deepEqual(numbers(bodies()), [3]);
    const { warnings } = await call("POST", `${base}/replay`, { event_ids: events.map(({ id }) => id) });
    const message = "names an event that the endpoint's channels leave out";
    assert.deepEqual(warnings, [0, 1, 4].map((i) => ({ path: `event_ids.${i}`, message })));
    assert.deepEqual(numbers(bodies()), [2, 3, 3]);
  }),
);

Deno.test(
  "Q1: an order does not wait for events of other channels, and code is not tried on them",
  scene(async ({ w, tenant, id, base, call, set, bodies }) => {
    await call("PATCH", base, { channels: ["eu"], ordering: "owner", on_dead: "stop" });
    await set(FAILS_ON_FIRST);
    const events = await w.done(w.append(tenant, EVENTS));
    await w.advance(1_000);
    assert.deepEqual(bodies(), ["1", "3"]);
    const tried = await w.done(w.first.system.deliveries.tryOut(id, FAILS_ON_FIRST));
    assert.deepEqual(tried.map(({ id }) => id), [events[3]!.id, events[1]!.id]);
  }),
);
