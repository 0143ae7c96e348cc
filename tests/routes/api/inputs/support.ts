/** An API with the type `order.paid`, for the tests of what it makes of imperfect input. */
import assert from "node:assert/strict";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import { type Api, type Json, URL_OK } from "../support.ts";

export async function shop(api: Api) {
  const key = (await api.key()).secret;
  const call = (method: string, path: string, body?: unknown, headers = {}) =>
    api.call(method, path, { key, body, headers });
  const register = async (name: string, schema: unknown = {}, scope = "/v1") => {
    const answer = await call("PUT", `${scope}/event-types/${name}`, { schema, example: {} });
    assert.equal(answer.status, 201, answer.text);
  };
  await register("order.paid");
  const tenant = (await call("PUT", "/v1/tenants/customer_42", {})).body.id;
  const endpoint = async (path = "/v1/tenants/customer_42/webhooks") => {
    const answer = await call("POST", path, { url: URL_OK, events: ["*"] });
    assert.equal(answer.status, 201, answer.text);
    return `/v1/webhooks/${answer.body.id}`;
  };
  const stored = async () => (await Array.fromAsync(api.kv.list({ prefix: eventKeys.events() }))).length;
  return { key, tenant, call, register, endpoint, stored };
}

export const paid = (more: Json = {}): Json => ({
  tenant: "customer_42",
  type: "order.paid",
  data: {},
  ...more,
});
