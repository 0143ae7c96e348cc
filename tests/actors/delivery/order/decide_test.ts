/** What becomes of an owner whose event does not arrive, and what a person can do about it. */
import assert from "node:assert/strict";
import { DAY_MS, MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { MAX_ATTEMPTS } from "../../../../lib/retries/schedule.ts";
import { LEAST_CHECKS_PER_COMMIT } from "../../../../lib/store/kv.ts";
import { attempts, endpointRow } from "../../../support/rows.ts";
import { type World, world } from "../../../support/world.ts";
import { ordered, run } from "./support.ts";
import { sized } from "../../../support/sizes.ts";

const TRIED = Array(MAX_ATTEMPTS).fill("a1");

async function failing(w: World, on_dead: "stop" | null = null) {
  const o = await ordered(w, { on_dead });
  o.answers.set("a1", 500);
  await o.append("a", 3);
  return o;
}

Deno.test("order: a dead event lets the next one through", () =>
  world(async (w) => {
    const o = await failing(w);
    await o.giveUp();
    assert.deepEqual(o.arrived(), [...TRIED, "a2", "a3"]);
  }));

type Ordered = Awaited<ReturnType<typeof ordered>>;
const DECISIONS: [why: string, decide: (o: Ordered) => Promise<unknown>, sent: string[], lost: number][] = [
  ["it is skipped", (o) => o.skip("a1"), ["a2", "a3"], 0],
  ["it is replayed", (o) => o.replay("a1"), ["a1", "a2", "a3"], 0],
  ["the endpoint stops nobody any more", (o) => o.change({ on_dead: "continue" }), ["a2", "a3"], 1],
];
for (const [why, decide, sent, lost] of DECISIONS) {
  Deno.test(`order: a dead event stops its owner until ${why}`, () =>
    world(async (w) => {
      const o = await failing(w, "stop");
      await o.giveUp();
      await o.tend();
      assert.deepEqual([o.arrived(), (await o.trace("a2")).waitsFor?.stopped], [TRIED, true]);
      o.answers.clear();
      await decide(o);
      assert.deepEqual([o.arrived(), await o.places()], [sent, 0]);
      assert.equal(
        (await w.first.system.recoveries.preview(o.id, { what: ["dead"] })).count,
        lost,
        "left to a recovery",
      );
    }));
}

Deno.test("order: a stop ends when retention has taken its event", () =>
  world(async (w) => {
    const o = await failing(w, "stop");
    await o.giveUp();
    await o.append("a");
    await w.jump(19 * DAY_MS);
    await o.tend();
    await o.tend();
    assert.deepEqual([o.arrived(), await o.places()], [[...TRIED, "a4"], 0]);
  }));

Deno.test("order: where lost events stop their owner, nothing overtakes what a disabled endpoint missed", () =>
  world(async (w) => {
    const o = await ordered(w, { on_dead: "stop" });
    await o.change({ enabled: false });
    await o.append("a", 2);
    await o.change({ enabled: true });
    await o.append("a");
    assert.deepEqual(o.arrived(), []);
    await w.done(w.first.system.recoveries.start(o.id, { what: ["missed"] }));
    await w.advance(SECOND_MS);
    assert.deepEqual(o.arrived(), ["a1", "a2", "a3"]);
  }));

Deno.test("order: a skipped event ends as cancelled, and its owner goes on at once", () =>
  world(async (w) => {
    const o = await failing(w);
    await o.skip("a2");
    await o.skip("a1");
    assert.deepEqual(o.arrived(), ["a1", "a3"]);
    assert.equal((await attempts(w, o.id)).filter(({ error }) => error === "cancelled").length, 2);
    assert.equal(await o.skip("a3"), false);
    o.answers.set("a4", w.later(SECOND_MS, 204));
    await o.append("a");
    await assert.rejects(o.skip("a4"), /being sent/);
    await w.advance(MINUTE_MS);
    assert.deepEqual(o.arrived(), ["a4"]);
  }));

Deno.test("order: a cancellation ends what waits in lines, and sends none of it", () =>
  world(async (w) => {
    const o = await failing(w), { deliveries } = w.first.system, all = { count: 203, under_way: 0 };
    await o.append("a", 200);
    assert.deepEqual([await deliveries.previewCancel(o.id, {}), await w.done(deliveries.cancel(o.id, {}))], [
      all,
      all,
    ]);
    await o.append("a");
    assert.deepEqual(o.arrived(), ["a1", "a204"]);
  }));

Deno.test("Q1: a replay sends by sequence, before a retry that waits, and new events wait behind it", () =>
  world(async (w) => {
    const o = await ordered(w, { ordering: null });
    await o.append("a", 10);
    await o.change({ ordering: "owner" });
    o.answers.set("a11", 500);
    await o.append("a");
    o.arrived();
    o.answers.clear();
    o.answers.set("a1", 500);
    await o.replay(...run("a", 1, 10).reverse());
    await o.append("a");
    await w.advance(MINUTE_MS);
    assert.deepEqual(o.arrived(), ["a1", "a1"]);
    o.answers.clear();
    await w.advance(3 * MINUTE_MS);
    assert.deepEqual(o.arrived(), run("a", 1, 12));
  }, { checksPerCommit: LEAST_CHECKS_PER_COMMIT }));

Deno.test("Q1: the retry of an event that a replay has delivered is not sent", () =>
  world(async (w) => {
    const o = await failing(w);
    o.answers.clear();
    await o.replay("a1");
    await w.advance(MINUTE_MS);
    assert.deepEqual([o.arrived(), await o.places()], [["a1", "a1", "a2", "a3"], 0]);
  }));

Deno.test("Q1: new events wait behind all that a recovery sends, also when its instance dies", () =>
  world(async (w) => {
    const events = sized(30, 150);
    const o = await ordered(w), other = await w.isolate();
    await o.change({ enabled: false });
    for (const owner of ["a", "b"]) await o.append(owner, events);
    await w.advance(MINUTE_MS);
    await o.change({ enabled: true });
    const { id } = await other.system.recoveries.start(o.id, { what: ["missed"] });
    other.crash();
    await o.append("b");
    await assert.rejects(w.first.system.recoveries.change(o.id, id, "pause"), /queued at once/);
    await w.advance(MINUTE_MS);
    const arrived = o.arrived(), [recovery] = await w.first.system.recoveries.of(o.id);
    assert.deepEqual(arrived.toSorted((a, b) => a[0]!.localeCompare(b[0]!)), [
      ...run("a", 1, events),
      ...run("b", 1, events + 1),
    ]);
    assert.deepEqual([recovery!.state, recovery!.delivered, (await endpointRow(w, o.id)).holds], [
      "done",
      2 * events,
      undefined,
    ]);
  }));
