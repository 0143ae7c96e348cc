/** One resend sends each selected event once, whichever mechanisms it needs. */
import assert from "node:assert/strict";
import { response } from "../../../support/network.ts";
import { world } from "../../../support/world.ts";
import { NONE, PAST_RETRY_MS, sameEvents, stage } from "./support.ts";
import { sized } from "../../../support/sizes.ts";

for (const body of [undefined, { types: ["order.*"] }]) {
  const how = body ? "with a filter" : "without a body";

  Deno.test(`resend ${how}: dead, missed and retrying events arrive once, also after a second request`, () =>
    world(async (w) => {
      const retries = sized(30, 120);
      const e = await stage(w);
      await e.send(2, 200);
      const undelivered = [await e.dead(3), await e.missed(4), await e.send(retries, 500)];
      e.fix();
      const counted = await e.resend({ ...body, dry_run: true });
      assert.deepEqual([counted.by_status, counted.exact], [{ ...NONE, retrying: retries, failed: 7 }, true]);
      assert.deepEqual(await e.arrived(), []);
      assert.equal((await e.resend(body)).count, retries + 7);
      await e.resend(body);
      sameEvents(await e.arrived(), ...undelivered);
      assert.deepEqual((await e.progress()).map(({ state, delivered }) => [state, delivered]), [[
        "done",
        retries + 7,
      ]]);
      assert.equal((await e.resend(body)).count, 0);
      sameEvents(await e.arrived(PAST_RETRY_MS), ...undelivered);
      assert.equal((await e.site.ok("GET", "/v1/audit-events?action=webhook.resent")).data.length, 3);
    }));

  Deno.test(`resend ${how}: a throttle ends, and pending events and overdue retries arrive once`, () =>
    world(async (w) => {
      const retries = sized(20, 40);
      const e = await stage(w);
      const events = [
        await e.send(retries, 500),
        await e.send(1, response(429, "80000")),
        await e.send(5, 200),
      ];
      await w.advance(PAST_RETRY_MS);
      e.fix();
      assert.deepEqual((await e.resend(body)).by_status, { ...NONE, pending: 5, retrying: retries + 1 });
      sameEvents(await e.arrived(), ...events);
    }));

  Deno.test(`Q1, resend ${how}: an ordered endpoint gets failed, retrying and pending events in order`, () =>
    world(async (w) => {
      const e = await stage(w, { ordering: "owner" });
      const events = [...await e.dead(1), ...await e.missed(30), ...await e.send(4, 500)];
      e.fix();
      assert.deepEqual((await e.resend(body)).by_status, { ...NONE, failed: 31, retrying: 1, pending: 3 });
      assert.deepEqual(await e.arrived(), events);
      assert.deepEqual(await e.arrived(PAST_RETRY_MS), events);
    }));
}

Deno.test("resend: type, time and status also select among retrying events, whose old retries are dropped", () =>
  world(async (w) => {
    const e = await stage(w, { catch_up: false });
    const dead = await e.dead(1), missed = await e.missed(2), older = await e.send(2, 500, "invoice.paid");
    const since = new Date(w.now()).toISOString();
    const wanted = await e.send(3, 500, "invoice.paid"), others = await e.send(2, 500);
    const cases = [[{ since, types: ["invoice.paid"] }, wanted], [{ status: "missed" }, missed], [{
      status: "failed",
    }, dead], [{ until: since }, older]] as const;
    for (const [body, events] of cases) {
      e.fix();
      assert.equal((await e.resend(body)).count, events.length);
      sameEvents(await e.arrived(), events);
    }
    assert.equal(
      (await e.site.ok("POST", `${e.path}/cancellations`, { dry_run: true })).count,
      others.length,
    );
    e.fix();
    sameEvents(await e.arrived(PAST_RETRY_MS), others);
  }));

Deno.test("resend: a named event is sent once by requests that overlap, and again by a later one", () =>
  world(async (w) => {
    const e = await stage(w), event_ids = await e.send(1, 500);
    e.fix();
    await Promise.all([1, 2].map(() => e.site.ok("POST", `${e.path}/resend`, { event_ids })));
    await w.advance(50);
    await e.resend({ event_ids });
    assert.deepEqual(await e.arrived(PAST_RETRY_MS), event_ids);
    assert.equal((await e.resend({ event_ids, status: "undelivered" })).count, 0);
    const again = await e.resend({ event_ids: [...event_ids, ...event_ids, "unknown"] });
    assert.deepEqual([again.by_status, again.warnings[0].path], [{ ...NONE, delivered: 1 }, "event_ids.2"]);
    sameEvents(await e.arrived(), event_ids, event_ids);
  }));

Deno.test("resend: `all` adds delivered and cancelled events, and does not double pending ones", () =>
  world(async (w) => {
    const e = await stage(w), events = [await e.send(3, 200), await e.send(1, 500)];
    await w.done(e.site.ok("POST", `${e.path}/cancellations`, {}));
    await e.send(2, 200, "invoice.paid");
    events.push(await e.send(2, 500));
    await e.patch({ paused: true });
    events.push(await e.send(4, 200));
    e.fix();
    assert.equal((await e.resend({ dry_run: true })).count, 6);
    assert.equal((await e.resend({ dry_run: true, status: "delivered" })).count, 5);
    assert.equal((await e.resend({ dry_run: true, status: "cancelled" })).count, 1);
    const { by_status } = await e.resend({ status: "all", types: ["order.paid"] });
    assert.deepEqual(by_status, { ...NONE, delivered: 3, other: 1, retrying: 2, pending: 4 });
    await e.patch({ paused: false });
    sameEvents(await e.arrived(PAST_RETRY_MS), ...events);
  }));

Deno.test("resend: a disabled endpoint refuses it, and a paused one keeps one resend until it is resumed", () =>
  world(async (w) => {
    const e = await stage(w), events = [await e.missed(2), await e.send(3, 500)];
    await e.patch({ enabled: false });
    assert.equal((await e.site.ask("POST", `${e.path}/resend`)).status, 409);
    assert.equal((await e.resend({ dry_run: true })).count, 5);
    await e.patch({ enabled: true, paused: true });
    e.fix();
    for (let i = 0; i < 12; i++) assert.equal((await e.resend()).held, true);
    assert.deepEqual([await e.arrived(), (await e.progress()).length], [[], 1]);
    await e.patch({ paused: false });
    sameEvents(await e.arrived(), ...events);
  }));

Deno.test("resend: a count says when it was cut, which limits nothing", () =>
  world(async (w) => {
    const e = await stage(w), events = [await e.missed(60), await e.send(30, 500)];
    e.fix();
    const cut = await e.site.ok("POST", `${e.path}/cancellations`, { dry_run: true, count_limit: 5 });
    assert.deepEqual([cut.exact, cut.count < 30], [false, true]);
    const { by_status, exact } = await e.resend({ count_limit: 5 });
    assert.deepEqual([by_status, exact], [{ ...NONE, failed: 5, retrying: 5 }, false]);
    sameEvents(await e.arrived(40_000), ...events);
  }));

Deno.test("resend: failed events that the endpoint no longer subscribes to are neither counted nor sent", () =>
  world(async (w) => {
    const e = await stage(w);
    await e.missed(2);
    const wanted = await e.dead(1, "invoice.paid");
    await e.patch({ events: ["invoice.paid"] });
    e.fix();
    assert.equal((await e.resend()).count, 1);
    assert.deepEqual(await e.arrived(), wanted);
  }));
