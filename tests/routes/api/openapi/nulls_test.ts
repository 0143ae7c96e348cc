/** In a request, null means absent wherever it has no meaning of its own. */
import assert from "node:assert/strict";
import { fieldErrors, validateRequest } from "../../../../lib/json/validate.ts";
import { allRoutes } from "../../../../routes/all.ts";
import { alternatives, type Schema, schemaOf } from "../../../../routes/api/openapi/json_schema.ts";
import type { RouteConfig } from "../../../../routes/server/services.ts";
import { type Json, URL_OK, withApi, world } from "../support.ts";

/** For each optional field at any depth that does not take null: a body with null there, and the same without it. */
function* pairs(schema: Schema): Generator<Json[]> {
  for (const { items, properties = {}, required = [] } of alternatives(schema)) {
    if (items) { for (const pair of pairs(items)) yield pair.map((item) => [item]); }
    const fields = Object.entries(properties).filter(([name]) => name !== "data");
    const kind = Object.fromEntries(
      fields.filter(([, field]) => "const" in field).map(([name, field]) => [name, field.const]),
    );
    for (const [name, field] of fields) {
      const takesNull = alternatives(field).some(({ type }) => type === "null" || type === undefined);
      if (!takesNull && !required.includes(name)) yield [{ ...kind, [name]: null }, kind];
      for (const pair of pairs(field)) yield pair.map((value) => ({ ...kind, [name]: value }));
    }
  }
}

Deno.test("null: every optional field of every route reads it as absent, unless the document gives it a meaning", () => {
  let count = 0;
  for (const { method, path, body, items } of allRoutes({ version: "" } as RouteConfig)) {
    if (body === null || items) continue; // a batch's events are validated one by one, below
    for (const pair of pairs(schemaOf(body, "input"))) {
      const [withNull, without] = pair.map((sent) => validateRequest(body, sent))
        .map((result) => result.success ? result.data : fieldErrors(result.error));
      assert.deepEqual(withNull, without, `${method} ${path} ${JSON.stringify(pair[0])}`);
      count++;
    }
  }
  assert.ok(count > 150, `${count} fields`);
});

Deno.test(
  "null: unset fields change nothing, and a null that clears a field still does",
  withApi(async (api) => {
    const { platform: key, lone } = await world(api);
    async function call(status: number, method: string, path: string, body?: Json) {
      const response = await api.call(method, path, { key, body });
      assert.equal(response.status, status, response.text);
      return response.body;
    }
    const type = "/v1/event-types/order.paid";
    const before = await call(201, "PUT", type, {
      schema: { type: "object" },
      example: { a: 1 },
      feature_flags: ["beta"],
      group: "g",
    });
    const after = await call(200, "PATCH", type, {
      deprecated: null,
      archived: null,
      group: null,
      example: null,
    });
    assert.deepEqual(after, { ...before, group: null, example: null, updated_at: after.updated_at });

    const auth = { type: "bearer", token: "t", username: null, scopes: null };
    const { id } = await call(201, "POST", `/v1/tenants/${lone}/webhooks`, {
      url: URL_OK,
      events: ["*"],
      channels: ["eu"],
      secret: null,
      auth,
    });
    const endpoint = `/v1/webhooks/${id}`;
    const changed = await call(200, "PATCH", endpoint, {
      url: null,
      events: null,
      enabled: null,
      channels: null,
    });
    assert.deepEqual([changed.url, changed.events, changed.enabled, changed.auth, changed.channels], [
      URL_OK,
      ["*"],
      true,
      { type: "bearer" },
      null,
    ]);

    const event = { type: "order.paid", data: { owner: null }, event_id: null },
      sent = { ...event, tenant: lone, owner: null };
    const owner = `/v1/tenants/${lone}/owners/o/events`;
    const results = [
      await call(201, "POST", "/v1/events", sent),
      ...(await call(200, "POST", "/v1/events/batch", { events: [sent, sent], in_order: null })).data,
      await call(201, "POST", owner, event),
      ...(await call(201, "POST", `${owner}/batch`, { events: [event, event] })).data,
    ];
    for (const { event, duplicate } of results) {
      assert.deepEqual([duplicate, (await call(200, "GET", `/v1/events/${event.id}`)).data], [false, {
        owner: null,
      }]);
    }
    await call(202, "POST", `${endpoint}/replay`, {
      event_ids: [results[0].event.id],
      since: null,
      until: null,
      status: null,
    });

    await call(200, "POST", `${endpoint}/rotate-secret`, null);
    await call(202, "POST", `${endpoint}/retry-now`, null);
    assert.deepEqual((await call(200, "PATCH", type, null)).schema, before.schema);

    const refused: [body: Json, path: string][] = [
      [{ filtre: null, url: null }, "filtre"],
      [{ events: [null] }, "events.0"],
      [{ auth: { type: null } }, "auth.type"],
    ];
    for (const [body, path] of refused) {
      const { error } = await call(400, "PATCH", endpoint, body);
      assert.deepEqual(error.details.errors.map((one: Json) => one.path), [path]);
    }
  }),
);
