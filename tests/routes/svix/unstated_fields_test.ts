/** A request of Svix's API erases nothing that this API cannot state, and its URLs are not the operator's own. */
import assert from "node:assert/strict";
import type { Json } from "../api/support.ts";
import { returning } from "../../actors/delivery/transform/support.ts";
import { invalidFields, succeeded, type SvixApi, withSvixApi } from "./support/api.ts";

const TYPE = "/event-type/order.paid", OWN_TYPE = "/v1/event-types/order.paid";
const schema = { required: ["id"] }, example = { id: 1 }, OLD = { required: ["number"] };

async function own(api: SvixApi, method: string, path: string, body?: object): Promise<Json> {
  const response = await api.call(method, path, { key: api.token, body });
  assert.ok(response.status < 300, response.text);
  return response.body;
}

Deno.test(
  "a type keeps its enforced schema, its example and the schemas of payload versions",
  withSvixApi(async (api) => {
    await own(api, "PUT", "/v1/payload-versions", { versions: ["2026-01", "2026-04"] });
    const first = { title: "first" }, second = { title: "second" }, kept = { "2026-01": OLD };
    const post = { requestBody: { content: { "application/json": { schema: second } } } };
    const importing = (post: object) => ({ spec: { webhooks: { "order.paid": { post } } } });
    const requests: [method: string, path: string, body: object, schemas: object][] = [
      ["PUT", TYPE, { description: "" }, kept],
      ["PUT", TYPE, { description: "", schemas: { 1: second } }, { ...kept, 1: second }],
      ["PATCH", TYPE, { schemas: { 1: second } }, { ...kept, 1: second }],
      ["PATCH", TYPE, { schemas: null }, kept],
      ["PATCH", TYPE, { description: "New." }, { ...kept, 2: first }],
      ["POST", "/event-type", { name: "order.paid", description: "" }, kept],
      ["POST", "/event-type/import/openapi", importing(post), { ...kept, 1: second, 2: first }],
      ["POST", "/event-type/import/openapi", importing({}), { ...kept, 2: first }],
    ];
    for (const [method, path, body, schemas] of requests) {
      await own(api, "PUT", OWN_TYPE, { schema, example, schemas: { ...kept, 1: null, 2: first } });
      await own(api, "PATCH", OWN_TYPE, { archived: method === "POST" });
      const response = await api.svix(method, path, body);
      assert.ok(response.status < 300, response.text);
      const after = await own(api, "GET", OWN_TYPE);
      assert.deepEqual(
        [after.schema, after.example, after.schemas, after.archived ?? false],
        [schema, example, schemas, false],
        `${method} ${JSON.stringify(body)}`,
      );
    }
  }),
);

Deno.test(
  "an enforced schema that is read and sent back stays enforced, and gets no copy",
  withSvixApi(async (api) => {
    await own(api, "PUT", OWN_TYPE, { schema });
    const read = succeeded(await api.svix("GET", TYPE));
    assert.deepEqual(read.schemas, { 1: schema });
    succeeded(await api.svix("PUT", TYPE, read));
    assert.deepEqual((await own(api, "GET", OWN_TYPE)).schema, schema);
    await own(api, "PATCH", OWN_TYPE, { schema: OLD });
    assert.deepEqual(succeeded(await api.svix("GET", TYPE)).schemas, { 1: OLD });
  }),
);

Deno.test(
  "a PUT of an endpoint keeps its filter, code, headers and retries",
  withSvixApi(async (api) => {
    await api.app("a");
    const url = "https://hooks.example.com/in";
    const { id } = await own(api, "POST", "/v1/tenants/a/webhooks", {
      url,
      events: ["*"],
      filter: { state: "paid" },
      transformation: { code: returning("{ body: event.data }") },
      headers: { "x-route": "a" },
      auth: { type: "bearer", token: "a" },
      retry_schedule: [5],
      ordering: "owner",
    });
    const read = async (): Promise<Json> => {
      const { description: _, updated_at: __, ...rest } = await own(api, "GET", `/v1/webhooks/${id}`);
      return rest;
    };
    const before = await read();
    succeeded(await api.svix("PUT", `/app/a/endpoint/${id}`, { url, description: "New." }));
    assert.deepEqual(await read(), before);
  }),
);

Deno.test(
  "a URL that is passed on through Svix's API does not reach the allowed networks",
  withSvixApi(async (api) => {
    await api.app("a");
    const url = "https://orders.prod.internal/in";
    api.dns.set("orders.prod.internal", { a: ["10.20.0.7"], aaaa: [] });
    assert.deepEqual(invalidFields(await api.svix("POST", "/app/a/endpoint", { url })), ["body.url"]);
    const { id } = await own(api, "POST", "/v1/tenants/a/webhooks", { url, events: ["*"] });
    succeeded(await api.svix("PUT", `/app/a/endpoint/${id}`, { url, description: "The same URL." }));
    const moved = await api.svix("PATCH", `/app/a/endpoint/${id}`, { url: `${url}/admin` });
    assert.deepEqual(invalidFields(moved), ["body.url"]);
  }, { networks: "10.20.0.0/16" }),
);
