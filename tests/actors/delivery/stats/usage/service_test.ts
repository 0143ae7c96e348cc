/** Usage and the dashboard of a whole service. */
import assert from "node:assert/strict";
import { makeOutbox } from "../../../../../mod.ts";
import { incidentsOn } from "../../../../routes/console/incidents.ts";
import { Visitor } from "../../../../routes/console/support.ts";
import { FIRST_KEY } from "../../../../e2e/process/support/process.ts";
import { hosted } from "../../../../support/hosted.ts";
import { eventually } from "../../../../support/within.ts";

Deno.test("usage: each way in counts once across a stop, and a deletion keeps only the tenant's usage", async () => {
  await using h = await hosted({ PM_SVIX_API: "on" });
  const endpoint = await h.endpoint("acme"), { id: tenant } = await h.get("/v1/tenants/acme");
  await h.pause(await h.endpoint("paused"));
  const event = { tenant: "acme", type: "order.paid", data: {} },
    twice = { ...event, owner: "o", event_id: "same" };
  h.down.add("acme");
  const sent = await h.send("acme", 6);
  await eventually("the endpoint fails", async () => (await h.rows("incident_begun")).length === 1);
  h.skippedMs = 1_000;
  h.down.clear();
  await h.call("POST", "/v1/events/batch", {
    events: [twice, twice, { ...event, type: "no type" }, { ...event, tenant: "bare" }],
  });
  await h.call("POST", "/api/v1/app/acme/msg", { eventType: "order.paid", payload: {} });
  await h.call("POST", `/v1/webhooks/${endpoint}/test`, {});
  await h.send("paused", 3);
  await h.arrive(sent);
  await h.stop();
  {
    using kv = await Deno.openKv(h.env.PM_STORE);
    const operation = kv.atomic();
    await makeOutbox(kv).append(operation, { ...event, tenant, owner: "o" });
    await operation.commit();
  }
  await h.start();
  async function usage(name: string): Promise<string> {
    const { data } = await h.get(`/v1/usage?tenant_id=${name}`);
    return ["events", "deliveries", "delivered"].map((count) =>
      data.reduce((sum, day) => sum + day[count], 0)
    ).join();
  }
  await eventually(
    "all is counted",
    async () => await usage("acme") === "9,9,9" && await usage("paused") === "3,3,0",
  );
  assert.equal(await usage("bare"), "1,0,0");
  assert.equal((await h.get("/v1/usage")).warnings, undefined, "a new store has no uncounted time");

  const visitor = new Visitor(
    { fetch: (request) => fetch(request, { redirect: "manual" }) },
    `http://127.0.0.1:${h.env.PM_PORT}`,
  );
  await visitor.signIn(FIRST_KEY);
  const { figures, text } = await incidentsOn(visitor, "/console/platform");
  assert.deepEqual([figures.accepted, figures.delivered], ["13 1 rejected", "75 % of 12 deliveries"]);
  assert.match(text, /Attempts per minute/);
  assert.match((await visitor.get(`/console/endpoints/${endpoint}`)).text, /100\s% of \d deliveries/);
  assert.match(
    (await visitor.get("/console/platform/incidents/resolved")).text,
    /id="resolved".*acme.*Failing.*>500</s,
  );

  const usageById = async () => (await h.call("GET", `/v1/usage?tenant_id=${tenant}`)).body.data;
  const billed = await usageById();
  assert.ok(billed[0].events > 0);
  await h.call("DELETE", "/v1/tenants/acme");
  await eventually(
    "the rows are gone",
    async () =>
      !JSON.stringify(
        await Promise.all(["count_day", "incident_resolved"].map((family) => h.rows(family))),
      ).includes(tenant),
  );
  assert.deepEqual(await usageById(), billed.map((day: object) => ({ ...day, external_id: null })));
  h.skippedMs = 3_700_000;
  assert.match((await visitor.get("/console/platform")).text, /Attempts per hour/);
});
