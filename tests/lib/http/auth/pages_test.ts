/** Credentials in the forms of the console and the portal. */
import assert from "node:assert/strict";
import { type Api, type Json, URL_OK, withApi } from "../../../routes/api/support.ts";
import { type Got, signedIn, Visitor } from "../../../routes/console/support.ts";
import { issue } from "../mutual_tls/certificates.ts";

/** A typed secret comes back in its field, in no message, and in no cache. */
function assertOnlyInFields({ text, headers }: Got, secret: string): void {
  assert.ok(text.includes(secret));
  assert.ok(!text.replace(/<input [^>]*>|<textarea [^<]*/g, "").includes(secret));
  assert.match(headers.get("cache-control")!, /no-store/);
}

async function setUp(api: Api) {
  const key = (await api.key()).secret, tenant = await api.tenant(key, "acme");
  const body = { url: URL_OK, events: ["*"] };
  const { id } = (await api.call("POST", `/v1/tenants/${tenant}/webhooks`, { key, body })).body;
  const stored = async () => (await api.call("GET", `/v1/webhooks/${id}`, { key })).body;
  return { key, tenant, base: `/console/endpoints/${id}`, stored };
}

Deno.test(
  "portal: credentials are saved, shown without their secret, and removed",
  withApi(async (api) => {
    const { key, tenant, base, stored } = await setUp(api), page = `${base}/settings/authentication`;
    const customer = new Visitor(api);
    await customer.enter(
      (await api.call("POST", `/v1/tenants/${tenant}/portal-links`, { key, body: { mode: "manage" } })).body
        .url,
    );
    const form = {
      auth: "oauth2",
      client_id: "<orders>",
      client_secret: "s3cret",
      scopes: "a b",
    };

    const refused = await customer.post(page, { ...form, token_url: "https://id:s3cret@login.example.com/" });
    assert.equal(refused.status, 400);
    assert.match(refused.text, /Token URL: must not hold a user name or password/);
    assert.match(refused.text, /value="&lt;orders&gt;"/);
    assertOnlyInFields(refused, "s3cret");

    const saved = await customer.post(page, { ...form, token_url: "https://login.example.com/" });
    const { text } = await customer.get(saved.location!);
    assert.match(text, /value="a b"/);
    assert.doesNotMatch(text, /s3cret/);

    const apiKey = await customer.post(page, { auth: "basic", username: "s3cret:1" });
    assert.equal(apiKey.status, 400);
    assertOnlyInFields(apiKey, "s3cret");

    const reader = await signedIn(api, (await api.key({ permissions: ["webhooks:read"] })).secret);
    assert.doesNotMatch((await reader.get(page)).text, /name="auth"/);
    assert.equal((await reader.post(page, { auth: "" })).status, 403);
    assert.equal((await stored()).auth.client_id, "<orders>");
    await customer.post(page, { auth: "" });
    assert.equal((await stored()).auth, null);
  }),
);

Deno.test(
  "console: a password in a URL is saved, never shown again, and never dropped silently",
  withApi(async (api) => {
    const { key, tenant, base, stored } = await setUp(api), visitor = await signedIn(api, key);
    const url = "https://ann:s3cret@hooks.example.com/in", form = { url, all: "1" };
    const add = `/console/${tenant}/endpoints/new`;
    assert.doesNotMatch((await visitor.post(add, form)).text, /s3cret/);
    await visitor.post(`${base}/settings/request`, { headers: "Authorization: Token 1" });
    const pages = [
      await visitor.post(add, { ...form, filter: "{" }),
      await visitor.post(add, { ...form, try: "1" }),
      await visitor.post(add, { url, kind: "slack" }),
      await visitor.post(`${base}/settings`, form),
    ];
    for (const page of pages) assertOnlyInFields(page, "s3cret");
    assert.match(pages[3]!.text, /has a user name or password, which sets the Authorization header/);
    await visitor.post(`${base}/settings/request`, {
      header_remove_Authorization: "1",
      header_remove_authorization: "1",
    });
    const again = await visitor.post(`${base}/settings`, {
      ...form,
      url: "https://***@hooks.example.com/in",
    });
    assert.match(again.text, /enter them again/);
    await visitor.post(`${base}/settings`, form);
    assert.deepEqual((await stored()).auth, { type: "basic", username: "ann" });

    const moved = { ...form, url: "https://other.example.com/in" };
    assert.match(
      (await visitor.post(`${base}/settings`, moved)).text,
      /do not follow[^]*name="no_credentials"/,
    );
    await visitor.post(`${base}/settings`, { ...moved, no_credentials: "1" });
    const { url: now, auth } = await stored();
    assert.deepEqual([now, auth], [moved.url, null]);
  }),
);

Deno.test(
  "console: a new endpoint has its credentials from the start",
  withApi(async (api) => {
    const { key, tenant } = await setUp(api), visitor = await signedIn(api, key);
    const create = (more: Record<string, string>) =>
      visitor.post(`/console/${tenant}/endpoints/new`, {
        url: URL_OK,
        all: "1",
        auth: "oauth2",
        token_url: "https://login.example.com/token",
        client_id: "orders",
        client_secret: "s3cret",
        password: "s3cret",
        ...more,
      });
    const refusals: [Record<string, string>, RegExp][] = [
      [{ client_id: "" }, /href="#client_id">Client ID: must not be empty/],
      [{ auth: "digest" }, /href="#auth"/],
      [{ auth: "basic", username: "ann", filter: "{" }, /value="ann"/],
      [{ auth: "basic", username: "s3cret", password: "" }, /Password: is empty/],
      [{ token_url: "https://login.example.com/?client_secret=s3cret" }, /Token URL: has the parameter/],
      [{ filter: "{" }, /value="oauth2" selected[^]*value="orders"/],
    ];
    for (const [more, shown] of refusals) {
      const refused = await create(more);
      assert.match(refused.text, shown);
      assert.equal(refused.status, 400);
      assertOnlyInFields(refused, "s3cret");
    }
    await create({});
    await create({ auth: "" });
    const { data } = (await api.call("GET", `/v1/tenants/${tenant}/webhooks`, { key })).body;
    assert.deepEqual(data.map(({ auth }: Json) => auth?.client_id ?? "none").sort(), [
      "none",
      "none",
      "orders",
    ]);
  }),
);

Deno.test(
  "console: an empty secret keeps the stored one, and only the checkbox removes a password",
  withApi(async (api) => {
    const { key, base, stored } = await setUp(api), visitor = await signedIn(api, key);
    const steps: [fields: Record<string, string>, sent: string][] = [
      [{ username: "bob", password: "pw" }, "bob:pw"],
      [{ username: "bobby" }, "bobby:pw"],
      [{ username: "key", password: "new", no_password: "1" }, "bobby:pw"],
      [{ username: "key", no_password: "1" }, "key:"],
      [{}, "key:"],
    ];
    for (const [fields, sent] of steps) {
      const form = { auth: "basic", username: "", password: "", ...fields };
      await visitor.post(`${base}/settings/authentication`, form);
      await api.call("POST", `/v1/webhooks/${(await stored()).id}/test`, { key });
      assert.equal(api.dialled.at(-1)!.headers.authorization, `Basic ${btoa(sent)}`);
    }
  }),
);

Deno.test(
  "console: extra parameters and a client without a secret survive a save of the form",
  withApi(async (api) => {
    const { key, base, stored } = await setUp(api), page = `${base}/settings/authentication`;
    const visitor = await signedIn(api, key),
      { cert, key: client_key } = issue("client"),
      path = `/v1/webhooks/${(await stored()).id}`;
    await api.call("PATCH", path, { key, body: { tls: { client_certificate: cert, client_key } } });
    const form = {
      auth: "oauth2",
      token_url: `${URL_OK}/token`,
      client_id: "c",
      no_client_secret: "1",
    };
    const typed = { ...form, extra_params: "resource=urn:a\r\n\r\nresource = urn:b\r\npin=s3cret==" };
    for (const slip of [{ client_secret: "s3cret" }, { extra_params: "pin s3cret" }] as object[]) {
      const refused = await visitor.post(page, { ...typed, ...slip });
      assert.equal(refused.status, 400);
      assertOnlyInFields(refused, "s3cret");
    }
    await visitor.post(page, typed);
    const { text } = await visitor.get(page),
      extra_params = /name="extra_params"[^>]*>\n([^<]*)/.exec(text)![1]!;
    assert.equal(extra_params, "resource=urn:a\nresource=urn:b\npin=***");
    assert.match(text, /name="no_client_secret"[^>]* checked/);
    await visitor.post(page, { ...form, extra_params, scopes: "new" });
    await api.call("POST", `${path}/test`, { key });
    assert.equal(
      new TextDecoder().decode(api.dialled.at(-1)!.body),
      "grant_type=client_credentials&scope=new&client_id=c&resource=urn%3Aa&resource=urn%3Ab&pin=s3cret%3D%3D",
    );
    const removed = await visitor.post(`${base}/settings/certificates`, { no_client_certificate: "1" });
    assert.match(removed.text, /ertificate: cannot be removed/);
  }),
);
