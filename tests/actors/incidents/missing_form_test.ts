/** A forgotten payload form is one incident of the sender, with the endpoints that did not get the events. */
import assert from "node:assert/strict";
import { REVIEW_EVERY_MS } from "../../../actors/delivery/degradation/monitor.ts";
import { Stats } from "../../../actors/delivery/stats/stats.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { incidentsOn } from "../../routes/console/incidents.ts";
import { signedIn, Visitor } from "../../routes/console/support.ts";
import { A, test, withOldEndpoint } from "../delivery/payload_versions/support.ts";

const SUMMARY = `The sender left out version ${A} of order.paid`;

async function incidents({ w, site }) {
  await w.advance(3 * REVIEW_EVERY_MS);
  const { incidents } = await w.done(site.ok("GET", "/v1/status"));
  return incidents.map(({ fault, summary, events, endpoints }) => [fault, summary, events, endpoints.length]);
}

async function portalPage(s, path) {
  const customer = new Visitor(s.site);
  await customer.enter((await s.ok("POST", `${s.base}/portal-links`, { mode: "read" })).url);
  return (await s.w.done(customer.get(path))).text;
}

test("missing forms: the first such event is an incident of the sender, which its customer does not see", async (s) => {
  await withOldEndpoint(s);
  const { id } = await s.send([]);
  assert.deepEqual(await incidents(s), [["sender", SUMMARY, 1, 0]]);
  const { rows: [row], text } = await s.w.done(
    incidentsOn(await signedIn(s.site, s.site.token), "/console/platform"),
  );
  assert.match(text, /The sender has 1 incident.*Sender faults/s);
  assert.deepEqual([row.who, row.cause], [
    "Your application",
    `${SUMMARY} order.paid : data.total is required`,
  ]);
  assert.ok(row.html.includes(`href="/console/events/${id}"`));
  assert.doesNotMatch(await portalPage(s, `/console/${s.tenant.id}/endpoints`), /data-incident/);
});

test("missing forms: the endpoints that lack the events join that incident, also after the sender's fix", async (s) => {
  const { system } = s.w.first, stats = new Stats({ ...system, instance: "a" });
  system.flow.recorder.d.recorded = stats.recorded;
  const path = await withOldEndpoint(s),
    second = await s.w.tenant(),
    elsewhere = "https://other.example.org/in";
  await s.w.endpoint(second, elsewhere, { events: ["order.paid"], payload_version: A });
  for (let i = 0; i < 5; i++) for (const { id } of [s.tenant, second]) await s.send([], { tenant: id });
  await s.w.done(stats.flush());
  assert.deepEqual(await incidents(s), [["sender", SUMMARY, 10, 2]]);
  assert.match(
    await portalPage(s, path.replace("/v1/webhooks", "/console/endpoints")),
    /id="incident".*The sender left out.*<dl/s,
  );
  await s.send([], { tenant: (await s.w.tenant()).id, versions: { [A]: { total: 1 } } });
  await s.w.advance(2 * MINUTE_MS);
  assert.deepEqual(await incidents(s), [["sender", SUMMARY, 10, 2]]);
});
