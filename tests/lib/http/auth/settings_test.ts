/** An endpoint's `auth` through the API: what is accepted, shown, sent and refused. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { MAX_TOKEN_CHARS } from "../../../../lib/http/auth/token_response.ts";
import { type Answer, type Api, type Json, URL_OK, withApi } from "../../../routes/api/support.ts";
import { signedIn } from "../../../routes/console/support.ts";
import { reply, token } from "./support.ts";

const TOKEN_URL = "https://login.example.com/token";
const OAUTH2 = { type: "oauth2", token_url: TOKEN_URL, client_id: "id", client_secret: "s3cret" };
const BEARER = { type: "bearer", token: "s3cret" };
const basic = (text: string) => `Basic ${Buffer.from(text).toString("base64")}`;

/** Calls with a new key on one endpoint. */
async function endpointOf(api: Api, more: Json = {}) {
  const key = (await api.key()).secret;
  const made = await api.call("POST", "/v1/webhooks", { key, body: { url: URL_OK, events: ["*"], ...more } });
  assert.equal(made.status, 201, made.text);
  const path = `/v1/webhooks/${made.body.id}`;
  return {
    made,
    patch: (body: Json) => api.call("PATCH", path, { key, body }),
    /** The `Authorization` of a test delivery. */
    async sends(): Promise<string | undefined> {
      await api.call("POST", `${path}/test`, { key });
      return api.dialled.at(-1)!.headers.authorization;
    },
  };
}

function assertRefused(answer: Answer, path: string, words: RegExp, reason = path): void {
  assert.equal(answer.status, 400, `${reason}: ${answer.text}`);
  const [error] = answer.body.error.details.errors;
  assert.equal(error.path, path, reason);
  assert.match(error.message, words, reason);
  assert.doesNotMatch(answer.text, /s3cret/, reason);
}

Deno.test(
  "auth: pasted values are sent as they were meant, and shown without their secret",
  withApi(async (api) => {
    const { patch, sends } = await endpointOf(api), jwt = "e".repeat(MAX_TOKEN_CHARS);
    const user = (username: string, password: string) => ({ type: "basic", username, password });
    const table: [reason: string, given: Json, sent: string | undefined, shown: Json][] = [
      ["UTF-8, colons and spaces", user("jürgen", " p:ä€ß 🔑"), basic("jürgen: p:ä€ß 🔑"), {
        username: "jürgen",
      }],
      ["a final line break", user("ann", "pw\r\n"), basic("ann:pw"), { username: "ann" }],
      ["an API key", user("sk_live_1", ""), basic("sk_live_1:"), { username: "***" }],
      ["an API key and a placeholder", user("key", "X"), basic("key:X"), { username: "***" }],
      ["an API key and a space", user("key", " "), basic("key: "), { username: "***" }],
      ["an API key in quotes", user("'key'", ""), basic("key:"), { username: "***" }],
      ["quotes in a password", user("ann", '"pw"'), basic('ann:"pw"'), { username: "ann" }],
      ["a password alone", user("", "pat"), basic(":pat"), { username: "" }],
      ["with its scheme", { type: "bearer", token: " bearer  a.b!c=\n" }, "Bearer a.b!c=", {}],
      ["in quotes", { type: "bearer", token: '"Bearer t"\n' }, "Bearer t", {}],
      ["in quotes after its scheme", { type: "bearer", token: "Bearer “t”" }, "Bearer t", {}],
      ["a whole header", { type: "bearer", token: "Authorization: Bearer t" }, "Bearer t", {}],
      ["the word as a prefix", { type: "bearer", token: "Bearer1" }, "Bearer Bearer1", {}],
      ["a long JWT", { type: "bearer", token: jwt }, `Bearer ${jwt}`, {}],
      ["removed", null, undefined, null],
    ];
    for (const [reason, auth, sent, shown] of table) {
      assert.deepEqual((await patch({ auth })).body.auth, auth && { type: auth.type, ...shown }, reason);
      assert.equal(await sends(), sent, reason);
    }
    for (const scopes of [" a  b:c\n", ["a", "b:c"], ["a b:c", "a"]]) {
      const { client_secret: _, ...shown } = OAUTH2;
      const { body } = await patch({ auth: { ...OAUTH2, scopes, audience: "" } });
      assert.deepEqual(body.auth, { ...shown, scopes: ["a", "b:c"], audience: null });
    }
  }),
);

Deno.test(
  "auth: a bad value is refused at its field, is not repeated, and changes nothing",
  withApi(async (api) => {
    const { patch, sends } = await endpointOf(api, { auth: BEARER });
    const table: [given: Json, path: string, words: RegExp][] = [
      [{ type: "digest" }, "auth.type", /basic, bearer, oauth2/],
      [{ type: "basic", username: "a" }, "auth.password", /required/],
      [{ type: "basic", username: "a:s3cret", password: "" }, "auth.username", /colon/],
      [{ type: "basic", username: "", password: "" }, "auth.username", /empty/],
      [{ type: "basic", username: "a", password: "s3cret\nx" }, "auth.password", /line breaks/],
      [{ type: "basic", username: "a", password: "***" }, "auth.password", /stands for a secret/],
      [{ type: "bearer", token: "Bearer \n" }, "auth.token", /empty/],
      [{ type: "bearer", token: "s3cret\r\nx-admin: 1" }, "auth.token", /line breaks/],
      [{ type: "bearer", token: "s3cret…" }, "auth.token", /ASCII/],
      [{ ...OAUTH2, client_secret: " " }, "auth.client_secret", /empty/],
      [{ ...OAUTH2, scopes: '["a"]' }, "auth.scopes", /quotes/],
      [{ ...OAUTH2, token_url: `${TOKEN_URL}?a=1&client_secret=s3cret` }, "auth.token_url", /parameter/],
      [{ ...OAUTH2, token_url: `${TOKEN_URL}?Api%2DKey=s3cret` }, "auth.token_url", /parameter/],
      [{ ...OAUTH2, token_url: `${TOKEN_URL}?code=***` }, "auth.token_url", /whole URL/],
      [{ ...OAUTH2, scopes: 1 }, "auth.scopes", /must be a list/],
      [{ ...OAUTH2, token_url: "http://login.example.com/" }, "auth.token_url", /https/],
      [{ ...OAUTH2, token_url: "https://id:s3cret@login.example.com/" }, "auth.token_url", /password/],
    ];
    for (const [auth, path, words] of table) {
      assertRefused(await patch({ auth }), path, words, JSON.stringify(auth));
    }
    assert.equal(await sends(), "Bearer s3cret");
  }),
);

Deno.test(
  "auth: user:password@ leaves the URL and becomes basic authentication",
  withApi(async (api) => {
    const at = (userinfo: string) => `https://${userinfo}@hooks.example.com/in`;
    const { made, patch, sends } = await endpointOf(api, { url: at("ann:s3cret") });
    assert.deepEqual([made.body.url, made.body.auth], [URL_OK, { type: "basic", username: "ann" }]);
    assert.equal(await sends(), basic("ann:s3cret"));
    const table = [
      ["a%40b.example:p%C3%A4%2F%3A", "a@b.example:pä/:"],
      ["a@b.example:p@s:s+ä", "a@b.example:p@s:s+ä"],
      ["a:100%", "a:100%"],
      ["api-key", "api-key:"],
    ] as const;
    for (const [userinfo, sent] of table) {
      assert.equal((await patch({ url: at(userinfo) })).body.url, URL_OK);
      assert.equal(await sends(), basic(sent));
    }
    assert.equal((await patch({ url: `${URL_OK}/a@b?c=d@e` })).body.url, `${URL_OK}/a@b?c=d@e`);
    assertRefused(await patch({ url: at("a:s3cret%E4") }), "url", /UTF-8/);
    assertRefused(await patch({ url: at("a:s3cret/x") }), "url", /%2F/);
    assertRefused(await patch({ url: at("a:s3cret%0A") }), "url", /line breaks/);
    assertRefused(await patch({ url: "https://a:s3cret@10.0.0.1/" }), "url", /IP address/);
    assertRefused(await patch({ url: at("a:s3cret"), auth: BEARER }), "url", /keep one/);
    await patch({ auth: BEARER });
    assertRefused(await patch({ url: at("a:s3cret") }), "url", /uses bearer/);
    await patch({ url: at("a:b"), auth: null });
    assert.equal(await sends(), basic("a:b"));
  }),
);

Deno.test(
  "auth: it does not follow the URL to another origin",
  withApi(async (api) => {
    const { patch, sends } = await endpointOf(api, { auth: BEARER });
    for (const url of ["https://other.example.com/in", "https://hooks.example.com:8443/in"]) {
      assertRefused(await patch({ url }), "auth", /given again/);
    }
    assert.equal((await patch({ url: "https://HOOKS.example.com:443/v2" })).status, 200);
    assert.equal(await sends(), "Bearer s3cret");
    assert.equal((await patch({ url: "https://other.example.com/in", auth: null })).status, 200);
    assert.equal(await sends(), undefined);
  }),
);

Deno.test(
  "auth: a field that is left out stays, but no secret for another origin or to be shown",
  withApi(async (api) => {
    const { patch, sends } = await endpointOf(api, { auth: { ...OAUTH2, audience: "api" } });
    const change = (fields: Json) => patch({ auth: { type: "oauth2", ...fields } });
    await change({ scopes: "a", token_url: `${TOKEN_URL}/v2` });
    assert.equal(await sends(), basic("id:s3cret"));
    const { auth } = (await change({ client_secret: "new" })).body;
    assert.deepEqual([auth.scopes, auth.audience, await sends()], [["a"], "api", basic("id:new")]);
    assert.equal((await change({ audience: null })).body.auth.audience, null);
    const url = "https://other.example.com/";
    assertRefused(await change({ token_url: url }), "auth.client_secret", /token URL moves/);
    assertRefused(await patch({ url, auth: { type: "oauth2" } }), "auth.client_secret", /the URL moves/);

    await patch({ auth: { type: "basic", username: "s3cret", password: "" } });
    assertRefused(await patch({ auth: { type: "basic", password: "pw" } }), "auth.username", /API key/);
    assertRefused(await patch({ url, auth: { type: "basic", password: "" } }), "auth.username", /moves/);
    assert.equal(await sends(), basic("s3cret:"));
  }),
);

Deno.test(
  "auth: a token URL's query is hidden from readers and in attempts",
  withApi(async (api) => {
    const token_url = `${TOKEN_URL}?code=long-s3cret&s3cret`;
    const { made } = await endpointOf(api, { auth: { ...OAUTH2, token_url } });
    assert.equal(made.body.auth.token_url, token_url);
    await api.call("POST", `/v1/webhooks/${made.body.id}/test`, { key: (await api.key()).secret });
    const key = (await api.key({ permissions: ["webhooks:read", "events:read"] })).secret;
    const path = `/v1/webhooks/${made.body.id}`, read = (more = "") => api.call("GET", path + more, { key });
    const attempt = await read(`/deliveries/${(await read("/deliveries")).body.data[0].id}`);
    const page = await (await signedIn(api, key)).get(
      `/console/endpoints/${made.body.id}/settings/authentication`,
    );
    for (const { text } of [await read(), attempt, page]) {
      assert.ok(text.includes(`${TOKEN_URL}?code=***&`), text);
      assert.doesNotMatch(text, /s3cret/);
    }
  }, { dialer: { dial: () => Promise.resolve(reply(404, "Cannot POST /token?code=long-s3cret")) } }),
);

Deno.test(
  "auth: a 401 is explained by the credentials that were sent",
  withApi(async (api) => {
    const key = (await api.key()).secret;
    for (
      const [auth, cause] of [[null, null], [BEARER, "credentials_rejected"], [
        OAUTH2,
        "oauth2_token_rejected",
      ]]
    ) {
      const { made } = await endpointOf(api, { auth });
      const { body } = await api.call("POST", `/v1/webhooks/${made.body.id}/test`, { key });
      assert.deepEqual([body.http_status, body.cause], [401, cause]);
    }
  }, {
    dialer: { dial: ({ headers }) => Promise.resolve("webhook-id" in headers ? reply(401, "") : token(1)) },
  }),
);

Deno.test(
  "auth: an endpoint has one source for Authorization",
  withApi(async (api) => {
    const headers = { Authorization: "Token s3cret" }, { patch, sends } = await endpointOf(api, { headers });
    assertRefused(await patch({ auth: BEARER }), "auth", /custom headers/);
    assert.equal((await patch({ auth: BEARER, headers: null })).status, 200);
    assertRefused(await patch({ headers }), "headers.authorization", /authentication/);
    const legacy_signature = { header: "Authorization", value: "{hex}", secret: "s3cret" };
    assertRefused(await patch({ legacy_signature }), "legacy_signature.header", /authentication/);
    const { id } = (await patch({})).body, key = (await api.key()).secret;
    const code = `export default () => ({ body: {}, headers: { Authorization: "Code", "x-code": "ran" } })`;
    await api.call("PUT", `/v1/webhooks/${id}/transformation`, { key, body: { code } });
    assert.equal(await sends(), "Bearer s3cret");
    assert.equal(api.dialled.at(-1)!.headers["x-code"], "ran");
  }),
);

Deno.test(
  "D3: only a platform key's token URL leads into the allowed networks",
  withApi(async (api) => {
    api.dns.set("login.example.com", { a: ["10.1.2.3"], aaaa: [] });
    const platform = (await api.key()).secret, tenant = await api.tenant(platform, "acme");
    const own = (await api.key({ level: "tenant", tenant_id: tenant })).secret;
    const { body: { id } } = await api.call("POST", `/v1/tenants/${tenant}/webhooks`, {
      key: own,
      body: { url: URL_OK, events: ["*"] },
    });
    const patch = (key: string, body: Json) => api.call("PATCH", `/v1/webhooks/${id}`, { key, body });
    const cause = async () => (await api.call("POST", `/v1/webhooks/${id}/test`, { key: own })).body.cause;
    assertRefused(await patch(own, { auth: OAUTH2 }), "auth.token_url", /private_address/);
    assert.equal((await patch(platform, { auth: OAUTH2 })).status, 200);
    assert.equal(
      (await patch(own, { auth: { ...OAUTH2, client_secret: "new" } })).status,
      200,
      "the same URL",
    );
    assert.deepEqual([await cause(), api.dialled.map(({ address }) => address)], ["token_missing", [
      "10.1.2.3",
    ]]);
    const elsewhere = { ...OAUTH2, token_url: `${TOKEN_URL}/admin` };
    assertRefused(await patch(own, { auth: elsewhere }), "auth.token_url", /private_address/);
    const moved = { url: "https://other.example.com/", auth: OAUTH2 };
    assertRefused(await patch(own, moved), "auth.token_url", /private_address/);

    api.dns.delete("login.example.com");
    assert.equal((await patch(own, { auth: elsewhere })).status, 200);
    api.dns.set("login.example.com", { a: ["10.1.2.3"], aaaa: [] });
    assert.deepEqual(
      [await cause(), api.dialled.length],
      ["token_url_blocked", 1],
      "DNS changed after the save",
    );
  }, { networks: "10.0.0.0/8" }),
);

Deno.test(
  "auth: an endpoint that would not fit into the store is refused",
  withApi(async (api) => {
    const events = Array.from({ length: 200 }, (_, i) => `${"a".repeat(120)}.n${i}`);
    const { patch } = await endpointOf(api, { events, filter: { a: "€".repeat(4_000) } });
    const headers = Object.fromEntries(["a", "b", "c", "d"].map((name) => [name, "v".repeat(1_000)]));
    const auth = { type: "bearer", token: "e".repeat(MAX_TOKEN_CHARS) };
    assertRefused(await patch({ headers, auth }), "body", /too large/);
  }),
);
