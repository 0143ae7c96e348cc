/** No warning, error or list quotes a type that a feature flag hides from the caller. */
import assert from "node:assert/strict";
import { ALL, URL_OK, withApi, world } from "../../routes/api/support.ts";

Deno.test(
  "a hidden type's name, schema and example reach the application's key, and no customer's",
  withApi(async (api) => {
    const { p } = await world(api), tenant = `/v1/tenants/${p.tenant}`;
    const schema = { type: "object", properties: { plan: { enum: ["unannounced"] } } };
    const body = { schema, example: { plan: "unannounced", unannounced_at: 1 }, feature_flags: ["beta"] };
    await api.call("PUT", `${tenant}/event-types/f.unannounced`, { key: p.key, body });
    const permissions = ALL.filter((name) => name !== "events:write" && name !== "events:send");
    const { secret: customer } = await api.key({ level: "tenant", tenant_id: p.tenant, permissions });
    const endpoint = { url: URL_OK, events: ["f.*"] }, typo = "f.unanounced";
    const { id } = (await api.call("POST", `${tenant}/webhooks`, { key: customer, body: endpoint })).body;
    const requests: [quotedToApplication: boolean, method: string, path: string, body?: unknown][] = [
      [true, "POST", `${tenant}/webhooks`, { ...endpoint, filter: { plan: "Unannounced" } }],
      [true, "PATCH", `/v1/webhooks/${id}`, { filter: { unanounced_at: 1 } }],
      [true, "GET", "/v1/audit-events"],
      [true, "GET", "/v1/export/audit-events"],
      [true, "GET", "/v1/event-types"],
      [true, "GET", "/api/v1/event-type"],
      [false, "PATCH", `/v1/webhooks/${id}`, { events: [typo] }],
      [false, "POST", `/v1/webhooks/${id}/test`, { type: typo }],
      [false, "POST", `/v1/webhooks/${id}/recoveries`, { types: [typo] }],
      [false, "GET", `/v1/events?type=${typo}`],
      [false, "GET", `/api/v1/app/${p.tenant}/endpoint`],
    ];
    for (const [quotedToApplication, method, path, body] of requests) {
      for (const key of [customer, p.tenantKey]) {
        const { status, text } = await api.call(method, path, { key, body });
        assert.ok(status <= 400, text);
        assert.equal(
          text.includes("unannounced"),
          quotedToApplication && key !== customer,
          `${path}: ${text}`,
        );
      }
    }
  }, { svixApi: true }),
);
