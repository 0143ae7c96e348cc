/** What a provider reads in the response: acknowledgements, handshakes, and refusals of other methods. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { VECTORS } from "../../../lib/sources/vectors.ts";
import { API, OURS, sourceOf, vectorOf, withScene } from "./support.ts";

const FORM = { "content-type": "application/x-www-form-urlencoded" };

Deno.test(
  "sources: a request and its repeat get the acknowledgement that their provider reads",
  withScene(async (s) => {
    for (
      const [provider, expected, type] of [
        ["slack", "", "text/plain"],
        ["telegram", "", "text/plain"],
        ["twilio", '<?xml version="1.0" encoding="UTF-8"?><Response/>', "text/xml"],
        ["adyen", "[accepted]", "text/plain"],
      ]
    ) {
      const vector = vectorOf(provider), { url, sign } = await sourceOf(s, vector);
      for (let i = 0; i < 2; i++) {
        const { status, text, headers } = await s.post(url, vector.body, {
          ...vector.headers,
          ...sign(vector.body),
        });
        assert.deepEqual([status, text, headers.get("content-type").split(";")[0]], [200, expected, type]);
      }
    }
    assert.equal((await s.events()).length, 4);
  }),
);

Deno.test(
  "sources: Zoom's challenge is signed only after it is verified",
  withScene(async (s) => {
    const { url, sign } = await sourceOf(s, vectorOf("zoom")), plainToken = 'v0:1:{"a"}';
    const body = JSON.stringify({ event: "endpoint.url_validation", payload: { plainToken } });
    for (const headers of [{}, sign("other")]) assert.equal((await s.post(url, body, headers)).status, 401);
    const encryptedToken = createHmac("sha256", "k").update(plainToken).digest("hex");
    assert.deepEqual(JSON.parse((await s.post(url, body, sign(body))).text), { plainToken, encryptedToken });
    assert.deepEqual(await s.events(), []);
  }),
);

Deno.test(
  "sources: an unsigned ping gets 200 even before the secret is set, and no other unsigned request does",
  withScene(async (s) => {
    for (const [provider, ping] of [["slack", "ssl_check=1&token=t"], ["woocommerce", "webhook_id=3"]]) {
      const { url, path } = await sourceOf(s, vectorOf(provider));
      const statusOf = async (body) => (await s.post(url, body, FORM)).status;
      assert.deepEqual([
        await statusOf(ping),
        await statusOf("a=1"),
        await statusOf(`${ping}&a=${"x".repeat(3_000)}`),
      ], [200, 401, 401]);
      await s.ok("PATCH", path, { secrets: [] });
      assert.deepEqual([await statusOf(ping), await statusOf("a=1")], [200, 503]);
    }
    assert.deepEqual(await s.events(), []);
  }),
);

Deno.test(
  "sources: Meta's check gets its challenge for the handshake token or a secret",
  withScene(async (s) => {
    const { url, path, handshake_token } = await sourceOf(s, vectorOf("meta"));
    const check = (token) =>
      s.post(
        `${url}?hub.mode=subscribe&hub.challenge=%3Cb%3E&hub.verify_token=${token}`,
        null,
        {},
        s.site,
        "GET",
      );
    for (const token of [handshake_token, "k"]) {
      const { status, text, headers } = await check(token);
      assert.deepEqual([status, text, headers.get("x-content-type-options")], [200, "<b>", "nosniff"]);
    }
    for (const token of ["", "wrong"]) assert.equal((await check(token)).status, 401);
    assert.match((await s.rejected())[0].reason, /hub.verify_token is not the source's handshake token/);
    assert.notEqual((await s.ok("GET", path)).status, "failing");
  }),
);

Deno.test(
  "sources: Notion's token is shown, and verifies nothing until a person sets it",
  withScene(async (s) => {
    const vector = vectorOf("notion"),
      { url, path, sign } = await sourceOf(s, vector, "notion", { secrets: [] });
    const offer = async (verification_token) => {
      const body = JSON.stringify({ verification_token });
      return [(await s.post(url, body, sign(body))).status, (await s.ok("GET", path)).handshake_token];
    };
    const send = async () => (await s.post(url, vector.body, sign(vector.body))).status;
    assert.deepEqual(await offer("secret_0"), [200, "secret_0"]);
    assert.deepEqual(await offer("secret_1"), [200, "secret_1"]);
    assert.deepEqual(await offer("$(ls)\u001b"), [400, "secret_1"]);
    assert.equal(await send(), 503);
    assert.equal((await s.ok("PATCH", path, { secrets: ["secret_1"] })).handshake_token, undefined);
    assert.deepEqual(await offer("secret_1"), [200, undefined]);
    assert.deepEqual(await offer("secret_2"), [200, "secret_2"]);
    assert.equal(await send(), 200);
    assert.equal((await s.events()).length, 1);
  }),
);

Deno.test(
  "sources: a refusal is listed whatever its method",
  withScene(async (s) => {
    for (const method of ["GET", "HEAD", "PUT", "PATCH", "DELETE", "OPTIONS"]) {
      const { status, headers } = await s.post(s.source.url, null, {}, s.site, method);
      assert.deepEqual([status, headers.get("allow")], [405, "POST"]);
      assert.match((await s.rejected())[0].reason, new RegExp(`uses ${method}, and events need POST`));
    }
    assert.equal((await s.post("/in/x", null, {}, s.site, "GET")).status, 405);
  }),
);

Deno.test(
  "sources: a signature over the URL is checked against the public URL, also the previous one",
  withScene(async (s) => {
    const vector = vectorOf("square"), { url, path, sign } = await sourceOf(s, vector);
    const statusFor = async (base) =>
      (await s.post(url, vector.body, sign(vector.body, 0, base + url))).status;
    assert.deepEqual([await statusFor(API), await statusFor("https://api.pylota.dev")], [200, 200]);
    Object.assign(s.site.services.config, { apiUrl: "https://example.com/hooks", hasPublicUrl: true });
    await s.ok("POST", `${path}/rotate-url`, {});
    assert.deepEqual(
      [
        await statusFor("https://example.com/hooks"),
        await statusFor("https://example.com:443/hooks"),
        await statusFor(API),
      ],
      [200, 200, 401],
    );
    assert.match((await s.rejected())[0].reason, /the secret or PM_PUBLIC_URL/);
  }),
);

Deno.test(
  "sources: a source whose provider this release does not know fails alone",
  withScene(async (s) => {
    const { url, id, path, sign } = await sourceOf(s, vectorOf("github"));
    const { kv, committer } = s.site.services, key = ["source", id];
    const value = { ...(await kv.get(key)).value, provider: "constructor" };
    await committer.commit({ checks: [], writes: [{ op: "set", key, value }] });
    await s.w.advance(61_000);
    const { status, text } = await s.post(url, "{}", sign("{}"));
    assert.deepEqual([status, /does not know the provider constructor/.test(text)], [503, true]);
    assert.equal((await s.ok("GET", `${OURS}/sources`)).data.length, 2);
    await s.refused(409, /does not know/, "PATCH", path, { secrets: ["x"] });
    assert.equal((await s.send("evt_1")).status, 200);
    await s.ok("DELETE", path);
  }),
);

Deno.test(
  "sources: Twilio's signature covers the slash that a bare host gets, and Square's the URL as it was given",
  withScene(async (s) => {
    for (const [provider, slash] of [["twilio", "/"], ["square", ""]]) {
      const vector = vectorOf(provider),
        { url, sign } = await sourceOf(s, vector),
        bare = "https://hooks.example.com";
      await s.ok("POST", `${OURS}/webhooks`, { source: provider, url: bare });
      await s.post(url, vector.body, sign(vector.body));
      const { headers } = (await s.got(`${bare}/`)).at(-1);
      assert.deepEqual(headers, { ...headers, ...sign(vector.body, 0, bare + slash) });
    }
  }),
);

Deno.test(
  "sources: the cause of a wrong secret is listed whole, and a request that is too large is not to be sent again",
  withScene(async (s) => {
    for (const [i, vector] of VECTORS.entries()) {
      const { url, sign } = await sourceOf(s, vector, `s${i}`), body = vector.body.replace(/1/, "2");
      const { text, status } = await s.post(url, `${body} `, { ...vector.headers, ...sign(vector.body) });
      if (status === 401) assert.equal((await s.rejected())[0].reason, JSON.parse(text).error.message);
    }
    await s.post(s.source.url, "x".repeat(6_000_000));
    assert.match((await s.ok("GET", s.path)).recovery, /refused each time/);
  }),
);
