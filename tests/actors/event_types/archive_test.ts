/** Archived types, and what a type keeps beside its enforced schema. */
import assert from "node:assert/strict";
import { MAX_SCHEMA_BYTES } from "../../../actors/event_types/documented.ts";
import { exampleOf } from "../../../routes/api/deliveries.ts";
import { type Json, refused, withApi, world } from "../../routes/api/support.ts";

const TYPES = "/v1/event-types", url = "https://hooks.example.com/in";

Deno.test(
  "an archived type leaves lists and takes no new subscription, while its events and endpoints go on",
  withApi(async (api) => {
    const { platform: key, lone: tenant } = await world(api), path = `${TYPES}/order.payed`;
    const call = (method: string, path: string, body?: object) => api.call(method, path, { key, body });
    const listed = async (query = "") =>
      (await call("GET", TYPES + query)).body.data.map(({ name }: Json) => name);
    const subscribe = (type: string, path = `/v1/tenants/${tenant}/webhooks`) =>
      call("POST", path, { url, events: [type] });
    await call("PUT", path, { description: "Paid.", schema: { type: "object" }, example: { n: 1 } });
    await call("PUT", `${TYPES}/order.sent`);
    const endpoint = (await subscribe("order.payed")).body.id;

    const { body } = await call("PATCH", path, { archived: true });
    assert.deepEqual([body.archived, body.description, body.example], [true, "Paid.", { n: 1 }]);
    assert.deepEqual(await listed(), ["order.sent"]);
    assert.deepEqual(await listed("?include_archived=true"), ["order.sent", "order.payed"]);
    for (const path of [undefined, "/v1/webhooks"]) {
      assert.match((await subscribe("order.payed", path)).body.error.message, /is archived/);
    }
    assert.match((await subscribe("order.payd")).body.error.message, /nearest is "order.sent"/);
    const edited = await call("PATCH", `/v1/webhooks/${endpoint}`, { events: ["order.sent", "order.payed"] });
    assert.equal(edited.status, 200);
    const send = (data: unknown) => call("POST", "/v1/events", { tenant, type: "order.payed", data });
    assert.ok((await send({})).status < 300);
    refused(await send([]), 400, "invalid_request", ["data"]);

    await call("PATCH", path, { archived: false });
    assert.equal((await subscribe("order.payed")).status, 201);
    assert.match((await subscribe("order.payd")).body.error.message, /nearest is "order.payed"/);
    assert.match((await call("GET", "/v1/audit-events")).text, /event_type\.restored.*event_type\.archived/);
    assert.equal((await call("PATCH", `/v1/tenants/${tenant}/event-types/order.payed`, {})).status, 404);
  }),
);

Deno.test(
  "schemas are kept as written and never enforced, and a PATCH changes only what it names",
  withApi(async (api) => {
    const { platform: key, lone: tenant } = await world(api), path = `${TYPES}/order.paid`;
    const schemas =
      '{"10":{"$ref":"https://example.com/s.json","pattern":"(?i)(a+)+$","examples":[{"n":1.10}]},' +
      `"9":{"required":["id"],"title":"${"é".repeat(40_000)}"},"1":false}`;
    const patch = (body: object) => api.call("PATCH", path, { key, body });
    await api.call("PUT", path, { key, body: `{"schemas":${schemas},"group":"orders"}` });
    await patch({ deprecated: true });
    const { text, body } = await patch({ schema: { type: "array" } });
    assert.ok(text.includes(`"schemas":${schemas}`));
    assert.deepEqual([body.deprecated, body.group], [true, "orders"]);
    assert.ok(
      (await api.call("POST", "/v1/events", { key, body: { tenant, type: "order.paid", data: [] } })).status <
        300,
    );
    const { data } = await exampleOf(api.services, { level: "platform" }, "order.paid");
    assert.equal((data as Json).text, '{"n":1.10}');

    refused(await patch({ example: {} }), 400, "invalid_request", ["example"]);
    for (const schemas of [{ 1: "text" }, [], { 1: { title: "x".repeat(MAX_SCHEMA_BYTES) } }]) {
      refused(await patch({ schemas }), 400, "invalid_request", ["schemas"]);
    }
    const cleared = (await patch({ schemas: null, group: null })).body;
    assert.deepEqual([cleared.schemas, cleared.group, cleared.schema], [null, null, { type: "array" }]);
    assert.deepEqual(await Array.fromAsync(api.kv.list({ prefix: ["event_type_chunk"] })), []);
  }),
);

Deno.test(
  "a type with a feature flag is not shown to a customer's key",
  withApi(async (api) => {
    const { platform, lone, loneKey } = await world(api), path = `${TYPES}/beta.launched`;
    await api.call("PUT", path, { key: platform, body: { feature_flags: ["beta"] } });
    const permissions = ["events:read", "webhooks:manage"];
    const { body: { secret: key } } = await api.call("POST", "/v1/keys", {
      key: platform,
      body: { name: "customer", level: "tenant", tenant_id: lone, permissions },
    });
    assert.deepEqual((await api.call("GET", path, { key: loneKey })).body.feature_flags, ["beta"]);
    assert.equal((await api.call("GET", path, { key })).status, 404);
    assert.deepEqual((await api.call("GET", TYPES, { key })).body.data, []);
    const subscribe = (type: string) =>
      api.call("POST", `/v1/tenants/${lone}/webhooks`, { key, body: { url, events: [type] } });
    assert.doesNotMatch((await subscribe("beta.launche")).text, /beta\.launched/);
    const test = `/v1/webhooks/${(await subscribe("*")).body.id}/test`;
    refused(await api.call("POST", test, { key, body: { type: "beta.launched" } }), 400, "invalid_request", [
      "type",
    ]);
  }),
);
