/** Who may use PM_INTERNAL_TARGETS, when saving and in each attempt. The network is simulated. */
import assert from "node:assert/strict";
import {
  type Answer,
  type Api,
  type ApiOptions,
  type Json,
  refused,
  URL_OK,
  withApi,
  world,
} from "../../../routes/api/support.ts";
import { signedIn } from "../../../routes/console/support.ts";

const LISTED = "http://n8n:5678/in", PRIVATE = { a: ["10.0.0.7"], aaaa: [] };
/** Each field that takes a URL. */
const USES: Record<string, Json> = {
  url: { url: LISTED },
  "auth.token_url": {
    url: URL_OK,
    auth: { type: "oauth2", token_url: LISTED, client_id: "a", client_secret: "b" },
  },
  "destination.endpoint_url": {
    destination: {
      kind: "sqs",
      queue_url: "https://queue.example.com/123456789012/orders",
      endpoint_url: "http://n8n:5678",
      access_key_id: "example",
      secret_access_key: "example-secret",
    },
  },
};

interface Scene extends Awaited<ReturnType<typeof world>> {
  api: Api;
  post(path: string, body?: Json, key?: string): Promise<Answer>;
  /** These two act on the tenant of the partner `p`. */
  create(body: Json, key?: string): Promise<Answer>;
  allow(value: boolean, key?: string): Promise<Answer>;
}

const test = (name: string, body: (scene: Scene) => Promise<void>, options: ApiOptions = {}): void =>
  Deno.test(
    name,
    withApi(async (api) => {
      const w = await world(api), tenant = `/v1/tenants/${w.p.tenant}`;
      const post: Scene["post"] = (path, body, key = w.platform) => api.call("POST", path, { key, body });
      api.dns.set("n8n", PRIVATE);
      await body({
        ...w,
        api,
        post,
        create: (body, key) => post(`${tenant}/webhooks`, { events: ["*"], ...body }, key),
        allow: (internal_targets, key = w.platform) =>
          api.call("PATCH", tenant, { key, body: { policy: { internal_targets } } }),
      });
    }, { ...options, internalTargets: "n8n:5678,inner.example.com:443" }),
  );

for (const [field, use] of Object.entries(USES)) {
  test(`D3: ${field} reaches an internal target only while the tenant has the policy`, async (s) => {
    for (const key of [s.platform, s.p.key, s.p.tenantKey]) {
      refused(await s.create(use, key), 400, "invalid_request", [field]);
    }
    await s.allow(true);
    const path = `/v1/webhooks/${(await s.create(use, s.p.tenantKey)).body.id}`;
    for (const action of use.destination ? ["test"] : ["test", "verify"]) {
      for (const isAllowed of [true, false]) {
        await s.allow(isAllowed);
        s.api.dialled.length = 0;
        const { text } = await s.post(`${path}/${action}`);
        const dialled = s.api.dialled.map(({ address, direct }) => [address, direct]);
        assert.deepEqual(dialled, isAllowed ? [["10.0.0.7", true]] : [], text);
        assert.equal(text.includes("policy.internal_targets"), !isAllowed, text);
      }
    }
  });
}

test("internal targets: a platform endpoint needs no policy, and a partner's endpoint is refused", async (s) => {
  const body = { url: LISTED, events: ["*"] };
  assert.equal((await s.post("/v1/webhooks", body)).status, 201);
  refused(await s.post("/v1/webhooks", body, s.p.key), 400, "invalid_request", ["url"]);
  refused(await s.post("/v1/webhooks", { ...body, url: "http://n8n:5679/" }), 400, "invalid_request", [
    "url",
  ]);
});

test("D3: a listed name that turns private gives nothing to an endpoint without the right", async (s) => {
  const body = { url: "https://inner.example.com/", events: ["*"] };
  const created = [await s.create(body), await s.post("/v1/webhooks", body, s.p.key)];
  s.api.dns.set("inner.example.com", PRIVATE);
  for (const { body } of created) {
    assert.match((await s.post(`/v1/webhooks/${body.id}/test`)).text, /ssrf_blocked/);
  }
  assert.deepEqual(s.api.dialled, []);
});

test("internal targets: a refusal does not show what is listed, and only a platform key hears of the setting", async (s) => {
  for (const key of [s.platform, s.p.tenantKey]) {
    const { message } = (await s.create({ url: LISTED }, key)).body.error;
    assert.equal((await s.create({ url: "http://other:5678/" }, key)).body.error.message, message);
    assert.equal(message.includes("PM_INTERNAL_TARGETS"), key === s.platform);
  }
});

test("D3: an internal target's addresses are checked in every attempt", async (s) => {
  await s.allow(true);
  const { id } = (await s.create({ url: LISTED })).body;
  for (const address of ["169.254.169.254", "1.1.1.1"]) {
    s.api.dns.set("n8n", { a: ["10.0.0.7", address], aaaa: [] });
    assert.match((await s.post(`/v1/webhooks/${id}/test`)).text, /internal_address_refused/);
    refused(await s.create({ url: LISTED }), 400, "invalid_request", ["url"]);
  }
  assert.deepEqual(s.api.dialled, []);
});

test("D2: a policy that is removed during the lookup withdraws the request", async (s) => {
  await s.allow(true);
  const { id } = (await s.create({ url: LISTED })).body;
  Object.assign(s.api.dns, { get: () => s.allow(false).then(() => PRIVATE) });
  await s.post(`/v1/webhooks/${id}/test`);
  assert.deepEqual(s.api.dialled, []);
});

test("internal targets: only a platform key changes the policy, and others may write it back", async (s) => {
  const { api, p } = s, policy = { internal_targets: true };
  const put = (name: string, key: string, body: Json): Promise<Answer> =>
    api.call("PUT", `/v1/tenants/${name}`, { key, body });
  for (const stored of [false, true]) {
    await s.allow(stored);
    for (const key of [p.key, p.tenantKey]) {
      refused(await s.allow(!stored, key), 403, "scope_denied");
      assert.equal((await s.allow(stored, key)).status, 200);
      assert.equal((await put(p.tenant, key, { policy: {} })).body.policy.internal_targets, stored);
    }
  }
  refused(await s.post("/v1/tenants", { slug: "new", name: "New", policy }, p.key), 403, "scope_denied");
  refused(await put("new", p.key, { policy }), 403, "scope_denied");
  assert.equal((await put("own", s.platform, { policy })).body.policy.internal_targets, true);
  const { id } = (await put("old", p.key, {})).body;
  for (const mode of ["diff", "apply"]) {
    for (const name of ["old", "new"]) {
      const entries = [{ section: "policies", name, settings: policy }];
      assert.match(
        (await s.post(`/v1/config/${mode}`, { entries }, p.key)).text,
        /Cannot change internal_targets/,
      );
    }
  }
  for (const key of [p.key, s.platform]) {
    await (await signedIn(api, key)).post(`/console/${id}/settings`, { internal_targets: "true" });
    assert.equal((await put(id, key, {})).body.policy.internal_targets, key === s.platform);
  }
  assert.match(
    (await api.call("GET", `/v1/audit-events?tenant_id=${id}`, { key: s.platform })).text,
    /policy\.internal_targets/,
  );
});
