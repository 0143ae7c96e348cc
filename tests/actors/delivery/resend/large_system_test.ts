/** A resend of more events than one request queues. A low `count_limit` makes a few events take the same way. */
import assert from "node:assert/strict";
import { MAX_QUEUED_EVENTS } from "../../../../actors/delivery/resend/limits.ts";
import { world } from "../../../support/world.ts";
import { PAST_RETRY_MS, sameEvents, stage } from "./support.ts";

Deno.test("resend: `all` has no size limit", () =>
  world(async (w) => {
    const e = await stage(w), events = await e.send(MAX_QUEUED_EVENTS + 1, 200);
    e.fix();
    const { count, exact } = await e.resend({ status: "all" });
    assert.deepEqual([count, exact], [events.length, true]);
    sameEvents(await e.arrived(40_000), events);
    assert.partialDeepStrictEqual(await e.progress(), [{ state: "done", count, delivered: count }]);
  }));

Deno.test("resend: one whose events are too many for the row of its progress succeeds, and sends each once", () =>
  world(async (w) => {
    const e = await stage(w), events = await e.send(700, 200);
    e.fix();
    assert.equal((await e.resend({ status: "all" })).count, events.length);
    sameEvents(await e.arrived(40_000), events);
  }));

Deno.test("resend: a large one sends events of every status once, also across a pause, and no later event", () =>
  world(async (w) => {
    const e = await stage(w), events = [await e.send(400, 200), await e.dead(2), await e.missed(3)];
    await e.send(4, 200, "invoice.paid");
    events.push(await e.send(6, 500));
    await e.patch({ paused: true });
    events.push(await e.send(7, 200));
    const { recovery_id } = await e.resend({
      status: "all",
      types: ["order.*"],
      until: "2099-01-01",
      count_limit: 5,
    });
    events.push(await e.send(2, 200));
    assert.equal((await e.progress())[0]!.count, null);
    e.fix();
    await e.patch({ paused: false });
    for (let i = 0; i < 100 && (await e.arrived(100)).length < 40; i++);
    const change = (state: string) =>
      w.done(e.site.ok("PATCH", `${e.path}/recoveries/${recovery_id}`, { state }));
    await change("paused");
    assert.ok((await e.arrived()).length < 400);
    await change("running");
    sameEvents(await e.arrived(PAST_RETRY_MS), ...events);
  }));

Deno.test("resend: a large one finds a few events behind many others", () =>
  world(async (w) => {
    const e = await stage(w);
    await e.send(520, 200);
    const cancelled = await e.send(2, 500);
    await w.done(e.site.ok("POST", `${e.path}/cancellations`, {}));
    await e.send(6, 200);
    e.fix();
    await e.resend({ status: "cancelled", count_limit: 5 });
    sameEvents(await e.arrived(), cancelled);
  }));

Deno.test("Q1, resend: a large one keeps an owner's order", () =>
  world(async (w) => {
    const e = await stage(w, { ordering: "owner" });
    const events = [...await e.send(40, 200), ...await e.missed(5), ...await e.send(3, 500)];
    e.fix();
    await e.resend({ status: "all", count_limit: 5 });
    assert.deepEqual(await e.arrived(PAST_RETRY_MS), events);
  }));
