/** The dashboard says whose fault it is, shows one row for each cause, and puts the largest first. */
import assert from "node:assert/strict";
import { REVIEW_EVERY_MS } from "../../../../actors/delivery/degradation/monitor.ts";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { failingTenant, operatorOf } from "../../../actors/incidents/support.ts";
import { terminalIn } from "../../../cli/commands/daily/support.ts";
import { world } from "../../../support/world.ts";
import { incidentsOn } from "../incidents.ts";

const firstLine = ({ text }) =>
  /id="service-state">(.*?)<\/div>/s.exec(text)[1].replace(/<[^>]*>/g, "").trim();

/** A tenant whose receiver rejects invoices, and accepts the rest. */
async function rejecting(w, host, events, settings = {}) {
  const tenant = await w.tenant(null, { endpoint_events: false }), url = `https://${host}.example.com/in`;
  const { id } = await w.endpoint(tenant, url, { retry_schedule: [36_000], ...settings });
  w.net.at(url, ({ body }) => body.includes("invoice.paid") ? 422 : 200);
  const appended = await w.done(w.append(tenant, events));
  await w.advance(3_000);
  return { id, tenant, appended };
}

Deno.test("dashboard: a host's outage stands above a newer type that three tenants reject, and the API keeps its order", () =>
  world(async (w) => {
    for (const status of [502, 503, 504]) {
      const { tenant } = await failingTenant(w, { status });
      await w.done(w.append(tenant, 30));
      await w.advance(10_000);
    }
    const mixed = Array(10).fill([{}, { type: "invoice.paid" }]).flat();
    for (const host of ["a", "b", "c"]) await rejecting(w, host, mixed);
    await w.advance(3 * REVIEW_EVERY_MS);
    const operator = await operatorOf(w), visitor = await operator.signIn();
    const page = await w.done(incidentsOn(visitor, "/console/platform"));
    assert.equal(firstLine(page), "The service has no fault. Endpoints have 2 incidents.");
    assert.deepEqual(page.rows.map(({ who, events }) => [who, events]), [["3 tenants", 105], [
      "3 tenants",
      30,
    ]]);
    assert.match(page.rows[0].text, /3 endpoints at down.example.com/);
    assert.match(page.rows[1].cause, /^422 3 tenants reject invoice.paid/);
    const newest = await w.done(incidentsOn(visitor, "/console/platform?sort=newest"));
    assert.deepEqual(newest.rows.map(({ events }) => events), [30, 105]);
    assert.deepEqual((await operator.get("/v1/status")).incidents.map(({ events }) => events), [30, 105]);
  }));

Deno.test("dashboard: a blocked endpoint is in the list that status points to, and its row skips the blocker", () =>
  world(async (w) => {
    const blocked = await rejecting(w, "a", [{}, { type: "invoice.paid" }, ...Array(11).fill({})], {
      ordering: "owner",
    });
    const poisoned = await rejecting(w, "b", [{}]);
    await w.done(w.append(poisoned.tenant, [{ type: "invoice.paid" }]));
    await w.done(w.append(blocked.tenant, 1, "other"));
    await w.advance(MINUTE_MS);
    await w.done(w.first.system.backlog.sample());
    const operator = await operatorOf(w), visitor = await operator.signIn();
    await using cli = terminalIn(w, operator);
    const [, command] = /incidents: pylota-webhooks (.*)/.exec((await cli.run("status")).out);
    const listed = async (line) => (await cli.run(line)).out.match(/whk_\w+/g);
    assert.deepEqual([await listed(command), await listed("endpoints list --failing")], [[blocked.id], [
      poisoned.id,
    ]]);

    const { out } = await cli.run(`endpoints show ${blocked.id}`);
    assert.ok(out.includes(`endpoints skip ${blocked.id} ${blocked.appended[1].id}`), out);

    const { rows: [row, ...others] } = await w.done(incidentsOn(visitor, "/console/platform"));
    assert.deepEqual([row.status, row.cause, others], [
      "degraded",
      "422 One event blocks 11 others Failed: invoice.paid",
      [],
    ]);
    const [, action, event_id] = /action="([^"]+\/skip)".*name="event_id" value="(\w+)"/s.exec(row.html);
    assert.equal(event_id, blocked.appended[1].id);
    await w.done(visitor.post(action, { event_id }));
    await w.advance(12_000);
    assert.deepEqual((await w.done(incidentsOn(visitor, "/console/platform"))).rows, []);
    assert.equal((await cli.run(command)).out.trim(), "No endpoint has an incident.");
    assert.match(
      (await visitor.get("/console/platform/incidents/resolved")).text,
      /A failed event blocked later ones/,
    );
  }));

Deno.test("dashboard: its first line names a fault of the service", () =>
  world(async (w) => {
    const { id, tenant } = await failingTenant(w, { status: 200 }), operator = await operatorOf(w);
    const pause = (paused) => w.done(operator.ok("PATCH", `/v1/webhooks/${id}`, { paused }));
    await pause(true);
    await w.done(w.append(tenant, 2));
    await w.advance(3_000);
    await w.done(w.first.system.flow.pump.stop());
    await pause(false);
    await w.advance(6 * MINUTE_MS);
    const page = await w.done(incidentsOn(await operator.signIn(), "/console/platform"));
    assert.equal(firstLine(page), "The service has a fault.");
    assert.match(page.rows[0].text, /The service does not send them in time.*Check the system/);
  }));
