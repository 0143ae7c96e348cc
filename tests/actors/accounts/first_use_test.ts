/** The names under which no tenant is created on first use. */
import assert from "node:assert/strict";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { type Api, refused, URL_OK, withApi, world } from "../../routes/api/support.ts";

async function sceneOf(api: Api) {
  const { platform: key, p } = await world(api);
  await api.call("PUT", "/v1/event-types/order.paid", { key, body: {} });
  const call = (method: string, path: string, body?: object, as = key) =>
    api.call(method, path, { key: as, body });
  const send = (tenant: string, as = key) =>
    call("POST", "/v1/events", { tenant, type: "order.paid", data: {} }, as);
  return { call, send, partnerKey: p.key };
}

Deno.test(
  "first use: nothing but an explicit request brings a deleted tenant's name back",
  withApi(async (api) => {
    const { call, send, partnerKey } = await sceneOf(api), path = "/v1/tenants/Ann";
    assert.equal((await send("Ann")).status, 201);
    assert.equal((await call("DELETE", path)).status, 202);
    refused(await send("Ann"), 404, "tenant_not_found");
    refused(await call("POST", `${path}/webhooks`, { url: URL_OK, events: ["*"] }), 404, "tenant_not_found");
    refused(await call("POST", `${path}/portal-links`, { mode: "manage" }), 404, "tenant_not_found");
    refused(await call("GET", path), 404, "tenant_not_found");
    const names = await Array.fromAsync(api.kv.list({ start: ["tenant_"], end: ["tenant_z"] }));
    assert.doesNotMatch(JSON.stringify(names), /"ann"/i);

    assert.equal((await send("Ann", partnerKey)).status, 201, "a partner has its own names");
    assert.equal((await call("PUT", path, {})).status, 201);
    assert.equal((await send("Ann")).status, 201);
  }),
);

Deno.test(
  "first use: an id that differs from another only in case creates no twin",
  withApi(async (api) => {
    const { call, send } = await sceneOf(api);
    for (
      const [external_id, slug] of [["acme", "one"], ["McCoy", "two"], ["Ёлка", "three"], ["OldCo", "oldco"]]
    ) {
      assert.equal((await call("POST", "/v1/tenants", { external_id, slug, name: slug })).status, 201);
    }
    await api.kv.delete(tenantKeys.tenantLowerCase({ level: "platform" }, "oldco")); // as in format 10
    for (const twin of ["Acme", "mccoy", "MCCOY", "ёлка", "OLDCO"]) {
      const answer = await send(twin);
      refused(answer, 400, "invalid_request", ["tenant"]);
      assert.match(answer.body.error.message, /differs only in case/);
    }
    assert.equal((await call("PUT", "/v1/tenants/Acme", {})).status, 201);
    assert.equal((await send("Acme")).status, 201);
  }),
);
