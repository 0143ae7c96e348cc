/** A chat's URL is a credential: no page has it, and no response to a key that only reads. */
import assert from "node:assert/strict";
import { withMaskedUrl } from "../../../../actors/delivery/model/exchange_url.ts";
import type { Json } from "../../../routes/api/support.ts";
import { Visitor } from "../../../routes/console/support.ts";
import { scene, URL as OTHER } from "../../../actors/delivery/transform/support.ts";
import { responding, TOKEN, URLS } from "./support.ts";
import { followed } from "../../../routes/console/endpoint/support.ts";

const PROXY = `https://proxy.example.com/${TOKEN}`;

Deno.test(
  "chat: the URL is in no page, reader's response, stored exchange or event, though the receiver repeats it",
  scene(async ({ w, api, key, tenant, call }) => {
    const list = `/v1/tenants/${tenant.id}/webhooks`, home = `/console/${tenant.id}`;
    const made: Json[] = [];
    for (const body of [{ url: URLS.teams, body: "envelope" }, { url: PROXY, integration: "slack" }]) {
      made.push(await call("POST", list, { ...body, events: ["*"] }));
      w.net.at(body.url, responding(410, `Cannot POST ${body.url}`, { location: body.url }));
    }
    const [event] = await w.done(w.append(tenant));
    await w.advance(2_000);
    const routes = [list, `/v1/events/${event!.id}/trace`, "/v1/audit-events"];
    const pages = [
      "",
      "/endpoints",
      "/events",
      "/events?status=undelivered",
      "/verify",
      "/event-types/view/endpoint.disabled",
    ].map((
      to,
    ) => home + to);
    pages.push(`/console/events/${event!.id}`, "/console/find?q=https", "/console/platform/endpoints");
    for (const { id } of made) {
      const { data } = await call("GET", `/v1/webhooks/${id}/deliveries`);
      const attempt = data.find(({ http_status }: Json) => http_status === 410);
      const delivery = `/deliveries/${attempt.id}`;
      const { request, response } = await call("GET", `/v1/webhooks/${id}${delivery}`);
      assert.match(`${request.url} ${response.body}`, /\/\*\*\* Cannot POST .*\*\*\*$/);
      routes.push(`/v1/webhooks/${id}`, `/v1/webhooks/${id}${delivery}`);
      const tabs = [
        "",
        "/rotate-secret",
        "/delete",
        "/settings",
        "/settings/transformation",
        "/resend",
        "/cancel",
        "/settings/events",
        delivery,
      ];
      pages.push(...tabs.map((tab) => `/console/endpoints/${id}${tab}`));
    }
    const reader = await api.key({ permissions: ["webhooks:read", "events:read", "audit:read"] });
    for (const path of routes) {
      const { status, text } = await api.call("GET", path, { key: reader.secret });
      assert.deepEqual([status, text.includes(TOKEN)], [200, false], path);
    }
    const visitor = new Visitor(api);
    await visitor.signIn(key);
    for (const path of pages) {
      const { status, text } = await followed(visitor, path);
      assert.deepEqual([status, text.includes(TOKEN)], [200, false], path);
    }
    const customer = new Visitor(api);
    await customer.enter((await call("POST", `/v1/tenants/${tenant.id}/portal-links`, { mode: "read" })).url);
    assert.equal((await customer.get(`/console/endpoints/${made[0].id}`)).status, 200);
    for (const path of pages) assert.ok(!(await followed(customer, path)).text.includes(TOKEN), path);
    for (const scope of [tenant.id, "platform"]) {
      assert.match((await visitor.get(`/console/${scope}/endpoints?q=${TOKEN}`)).text, /No endpoint matches/);
    }
    const told = w.net.to(OTHER).map(({ body }) => body).join();
    assert.deepEqual([told.includes("endpoint.disabled"), told.includes(TOKEN)], [true, false]);
    assert.equal((await call("GET", `/v1/webhooks/${made[1].id}`)).url, PROXY, "who may change it reads it");
  }),
);

Deno.test(
  "chat: the console shows a throttle, though it has only the masked URL",
  scene(async ({ w, api, key, tenant }) => {
    const { id } = await w.endpoint(tenant, URLS.slack, { integration: "slack" });
    w.net.at(URLS.slack, responding(429, "rate_limited", { "retry-after": "600" }));
    await w.done(w.append(tenant));
    await w.advance(2_000);
    const visitor = new Visitor(api);
    await visitor.signIn(key);
    assert.match((await visitor.get(`/console/endpoints/${id}`)).text, /data-cause="throttled"/);
  }),
);

Deno.test("chat: a response that is cut inside the URL keeps nothing of its secret", () => {
  const timing = { lookup_ms: null, connect_ms: null, tls_ms: null, first_byte_ms: null };
  const answer = { status: 404, headers: {}, body: `No webhooks at ${URLS.discord.slice(0, -20)}` };
  const kept = withMaskedUrl({ url: URLS.discord, request: { headers: {} }, answer, timing, address: null });
  assert.equal(kept.answer!.body, `No webhooks at ${kept.url}`);
});
