/** The open delivery of an endpoint's page, the resend of its event, and tests. */
import assert from "node:assert/strict";
import { HOUR_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { attempts } from "../../../support/rows.ts";
import { returning } from "../../../actors/delivery/transform/support.ts";
import { inPortal, URL } from "../backlog/support.ts";
import { look, press, statesOf } from "./support.ts";

Deno.test(
  "resend of one event: it is queued once, keeps the filters, and opens its new attempt",
  inPortal(async (p) => {
    await p.send(1, 500);
    const [{ id }] = (await look(p)).rows as [{ id: string; status: string }],
      once = p.api.services.ids.ulid();
    p.w.net.at(URL, () => p.w.later(2_000, 200));
    const path = `/console/endpoints/${p.id}/events/${id}/resend?q=${id}&attempt=1`;
    const { location } = await p.w.done(p.visitor.post(path, { once }));
    assert.equal(location, `/console/endpoints/${p.id}?q=${id}&event=${id}#detail`);
    const queued = await look(p, location);
    assert.deepEqual([queued.open, queued.attempts], ["retrying", ["next-attempt", "attempt-1"]]);
    assert.ok(queued.intervalMs < SECOND_MS);
    await p.w.advance(5_000);
    await p.w.done(p.visitor.post(path, { once }));
    const sent = await look(p, location);
    assert.deepEqual([sent.open, sent.attempts, sent.intervalMs], [
      "delivered",
      ["attempt-2", "attempt-1"],
      Infinity,
    ]);

    await p.call("PATCH", p.base, { events: ["endpoint.failing"] });
    assert.equal((await p.w.done(p.visitor.post(path))).status, 409);
    assert.equal(p.w.net.to(URL).length, 2);
  }),
);

Deno.test(
  "send test: sends the chosen type's example, once for each form, and shows each result",
  inPortal(async (p) => {
    for (const type of ["invoice.paid", "invoice.voided"]) {
      await p.call("PUT", `/v1/event-types/${type}`, { description: type, example: { invoice_id: "inv_7" } });
    }
    await p.call("PATCH", p.base, { events: ["invoice.paid"] });
    assert.equal((await look(p, "/test")).text("test-type"), "invoice.paidwebhook.test");
    const fields = { type: "invoice.paid", once: p.api.services.ids.ulid() };
    for (let i = 0; i < 2; i++) assert.equal((await press(p, "test", fields)).test, "delivered");
    assert.deepEqual(p.bodies().map((body) => JSON.parse(body)).map(({ type, data }) => [type, data]), [[
      "invoice.paid",
      { invoice_id: "inv_7" },
    ]]);
    p.w.net.at(URL, 401);
    await p.w.advance(100);
    assert.equal((await press(p, "test")).test, "failed");
    assert.deepEqual((await look(p)).rows.map(({ status }) => status), ["failed", "delivered"]);

    await p.set(returning("{ body: event.data.none.name }"));
    for (const [type, status] of [["invoice.payed", 400], ["invoice.paid", 409]] as const) {
      const refused = await p.w.done(p.visitor.post(`/console/endpoints/${p.id}/test`, { type }));
      assert.equal(refused.status, status);
      assert.match(statesOf(refused.text).text("test-result"), status === 400 ? /invoice\.paid/ : /Cannot/);
    }
  }),
);

for (const catch_up of [true, false]) {
  Deno.test(
    `send test: after a success in an outage, rows are ${
      catch_up ? "delivered" : "still retrying without catch-up"
    }`,
    inPortal(async (p) => {
      await p.call("PATCH", p.base, { catch_up });
      await p.send(6, 502);
      const panes: string[] = [];
      for (const { id } of await attempts(p.w, p.id)) {
        panes.push((await look(p, `/deliveries/${id}`)).text("detail"));
      }
      assert.match(panes.join(), /6 attempts since [\d:]+, up to this one, got the same response/);

      p.w.net.at(URL, ({ body }) => body.includes("webhook.test") ? 200 : p.w.later(4_000, 200));
      const result = await press(p, "test");
      assert.equal(result.test, "delivered");
      assert.match(result.text("test-result"), /healthy again once an event is delivered/);
      await p.w.advance(20_000);
      assert.equal((await look(p, "?status=retrying")).rows.length, catch_up ? 0 : 6);
      assert.equal((await look(p, "?status=delivered")).rows.length, catch_up ? 7 : 1);
      assert.equal(/healthy again/.test((await press(p, "test")).html), !catch_up);
    }),
  );
}

Deno.test(
  "open delivery: an entry without a request is not sent, its advice follows the endpoint, and search skips it",
  inPortal(async (p) => {
    await p.send(1, 410);
    assert.deepEqual((await look(p)).attempts, ["attempt-1"]);
    await p.w.jump(2 * HOUR_MS);
    await p.w.advance(3_000);
    const [gone, unsent] = await attempts(p.w, p.id);
    assert.equal(unsent!.error, "endpoint_disabled");
    const pane = async (): Promise<string> => (await look(p, `/deliveries/${unsent!.id}`)).text("detail");
    assert.match(await pane(), /Failed.*Not sent.*Enable the endpoint/);
    assert.doesNotMatch(await pane(), /POST|curl|Attempt 2|Resend/);
    const { data: [found] } = await p.call("GET", `/v1/events?q=${gone!.event_id}`);
    assert.equal(found.delivery.endpoints[0].last_attempt.id, gone!.id);

    await press(p, "enable");
    assert.match(await pane(), /Resend.*It can be resent/);
    p.w.net.at(URL, 200);
    await press(p, `events/${unsent!.event_id}/resend`);
    await p.w.advance(3_000);
    assert.match(await pane(), /Delivered.*A later attempt delivered this event/);
  }),
);
