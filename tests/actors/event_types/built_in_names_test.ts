/** A built-in name belongs to the application or to a feature of the service, whichever is first in a scope. */
import assert from "node:assert/strict";
import { catalogue } from "../../../actors/owner_kinds.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { type Answer, type Api, refused, URL_OK, withApi, world } from "../../routes/api/support.ts";

const platformEvent = (type: string) => ({ type, data: catalogue.get(type)!.example });

/** The request that starts a feature for a tenant, a name of it, and the cause that a refusal gives. */
const FEATURES: [name: string, cause: RegExp, request: (tenant: TenantId) => [string, string, object]][] = [
  ["message.sent", /mail identity/, (t) => ["POST", `/v1/tenants/${t}/identities`, { display_name: "Noor" }]],
  [
    "domain.verified",
    /mail domain/,
    (t) => ["POST", `/v1/tenants/${t}/domains`, { name: "acme.example.com" }],
  ],
  ["export.completed", /export/, (t) => ["POST", "/v1/exports", { tenant_id: t }]],
  [
    "member.joined",
    /member\.\* platform event/,
    (t) => ["POST", `/v1/tenants/${t}/platform-events`, platformEvent("member.joined")],
  ],
  [
    "billing.payment_failed",
    /billing\.\* platform event/,
    (t) => ["POST", `/v1/tenants/${t}/platform-events`, platformEvent("billing.payment_failed")],
  ],
  [
    "tenant.policy_updated",
    /policy changed/,
    (t) => ["PATCH", `/v1/tenants/${t}`, { policy: { retention: { events_days: 40 } } }],
  ],
];

const call = (api: Api, key: string, [method, path, body]: [string, string, object]): Promise<Answer> =>
  api.call(method, path, { key, body });

Deno.test(
  "where no feature is in use, only the built-in webhook.* and endpoint.* names are reserved",
  withApi(async (api) => {
    const { platform: key, lone: tenant } = await world(api), reserved: string[] = [];
    const endpoint = await api.call("POST", `/v1/tenants/${tenant}/webhooks`, {
      key,
      body: { url: URL_OK, events: ["*"] },
    });
    for (const type of [...catalogue.keys(), "endpoint.created", "webhook.created"]) {
      const body = { schema: { required: ["mine"] }, example: { mine: 1 } };
      const put = await api.call("PUT", `/v1/event-types/${type}`, { key, body });
      const sent = await api.call("POST", "/v1/events", { key, body: { tenant, type, data: { mine: 2 } } });
      assert.equal(sent.status, put.status, type);
      if (put.status !== 201) reserved.push(type);
    }
    assert.deepEqual(
      reserved,
      [...catalogue.keys()].filter((name) => /^(webhook|endpoint)\.(?!degraded$)/.test(name)),
    );
    await api.call("POST", `/v1/webhooks/${endpoint.body.id}/test`, { key, body: { type: "message.sent" } });
    assert.match(
      new TextDecoder().decode(api.dialled[0]!.body),
      /"data":{"mine":1}/,
      "the own example is sent",
    );
  }),
);

Deno.test(
  "a feature in use keeps its names for its tenant, that tenant's partner and the platform, and for no other",
  withApi(async (api) => {
    const { platform, p, q, lone } = await world(api);
    for (const [name, cause, request] of FEATURES) {
      for (const tenant of [q.tenant, lone]) {
        const started = await call(api, platform, request(tenant));
        assert.ok(started.status < 300 || started.body.error.code === "already_exists", started.text);
      }
      const put = (key: string, under = "") => api.call("PUT", `/v1${under}/event-types/${name}`, { key });
      for (
        const answer of [await put(platform), await put(q.key), await put(q.key, `/tenants/${q.tenant}`)]
      ) {
        refused(answer, 400, "invalid_request", ["name"]);
        assert.match(answer.body.error.message, cause);
      }
      const forged = await api.call("POST", "/v1/events", {
        key: q.tenantKey,
        body: { type: name, data: {} },
      });
      assert.match(forged.body.error.message, /is a built-in type/);
      assert.equal((await put(p.key)).status, 201, name);
      assert.equal((await put(p.key, `/tenants/${p.tenant}`)).status, 201, name);
    }
  }),
);

Deno.test(
  "a tenant cannot start a feature whose name the application has, until that type is deleted",
  withApi(async (api) => {
    const { platform, p, q } = await world(api);
    for (const [name, , request] of FEATURES.slice(0, -1)) {
      await api.call("PUT", `/v1/event-types/${name}`, { key: p.key });
      const answer = await call(api, platform, request(p.tenant));
      refused(answer, 409, "invalid_state");
      assert.ok(answer.body.error.message.includes(name));
      if (name !== "domain.verified") assert.ok((await call(api, platform, request(q.tenant))).status < 300);
      await api.call("DELETE", `/v1/event-types/${name}`, { key: p.key });
      assert.ok((await call(api, platform, request(p.tenant))).status < 300, name);
    }
  }),
);

Deno.test(
  "an own tenant.policy_updated does not block a policy change, and the built-in event is not sent",
  withApi(async (api) => {
    const { platform, p } = await world(api), [name, , request] = FEATURES.at(-1)!;
    await api.call("PUT", `/v1/tenants/${p.tenant}/event-types/${name}`, { key: p.tenantKey });
    assert.equal((await call(api, platform, request(p.tenant))).status, 200);
    const read = async (path: string) => (await api.call("GET", path, { key: platform })).body;
    assert.equal((await read(`/v1/tenants/${p.tenant}`)).policy.retention.events_days, 40);
    assert.deepEqual((await read(`/v1/tenants/${p.tenant}/events`)).data, []);
  }),
);
