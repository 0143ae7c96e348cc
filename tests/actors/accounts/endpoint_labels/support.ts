/** A tenant of a partner, and short calls on its endpoints. */
import assert from "node:assert/strict";
import { type Answer, type Api, type Json, URL_OK, withApi, world } from "../../../routes/api/support.ts";

export interface Tenant {
  api: Api;
  w: Awaited<ReturnType<typeof world>>;
  id: string;
  /** With the tenant's own key. */
  call(method: string, path: string, body?: unknown): Promise<Answer>;
  create(fields?: object): Promise<Answer>;
  /** The same, asserting that it succeeds. */
  created(fields?: object): Promise<Json>;
  setPolicy(policy: object, key?: string): Promise<Answer>;
}

export const withTenant = (body: (tenant: Tenant) => Promise<void>): () => Promise<void> =>
  withApi(async (api) => {
    const w = await world(api), id = w.p.tenant;
    const call: Tenant["call"] = (method, path, body) => api.call(method, path, { key: w.p.tenantKey, body });
    const create = (fields = {}) =>
      call("POST", `/v1/tenants/${id}/webhooks`, { url: URL_OK, events: ["*"], ...fields });
    await body({
      api,
      w,
      id,
      call,
      create,
      async created(fields) {
        const answer = await create(fields);
        assert.equal(answer.status, 201, answer.text);
        return answer.body;
      },
      setPolicy: (policy, key = w.platform) =>
        api.call("PATCH", `/v1/tenants/${id}`, { key, body: { policy } }),
    });
  });
