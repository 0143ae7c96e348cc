/** The pages and forms of sources, and of their endpoints. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { sourceKeys } from "../../../../lib/store/rows/sources.ts";
import { type Api, URL_OK, withApi, world } from "../../api/support.ts";
import { errorAt, fill, submit } from "../management/support.ts";
import { signedIn, Visitor } from "../support.ts";

const LIST = "/console/platform/sources";

async function scene(api: Api) {
  const { platform: key, p } = await world(api), visitor = await signedIn(api, key);
  const read = async (path: string) => (await api.call("GET", path, { key })).body;
  return {
    p,
    visitor,
    read,
    text: async (path: string) => (await visitor.get(path)).text,
    add: (fields: Record<string, string> = {}) =>
      fill(visitor, `${LIST}/new`, { tenant_id: p.tenant, name: "hub", provider: "github", ...fields }),
    sources: async () => (await read("/v1/sources")).data,
    endpoint: async () => (await read(`/v1/tenants/${p.tenant}/webhooks`)).data[0],
  };
}

const urlOn = (text: string): string => /id="source-url">([^<]+)/.exec(text)![1]!;

async function send(api: Api, url: string, secret: string, id = "1", more = {}): Promise<number> {
  const signature = `sha256=${createHmac("sha256", secret).update("{}").digest("hex")}`;
  const headers = {
    ...more,
    "x-hub-signature-256": signature,
    "x-github-event": "push",
    "x-github-delivery": id,
  };
  api.now += 1_000;
  return (await api.fetch(new Request(url, { method: "POST", headers, body: "{}" }))).status;
}

Deno.test(
  "console sources: the page leads through setup, rotation and deletion",
  withApi(async (api) => {
    const { visitor, add, text, endpoint } = await scene(api), path = (await add()).location!;
    const url = urlOn(await text(path));
    assert.match(await text(path), /Next, set the secret[^]*GitHub does not retry/);
    assert.equal(errorAt(await fill(visitor, `${path}/secrets`), "secrets_0"), "is required");
    await fill(visitor, `${path}/secrets`, { secrets_0: "one", secrets_1: "two" });
    assert.match(await text(path), /Next, add your handler/);
    await fill(visitor, `${path}/add-endpoint`, { url: URL_OK });
    assert.doesNotMatch(await text(path), /Next, /);
    await fill(visitor, `${path}/rotate-url`, { overlap_hours: "0" });
    assert.deepEqual([await send(api, url, "one"), await send(api, urlOn(await text(path)), "two")], [
      404,
      200,
    ]);
    assert.match((await fill(visitor, `${path}/delete`)).text, /Cannot delete the source/);
    await fill(visitor, `/console/endpoints/${(await endpoint()).id}/delete`);
    assert.match(await text((await fill(visitor, `${path}/delete`)).location!), /No sources yet/);
    assert.match(
      (await text("/console/platform/audit")).split("<tbody")[1]!,
      /Source deleted[^]*Source URL rotated[^]*Source updated[^]*Source created/,
    );
  }),
);

Deno.test(
  "console sources: a refused form marks its field, leaves no source, and can be corrected",
  withApi(async (api) => {
    const { p, visitor, add, sources } = await scene(api);
    const cases: [string, Record<string, string>][] = [
      ["url", { url: "ftp://example.com" }],
      ["forward_headers", { forward_headers: "X-A, Authorization" }],
      ["tenant_id", { tenant_id: "mistyped" }],
      ["name", { name: "Two words" }],
      ["secrets_0", { secrets_0: "padded " }],
      ["provider", { header: "X-Sign" }],
      ["header", { provider: "custom" }],
    ];
    for (const [field, fields] of cases) {
      assert.notEqual(errorAt(await add(fields), field), "", field);
      assert.deepEqual(await sources(), [], field);
    }
    const unchosen = await fill(visitor, `${LIST}/new`, { tenant_id: p.tenant, name: "github" });
    assert.equal(errorAt(unchosen, "provider"), "is required");
    const custom = { provider: "custom", header: "X-Sign", value: "{hex}", forward_headers: "X-A, X-B" };
    await submit(visitor, await add({ ...custom, url: "nothing" }), { url: URL_OK });
    assert.match((await add({ url: "nothing" })).text, /already has one named/);
    assert.deepEqual((await sources())[0].forward_headers, ["X-A", "X-B"]);
  }),
);

Deno.test(
  "console sources: events, duplicates and rejections are merged, and other pages name the source",
  withApi(async (api) => {
    const { add, text } = await scene(api), path = (await add({ secrets_0: "one" })).location!;
    const other = (await add({ name: "other" })).location!, url = urlOn(await text(path));
    await send(api, url, "wrong", "<i>");
    await send(api, url, "one");
    await send(api, url, "one");
    await api.idle();
    const page = await text(path), event = /\/console\/events\/evt_\w+/.exec(page)![0];
    assert.match(page, /Duplicate[^]*hub\.push[^]*401 · Cannot verify[^]*&lt;i&gt;/);
    assert.match(await text(other), /No requests/);
    for (const from of [event, "/console/platform/events/rejected"]) {
      assert.ok((await text(from)).includes(path), from);
    }
  }),
);

Deno.test(
  "console sources: an endpoint's settings keep its source, and offer nothing that is refused",
  withApi(async (api) => {
    const { visitor, add, text, endpoint } = await scene(api);
    await add({ url: URL_OK });
    const base = `/console/endpoints/${(await endpoint()).id}`;
    for (
      const section of [
        "",
        "/events",
        "/delivery",
        "/request",
        "/authentication",
        "/certificates",
        "/signing",
      ]
    ) {
      const page = await visitor.get(`${base}/settings${section}`);
      assert.doesNotMatch(page.text, /name="body"|settings\/transformation|value="webhook\.\*"/);
      assert.equal((await submit(visitor, page)).status, 303, section);
      assert.equal((await endpoint()).source, "hub");
    }
    for (const page of ["test", "setup"]) {
      assert.match(await text(`${base}/${page}`), /no provider signature/);
    }
    assert.doesNotMatch(await text(`${base}/setup`), /Receiver code/);
  }),
);

Deno.test(
  "console sources: only the platform sees them, and a reader does not see the URL",
  withApi(async (api) => {
    const { p, add, endpoint } = await scene(api), path = (await add({ url: URL_OK })).location!;
    const portal = new Visitor(api), link = { key: p.key, body: { mode: "manage" } };
    await portal.enter((await api.call("POST", `/v1/tenants/${p.tenant}/portal-links`, link)).body.url);
    for (const visitor of [portal, await signedIn(api, p.key), await signedIn(api, p.tenantKey)]) {
      for (const page of [path, `${path}/secrets`, `/console/${p.tenant}/sources/new`]) {
        assert.equal((await visitor.get(page)).status, 404, page);
      }
      const { text } = await visitor.get(`/console/endpoints/${(await endpoint()).id}`);
      assert.match(text, /Source: hub/);
      assert.doesNotMatch(text, /\/sources|\/pause|\/delete/);
    }
    const reader = await signedIn(api, (await api.key({ permissions: ["webhooks:read"] })).secret);
    const { status, text } = await reader.get(path);
    assert.equal(status, 200);
    assert.doesNotMatch(text, /\/in\/|Rotate URL|Last requests/);
  }),
);

Deno.test(
  "console sources: the list, the page and the dashboard show refusals, and the page keeps them afterwards",
  withApi(async (api) => {
    const { p, add, text } = await scene(api),
      path = (await add({ secrets_0: "one", url: URL_OK })).location!;
    const url = urlOn(await text(path));
    for (const id of ["1", "2"]) await send(api, url, "wrong", id);
    assert.match(await text(LIST), /data-status="failing"[^]*2 requests refused/);
    api.now += 60_000;
    const dashboard = await text("/console/platform");
    assert.match(dashboard, new RegExp(`href="${path}"[^]*Source hub[^]*Redeliver the failed requests`));
    const ofTenant = (await (await signedIn(api, p.tenantKey)).get(`/console/${p.tenant}`)).text;
    assert.match(ofTenant, /Source hub/);
    assert.doesNotMatch(ofTenant, /\/sources\/|Redeliver the failed/);
    await send(api, url, "one", "3", { "x-region": "eu" });
    api.now += 60_000;
    assert.doesNotMatch(await text("/console/platform"), /Source hub/);
    assert.match(
      await text(path),
      /data-status="healthy"[^]*2 requests[^]*Redeliver[^]*not forwarded:.*x-region/,
    );
  }),
);

Deno.test(
  "console sources: a handshake token comes with its next step",
  withApi(async (api) => {
    const { add, text } = await scene(api);
    const meta = (await add({ name: "meta", provider: "meta" })).location!;
    assert.match(await text(meta), /id="handshake-token">\w+<[^]*where Meta asks for a verify token/);
    const notion = (await add({ name: "notion", provider: "notion" })).location!;
    const body = '{"verification_token":"secret_abcdefghijklmnopqrstuvwxyz"}',
      headers = { "content-type": "application/json" };
    await api.fetch(new Request(urlOn(await text(notion)), { method: "POST", headers, body }));
    assert.match(await text(notion), /id="handshake-token">secret_abc[^]*Then set it as this source/);
  }),
);

Deno.test(
  "console sources: a source of an unknown provider fails alone",
  withApi(async (api) => {
    const { add, text, read, sources } = await scene(api), path = (await add({ secrets_0: "one" })).location!;
    const key = sourceKeys.source((await sources())[0].id), { value } = await api.kv.get(key);
    await api.kv.set(key, { ...value, provider: "later" });
    await add({ name: "other" });
    assert.equal(await send(api, urlOn(await text(path)), "one"), 503);
    assert.match(await text(LIST), /No secret[^]*Unknown provider · 1 request refused/);
    assert.match(await text(path), /does not know the provider, so/);
    api.now += 60_000;
    assert.match(await text("/console/platform"), /Source hub/);
    assert.equal((await read("/v1/status")).incidents[0].source.provider, "later");
  }),
);

Deno.test(
  "L1: the pages of a large event show only the start of its payload, and offer no copy of that",
  withApi(async (api) => {
    const s = await scene(api);
    await s.add({ secrets_0: "k", url: URL_OK });
    const [{ url }] = await s.sources(),
      body = JSON.stringify({ start: "marigold", items: Array(200_000).fill({}) });
    const signature = `sha256=${createHmac("sha256", "k").update(body).digest("hex")}`;
    const request = new Request(new URL(url, "http://api.pylota.dev"), {
      method: "POST",
      headers: { "x-hub-signature-256": signature },
      body,
    });
    const { id } = await (await api.fetch(request)).json();
    for (
      const path of [`/console/events/${id}`, `/console/endpoints/${(await s.endpoint()).id}?event=${id}`]
    ) {
      const text = await s.text(path);
      assert.match(text, /Only the start[^]*marigold/, path);
      assert.doesNotMatch(text, /Copy exact bytes|Copy as curl/);
      assert.ok(text.length < body.length, `${path} has ${text.length} characters`);
    }
  }),
);
