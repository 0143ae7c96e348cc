/** A large resend shares its commits and reads among many events, and still stops soon when the endpoint fails again. */
import assert from "node:assert/strict";
import { RECORD_LINGER_MS } from "../../../../actors/delivery/pipeline/record_linger.ts";
import { QUEUED_AHEAD_MS } from "../../../../actors/delivery/resend/limits.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { KEEP_OFF_MS } from "../../../../lib/store/rows/jobs.ts";
import { world } from "../../../support/world.ts";
import { URL } from "../catch_up/support.ts";
import { sameEvents, stage } from "./support.ts";

const EVENTS = 1_500;

for (const status of ["all", "failed"]) {
  Deno.test(`resend of ${status} events: many of them share each commit and each read`, () =>
    world(async (w) => {
      const e = await stage(w), events = await (status === "all" ? e.send(EVENTS, 200) : e.missed(EVENTS));
      await w.advance(KEEP_OFF_MS);
      const { kv } = w.first, { commits, reads } = kv;
      e.fix();
      w.net.at(URL, 200);
      await e.resend({ status });
      sameEvents(await e.arrived(2 * SECOND_MS), events);
      const each = { commits: (kv.commits - commits) / EVENTS, reads: (kv.reads - reads) / EVENTS };
      assert.ok(each.commits <= 0.05 && each.reads <= 0.4, JSON.stringify(each));
    }, { recordLingerMs: RECORD_LINGER_MS }));
}

Deno.test("recovery: it queues only what a slow endpoint accepts in a moment, so a cancellation ends it soon", () =>
  world(async (w) => {
    const perSecond = 40, e = await stage(w, { max_per_second: perSecond });
    await e.missed(600);
    e.fix();
    const { recovery_id } = await e.resend();
    const before = (await e.arrived(5 * SECOND_MS)).length;
    await w.done(e.site.ok("PATCH", `${e.path}/recoveries/${recovery_id}`, { state: "cancelled" }));
    const after = (await e.arrived()).length - before;
    assert.ok(
      before > 3 * perSecond && after <= 1.5 * perSecond * QUEUED_AHEAD_MS / SECOND_MS,
      `${[before, after]}`,
    );
  }));

Deno.test("D1: an event that somebody replays while a recovery selects it is sent once", () =>
  world(async (w) => {
    const e = await stage(w), events = await e.missed(5), { kv, system } = w.first, other = await w.isolate();
    await w.advance(KEEP_OFF_MS);
    e.fix();
    w.net.at(URL, 200);
    kv.beforeCommit = async (keys) => {
      if (!keys.some(([family]) => family === "replays")) return;
      kv.beforeCommit = null;
      await other.system.resender.replay(e.id, { event_ids: events.slice(0, 2) });
    };
    await w.done(system.recoveries.start(e.id, { what: ["missed"] }));
    sameEvents(await e.arrived(), events);
    assert.equal((await system.recoveries.of(e.id))[0]!.queued, 3);
  }));

Deno.test("recovery: when a receiver fails again, only a second of its earlier rate is queued", () =>
  world(async (w) => {
    const e = await stage(w), events = await e.missed(600);
    await w.advance(KEEP_OFF_MS);
    e.fix();
    // One request at a time takes 10 ms, so the receiver accepts 100 a second.
    let freeAt = w.time.now, accepted = 0;
    w.net.at(URL, () => {
      freeAt = Math.max(freeAt, w.time.now) + 10;
      return w.later(freeAt - w.time.now, accepted++ < 250 ? 200 : 500);
    });
    await e.resend({ status: "failed" });
    await w.advance(30 * SECOND_MS);
    const [{ state, queued }] = await w.first.system.recoveries.of(e.id);
    assert.ok(state === "stopped" && queued <= 250 + 150, `${state}: ${queued} of ${events.length}`);
    await w.done(w.first.system.stop(0));
  }, { recordLingerMs: RECORD_LINGER_MS }));
