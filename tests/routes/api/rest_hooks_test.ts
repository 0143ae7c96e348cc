/** An automation tool subscribes with a customer's key alone, and unsubscribes by responding with 410. */
import assert from "node:assert/strict";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { type Json, refused, URL_OK, withApi, world } from "./support.ts";

Deno.test(
  "REST hooks: a tenant's key subscribes for its own tenant, and endpoints that are gone leave room",
  withApi(async (api) => {
    const { platform, p } = await world(api), key = p.tenantKey;
    await api.call("PATCH", `/v1/tenants/${p.tenant}`, {
      key: platform,
      body: { policy: { max_endpoints: 2 } },
    });
    const subscribe = () => api.call("POST", "/v1/webhooks", { key, body: { url: URL_OK, events: ["*"] } });
    const listed = async () =>
      (await api.call("GET", "/v1/webhooks", { key })).body.data.map(({ id }: Json) => id);
    const gone: string[] = [];
    for (let n = 0; n < 3; n++) {
      const { status, body: { id, tenant_id } } = await subscribe();
      assert.deepEqual([status, tenant_id], [201, p.tenant]);
      const row = (await api.kv.get<Json>(endpointKeys.endpoint(id))).value;
      await api.kv.set(endpointKeys.endpoint(id), { ...row, enabled: false, disabled_reason: "gone" });
      gone.push(id);
      api.now += 1_000;
    }
    const active = [(await subscribe()).body.id, (await subscribe()).body.id];
    assert.deepEqual((await listed()).toReversed(), [...gone.slice(1), ...active], "the oldest is deleted");
    refused(await subscribe(), 422, "webhook_limit_reached");

    const disabled = await api.call("PATCH", `/v1/webhooks/${gone[1]}`, { key, body: { enabled: false } });
    assert.deepEqual([disabled.status, disabled.body.disabled_reason], [200, "gone"], "it needs no room");

    const enable = () => api.call("PATCH", `/v1/webhooks/${gone[1]}`, { key, body: { enabled: true } });
    refused(await enable(), 422, "webhook_limit_reached");
    await api.call("DELETE", `/v1/webhooks/${active[0]}`, { key });
    assert.equal((await enable()).status, 200);
    refused(await subscribe(), 422, "webhook_limit_reached");
  }),
);
