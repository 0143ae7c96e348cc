/** Portal options: who sets them, and that the server refuses what they withhold to every portal credential. */
import assert from "node:assert/strict";
import { sign } from "hono/jwt";
import { FEATURE_NAMES, type PortalFeature } from "../../../../lib/portal_features.ts";
import { createListenToken } from "../../../../actors/accounts/sessions/listen_tokens.ts";
import { portalKey, redeemPortalLink } from "../../../../actors/accounts/portal/portal.ts";
import { ApiError } from "../../../../lib/errors.ts";
import { limiterOf } from "../../../../routes/app.ts";
import { makeApiClient, rowMap } from "../../../../routes/console/api.ts";
import { type Api, type Json, URL_OK, withApi, world } from "../../api/support.ts";
import { succeeded, withSvixApi } from "../../svix/support/api.ts";
import { customerOf, link } from "./support.ts";

const PATH = "/v1/portal-options", ENDPOINT = { url: URL_OK, events: ["*"] };
const CREATE = "POST /v1/tenants/{tenant_id}/webhooks", PATCH = "PATCH /v1/webhooks/{webhook_id}";
const SLACK = { ...ENDPOINT, url: "https://chat.example.com/in", integration: "slack" };
const AUTH = { type: "basic", username: "u", password: "p" };

/** `call` takes the way of the portal's forms, and returns "ok" or the error's code. */
async function setUp(api: Api) {
  const { platform: key, lone: tenant_id } = await world(api), { services } = api;
  const token = new URL((await link(api, key, tenant_id)).url).searchParams.get("token")!;
  const { session } = (await redeemPortalLink(services, token))!;
  const visitor = { session, key: portalKey({ ...session, portal: session.portal! }) };
  const client = makeApiClient({
    rows: rowMap(api.rows),
    services,
    limiter: limiterOf(services),
    key: visitor.key,
    requestId: services.ids.next("request"),
  });
  return {
    key,
    tenant_id,
    visitor,
    withhold: async (disabled_features: PortalFeature[], disabled_kinds: string[] = []): Promise<void> =>
      succeeded(await api.call("PUT", PATH, { key, body: { disabled_features, disabled_kinds } })),
    add: async (body: Json): Promise<string> =>
      succeeded(await api.call("POST", `/v1/tenants/${tenant_id}/webhooks`, { key, body }), 201).id,
    call: (row: string, body: Json, webhook_id?: string): Promise<string> =>
      client.call(row, { params: webhook_id ? { webhook_id } : { tenant_id }, body })
        .then(() => "ok", (error) => error instanceof ApiError ? error.code : Promise.reject(error)),
  };
}

Deno.test(
  "portal options: a partner's override the platform's, and branding calls leave them alone",
  withApi(async (api) => {
    const { platform: key, loneKey, lone, p } = await world(api);
    const read = async (key: string): Promise<Json> => (await api.call("GET", PATH, { key })).body;
    const exports = async (tenant: string): Promise<boolean> =>
      /href="[^"]*export/.test(
        (await (await customerOf(api, key, tenant)).get(`/console/${tenant}/events`)).text,
      );
    assert.deepEqual(await read(loneKey), { disabled_features: [], disabled_kinds: [], set_by: null });
    const body = { disabled_features: ["export"], disabled_kinds: ["s3"] };
    assert.equal((await api.call("PUT", PATH, { key: loneKey, body })).status, 403);
    succeeded(await api.call("PUT", PATH, { key, body }));
    const branding = { name: "Northwind", back_url: "http://localhost:3000/settings" };
    for (const by of [key, p.key]) {
      succeeded(await api.call("PUT", "/v1/branding", { key: by, body: branding }));
    }
    succeeded(await api.call("DELETE", "/v1/branding", { key }), 204);
    assert.deepEqual(await read(p.key), { ...body, set_by: "platform" });
    assert.equal(
      succeeded(await api.call("PUT", PATH, { key: p.key, body: { disabled_features: [] } })).set_by,
      "partner",
    );
    assert.deepEqual([await exports(lone), await exports(p.tenant)], [false, true]);
    succeeded(await api.call("DELETE", PATH, { key: p.key }), 204);
    assert.equal(await exports(p.tenant), false);
  }),
);

Deno.test(
  "portal options: a setting is refused exactly when its feature is withheld",
  withApi(async (api) => {
    const { withhold, add, call } = await setUp(api);
    const table: [PortalFeature, Json][] = [
      ["filters", { channels: ["eu"] }],
      ["authentication", { auth: AUTH }],
      ["authentication", { url: URL_OK.replace("//", "//u:p@") }],
      ["headers", { headers: { "x-team": "a" } }],
      ["delivery_settings", { max_per_second: 5 }],
      ["delivery_settings", { catch_up: false }],
      ["request_format", { body: "data" }],
    ];
    for (const [feature, setting] of table) {
      const id = await add(ENDPOINT), others = FEATURE_NAMES.filter((name) => name !== feature);
      for (const [withheld, result] of [[[feature], "scope_denied"], [others, "ok"]] as const) {
        await withhold([...withheld]);
        const results = [await call(CREATE, { ...ENDPOINT, ...setting }), await call(PATCH, setting, id)];
        assert.deepEqual(results, [result, result], JSON.stringify(setting));
      }
    }
    assert.equal(await call(CREATE, { ...ENDPOINT, transformation: { ready: "slack" } }), "scope_denied");
    assert.equal(await call(CREATE, SLACK), "ok", "a chat's own code and rate limit need no feature");
  }),
);

Deno.test(
  "portal options: an endpoint keeps what is withheld, and stays editable in the rest",
  withApi(async (api) => {
    const { key, withhold, add, call } = await setUp(api);
    await withhold(FEATURE_NAMES, ["slack"]);
    const chat = await add(SLACK),
      id = await add({ ...ENDPOINT, auth: AUTH, headers: { a: "b" }, max_per_second: 5 });
    assert.equal(await call(CREATE, SLACK), "scope_denied");
    assert.equal(await call(CREATE, { ...ENDPOINT, filter: null, headers: {}, catch_up: true }), "ok");
    assert.equal(await call(PATCH, { description: "Sales" }, chat), "ok");
    assert.equal(await call(PATCH, { url: `${URL_OK}/2`, max_per_second: 5 }, id), "ok");
    for (const patch of [{ auth: null }, { headers: { a: "c" } }, { max_per_second: null }]) {
      assert.equal(await call(PATCH, patch, id), "scope_denied");
    }
    assert.equal(await call("POST /v1/webhooks/{webhook_id}/test", {}, id), "ok");
    assert.ok(Deno.inspect(api.dialled.at(-1)).includes(`Basic ${btoa("u:p")}`));
    assert.equal(
      await call(PATCH, { url: "https://new.example.com/in", auth: null, headers: null }, id),
      "ok",
    );
    assert.equal(succeeded(await api.call("GET", `/v1/webhooks/${id}`, { key })).max_per_second, 5);
  }),
);

Deno.test(
  "portal options: every route of a withheld feature is refused, also to a listen token",
  withSvixApi(async (api) => {
    const { tenant_id, visitor, withhold, add, call } = await setUp(api), id = await add(ENDPOINT);
    const { token } = await createListenToken(api.services, tenant_id, visitor);
    assert.equal((await api.call("GET", "/v1/export/events", { key: token })).status, 200);
    await withhold(FEATURE_NAMES);
    assert.equal((await api.call("GET", "/v1/export/events", { key: token })).status, 403);
    const ofFeatures =
      /^(POST|PUT|DELETE) .*(resend|replay|redeliver|retry|recover|transformation|alert-)|\/export\b/;
    const rows = api.rows.filter(({ permission }) => /^webhooks|events:read/.test(permission))
      .map(({ method, path }) => `${method} ${path}`).filter((row) => ofFeatures.test(row));
    assert.ok(rows.length >= 19);
    for (const row of rows) assert.equal(await call(row, undefined, id), "scope_denied", row);
  }),
);

const svixJwtSecret = "s".repeat(32);

Deno.test(
  "portal options: they bind the application tokens of Svix's API, and no API key",
  withSvixApi(async (api) => {
    const { withhold } = await setUp(api), app = await api.app("a"), withHeaders = { headers: { a: "b" } };
    const { token } = succeeded(await api.svix("POST", "/auth/app-portal-access/a", {}));
    const create = (body: Json, by: string) =>
      api.svix("POST", "/app/a/endpoint", { url: URL_OK, ...body }, by);
    for (const by of [token, await sign({ org: "org_1", sub: app.id }, svixJwtSecret)]) {
      await withhold(FEATURE_NAMES);
      const path = `/app/a/endpoint/${succeeded(await create({}, by), 201).id}`;
      succeeded(await api.svix("PUT", path, { url: URL_OK, description: "Orders" }, by));
      assert.equal((await create(withHeaders, by)).status, 403);
      assert.equal((await api.svix("PATCH", `${path}/headers`, withHeaders, by)).status, 403);
      assert.equal((await api.svix("POST", `${path}/recover`, { since: new Date(api.now) }, by)).status, 403);
      await withhold(FEATURE_NAMES, ["webhook"]);
      assert.equal((await create({}, by)).status, 403);
    }
    succeeded(await create(withHeaders, api.token), 201);
  }, { svixJwtSecret }),
);
