/** What a registration needs: a well-formed name, and nothing else. */
import assert from "node:assert/strict";
import { type Json, refused, withApi, world } from "../../routes/api/support.ts";

Deno.test(
  "a type needs neither a schema nor an example",
  withApi(async (api) => {
    const { platform: key, p } = await world(api);
    const bodies = [undefined, {}, { schema: { type: "object" } }, {
      schema: { type: "object" },
      example: null,
    }];
    for (const [i, body] of bodies.entries()) {
      const type = `Order-${i}:paid`;
      const put = await api.call("PUT", `/v1/event-types/${type}`, { key, body });
      assert.equal(put.status, 201, put.text);
      assert.deepEqual([put.body.schema, put.body.example], [body?.schema ?? {}, null]);
      const event = { tenant: p.tenant, type, data: { any: ["thing"] } };
      const sent = await api.call("POST", "/v1/events", { key, body: event });
      assert.equal(sent.status, 201, sent.text);
    }
  }),
);

Deno.test(
  "an unknown keyword is named in the response's warnings",
  withApi(async (api) => {
    const { secret: key } = await api.key();
    const put = async (schema: object) =>
      (await api.call("PUT", "/v1/event-types/a.b", { key, body: { schema } })).body;
    assert.deepEqual((await put({ widget: "slider" })).warnings.map(({ path }: Json) => path), [
      "schema.widget",
    ]);
    assert.equal("warnings" in await put({ type: "object" }), false);
  }),
);

Deno.test(
  "a key deletes only its own scope's type, and the type that it hid counts again",
  withApi(async (api) => {
    const { platform, p } = await world(api), shared = "/v1/event-types/orders/create";
    const own = `/v1/tenants/${p.tenant}/event-types/orders/create`;
    const send = async () =>
      await api.call("POST", "/v1/events", { key: p.tenantKey, body: { type: "orders/create", data: {} } });
    await api.call("PUT", shared, { key: platform });
    await api.call("PUT", own, { key: p.tenantKey, body: { schema: false } });
    refused(await send(), 400, "invalid_request", ["data"]);
    refused(await api.call("DELETE", shared, { key: p.key }), 404, "event_type_not_found");
    assert.equal((await api.call("DELETE", own, { key: p.tenantKey })).status, 204);
    refused(await api.call("DELETE", shared, { key: p.tenantKey }), 404, "event_type_not_found");
    assert.equal((await send()).status, 201);
    assert.equal((await api.call("DELETE", shared, { key: platform })).status, 204);
    const unknown = await send();
    refused(unknown, 400, "invalid_request", ["type"]);
    assert.match(unknown.body.error.fix, /PM_UNKNOWN_TYPES=register/);
    const audit = await api.call("GET", "/v1/audit-events?action=event_type.deleted", { key: platform });
    assert.equal(audit.body.data.length, 2);
  }),
);
