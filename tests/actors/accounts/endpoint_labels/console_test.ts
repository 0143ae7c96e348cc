/** External ids, metadata, revealed secrets and a tenant's settings in the console and the portal. */
import assert from "node:assert/strict";
import { URL_OK } from "../../../routes/api/support.ts";
import { signedIn, Visitor } from "../../../routes/console/support.ts";
import { type Tenant, withTenant } from "./support.ts";

async function portal(t: Tenant, mode: string): Promise<Visitor> {
  const visitor = new Visitor(t.api);
  await visitor.enter((await t.call("POST", `/v1/tenants/${t.id}/portal-links`, { mode })).body.url);
  return visitor;
}

Deno.test(
  "console: labels are found and edited, a stale form keeps them, and the portal changes none",
  withTenant(async (t) => {
    const { id } = await t.created({ external_id: "billing-7", metadata: { note: "<b>internal</b>" } });
    const base = `/console/endpoints/${id}`, form = { url: URL_OK, all: "1" };
    const labels = async () => {
      const { body } = await t.call("GET", `/v1/webhooks/${id}`);
      return [body.external_id, body.metadata];
    };
    const admin = await signedIn(t.api, t.w.platform), customer = await portal(t, "manage");
    assert.equal((await admin.get("/console/find?q=billing-7")).location, base);
    assert.match((await admin.get(`${base}/settings`)).text, /&lt;b&gt;internal/);
    assert.doesNotMatch((await customer.get(`${base}/settings`)).text, /internal/);
    const edits = { external_id: "other", metadata: '{"a": "1"}' };
    const stale = { metadata: '{\r\n"old": ""}', shown_metadata: '{\n"old": ""}' };
    for (const [visitor, fields] of [[customer, edits], [admin, stale]] as const) {
      assert.equal((await visitor.post(`${base}/settings`, { ...form, ...fields })).status, 303);
      assert.deepEqual(await labels(), ["billing-7", { note: "<b>internal</b>" }]);
    }
    await t.created({ external_id: "taken" });
    for (
      const [name, text] of [["metadata", "plan=pro"], ["metadata", "[1]"], ["external_id", "taken"]] as const
    ) {
      const page = await admin.post(`${base}/settings`, { ...form, [name]: text });
      assert.ok(page.text.includes(`id="${name}-error"`) && page.text.includes(text), text);
    }
    await admin.post(`${base}/settings`, { ...form, ...edits });
    assert.deepEqual(await labels(), ["other", { note: "<b>internal</b>", a: "1" }]);
    await admin.post(`${base}/settings`, { ...form, external_id: "", shown_external_id: "other" });
    assert.deepEqual(await labels(), [null, { note: "<b>internal</b>", a: "1" }]);
  }),
);

Deno.test(
  "portal: a secret is revealed, and said to be shown once, as the tenant's policy says",
  withTenant(async (t) => {
    const { id, secret } = await t.created({ headers: { "x-route": "blue-route" } });
    const base = `/console/endpoints/${id}`, customer = await portal(t, "manage");
    for (const readable_secrets of [false, true]) {
      await t.setPolicy({ readable_secrets });
      const settings = (await customer.get(`${base}/settings/signing`)).text;
      assert.equal(settings.includes("Reveal secret"), readable_secrets);
      assert.ok(!settings.includes(secret));
      const revealed = (await customer.post(`${base}/reveal`)).text;
      assert.deepEqual([revealed.includes(secret), revealed.includes("blue-route")], [
        readable_secrets,
        readable_secrets,
      ]);
      const add = `/console/${t.id}/endpoints/new`;
      const pages = [
        settings,

        (await customer.submit(add, { url: URL_OK, all: "1" })).text,
      ];
      for (const text of pages) {
        assert.equal(
          /It is shown only/.test(text),
          !readable_secrets,
        );
      }
    }
    assert.equal((await (await portal(t, "read")).post(`${base}/reveal`)).status, 403);
  }),
);

Deno.test(
  "console: a tenant's settings save what was edited, within the key's rights",
  withTenant(async (t) => {
    const here = `/console/${t.id}/settings`, admin = await signedIn(t.api, t.w.platform);
    const saved = await admin.post(here, {
      metadata: '{"plan": "pro"}',
      max_endpoints: "60",
      readable_secrets: "true",
      "endpoint_defaults.body": "data",
      "endpoint_defaults.svix_headers": "true",
      endpoint_max_per_second: "0,5",
      endpoint_events: "false",
      unknown_types: "register",
    });
    assert.equal(saved.status, 303, saved.text);
    const partner = await signedIn(t.api, t.w.p.key);
    assert.match((await partner.get(here)).text, /name="max_endpoints" disabled[^>]*value="60"/);
    assert.equal((await partner.post(here, { max_endpoints: "70" })).status, 400);
    await partner.post(here, { unknown_types: "", shown_unknown_types: "register" });
    assert.match((await admin.post(here, { max_endpoints: "many" })).text, /id="max_endpoints-error"/);
    const { metadata, policy } = (await t.call("GET", `/v1/tenants/${t.id}`)).body;
    assert.deepEqual(metadata, { plan: "pro" });
    assert.deepEqual(policy, {
      ...policy,
      max_endpoints: 60,
      readable_secrets: true,
      endpoint_defaults: { body: "data", svix_headers: true },
      endpoint_max_per_second: 0.5,
      endpoint_events: false,
      unknown_types: null,
    });
  }),
);

Deno.test(
  "console: a tenant's oldest endpoint of many is listed and found",
  withTenant(async (t) => {
    await t.setPolicy({ max_endpoints: 60 });
    const oldest = await t.created({ external_id: "oldest" });
    for (let i = 0; i < 55; i++) await t.created();
    const admin = await signedIn(t.api, t.w.p.tenantKey);
    assert.ok((await admin.get(`/console/${t.id}/endpoints?cursor=50`)).text.includes(oldest.id));
    assert.ok((await admin.get(`/console/${t.id}/endpoints?q=oldest`)).text.includes(oldest.id));
    assert.match((await admin.get(`/console/${t.id}/endpoints`)).text, /56 endpoints/);
  }),
);

Deno.test(
  "portal: the endpoint limit is said before a form, and without the operator's terms",
  withTenant(async (t) => {
    await t.setPolicy({ max_endpoints: 2 });
    await t.created({ channels: ["eu", "us", "asia"] });
    const list = `/console/${t.id}/endpoints`, customer = await portal(t, "manage");
    const pages = [list, `${list}/new`, `${list}/new?kind=slack`];
    for (const path of pages) assert.doesNotMatch((await customer.get(path)).text, /is reached/);
    assert.match((await customer.get(list)).text, /Channels: eu, us and 1 more/);
    await t.created();
    for (const path of pages) {
      const { text } = await customer.get(path);
      assert.match(text, /The limit of 2 endpoints is reached/);
      assert.doesNotMatch(text, /name="url"|endpoints\/new"|platform key/);
    }
    const late = await customer.post(`${list}/new`, { url: URL_OK, all: "1" });
    assert.match(late.text, /The limit of 2 endpoints is reached/);
    assert.ok(late.text.includes(URL_OK) && !late.text.includes("max_endpoints"));
  }),
);

Deno.test(
  "console: a direction mark in metadata is shown as its escape, and survives an edit",
  withTenant(async (t) => {
    const text = "a\u202eb", metadata = { note: text }, { id } = await t.created({ metadata });
    await t.call("PATCH", `/v1/tenants/${t.id}`, { metadata });
    const admin = await signedIn(t.api, t.w.platform), base = `/console/endpoints/${id}`;
    for (
      const path of [
        `${base}/settings`,
        `/console/${t.id}/settings`,
      ]
    ) {
      const page = (await admin.get(path)).text;
      assert.ok(page.includes("a\\u202eb") && !page.includes("\u202e"), path);
    }
    await admin.post(`${base}/settings`, {
      url: URL_OK,
      all: "1",
      metadata: '{"note": "a\\u202eb", "n": "1"}',
    });
    assert.deepEqual((await t.call("GET", `/v1/webhooks/${id}`)).body.metadata, { ...metadata, n: "1" });
  }),
);

Deno.test(
  "console: a platform type's page does not say that nobody listens while a tenant does",
  withTenant(async (t) => {
    assert.equal(
      (await t.api.call("PUT", "/v1/event-types/order.shipped", { key: t.w.platform, body: {} })).status,
      201,
    );
    await t.created({ events: ["order.shipped"] });
    const admin = await signedIn(t.api, t.w.platform);
    const { text } = await admin.get("/console/platform/event-types/view/order.shipped");
    assert.match(text, /Choose a tenant/);
    assert.doesNotMatch(text, /id="subscribers".*class="count"/s);
  }),
);
