import assert from "node:assert/strict";
import { type Json, withApi } from "../api/support.ts";
import { failed, invalidFields, succeeded, type SvixApi, withSvixApi } from "./support/api.ts";

Deno.test(
  "an application is a tenant with Svix's defaults, found by id or uid in both APIs",
  withSvixApi(async (api) => {
    const input = { name: "Acme", uid: "acme", metadata: { plan: "pro" }, rateLimit: 5, unknown: null };
    const app = succeeded(await api.svix("POST", "/app/", input), 201);
    assert.match(app.id, /^app_[A-Za-z0-9]{27}$/);
    assert.deepEqual([app.uid, app.metadata, app.throttleRate, app.rateLimit], [
      "acme",
      { plan: "pro" },
      5,
      5,
    ]);
    const tenant = succeeded(await api.call("GET", `/v1/tenants/${app.id}`, { key: api.token }));
    const { readable_secrets, endpoint_defaults, endpoint_events, unknown_types } = tenant.policy;
    assert.deepEqual(
      [readable_secrets, endpoint_defaults, endpoint_events, unknown_types],
      [true, { body: "data", svix_headers: true }, false, "register"],
    );
    for (const name of [app.id, "acme", tenant.id]) {
      assert.deepEqual(succeeded(await api.svix("GET", `/app/${name}?unknown=`)), app);
    }
    failed(await api.svix("GET", "/app/nobody"), 404, "not_found");
  }),
);

Deno.test(
  "a taken uid is 409, and get-or-create returns one application to concurrent calls",
  withSvixApi(async (api) => {
    const calls = Array.from(
      { length: 5 },
      () => api.svix("POST", "/app?get_if_exists=true", { name: "A", uid: "a" }),
    );
    const answers = await Promise.all(calls);
    assert.deepEqual(answers.map(({ status }) => status).sort(), [200, 200, 200, 200, 201]);
    assert.equal(new Set(answers.map(({ body }) => body.id)).size, 1);
    failed(await api.svix("POST", "/app", { name: "B", uid: "a" }), 409, "conflict");
    const other = succeeded(
      await api.svix("POST", "/app", { name: "株式会社", uid: null, metadata: null }),
      201,
    );
    failed(await api.svix("PATCH", `/app/${other.id}`, { uid: "a" }), 409, "conflict");
    assert.equal(succeeded(await api.svix("PATCH", `/app/${other.id}`, { uid: "b" })).uid, "b");
  }),
);

Deno.test(
  "PUT creates or resets an application, PATCH keeps what is absent, and an absent uid stays",
  withSvixApi(async (api) => {
    const full = { name: "A", metadata: { a: "1" }, throttleRate: 9 };
    const app = succeeded(await api.svix("PUT", "/app/acme", full), 201);
    const patched = succeeded(await api.svix("PATCH", "/app/acme", { name: "B" }));
    assert.deepEqual(patched, { ...app, name: "B" });
    const oneNameChanged = succeeded(await api.svix("PUT", "/app/acme", { ...patched, rateLimit: 20 }));
    assert.equal(oneNameChanged.throttleRate, 20);
    const reset = succeeded(await api.svix("PUT", `/app/${app.id}`, { name: "C" }));
    assert.deepEqual([reset.uid, reset.metadata, reset.throttleRate], ["acme", {}, null]);
  }),
);

Deno.test(
  "an imported application keeps its id",
  withSvixApi(async (api) => {
    for (const svix_id of ["app_1srOrx2ZWZBpBUvZwXKQmoEYga2", "app_001K6ZZZZZZZZZZZZZZZZZZZZZZ"]) {
      const body = { name: "Old", slug: `s${svix_id.at(-1)!.toLowerCase()}`, svix_id };
      const tenant = succeeded(await api.call("POST", "/v1/tenants", { key: api.token, body }), 201);
      for (const name of [svix_id, tenant.id]) {
        assert.equal(succeeded(await api.svix("GET", `/app/${name}`)).id, svix_id);
      }
    }
    assert.equal((await listAll(api, "limit=1")).length, 2);
  }),
);

async function listAll(api: SvixApi, query: string, token?: string): Promise<string[]> {
  const uids: string[] = [];
  for (let iterator = "";;) {
    const page = succeeded(await api.svix("GET", `/app?${query}&iterator=${iterator}`, undefined, token));
    uids.push(...page.data.map(({ uid }: Json) => uid));
    if (page.done) return uids;
    iterator = page.iterator;
  }
}

Deno.test(
  "the list of applications pages in both directions, within the key's reach",
  withSvixApi(async (api) => {
    const uids = Array.from({ length: 105 }, (_, n) => `u${n}`);
    for (const uid of uids) await api.app(uid);
    assert.deepEqual(await listAll(api, "limit=250"), uids);
    assert.deepEqual(await listAll(api, "limit=7&order=descending"), uids.toReversed());
    const first = succeeded(await api.svix("GET", "/app?limit=3"));
    const second = succeeded(await api.svix("GET", `/app?limit=3&iterator=${first.iterator}`));
    const back = succeeded(await api.svix("GET", `/app?limit=3&iterator=${second.prevIterator}`));
    assert.deepEqual(back, { ...first, done: true });

    const endpoint = { url: "https://hooks.example.com/in", events: ["*"] };
    await api.call("POST", "/v1/tenants/u7/webhooks", { key: api.token, body: endpoint });
    assert.deepEqual(await listAll(api, "exclude_apps_with_no_endpoints=true"), ["u7"]);

    const partner = await api.call("POST", "/v1/partners", { key: api.token, body: { name: "P" } });
    const { secret } = await api.key({
      level: "partner",
      partner_id: partner.body.id,
      permissions: ["tenants:manage"],
    });
    succeeded(await api.svix("POST", "/app", { name: "Own", uid: "u1" }, secret), 201);
    assert.deepEqual(await listAll(api, "limit=1", secret), ["u1"]);
  }),
);

Deno.test(
  "errors have Svix's forms, and say where the field is",
  withSvixApi(async (api) => {
    const table: [method: string, path: string, body: unknown, fields: string[]][] = [
      ["POST", "/app", {}, ["body.name"]],
      ["POST", "/app", "{", ["body"]],
      ["POST", "/app", { name: "A", uid: "a b", metadata: { a: 1 } }, ["body.uid", "body.metadata.a"]],
      ["POST", "/app", { name: "A", uid: "ten_1" }, ["body.uid"]],
      ["POST", "/app", '{"name":"A","metadata":{"__proto__":"x"}}', ["body.metadata"]],
      ["POST", "/app", { name: "A", metadata: { a: "é".repeat(2_048) } }, ["body.metadata"]],
      ["GET", "/app?limit=251", undefined, ["query.limit"]],
      ["GET", "/app?iterator=nothing", undefined, ["query.iterator"]],
      ["GET", `/app/${"x".repeat(257)}`, undefined, ["path.app_id"]],
    ];
    for (const [method, path, body, fields] of table) {
      assert.deepEqual(invalidFields(await api.svix(method, path, body)), fields, path);
    }
    failed(await api.svix("GET", "/app", undefined, "sk_wrong"), 401, "authentication_failed");
    const { secret } = await api.key({ permissions: ["events:write"] });
    assert.match(
      failed(await api.svix("GET", "/app", undefined, secret), 403, "insufficient access"),
      /tenants:manage/,
    );
  }),
);

Deno.test(
  "other routes of Svix's API are 501, and each route that they name exists",
  withSvixApi(async (api) => {
    const ours = api.rows.map(({ method, path }) => `${method} ${path}`);
    const endings =
      "stream transformation oauth mtls replay-missing bulk-replay cancel-msgs test-attempt bulk-expunge " +
      "search alert-email count integration";
    for (const ending of endings.split(" ")) {
      const detail = failed(
        await api.svix("POST", `/app/a/endpoint/e/${ending}`, {}),
        501,
        "not_implemented",
      );
      const named = detail.match(/(GET|POST|PUT|PATCH) \/[\w/{}-]+/g) ?? assert.fail(detail);
      assert.deepEqual(named.filter((route) => !ours.includes(route)), []);
    }
    assert.match((await api.svix("GET", "/app/a/poller/p")).text, /overlap each poll.*deduplicate/);
    const pages = failed(await api.svix("DELETE", "/app"), 501, "not_implemented").match(/\/docs[\w/-]*/g)!;
    assert.equal(pages.length, 2);
    for (const page of pages) {
      assert.equal((await api.fetch(new Request(`http://localhost${page}`))).status, 200, page);
    }
    for (const method of ["GET", "HEAD"]) {
      succeeded(await api.call(method, "/api/v1/health"), 200);
      succeeded(await api.call(method, "/api/v1/health/ping/"), 204);
    }
  }),
);

Deno.test(
  "with the API off, its paths are like any unknown path",
  withApi(async (api) => {
    const { secret: key } = await api.key(), headers = { origin: "https://app.example.com" };
    for (const method of ["GET", "POST", "OPTIONS"]) {
      for (const path of ["/api/v1/app", "/api/v1/health", "/api/v1/stream"]) {
        const answer = await api.call(method, path, { key, headers });
        assert.deepEqual([answer.status, answer.body.error.code], [404, "route_not_found"]);
        assert.equal(answer.headers.get("access-control-allow-origin"), null);
      }
    }
  }),
);

Deno.test(
  "a loop that deletes what it lists gets past imported applications",
  withSvixApi(async (api) => {
    const ids = ["app_2srOrx2ZWZBpBUvZwXKQmoEYga2", "app_07ZZZZZZZZZZZZZZZZZZZZZZZZZ"];
    for (const [i, svix_id] of ids.entries()) {
      succeeded(await api.call("PUT", `/v1/tenants/u${i}`, { key: api.token, body: { svix_id } }), 201);
    }
    ids.push((await api.app("last")).id);
    let iterator = "";
    for (const id of ids) {
      const page = succeeded(await api.svix("GET", `/app?limit=1&iterator=${iterator}`));
      assert.equal(page.data[0]?.id, id);
      succeeded(await api.svix("DELETE", `/app/${id}`), 204);
      iterator = page.iterator;
    }
  }),
);

Deno.test(
  "a body is JSON whatever its Content-Type says, and without one",
  withSvixApi(async (api) => {
    for (const type of ["text/plain;charset=UTF-8", "application/x-www-form-urlencoded", null]) {
      const headers = { authorization: `Bearer ${api.token}`, ...type && { "content-type": type } };
      const init = { method: "POST", headers, body: new TextEncoder().encode('{"name":"Müller"}') };
      const response = await api.fetch(new Request("http://api.pylota.dev/api/v1/app", init));
      assert.deepEqual([response.status, (await response.json()).name], [201, "Müller"], String(type));
    }
  }),
);
