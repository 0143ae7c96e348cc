/** An application's outbox that stands still, or whose events are refused, is an incident that says what to do. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { withApi, world } from "../api/support.ts";
import { incidentsOn } from "./incidents.ts";
import { BILLING, seedOutboxes, SHOP } from "./outboxes.ts";
import { signedIn } from "./support.ts";

const HOME = "/console/platform";

Deno.test(
  "console outboxes: one that stands still comes first, then refused events, each with what to do",
  withApi(async (api) => {
    const w = await world(api);
    await seedOutboxes(api.services);
    const visitor = await signedIn(api, w.platform);
    const { rows } = await incidentsOn(visitor, HOME), [stopped, refused] = rows;
    assert.deepEqual(rows.map(({ status, events }) => [status, events]), [["failing", 1_204], [
      "rejected",
      4,
    ]]);
    assert.ok(stopped!.text.includes(BILLING));
    assert.match(stopped!.text, /accepts no connection Start the server.* 14 min/);
    assert.match(refused!.text, /order\.refunded.* 11:48/);

    const { text } = await visitor.get("/console/system");
    assert.ok(text.includes(`9b14 --postgres postgres://USER:PASSWORD@${SHOP}`), text);
    for (const key of [w.p.key, w.p.tenantKey]) {
      const other = await signedIn(api, key);
      assert.equal((await other.post("/console/outboxes/register", { name: "order.refunded" })).status, 403);
    }
  }),
);

Deno.test(
  "console outboxes: one button registers the type of refused events, and changes none that is registered",
  withApi(async (api) => {
    const { platform: key } = await world(api);
    await seedOutboxes(api.services);
    const visitor = await signedIn(api, key);
    assert.match((await visitor.get("/console/system")).text, /Register it/);
    const register = () => visitor.post("/console/outboxes/register", { name: "order.refunded" });
    const { location } = await register();
    assert.equal(location, "/console/system?done=registered");
    assert.ok(!(await visitor.get(location!)).text.includes("Register it"));

    const path = "/v1/event-types/order.refunded", schema = { type: "object", required: ["order_id"] };
    const body = { schema, example: { order_id: 1 } };
    assert.equal((await api.call("PUT", path, { key, body })).status, 200);
    await register();
    assert.deepEqual((await api.call("GET", path, { key })).body.schema, schema);
  }),
);

Deno.test(
  "console outboxes: a service that starts while the database is away does not forget what waits there",
  withApi(async (api) => {
    const { platform } = await world(api), { outboxes } = api.services;
    await seedOutboxes(api.services);
    const unseen = { waiting: 0, oldest_at: null, refused: { count: 0, events: [] }, fault: "not_ready" };
    for (const name of [SHOP, BILLING, "db-3.example.com:5432/new"]) await outboxes.tell({ name, ...unseen });
    const { text } = await (await signedIn(api, platform)).get("/console/system");
    assert.deepEqual(text.match(/(?<=<dt>Pending<\/dt><dd>)[^<]+/g)!.filter((one) => one !== "0").sort(), [
      "1,204",
      "2",
      "Unknown",
    ]);
    assert.match(text, /order\.refunded/);
    const { rows } = await incidentsOn(await signedIn(api, platform), HOME);
    assert.equal(rows.find(({ text }) => text.includes("5432/new"))!.events, null);
  }),
);

Deno.test(
  "console outboxes: one whose relay is silent says since when, and can be forgotten",
  withApi(async (api) => {
    const visitor = await signedIn(api, (await world(api)).platform);
    assert.match((await visitor.get("/console/system")).text, /pylota-webhooks outbox install/);
    await api.services.outboxes.tell({
      name: SHOP,
      waiting: 0,
      oldest_at: null,
      refused: { count: 0, events: [] },
      fault: null,
    });
    assert.equal((await incidentsOn(visitor, HOME)).rows.length, 0);
    api.now += 5 * MINUTE_MS;
    assert.match((await visitor.get("/console/system")).text, /Its relay has been silent since 12:00/);
    await visitor.post("/console/outboxes/forget", { name: SHOP });
    assert.deepEqual(await api.services.outboxes.list(), []);
  }),
);

Deno.test(
  "console outboxes: one that stands still can be forgotten at once",
  withApi(async (api) => {
    const visitor = await signedIn(api, (await world(api)).platform);
    const refused = { count: 0, events: [] }, fault = "host_unknown";
    await api.services.outboxes.tell({ name: SHOP, waiting: 0, oldest_at: null, refused, fault });
    assert.match((await visitor.get("/console/system")).text, />Remove</);
  }),
);
