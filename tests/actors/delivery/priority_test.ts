/** An event's priority: every route stores it, and each item of its deliveries carries it. */
import assert from "node:assert/strict";
import { makeOutbox } from "../../../mod.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { type Json, withApi, world as accounts } from "../../routes/api/support.ts";
import { jobs } from "../../support/rows.ts";
import type { World } from "../../support/world.ts";
import { test } from "./payload_versions/support.ts";
import { check, deleteJobs, ORDERED, scene, URL } from "./repair/support.ts";

const lowFlags = async (w: World): Promise<(true | undefined)[]> =>
  (await jobs(w)).flatMap(({ job }) => job.kind === "deliver" ? job.items : [])
    .sort((a, b) => a.event < b.event ? -1 : 1).map(({ low }) => low);

test("priority: every route stores it, the API shows it, and receivers do not see it", async (s) => {
  await s.endpoint("e");
  const owner = `${s.base}/owners/o/events`;
  for (const priority of ["low", "normal", null, undefined]) {
    const event = s.event({ priority }), { tenant: _, ...ofOwner } = event;
    const { id } = (await s.ok("POST", "/v1/events", event)).event;
    await s.ok("POST", "/v1/events/batch", { events: [event] });
    await s.ok("POST", owner, ofOwner);
    await s.ok("POST", `${owner}/batch`, { events: [ofOwner] });
    await s.ok("DELETE", `/v1/events/${id}/payload`);
    const { data } = await s.ok("GET", `${s.base}/events?limit=4`);
    const shown = [...data, (await s.ok("GET", `/v1/events/${id}/trace`)).event];
    assert.deepEqual(shown.map((one: Json) => one.priority), Array(5).fill(priority ?? "normal"));
  }
  assert.equal(s.w.net.received.length, 16);
  assert.doesNotMatch(JSON.stringify(s.w.net.received), /priority/);
  for (const priority of ["high", "LOW", "", 0]) {
    assert.match(await s.refused(400, "POST", "/v1/events", s.event({ priority })), /priority .*low.*normal/);
  }
});

for (const [name, settings] of Object.entries({ plain: {}, ordered: ORDERED })) {
  Deno.test(`priority, ${name}: a retry stays low, also after a repair and in a replay`, () =>
    scene({ ...settings, retry_schedule: [3_600] } as never, async ({ w, tenant, endpoint }) => {
      w.net.at(URL, 500);
      const low = await w.done(w.append(tenant, [{ priority: "low" }], "a"));
      const ids = [...low, ...await w.done(w.append(tenant, 1, "b"))].map(({ id }) => id);
      await w.advance(MINUTE_MS / 10);
      assert.deepEqual(await lowFlags(w), [true, undefined]);
      await deleteJobs(w);
      await check(w);
      assert.deepEqual(await lowFlags(w), [true, undefined]);
      await deleteJobs(w);
      await w.done(w.first.system.resender.replay(endpoint.id, { event_ids: ids }));
      await w.advance(MINUTE_MS / 10);
      assert.deepEqual(await lowFlags(w), [true, undefined]);
    }));
}

Deno.test(
  "priority: the library commits it with its event, and refuses an unknown one",
  withApi(async (api) => {
    const { platform: key, p: { tenant } } = await accounts(api);
    await api.call("PUT", "/v1/event-types/order.paid", { key, body: {} });
    const outbox = makeOutbox(api.kv), operation = api.kv.atomic();
    const event = { tenant, owner: "o", type: "order.paid", data: {} };
    await assert.rejects(outbox.append(operation, { ...event, priority: "high" as never }), {
      name: "OutboxError",
      message: /priority must be "low" or "normal"/,
    });
    const { id } = await outbox.append(operation, { ...event, priority: "low" });
    assert.ok((await outbox.commit(operation)).ok);
    assert.equal((await api.call("GET", `/v1/events/${id}/trace`, { key })).body.event.priority, "low");
  }),
);
