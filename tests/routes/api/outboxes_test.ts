/** What a relay tells of an application's outbox, and who may read and change it. */
import assert from "node:assert/strict";
import { OUTBOX_VERSION } from "../../../lib/postgres/outbox_version.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { whyStopped } from "../../../actors/outbox/relay/outboxes.ts";
import { iso } from "../../../routes/server/schemas.ts";
import { checkOutboxes } from "../../../actors/doctor/outboxes.ts";
import { seedOutboxes } from "../console/outboxes.ts";
import { refused, START, withApi, world } from "./support.ts";

const PATH = `/v1/outboxes/${encodeURIComponent("db.example.com:5432/shop")}`;

Deno.test(
  "an outbox is known as its relay tells of it, until it is forgotten",
  withApi(async (api) => {
    const { platform: key, p } = await world(api);
    const event = {
      id: "5f0c1a52-7c1f-4b0e-9d2e-0c6f4f6f9b11",
      tenant: "customer_42",
      owner: null,
      type: "order.payed",
      since: iso(START),
      code: "unknown_event_type",
      message: "m".repeat(2_000),
      fix: "Register it.",
    };
    const state = {
      waiting: 3,
      oldest_at: iso(START - MINUTE_MS),
      refused: { count: 1, events: [event] },
      fault: null,
      sql_version: 1,
    };
    const told = await api.call("PUT", PATH, { key, body: state });
    assert.equal(told.status, 200, told.text);
    assert.deepEqual(told.body, {
      service: api.services.outboxes.service,
      sql_version: OUTBOX_VERSION,
      store: await api.services.outboxes.storeId(),
      environment: api.services.config.environmentName ?? "",
    });
    const { data } = (await api.call("GET", "/v1/outboxes", { key })).body;
    assert.deepEqual(data, [{
      name: "db.example.com:5432/shop",
      ...state,
      // Long words are cut, so that all of it fits a row.
      refused: { count: 1, events: [{ ...event, message: "m".repeat(500) }] },
      told_at: iso(api.now),
    }]);

    for (const method of ["PUT", "DELETE"]) {
      const body = method === "PUT" ? { body: state } : {};
      refused(await api.call(method, PATH, { key: p.key, ...body }), 403, "scope_denied");
    }
    assert.equal((await api.call("DELETE", PATH, { key })).status, 204);
    assert.deepEqual((await api.call("GET", "/v1/outboxes", { key })).body.data, []);
  }),
);

Deno.test("an outbox stands still when its relay says so, or has said nothing for minutes", () => {
  const row = {
    name: "db",
    waiting: 1,
    oldest_at: START,
    refused: { count: 0, events: [] },
    fault: null,
    told_at: START,
  };
  assert.equal(whyStopped(row, START + MINUTE_MS), null);
  assert.equal(whyStopped({ ...row, fault: "not_installed" }, START), "not_installed");
  assert.equal(whyStopped(row, START + 4 * MINUTE_MS), "silent");
});

Deno.test(
  "outbox metrics: what stands still, waits and was refused in applications' databases",
  withApi(async (api) => {
    const { platform: key } = await world(api);
    await seedOutboxes(api.services);
    const { text } = await api.call("GET", "/metrics", { key });
    for (
      const line of [
        "app_outboxes_stopped 1",
        "app_outbox_waiting_events 1206",
        `app_outbox_waiting_oldest_age_ms ${14 * MINUTE_MS}`,
        "app_outbox_refused_events 4",
      ]
    ) assert.ok(text.includes(`\n${line}\n`), line);
    const findings = checkOutboxes(await api.services.outboxes.list(), api.now);
    assert.deepEqual(findings.map(({ status }) => status).sort(), ["failed", "ok", "warning"]);
  }),
);
