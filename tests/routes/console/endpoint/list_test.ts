/** The deliveries of an endpoint's page: one row for each event, with filters and pages. */
import assert from "node:assert/strict";
import { recordedEvents } from "../../../../actors/delivery/history/recorded_events.ts";
import { inPortal, type Portal, URL } from "../backlog/support.ts";
import { signedIn } from "../support.ts";
import { look, press, type States } from "./support.ts";
import { sized } from "../../../support/sizes.ts";

async function allRows(p: Portal, query: string): Promise<States["rows"]> {
  const { rows, older } = await look(p, query);
  return older === undefined ? rows : [...rows, ...await allRows(p, older)];
}

Deno.test(
  "T1: an endpoint's page lists every event once, newest first, and each under its status",
  inPortal(async (p) => {
    const expected: States["rows"] = [];
    async function add(events: number, status: string, response = 200): Promise<void> {
      p.w.net.at(URL, response);
      for (const { id } of await p.w.done(p.w.append(p.tenant, events))) expected.unshift({ id, status });
      await p.w.advance(5_000);
    }
    await add(20, "delivered");
    await press(p, "pause");
    await add(2, "cancelled");
    await p.call("POST", `${p.base}/cancellations`, {});
    await add(15, "delivered"); // late, so their attempts are stored apart from the events' time
    await p.call("PATCH", p.base, { paused: false, catch_up: false, retry_schedule: [1] });
    await p.w.advance(5_000);
    await add(2, "failed", 500);
    await add(1, "delivered");
    await press(p, "disable");
    await add(3, "failed");
    await p.call("PATCH", p.base, { enabled: true, retry_schedule: [1, 3_600] });
    await add(2, "retrying", 500);
    await press(p, "pause");
    await add(14, "pending");
    await p.w.done(p.w.append(await p.w.tenant()));

    assert.deepEqual(await allRows(p, ""), expected);
    for (const [status, rows] of Map.groupBy(expected, ({ status }) => status)) {
      assert.deepEqual(await allRows(p, `?status=${status}`), rows, status);
      assert.equal((await look(p, `?event=${rows[0]!.id}`)).open, status);
    }
    assert.equal((await allRows(p, "?status=undelivered")).length, 21);
    // With a large backlog, pending events come from the tenant's index.
    const counted = await p.w.done(p.api.services.backlog.read(p.id));
    counted.endpoints.get(p.id)!.waiting = 50_000;
    p.api.services.backlog.read = () => Promise.resolve(counted);
    assert.deepEqual(await allRows(p, ""), expected);
  }),
);

Deno.test(
  "endpoint deliveries: the scan for first attempts skips the retries that came after the last event",
  inPortal(async (p) => {
    await p.call("PATCH", p.base, { retry_schedule: Array(12).fill(5) });
    await p.send(3, 200);
    const failing = sized(7, 15);
    await p.send(failing, 500);
    await p.w.advance(120_000);
    assert.equal(p.w.net.to(URL).length, 3 + failing * 13);
    const { kv, directory } = p.api.services, { row } = (await directory.endpoint(p.id))!;
    const found = await Array.fromAsync(recordedEvents(kv, row, {}));
    assert.equal(found.filter(({ isMark }) => !isMark).length, 3 + failing);
    assert.equal(found.filter(({ isMark }) => isMark).length, 1);
  }),
);

Deno.test(
  "endpoint deliveries: filters select rows, older URLs keep theirs, and payloads need events:read",
  inPortal(async (p) => {
    for (const type of ["invoice.paid", "invoice.sent", "invoice.voided"]) {
      await p.call("PUT", `/v1/event-types/${type}`, { description: type });
    }
    await p.call("PATCH", p.base, { events: ["invoice.paid", "invoice.sent"], catch_up: false });
    p.w.net.at(URL, ({ body }) => body.includes("invoice.sent") ? 500 : 200);
    async function send(type: string, customer: string): Promise<string> {
      const body = { type, event_id: `own-${type}`, data: { customer } };
      const { event } = await p.call("POST", `/v1/tenants/${p.tenant.id}/owners/inv/events`, body);
      await p.w.advance(2_000);
      return event.id;
    }
    const paid = await send("invoice.paid", "Quillstone"), between = new Date(p.w.now()).toISOString();
    const sent = await send("invoice.sent", "Oakspire"), other = await send("invoice.voided", "Quillstone");
    const selected = {
      "?q=quillstone": [paid],
      [`?q=${other}`]: [],
      "?q=inv&status=retrying": [sent],
      "?type=invoice.*": [sent, paid],
      "/deliveries": [sent, paid],
      "/deliveries?status=succeeded": [paid],
      "/deliveries?status=failed&event_type=invoice.sent": [sent],
      "/deliveries?status=dead": [],
      "/deliveries?event_type=invoice.paid": [paid],
      "/deliveries?event_id=own-invoice.sent": [sent],
      [`/deliveries?after=${between}`]: [sent],
      [`/deliveries?before=${between}`]: [paid],
    };
    for (const [query, ids] of Object.entries(selected)) {
      assert.deepEqual((await allRows(p, query)).map(({ id }) => id), ids, query);
    }
    for (
      const query of [
        "status=lost",
        "type=invoice.payed",
        "after=soon",
        "cursor=x",
        "before=2020-01-01&after=2021-01-01",
      ]
    ) {
      assert.match(
        (await look(p, `?${query}`)).html,
        new RegExp(`role="alert".*href="#${query.split("=")[0]}"`),
      );
    }
    const [foreign] = await p.w.done(p.w.append(await p.w.tenant()));
    for (const id of [other, foreign!.id, "x"]) assert.equal((await look(p, `?event=${id}`)).open, undefined);

    const { secret } = await p.api.key({ permissions: ["webhooks:read"] });
    const reader = { ...p, visitor: await signedIn(p.api, secret) }, { rows, html } = await look(reader);
    assert.equal(rows.length, 2);
    assert.doesNotMatch(html, /Quillstone|Oakspire|Resend|Send test/);
    assert.deepEqual(await allRows(reader, "?q=quillstone"), []);
  }),
);
