/** Every success that a route returns is in the OpenAPI document and the docs, with its own body. */
import assert from "node:assert/strict";
import * as z from "zod";
import { route } from "../../../../routes/server/table.ts";
import { type Json, URL_OK, world } from "../support.ts";
import { withDocs } from "../../docs/with_docs.ts";

Deno.test("a handler that returns an undeclared status does not compile", () => {
  const row = {
    method: "PUT",
    path: "/x",
    permission: "public",
    scope: "any",
    summary: "X",
    status: 200,
  } as const;
  // @ts-expect-error: 201 is not declared
  route({ ...row, handler: () => ({ status: 201 }) });
  const otherSuccesses = { 201: { description: "New." } };
  // @ts-expect-error: nor is 202
  route({ ...row, otherSuccesses, handler: () => ({ status: 202 }) });
  const declared = route({ ...row, otherSuccesses, handler: () => ({ status: 201 }) });
  assert.deepEqual(declared.successes.map(({ status }) => status), [200, 201]);
});

Deno.test(
  "openapi: a duplicate, a new type or tenant and a dry run are listed, each with the body that is sent",
  withDocs(async (api) => {
    const { platform: key, lone } = await world(api);
    const document = await api.call("GET", "/openapi.json");
    const { paths, servers } = document.body;
    assert.deepEqual(servers.map(({ url }: Json) => url), ["/"]);
    const tenant = `/v1/tenants/${lone}`;
    const endpoint = await api.call("POST", `${tenant}/webhooks`, {
      key,
      body: { url: URL_OK, events: ["*"] },
    });
    const type = { description: "Paid.", schema: {}, example: {} }, event = { type: "order.paid", data: {} };
    const recoveries = `/v1/webhooks/${endpoint.body.id}/recoveries`;
    const resend = `/v1/webhooks/${endpoint.body.id}/resend`;
    const cases: [route: string, path: string, body: Json, statuses: number[]][] = [
      ["put /v1/event-types/{name}", "/v1/event-types/order.paid", type, [201, 200]],
      ["put /v1/tenants/{tenant_id}/event-types/{name}", `${tenant}/event-types/order.sent`, type, [
        201,
        200,
      ]],
      ["put /v1/tenants/{tenant_id}", "/v1/tenants/customer_1", {}, [201, 200]],
      ["post /v1/events", "/v1/events", { ...event, tenant: lone, event_id: "a" }, [201, 200]],
      [
        "post /v1/tenants/{tenant_id}/owners/{key}/events",
        `${tenant}/owners/o/events`,
        { ...event, event_id: "b" },
        [201, 200],
      ],
      ["post /v1/webhooks/{webhook_id}/recoveries", recoveries, { dry_run: true }, [200]],
      ["post /v1/webhooks/{webhook_id}/recoveries", recoveries, {}, [202]],
      ["post /v1/webhooks/{webhook_id}/resend", resend, { dry_run: true }, [200]],
      ["post /v1/webhooks/{webhook_id}/resend", resend, {}, [202]],
    ];
    for (const [name, path, body, statuses] of cases) {
      const [method, template] = name.split(" ") as [string, string];
      for (const status of statuses) {
        const response = await api.call(method.toUpperCase(), path, { key, body });
        assert.equal(response.status, status, response.text);
        const schema = paths[template][method].responses[status]?.content["application/json"].schema;
        assert.ok(schema, `${name} does not list ${status}`);
        assert.ok(z.fromJSONSchema(schema).safeParse(response.body).success, `${name} ${status}`);
      }
    }
    const headers = { "if-none-match": document.headers.get("etag")! };
    assert.equal((await api.call("GET", "/openapi.json", { headers })).status, 304);
    assert.deepEqual(Object.keys(paths["/openapi.json"].get.responses), ["200", "304", "default"]);
    assert.deepEqual(Object.keys(paths["/metrics"].get.responses[200].content), ["text/plain"]);
    const { text } = await api.call("GET", "/docs/api/events.md");
    assert.match(
      text,
      /Response 201<\/summary>[^#]*Response 200<\/summary>\s+An event with this `event_id` exists/,
    );
  }),
);
