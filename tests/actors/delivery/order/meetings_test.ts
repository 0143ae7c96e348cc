/** An order meets what else is going on: requests under way, deliveries from before it, recoveries, faults of ours. */
import assert from "node:assert/strict";
import { DAY_MS, MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { MAX_JOB_THROWS } from "../../../../lib/store/rows/jobs.ts";
import { changeEvent } from "../../../support/rows.ts";
import { type World, world } from "../../../support/world.ts";
import { ordered } from "./support.ts";

type Ordered = Awaited<ReturnType<typeof ordered>>;

/** Reading `a1` throws from now on. @returns what mends it */
const poison = (w: World, o: Ordered) =>
  changeEvent(w.store, o.events.get("a1")!.key, {
    kind: "platform",
    type: "webhook.disabled",
    body: new Uint8Array(1),
  });

for (const seconds of [0, 3]) {
  Deno.test(`order: an event that is replayed ${seconds} s into its request is sent again, and nothing overtakes it`, () =>
    world(async (w) => {
      const o = await ordered(w);
      o.answers.set("a2", w.later(8 * SECOND_MS, 204));
      await o.append("a", 3);
      await w.advance(seconds * SECOND_MS);
      o.answers.clear();
      await o.replay("a1", "a2");
      await w.advance(4 * SECOND_MS);
      assert.deepEqual(o.arrived(), ["a1", "a2", "a1"]);
      await w.advance(MINUTE_MS);
      assert.deepEqual(o.arrived(), ["a2", "a3"]);
    }));
}

Deno.test("order: a replay brings into line what waited before the order began", () =>
  world(async (w) => {
    const o = await ordered(w, { ordering: null });
    await o.change({ paused: true });
    await o.append("a", 3);
    await w.advance(MINUTE_MS);
    await o.change({ ordering: "owner" });
    await o.replay("a1", "a2", "a3");
    await o.append("a");
    o.answers.set("a1", 500);
    await o.change({ paused: false });
    await w.advance(2 * SECOND_MS);
    assert.deepEqual(o.arrived(), ["a1"]);
    o.answers.clear();
    await w.advance(MINUTE_MS);
    assert.deepEqual(o.arrived(), ["a1", "a2", "a3", "a4"]);
  }));

Deno.test("order: none begins beside a running recovery", () =>
  world(async (w) => {
    const o = await ordered(w, { ordering: null });
    await o.change({ paused: true });
    await w.done(w.first.system.recoveries.start(o.id, { what: ["missed"] }));
    await assert.rejects(o.change({ ordering: "owner" }), { status: 409 });
  }));

Deno.test("order: a recovery that throws holds up no other owner, and goes on when it can", () =>
  world(async (w) => {
    w.expected.add("recovery");
    const o = await ordered(w);
    await o.change({ enabled: false });
    await o.append("a");
    await o.change({ enabled: true });
    const mend = await poison(w, o);
    await w.done(w.first.system.recoveries.start(o.id, { what: ["missed"] }));
    await o.append("b");
    assert.deepEqual(o.arrived(), ["b1"]);
    await mend();
    await o.tend();
    await w.advance(MINUTE_MS);
    assert.deepEqual(o.arrived(), ["a1"]);
  }));

Deno.test("order: an event that has arrived once stops nobody", () =>
  world(async (w) => {
    const o = await ordered(w, { on_dead: "stop" });
    await o.append("a");
    o.answers.set("a1", 500);
    await o.replay("a1");
    await w.advance(SECOND_MS);
    await o.giveUp();
    assert.equal(await o.places(), 0);
  }));

Deno.test("order: a line goes on after the store has lost its last commits", () =>
  world(async (w) => {
    const o = await ordered(w), rows = () => Array.fromAsync(w.store.list({ prefix: [] }));
    await o.append("a");
    const before = await rows();
    await o.append("a", 2);
    for (const { key } of await rows()) await w.store.delete(key);
    for (const { key, value } of before) await w.store.set(key, value);
    o.arrived();
    await o.append("a");
    assert.deepEqual(o.arrived(), ["a2"]);
  }));

Deno.test("order: the record of an open request keeps what a replay has put in its line", () =>
  world(async (w) => {
    const o = await ordered(w);
    o.answers.set("a2", w.later(1_000, 204));
    await o.append("a", 3);
    await w.first.system.flow.pump.stop(); // the replay's job is not looked at before that record
    await o.replay("a1");
    await w.advance(1_500);
    w.first.system.flow.pump.start();
    await w.advance(MINUTE_MS);
    assert.deepEqual(o.arrived(), ["a1", "a2", "a1", "a3"]);
  }));

const WAYS_ON: [why: string, act: (o: Ordered, w: World) => Promise<unknown>, sent: string[]][] = [
  ["it is skipped", (o) => o.skip("a1"), ["a2", "a3"]],
  ["it is replayed", (o) => o.replay("a1"), ["a1", "a2", "a3"]],
  ["it is gone", (o, w) => w.jump(35 * DAY_MS).then(o.tend).then(o.tend), ["a3"]],
];
for (const job of ["Fanout", "Deliver"]) {
  for (const [why, act, sent] of WAYS_ON) {
    Deno.test(`order: a ${job} job among the dead letters holds up its owner until ${why}`, () =>
      world(async (w) => {
        w.expected.add("open");
        const o = await ordered(w), { pump } = w.first.system.flow;
        o.answers.set("a1", 500);
        if (job === "Fanout") await pump.stop();
        await o.append("a", 2);
        const mend = await poison(w, o);
        pump.start();
        for (let i = 0; i <= MAX_JOB_THROWS; i++) await w.jump(6 * MINUTE_MS);
        await mend();
        o.answers.clear();
        await o.tend();
        assert.ok(!o.arrived().includes("a2"));
        await act(o, w);
        await o.append("a");
        await w.advance(MINUTE_MS);
        assert.deepEqual(o.arrived(), sent);
      }, { hotHandOff: false }));
  }
}
