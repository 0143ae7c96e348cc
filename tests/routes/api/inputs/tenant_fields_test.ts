/** A tenant's `metadata`, `svix_id` and policy, as /v1 takes and shows them. */
import assert from "node:assert/strict";
import { type Json, refused, withApi, world } from "../support.ts";

Deno.test(
  "a tenant's metadata changes key by key, and its change is no change of policy",
  withApi(async (api) => {
    const { secret: key } = await api.key();
    const call = (method: string, body?: Json) => api.call(method, "/v1/tenants/acme", { key, body });
    const table: [given: Json, shown: Json][] = [
      [{ plan: "pro", "": "", constructor: "ü\n" }, { plan: "pro", "": "", constructor: "ü\n" }],
      [{ region: "eu", "": null, constructor: null }, { plan: "pro", region: "eu" }],
      [undefined, { plan: "pro", region: "eu" }],
      [{}, { plan: "pro", region: "eu" }],
      [null, {}],
      [{ k: "x".repeat(4_095) }, { k: "x".repeat(4_095) }],
      [{ k: null, l: "y".repeat(4_095) }, { l: "y".repeat(4_095) }],
    ];
    for (const [metadata, shown] of table) {
      assert.equal((await call("PUT", { metadata })).body.event, null);
      assert.deepEqual((await call("GET")).body.metadata, shown);
    }
    refused(await call("PATCH", { metadata: { m: "" } }), 400, "invalid_request", ["metadata"]);
    refused(await call("PATCH", { metadata: { seats: 5 } }), 400, "invalid_request", ["metadata.seats"]);
    refused(await call("PATCH", { metadata: { k: "ü".repeat(2_048) } }), 400, "invalid_request", [
      "metadata",
    ]);
  }),
);

Deno.test(
  "a svix_id names its tenant, shares the namespace of external_id, and is set once by a wider key",
  withApi(async (api) => {
    const { p } = await world(api);
    const call = (method: string, name: string, body?: Json, key = p.key) =>
      api.call(method, `/v1/tenants/${name}`, { key, body });
    const { body: { id } } = await call("PUT", "first", { svix_id: "app_1" });
    assert.equal((await call("GET", "app_1")).body.id, id);
    assert.equal((await call("PUT", "first", { svix_id: "app_1" })).status, 200);
    refused(await call("PATCH", "first", { svix_id: "app_2" }), 409, "invalid_state");
    for (const svix_id of ["app_1", "first"]) {
      refused(await call("PUT", "second", { svix_id }), 409, "already_exists");
    }
    refused(await call("PATCH", p.tenant, { external_id: "app_1" }), 409, "already_exists");
    refused(await call("PATCH", p.tenant, { svix_id: "app_3" }, p.tenantKey), 403, "scope_denied");
  }),
);

Deno.test(
  "a policy patch keeps the other fields, and a tenant cannot make its own secrets readable",
  withApi(async (api) => {
    const { p } = await world(api);
    const set = (policy: Json, key = p.key) =>
      api.call("PATCH", `/v1/tenants/${p.tenant}`, { key, body: { policy } });
    const { body: { policy: defaults } } = await set({});
    const changes = { readable_secrets: true, endpoint_events: false, endpoint_max_per_second: 0.5 };
    await set({ ...changes, endpoint_defaults: { body: "data" } });
    assert.deepEqual((await set({ endpoint_defaults: { svix_headers: true } })).body.policy, {
      ...defaults,
      ...changes,
      endpoint_defaults: { body: "data", svix_headers: true },
    });
    assert.equal((await set(changes)).body.event, null);
    refused(await set({ readable_secrets: true }, p.tenantKey), 403, "scope_denied");
    assert.equal((await set({ readable_secrets: false }, p.tenantKey)).body.policy.readable_secrets, false);
    refused(await set({ endpoint_max_per_second: 0 }), 400, "invalid_request", [
      "policy.endpoint_max_per_second",
    ]);
  }),
);
