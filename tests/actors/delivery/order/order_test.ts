/** Q1: at an ordered endpoint an owner's events are sent one after the other. No time passes where a test does not say so. */
import assert from "node:assert/strict";
import { MAX_GAPS } from "../../../../actors/delivery/order/seen.ts";
import { makeOutbox } from "../../../../actors/outbox/atomic_outbox.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { LEAST_CHECKS_PER_COMMIT } from "../../../../lib/store/kv.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import { orderKeys } from "../../../../lib/store/rows/order.ts";
import { jobs } from "../../../support/rows.ts";
import { type World, world } from "../../../support/world.ts";
import { ordered, run, URL } from "./support.ts";
import { fullSizeTest, sized } from "../../../support/sizes.ts";

/** An instance whose events are fanned out only when some pump looks. */
async function slowInstance(w: World) {
  const slow = await w.isolate({ hotHandOff: false });
  await slow.system.flow.pump.stop();
  return slow;
}

for (const checksPerCommit of [LEAST_CHECKS_PER_COMMIT, 100]) {
  Deno.test(`Q1: the next event leaves with the commit of the one before, one at a time (${checksPerCommit} checks)`, () =>
    world(async (w) => {
      const events = sized(30, 100);
      const o = await ordered(w);
      await o.append("a", events);
      assert.deepEqual(o.arrived(), run("a", 1, events));
      assert.deepEqual([w.net.maxOpen, await o.places(), await jobs(w)], [1, 0, []]);
    }, { checksPerCommit }));
}

Deno.test("Q1: an event that fails holds up its owner alone, and the trace says what waits for it", () =>
  world(async (w) => {
    const o = await ordered(w);
    o.answers.set("a1", 500);
    await o.append("a", 3);
    await o.append("b", 2);
    await o.append("");
    assert.deepEqual(o.arrived(), ["a1", "b1", "b2", "null"]);
    const { state, waitsFor } = await o.trace("a3");
    assert.deepEqual([state, waitsFor], ["waiting_in_order", {
      id: o.events.get("a1")!.id,
      sequence: 1,
      stopped: false,
    }]);
    assert.equal((await w.done(w.first.system.backlog.read())).endpoints.get(o.id)!.waiting, 3, "T1");
    o.answers.clear();
    await w.advance(MINUTE_MS);
    assert.deepEqual(o.arrived(), ["a1", "a2", "a3"]);
  }));

Deno.test("Q1: an event that is fanned out first waits for the one that another instance appended before it", () =>
  world(async (w) => {
    const o = await ordered(w, { ordering: null }), slow = await slowInstance(w);
    await o.append("a", 4);
    o.arrived();
    await o.change({ ordering: "owner" });
    await o.append("a", 1, { at: slow });
    await o.append("a");
    assert.deepEqual([o.arrived(), (await o.trace("a6")).waitsFor?.sequence], [[], 5]);
    slow.system.flow.pump.start();
    await w.settle();
    assert.deepEqual(o.arrived(), ["a5", "a6"]);
  }));

Deno.test("Q1: a slow attempt of one instance is followed at once by what the other one appended", () =>
  world(async (w) => {
    const o = await ordered(w), other = await w.isolate();
    o.answers.set("a1", w.later(10 * SECOND_MS, 204));
    await o.append("a", 2);
    await o.append("a", 1, { at: other });
    await w.advance(10 * SECOND_MS - 1);
    assert.deepEqual(o.arrived(), ["a1"]);
    await w.advance(1);
    assert.deepEqual(o.arrived(), ["a2", "a3"]);
  }));

Deno.test("Q1: events that the endpoint does not take are not waited for", () =>
  world(async (w) => {
    const o = await ordered(w, { events: ["quota.warning"] });
    for (const type of ["order.paid", "quota.warning", "order.paid", "quota.warning"]) {
      await o.append("a", 1, { type });
    }
    assert.deepEqual(o.arrived(), ["a2", "a4"]);
  }));

Deno.test("Q1: endpoints of a partner and of the platform keep the order, each by itself and for each tenant", () =>
  world(async (w) => {
    const partner = await w.partner(), tenants = [await w.tenant(partner), await w.tenant(partner)];
    for (const whose of [partner, null]) {
      await w.endpoint(whose, `${URL}/${whose}`, { ordering: "owner" });
      w.net.at(`${URL}/${whose}`, (_, nth) => nth === (whose === null ? 1 : 2) ? 500 : 204);
    }
    for (const tenant of tenants) await w.done(w.append(tenant, 3));
    const sequences = (whose: string | null) =>
      w.net.to(`${URL}/${whose}`).map(({ body }) => JSON.parse(body).sequence);
    assert.deepEqual([sequences(null), sequences(partner)], [[1, 1, 2, 3], [1, 2, 1, 2, 3]]);
  }));

Deno.test("Q1: events in an application's own commit are in order, too", () =>
  world(async (w) => {
    const o = await ordered(w),
      outbox = makeOutbox({ ...w.first.system, doorbell: false }),
      operation = w.store.atomic();
    const type = {
      name: "order.paid",
      description: "",
      schema: { type: "object" },
      example: {},
      created_at: 0,
      updated_at: 0,
    };
    await w.store.set(eventKeys.eventType(o.tenant.id, type.name), type);
    for (let i = 0; i < 2; i++) {
      await outbox.append(operation, {
        tenant: o.tenant.id,
        owner: "a",
        type: type.name,
        data: { owner: "a" },
      });
    }
    await outbox.commit(operation);
    await o.append("a");
    await w.advance(MINUTE_MS);
    assert.deepEqual(o.arrived(), ["a1", "a2", "a3"]);
  }));

fullSizeTest("Q1: more gaps than a line keeps lose no event", () =>
  world(async (w) => {
    const o = await ordered(w), slow = await slowInstance(w), pairs = MAX_GAPS + 3;
    for (let i = 0; i < pairs; i++) for (const at of [slow, w.first]) await o.append("a", 1, { at });
    assert.equal(await o.places(), MAX_GAPS);
    await w.advance(2 * MINUTE_MS);
    assert.deepEqual(o.arrived(), run("a", 1, 2 * pairs));
  }));

Deno.test("order: an event that was gone before its fan-out is not waited for without end", () =>
  world(async (w) => {
    const o = await ordered(w);
    const slow = await slowInstance(w);
    await o.append("a", 1, { at: slow });
    await w.done(slow.system.stop(0)); // or a jump may make it look dead, which starts the chores early
    await w.store.delete(eventKeys.event(o.events.get("a1")!.key));
    await o.append("a");
    await w.jump(HOUR_MS);
    assert.deepEqual(o.arrived(), []);
    await o.tend();
    await o.append("a");
    assert.deepEqual(o.arrived(), ["a2", "a3"]);
  }));

Deno.test("order: when it is switched off, what waited goes on, and its rows leave", () =>
  world(async (w) => {
    const o = await ordered(w);
    o.answers.set("a1", 500);
    await o.append("a", 3);
    await o.change({ ordering: null });
    assert.deepEqual(o.arrived(), ["a1", "a2", "a3"]);
    o.answers.clear();
    await w.jump(HOUR_MS);
    await o.tend();
    assert.deepEqual([o.arrived(), await o.places()], [["a1"], 0]);
    assert.deepEqual(await Array.fromAsync(w.store.list({ prefix: orderKeys.linesOf(o.id) })), []);
  }));
