/** What an application brings from the system that it had: its secrets, its signatures, its receivers. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { type Api, type Json, refused, URL_OK, withApi, world } from "./support.ts";

const SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", OTHER = "whsec_C2FVsBQIhrscChlQIMV+b5sSYspob7oD";
const good = { url: URL_OK, events: ["*"] };

/** The request that a test delivery makes. */
async function sent(api: Api, id: string, key: string) {
  const answer = await api.call("POST", `/v1/webhooks/${id}/test`, { key });
  assert.equal(answer.status, 200, answer.text);
  const { headers, body } = api.dialled.at(-1)!;
  return { headers, body: new TextDecoder().decode(body) };
}

/** Everything in the store, as text. */
async function stored(api: Api): Promise<string> {
  const rows: string[] = [];
  for await (const { key, value } of api.kv.list({ prefix: [] })) {
    rows.push(
      Deno.inspect([key, value], { depth: 20, strAbbreviateSize: Infinity, iterableLimit: Infinity }),
    );
  }
  return rows.join("\n");
}

Deno.test(
  "own secret: signs from the start, is answered once and stored nowhere in the clear",
  withApi(async (api) => {
    api.now = Date.now(); // the library looks at the clock
    const { p } = await world(api);
    const create = () =>
      api.call("POST", `/v1/tenants/${p.tenant}/webhooks`, {
        key: p.tenantKey,
        headers: { "idempotency-key": "once" },
        body: { ...good, secret: SECRET },
      });
    const { body: made } = await create();
    assert.equal(made.secret, SECRET);
    assert.equal((await create()).body.secret, undefined, "a repeat does not show it");
    const first = await sent(api, made.id, p.key);
    new Webhook(SECRET).verify(first.body, first.headers);

    const rotated = await api.call("POST", `/v1/webhooks/${made.id}/rotate-secret`, {
      key: p.tenantKey,
      body: { secret: OTHER },
    });
    assert.equal(rotated.body.secret, OTHER);
    const second = await sent(api, made.id, p.key);
    for (const secret of [OTHER, SECRET]) new Webhook(secret).verify(second.body, second.headers);

    const text = await stored(api) + api.lines.join("\n");
    for (const secret of [SECRET, OTHER]) assert.ok(!text.includes(secret.slice(6)));
  }),
);

Deno.test(
  "own secret: the base64 of a text signs for a receiver whose key is that text",
  withApi(async (api) => {
    api.now = Date.now();
    const { p } = await world(api);
    for (const text of [SECRET, "short"]) {
      const body = { ...good, secret: `whsec_${btoa(text.padEnd(24, "\0"))}` };
      const { body: { id } } = await api.call("POST", `/v1/tenants/${p.tenant}/webhooks`, {
        key: p.key,
        body,
      });
      const request = await sent(api, id, p.key);
      assert.equal(
        new Webhook(text, { format: "raw" }).verify(request.body, request.headers).type,
        "webhook.test",
      );
    }
  }),
);

Deno.test(
  "own secret: only whsec_ with 24 to 75 bytes is one, and a refusal does not repeat it",
  withApi(async (api) => {
    const { p } = await world(api);
    const base64 = (bytes: number) => btoa("s".repeat(bytes));
    const table: [reason: string, secret: Json, status: number][] = [
      ["24 bytes", `whsec_${base64(24)}`, 201],
      ["75 bytes", `whsec_${base64(75)}`, 201],
      ["23 bytes", `whsec_${base64(23)}`, 400],
      ["76 bytes", `whsec_${base64(76)}`, 400],
      ["base64 alone: it may be text that only looks so", base64(32), 400],
      ["text", "whsec_my secret of long ago, not base64", 400],
      ["without its padding", `whsec_${base64(32).replaceAll("=", "")}`, 400],
      ["empty", "", 400],
      ["a number", 1234567890123, 400],
    ];
    for (const [reason, secret, status] of table) {
      const answer = await api.call("POST", "/v1/webhooks", { key: p.key, body: { ...good, secret } });
      assert.equal(answer.status, status, reason);
      if (status === 201) continue;
      refused(answer, 400, "invalid_request", ["secret"]);
      if (secret) assert.ok(!answer.text.includes(secret), reason);
    }
  }),
);

const github = { header: "X-Hub-Signature-256", value: "sha256={hex}", secret: "old" };

Deno.test(
  "legacy signature: set, shown without its secret, replaced and taken away",
  withApi(async (api) => {
    const { p } = await world(api);
    const { body: made } = await api.call("POST", "/v1/webhooks", {
      key: p.key,
      body: { ...good, legacy_signature: { ...github, secret: "a secret of long ago" } },
    });
    const shown = {
      header: "x-hub-signature-256",
      value: "sha256={hex}",
      signs: "{body}",
      algorithm: "sha256",
      timestamp_header: null,
    };
    assert.deepEqual(made.legacy_signature, shown);
    assert.match((await sent(api, made.id, p.key)).headers["x-hub-signature-256"]!, /^sha256=[0-9a-f]{64}$/);
    assert.ok(!(await stored(api) + api.lines.join()).includes("a secret of long ago"));

    const patch = async (body: Json) =>
      (await api.call("PATCH", `/v1/webhooks/${made.id}`, { key: p.key, body })).body.legacy_signature;
    assert.deepEqual(await patch({ description: "x" }), shown, "it stays");
    assert.equal((await patch({ legacy_signature: { ...github, value: "{base64}" } })).value, "{base64}");
    assert.match((await sent(api, made.id, p.key)).headers["x-hub-signature-256"]!, /^[\w+/]{43}=$/);
    assert.equal(await patch({ legacy_signature: null }), null);
    assert.equal((await sent(api, made.id, p.key)).headers["x-hub-signature-256"], undefined);
  }),
);

Deno.test(
  "legacy signature: what could not be verified, or would pass for something else, is refused at its field",
  withApi(async (api) => {
    const { p } = await world(api);
    const table: [reason: string, given: Json, path: string][] = [
      ["no secret", { secret: undefined }, "secret"],
      ["ours", { header: "Webhook-Signature" }, "header"],
      ["a proxy's", { header: "X-Forwarded-For" }, "header"],
      ["no name", { header: "x y" }, "header"],
      ["no digest", { value: "sha256=" }, "value"],
      ["two digests", { value: "{hex}{hex}" }, "value"],
      ["an unknown place", { value: "{hex}{id}" }, "value"],
      ["a line break", { value: "{hex}\r\nx: y" }, "value"],
      ["no body", { signs: "{timestamp}" }, "signs"],
      ["a time that nobody tells", { signs: "{timestamp}.{body}" }, "signs"],
      ["one header for both", { timestamp_header: "x-hub-signature-256" }, "timestamp_header"],
      ["an unknown hash", { algorithm: "md5" }, "algorithm"],
    ];
    for (const [reason, given, path] of table) {
      const body = { ...good, legacy_signature: { ...github, ...given } };
      const answer = await api.call("POST", "/v1/webhooks", { key: p.key, body });
      assert.equal(answer.status, 400, reason);
      refused(answer, 400, "invalid_request", [`legacy_signature.${path}`]);
    }
  }),
);

Deno.test(
  "allowed networks: only an endpoint whose URL a platform key set last may be in one",
  withApi(async (api) => {
    const { platform, p } = await world(api);
    const inside = "https://orders.prod.internal/in", other = "https://stock.prod.internal/in";
    for (const host of ["orders", "stock"]) {
      api.dns.set(`${host}.prod.internal`, { a: ["10.20.0.7"], aaaa: [] });
    }
    const path = `/v1/tenants/${p.tenant}/webhooks`;
    const create = (key: string, url: string) =>
      api.call("POST", path, { key, body: { url, events: ["*"] } });
    for (const key of [p.tenantKey, p.key]) {
      refused(await create(key, inside), 400, "invalid_request", ["url"]);
    }
    const { body: made } = await create(platform, inside);
    const patch = (key: string, body: Json) => api.call("PATCH", `/v1/webhooks/${made.id}`, { key, body });
    const delivers = async () =>
      (await api.call("POST", `/v1/webhooks/${made.id}/test`, { key: platform })).body.status;
    assert.equal(await delivers(), "succeeded");

    assert.equal((await patch(p.tenantKey, { url: inside, description: "x" })).status, 200);
    assert.equal(await delivers(), "succeeded", "a form that sends the URL as it is changes nothing");
    refused(await patch(p.tenantKey, { url: other }), 400, "invalid_request", ["url"]);

    // A name that is public when the tenant sets it, and leads inside afterwards.
    assert.equal((await patch(p.tenantKey, { url: URL_OK })).status, 200);
    api.dns.set("hooks.example.com", { a: ["10.20.0.7"], aaaa: [] });
    assert.equal(await delivers(), "failed");
    assert.equal((await patch(platform, { description: "y", url: undefined })).status, 200);
    assert.equal(await delivers(), "failed", "the platform key changed something else");
    refused(await patch(platform, { url: URL_OK }), 400, "invalid_request", ["url"]);
    assert.equal((await patch(platform, { url: other })).status, 200);
    assert.equal(await delivers(), "succeeded");

    api.dns.set("stock.prod.internal", { a: ["10.20.0.7", "10.21.0.7"], aaaa: [] });
    assert.equal(await delivers(), "failed", "one address outside refuses all");
    api.dns.set("stock.prod.internal", { a: ["169.254.169.254"], aaaa: [] });
    assert.equal(await delivers(), "failed");
  }, { networks: "10.20.0.0/16" }),
);

Deno.test(
  "allowed networks: a URL that an older release changed is not trusted for the one before",
  withApi(async (api) => {
    const { platform } = await world(api);
    const { body: made } = await api.call("POST", "/v1/webhooks", { key: platform, body: good });
    const key = endpointKeys.endpoint(made.id), { value: row } = await api.kv.get<EndpointRow>(key);
    await api.kv.set(key, { ...row!, url: "https://evil.example.com/in" });
    await api.kv.set(endpointKeys.endpointsRevision(), "01K6");
    api.dns.set("evil.example.com", { a: ["10.20.0.7"], aaaa: [] });
    const tested = await api.call("POST", `/v1/webhooks/${made.id}/test`, { key: platform });
    assert.deepEqual([tested.body.status, tested.body.error], ["failed", "ssrf_blocked"]);
  }, { networks: "10.20.0.0/16" }),
);
