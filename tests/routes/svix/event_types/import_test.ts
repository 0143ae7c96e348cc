/** `POST /api/v1/event-type/import/openapi`. */
import assert from "node:assert/strict";
import type { Json } from "../../api/support.ts";
import { failed, succeeded, type SvixApi, withSvixApi } from "../support/api.ts";

const YAML = `openapi: 3.1.0
webhooks:
  order.paid:
    post:
      summary: Paid.
      deprecated: true
      x-svix-group-name: orders
      requestBody:
        content:
          application/json:
            schema: { $ref: "#/components/schemas/Event" }
            example: { type: order.paid, data: { id: 12345678901234567890 } }
  A new customer:
    post: { operationId: customer.created, x-svix-feature-flags: [beta] }
components:
  schemas:
    Event:
      properties: { type: { const: order.paid }, data: { $ref: "#/components/schemas/Order" } }
    Order: { required: [id] }
`;

const importing = (api: SvixApi, body: object) => api.svix("POST", "/event-type/import/openapi", body);
const listed = async (api: SvixApi): Promise<Json[]> =>
  succeeded(await api.svix("GET", "/event-type?with_content=true")).data;

Deno.test(
  "a dry run shows what the import then stores: whole bodies, with references, examples and labels",
  withSvixApi(async (api) => {
    const planned = succeeded(await importing(api, { specRaw: YAML, dryRun: true })).data;
    assert.deepEqual(planned.modified, ["order.paid", "customer.created"]);
    assert.deepEqual(await listed(api), []);
    succeeded(await importing(api, { specRaw: `\ufeff${YAML.replaceAll("\n", "\r\n")}` }));
    const stored = (await listed(api)).map(({ archived: _a, createdAt: _c, updatedAt: _u, ...rest }) => rest);
    assert.deepEqual(stored, planned.to_modify.toReversed());
    const [created, paid] = stored;
    assert.deepEqual([created!.featureFlags, paid!.description, paid!.deprecated, paid!.groupName], [
      ["beta"],
      "Paid.",
      true,
      "orders",
    ]);
    assert.deepEqual(paid!.schemas[1].properties.data, { $ref: "#/$defs/Order" });
    assert.deepEqual(paid!.schemas[1].$defs, { Order: { required: ["id"] } });
    assert.match((await api.svix("GET", "/event-type/order.paid")).text, /"id":12345678901234567890/);
  }),
);

Deno.test(
  "an import revives a type and keeps its feature flags, and replaceAll archives the others",
  withSvixApi(async (api) => {
    await api.svix("PUT", "/event-type/kept", { description: "", archived: true, featureFlag: "beta" });
    await api.svix("PUT", "/event-type/other", { description: "" });
    const spec = { openapi: "3.0.3", "x-webhooks": { kept: { post: {} } } };
    const flags = async () => (await listed(api)).map(({ name, featureFlag }) => [name, featureFlag]);
    succeeded(await importing(api, { specRaw: JSON.stringify(spec) }));
    succeeded(await importing(api, { spec, replaceAll: true, dryRun: true }));
    assert.deepEqual(await flags(), [["kept", "beta"], ["other", null]]);
    succeeded(await importing(api, { spec, specRaw: null, replaceAll: true }));
    assert.deepEqual(await flags(), [["kept", "beta"]]);
  }),
);

Deno.test(
  "a document with a fault changes nothing, and the error names the fault",
  withSvixApi(async (api) => {
    const body = (schema: object) => ({
      post: { requestBody: { content: { "application/json": { schema } } } },
    });
    const withGood = (name: string, webhook: object) => ({
      spec: { webhooks: { good: { post: {} }, [name]: webhook } },
    });
    const shared = Array.from({ length: 30 }, (_, i) => [`t${i}`, body({ $ref: "#/large" })]);
    const refusals: [request: object, message: RegExp][] = [
      [{ specRaw: "a: [" }, /not valid YAML: line 1/],
      [{ specRaw: '{"webhooks": }' }, /not valid JSON/],
      [{ specRaw: "```yaml\nwebhooks: {}\n```" }, /code fence/],
      [{ specRaw: "" }, /must be one OpenAPI document/],
      [{ spec: { paths: {} }, replaceAll: true }, /has no webhooks/],
      [withGood("no name", { post: {} }), /"no name" needs a name/],
      [withGood("webhook.test", { post: {} }), /"webhook.test": its name is reserved/],
      [withGood("a", { post: { "x-svix-feature-flags": [1] } }), /feature flag/],
      [withGood("a", body({ $ref: "./order.json" })), /leads outside the document/],
      [withGood("a", body({ $ref: "#/nothing" })), /points to nothing/],
      [withGood("a", body({ title: "x".repeat(600_000) })), /"a": its schemas must be at most/],
      [
        { spec: { large: { const: "x".repeat(400_000) }, webhooks: Object.fromEntries(shared) } },
        /over 10 MB/,
      ],
    ];
    for (const [request, message] of refusals) {
      assert.match(succeeded(await importing(api, request), 422).detail[0].msg, message);
    }
    for (const request of [{}, { spec: {}, specRaw: YAML }]) {
      failed(await importing(api, request), 400, "generic_error");
    }
    assert.deepEqual(await listed(api), []);
  }),
);
