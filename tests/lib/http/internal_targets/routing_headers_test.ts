/** Who may give an internal target `Host` and `X-Forwarded-Proto`, and when they are sent. The network is simulated. */
import assert from "node:assert/strict";
import { withHeaders } from "../../../../actors/accounts/endpoints/seals.ts";
import { endpointKeys, type EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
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

const LISTED = "http://app:8000/hook";
const ROUTING = { "Host": "app.example.com", "X-Forwarded-Proto": "https" };
const PATHS = ["headers.Host", "headers.X-Forwarded-Proto"];
const MASKED = { "host": "***", "x-forwarded-proto": "***" };

interface Scene extends Awaited<ReturnType<typeof world>> {
  api: Api;
  ask(method: string, path: string, body?: Json, key?: string): Promise<Answer>;
  /** An endpoint of the partner `p`'s tenant, which may use internal targets. By default it has both headers. */
  create(body?: Json, key?: string): Promise<Answer>;
  /** The two headers of a test's request. Null: nothing was dialled. */
  sent(id: string): Promise<(string | undefined)[] | null>;
}

const test = (name: string, body: (scene: Scene) => Promise<void>, options: ApiOptions = {}): void =>
  Deno.test(
    `routing headers: ${name}`,
    withApi(async (api) => {
      const w = await world(api), tenant = `/v1/tenants/${w.p.tenant}`;
      const ask: Scene["ask"] = (method, path, body, key = w.platform) =>
        api.call(method, path, { key, body });
      api.dns.set("app", { a: ["10.0.0.7"], aaaa: [] });
      await ask("PATCH", tenant, { policy: { internal_targets: true, readable_secrets: true } });
      await body({
        ...w,
        api,
        ask,
        create: (body, key) =>
          ask("POST", `${tenant}/webhooks`, { url: LISTED, events: ["*"], headers: ROUTING, ...body }, key),
        async sent(id) {
          api.dialled.length = 0;
          await ask("POST", `/v1/webhooks/${id}/test`);
          const [request] = api.dialled;
          return request ? [request.host, request.headers["x-forwarded-proto"]] : null;
        },
      });
    }, { svixApi: true, internalTargets: "app:8000,inner.example.com:443", ...options }),
  );

test("only a platform key sets them, and only for a listed webhook", async (s) => {
  const { body } = await s.create();
  assert.deepEqual([body.headers, body.headers_not_sent], [MASKED, undefined]);
  assert.deepEqual(await s.sent(body.id), Object.values(ROUTING));
  assert.deepEqual([s.api.dialled[0]!.url.href, s.api.dialled[0]!.direct], [LISTED, true]);

  const plain = `/v1/webhooks/${(await s.create({ headers: null })).body.id}`;
  for (const key of [s.p.key, s.p.tenantKey]) {
    refused(await s.create({}, key), 400, "invalid_request", PATHS);
    refused(await s.ask("PATCH", plain, { headers: ROUTING }, key), 400, "invalid_request", PATHS);
  }
  refused(await s.create({ url: URL_OK }), 400, "invalid_request", PATHS);
  const destination = {
    kind: "sqs",
    queue_url: "https://queue.example.com/123456789012/orders",
    endpoint_url: "http://app:8000",
    access_key_id: "example",
    secret_access_key: "example-secret",
  };
  refused(await s.create({ url: undefined, destination }), 400, "invalid_request", PATHS);
  for (const name of ["X_Forwarded_Proto", "X-Forwarded-Host", "Forwarded"]) {
    refused(await s.create({ headers: { [name]: "https" } }), 400, "invalid_request", [`headers.${name}`]);
  }
  const headers = { "Host": "app.example.com/admin", "X-Forwarded-Proto": "https,http" };
  refused(await s.create({ headers }), 400, "invalid_request", PATHS);
  const event = { tenant: s.p.tenant, type: "order.paid", data: {}, headers: ROUTING };
  await s.ask("PUT", "/v1/event-types/order.paid", {});
  refused(await s.ask("POST", "/v1/events", event), 400, "invalid_request", PATHS);
});

test("a tenant may keep or remove them, but neither change nor move them", async (s) => {
  const { id } = (await s.create()).body;
  const patch = (body: Json): Promise<Answer> => s.ask("PATCH", `/v1/webhooks/${id}`, body, s.p.tenantKey);
  for (
    const body of [
      { description: "Mine" },
      { url: LISTED, headers: MASKED },
      { headers: { ...ROUTING, "X-Region": "eu" } },
      { headers: { "X-Region": null } },
    ]
  ) {
    assert.equal((await patch(body)).status, 200, JSON.stringify(body));
  }
  for (
    const [body, paths] of [
      [{ url: "http://app:8000/admin" }, ["url"]],
      [{ url: URL_OK }, PATHS],
      [{ headers: { Host: "admin.example.com" } }, PATHS],
      [{ headers: { Host: null } }, [PATHS[1]]],
      [{ headers: { Host: "app.example.com,x-forwarded-proto,https", "X-Forwarded-Proto": null } }, [
        PATHS[0],
      ]],
    ] as [Json, string[]][]
  ) {
    refused(await patch(body), 400, "invalid_request", paths);
  }
  assert.deepEqual(await s.sent(id), Object.values(ROUTING));
  assert.equal((await patch({ url: "http://app:8000/other", headers: null })).status, 200);
  assert.deepEqual(await s.sent(id), [undefined, undefined]);
});

test("they follow a platform key's new URL only to an internal target", async (s) => {
  const { id } = (await s.create()).body, path = `/v1/webhooks/${id}`;
  refused(await s.ask("PATCH", path, { url: URL_OK, headers: ROUTING }), 400, "invalid_request", ["url"]);
  assert.equal((await s.ask("PATCH", path, { url: "http://app:8000/new" })).status, 200);
  assert.deepEqual(await s.sent(id), Object.values(ROUTING));
});

test("D3: without the policy nothing is sent, even to a public address", async (s) => {
  const url = "https://inner.example.com/hook";
  s.api.dns.set("inner.example.com", { a: ["10.0.0.7"], aaaa: [] });
  const { id } = (await s.create({ url })).body;
  await s.ask("PATCH", `/v1/tenants/${s.p.tenant}`, { policy: { internal_targets: false } });
  s.api.dns.delete("inner.example.com");
  assert.equal(await s.sent(id), null);
  assert.match((await s.ask("POST", `/v1/webhooks/${id}/test`)).text, /routing_headers_refused/);
  assert.equal((await s.ask("PATCH", `/v1/webhooks/${id}`, { paused: true })).status, 200);
  refused(await s.create({ url }), 400, "invalid_request", PATHS);
});

test("the Svix API keeps them, and sets them with no key", async (s) => {
  const list = `/api/v1/app/${s.p.tenant}/endpoint`;
  assert.equal((await s.ask("POST", list, { url: LISTED, headers: ROUTING })).status, 422);
  const { id } = (await s.create()).body, path = `${list}/${id}`;
  const { headers } = (await s.ask("GET", `${path}/headers`)).body;
  assert.deepEqual(headers, ROUTING);
  for (const method of ["PUT", "PATCH"]) {
    assert.equal((await s.ask(method, `${path}/headers`, { headers })).status, 204);
    const changed = { headers: { Host: "admin.example.com" } };
    assert.equal((await s.ask(method, `${path}/headers`, changed)).status, 422);
    assert.equal((await s.ask(method, path, { url: LISTED, description: method })).status, 200);
    assert.equal((await s.ask(method, path, { url: "http://app:8000/admin" })).status, 422);
  }
  assert.deepEqual(await s.sent(id), Object.values(ROUTING));
});

test("the console sets them for a platform key, and the portal does not", async (s) => {
  const { id } = (await s.create({ headers: null })).body;
  const path = `/console/endpoints/${id}/settings/request`;
  const headers = "Host: app.example.com\nX-Forwarded-Proto: https";
  const portal = await signedIn(s.api, s.p.tenantKey);
  await portal.enter(
    (await s.ask("POST", `/v1/tenants/${s.p.tenant}/portal-links`, { mode: "manage" })).body.url,
  );
  assert.match((await portal.post(path, { headers })).text, /is reserved/i);
  assert.deepEqual(await s.sent(id), [undefined, undefined]);
  await (await signedIn(s.api, s.platform)).post(path, { headers });
  assert.equal((await portal.post(path, { headers: "" })).location, `${path}?done=saved`);
  assert.match((await portal.get(path)).text, /Remove Host.*Remove X-Forwarded-Proto/s);
  assert.deepEqual(await s.sent(id), Object.values(ROUTING));
});

test("a configuration file applies, exports and compares them", async (s) => {
  const settings = { url: LISTED, events: ["*"], headers: ROUTING };
  const entries = [{ section: "endpoints", name: "app", settings }];
  assert.match((await s.ask("POST", "/v1/config/apply", { entries })).text, /"create"/);
  assert.match((await s.ask("POST", "/v1/config/diff", { entries })).text, /"none"/);
  assert.match((await s.ask("GET", "/v1/config")).text, /"Host":\{"withheld":true\},"X-Forwarded-Proto"/);
});

test("one that an early release stored is still not sent", async (s) => {
  const { id } = (await s.create({ headers: null }, s.p.tenantKey)).body, key = endpointKeys.endpoint(id);
  const stored = (await s.api.kv.get<EndpointRow>(key)).value!;
  const { routing_headers: _, ...row } = await withHeaders(s.api.services, stored, ROUTING);
  await s.api.kv.set(key, row);
  const patch = (body: Json): Promise<Answer> => s.ask("PATCH", `/v1/webhooks/${id}`, body, s.p.tenantKey);
  assert.deepEqual((await patch({ description: "Old" })).body.headers_not_sent, Object.keys(MASKED));
  refused(await patch({ headers: { ...ROUTING, Host: "***" } }), 400, "invalid_request", PATHS);
  assert.deepEqual(await s.sent(id), [undefined, undefined]);
});

const REDIRECTS: [location: string, namesHeaders: boolean][] = [
  ["https://app.example.com/hook", true],
  ["https://app.example.com/login?next=/hook", false],
  ["/hook/", false],
];

for (const [location, namesHeaders] of REDIRECTS) {
  const response = { kind: "response", status: 301, retryAfter: null, body: new Uint8Array() } as const;
  test(`the advice for a redirect to ${location} ${namesHeaders ? "names" : "omits"} them`, async (s) => {
    const { id } = (await s.create({ headers: null })).body;
    const { text } = await s.ask("POST", `/v1/webhooks/${id}/test`);
    assert.match(text, /"error":"redirect"/);
    assert.equal(text.includes("X-Forwarded-Proto: https and Host"), namesHeaders, text);
  }, { dialer: { dial: () => Promise.resolve({ ...response, headers: { location } }) } });
}
