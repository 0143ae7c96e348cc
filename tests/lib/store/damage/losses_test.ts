/** Deliveries that end without an attempt. */
import assert from "node:assert/strict";
import { lossesIn } from "../../../../actors/incidents/losses.ts";
import { DAY_MS } from "../../../../lib/limits.ts";
import { inPortal } from "../../../routes/console/backlog/support.ts";
import { incidentsOn } from "../../../routes/console/incidents.ts";
import { signedIn } from "../../../routes/console/support.ts";
import { hosted } from "../../../support/hosted.ts";
import { eventually } from "../../../support/within.ts";
import { world } from "../../../support/world.ts";

Deno.test("K2: deliveries that expire at a paused endpoint show for a day, also after a restart", async () => {
  await using h = await hosted();
  const endpoint = await h.endpoint("a"), cancelled = await h.endpoint("b");
  for (const id of [endpoint, cancelled]) await h.pause(id);
  const [erased] = await h.send("a", 4);
  await h.send("b");
  await eventually("all are parked", async () => (await h.rows("parked")).length === 5);
  // A person has chosen these two ends.
  await h.service.system.erasures.eraseEvent((await h.get("/v1/tenants/a")).id, erased.slice(4), []);
  await h.service.system.deliveries.cancel(cancelled, {});
  h.skippedMs = 31 * DAY_MS;
  h.service.system.background.wake("sweep");
  await eventually("all have ended", async () => (await h.rows("pair")).length === 5);
  await h.idle();
  assert.equal(await h.metric('webhook_lost_total{reason="expired"}'), 3);
  assert.match(h.log.join("\n"), /"deliveries_lost".*"reason":"expired"/);

  await h.stop();
  await h.start();
  const { state, backlog, incidents: [{ summary, events, endpoints }] } = await h.get("/v1/status");
  assert.deepEqual([state, events, endpoints.map(({ id }) => id)], ["incident", 3, [endpoint]]);
  assert.equal(backlog.failed, 3);
  assert.equal(summary, "3 deliveries lost without an attempt: 3 waited past the retention period");
  assert.equal((await h.get("/v1/status?tenant_id=a")).incidents[0].events, 3);
  assert.deepEqual((await h.get("/v1/status?tenant_id=b")).incidents, []);
  assert.equal(await h.metric("webhook_lost_deliveries"), 3);
  assert.match(await h.doctor(), /failed lost deliveries: 3 ended/);
  h.skippedMs += DAY_MS;
  assert.equal(await h.metric("webhook_lost_deliveries"), 0);
});

Deno.test(
  "K2: the dashboard shows retries whose events have gone",
  inPortal(async ({ w, api, send }) => {
    await send(2, 500);
    const events = await Array.fromAsync(w.store.list({ prefix: ["ev"] }));
    for (const { key } of events) await w.store.delete(key);
    await w.jump(DAY_MS / 12);
    const { rows: [row] } = await w.done(
      incidentsOn(await signedIn(api, (await api.key()).secret), "/console/platform"),
    );
    assert.match(row.cause, /2 deliveries lost without an attempt 2 had a deleted or damaged event/);
    for (const { key, value } of events) await w.store.set(key, value);
  }),
);

Deno.test("K2: events that are gone before their fan-out are counted", () =>
  world(async (w) => {
    const tenant = await w.tenant(), [{ key }] = await w.done(w.append(tenant, 2));
    await w.store.delete(["ev", key]);
    await w.isolate();
    const { byReason } = await lossesIn(w.store, { level: "tenant", tenant: tenant.id }, w.now());
    assert.deepEqual([...byReason], [["event_missing", 1]]);
  }, { deliveries: false }));
