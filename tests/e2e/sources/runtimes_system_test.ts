/** Each runtime reads a source's requests with its own HTTP server, and forwards them with its own client. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { randomBytes } from "node:crypto";
import { gzipSync } from "node:zlib";
import { MAX_SOURCE_BODY_BYTES } from "../../../lib/limits.ts";
import { hasNode } from "../../../tools/test/nodes.ts";
import { startOnWorkers } from "../../runtimes/workers/support/service.ts";
import { eventually, PATIENCE_MS } from "../../support/within.ts";
import { expecting, listAll, makeApi } from "../process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../process/support/process.ts";
import { sendgrid, twilioFormWith, twilioJson } from "./senders/messaging.ts";
import { hex32, publicKey } from "./senders/secrets.ts";
import { allHeaders, form, FORM_TYPE, type ProviderRequest } from "./senders/sender.ts";
import { github } from "./senders/work.ts";
import { createSource, isSignedAsStripe, STRIPE_SECRET, stripeSignature } from "./support.ts";

const JSON_TYPE = { "content-type": "application/json; charset=utf-8" };
const sized = (bytes: number): Buffer =>
  Buffer.from(`${`{"text":"${randomBytes(bytes).toString("base64")}`.slice(0, bytes - 2)}"}`);
const BODIES: [name: string, body: Buffer, headers: Record<string, string>][] = [
  ["JSON", Buffer.from('{ "type": "paid", "name": "Zoë", "n": 1.50 }\r\n'), JSON_TYPE],
  ["a form", Buffer.from("b=1+2&a=%c3%ab&b=%20"), { "content-type": "application/x-www-form-urlencoded" }],
  ["binary", Buffer.from(Array.from({ length: 256 }, (_, i) => i)), {
    "content-type": "application/x-protobuf",
  }],
  ["gzip", gzipSync('{"type":"paid"}'), { ...JSON_TYPE, "content-encoding": "gzip" }],
  ["a body at the limit", sized(MAX_SOURCE_BODY_BYTES), JSON_TYPE],
];

const SECRET = hex32("runtimes");
/** Neither base64, nor DER, nor a point of the curve. A runtime's crypto throws on some of these. */
const NO_SIGNATURES = [
  "not base64!",
  "AAAA",
  "MEUCIQ==",
  "MAYCAQACAQA=",
  btoa("\xff".repeat(64)),
  "A".repeat(4_000),
];

for (const runtime of ["deno", "node", "workerd"] as const) {
  Deno.test(`sources on ${runtime}`, { ignore: runtime === "node" && !hasNode() }, async (t) => {
    const arrivals = new Map<string | null, { url: string; headers: Headers; bytes: Uint8Array }>();
    await using receiver = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
      const headers = new Headers(request.headers);
      arrivals.set(headers.get("webhook-id"), { url: request.url, headers, bytes: await request.bytes() });
      return new Response();
    });
    const target = `127.0.0.1:${receiver.addr.port}`;
    await using place = await makePlace({ PM_ALLOWED_TARGETS: target, PM_LOG: "debug" });
    const { env } = place, call = makeApi(env.PM_PORT!, FIRST_KEY);
    await using service =
      await (runtime === "workerd" ? startOnWorkers(env) : startService(env, { runtime }));
    const { path } = await createSource(call, "ours", `http://${target}/`), accepted = new Set<string>();
    // workerd closes a connection whose body it has not read, and the next request must not meet that.
    using client = Deno.createHttpClient({ poolMaxIdlePerHost: 0 });
    async function post(status: number, body: Buffer, headers: Record<string, string>, isChunked = false) {
      const bytes = new Uint8Array(body);
      const response = await fetch(`http://127.0.0.1:${env.PM_PORT}${path}`, {
        client,
        method: "POST",
        headers: { "stripe-signature": stripeSignature(body), ...headers },
        body: isChunked ? ReadableStream.from([bytes.slice(0, 9), bytes.slice(9)]) : bytes,
        signal: AbortSignal.timeout(PATIENCE_MS),
      });
      const result = await response.json();
      assert.equal(response.status, status, JSON.stringify(result));
      if (response.ok) accepted.add(result.id);
      return result;
    }

    for (const isChunked of [false, true]) {
      const framing = isChunked ? "chunked" : "with a length";
      for (const [name, body, headers] of BODIES) {
        await t.step(`${name} arrives unchanged and signed (${framing})`, async () => {
          const { id } = await post(200, body, headers, isChunked);
          const got = await eventually("it arrives", () => arrivals.get(id));
          assert.ok(body.equals(got.bytes), "the bytes are the same");
          assert.ok(isSignedAsStripe(body, got.headers.get("stripe-signature") ?? ""));
          for (const name of ["content-type", "content-encoding"]) {
            assert.equal(got.headers.get(name), headers[name] ?? null);
          }
        });
      }
      await t.step(
        `one byte more gets 413 (${framing})`,
        () => post(413, sized(MAX_SOURCE_BODY_BYTES + 1), JSON_TYPE, isChunked),
      );
    }
    await t.step("a wrong signature gets 401 and a duplicate 200, and neither is an event", async () => {
      const body = Buffer.from('{"id":"stripe_1"}');
      await post(401, body, { "stripe-signature": stripeSignature(body, "whsec_wrong") });
      const { id, duplicate } = await post(200, body, JSON_TYPE);
      assert.deepEqual([duplicate, await post(200, body, JSON_TYPE)], [false, { id, duplicate: true }]);
      assert.deepEqual(new Set((await listAll(call, "/v1/events")).map(({ id }) => id)), accepted);
    });
    await t.step("the log never has the URL's token", async () => {
      await call("POST", `${path}/more`, {});
      await call("POST", `${path}x`, {});
      await call("GET", path);
      for (const status of [200, 401, 404, 405, 413]) {
        await service.says(new RegExp(`/in/\\{token\\}.*"status":${status}`));
      }
      assert.ok(!service.output.includes(path.slice(-16)));
    });

    const origin = `http://127.0.0.1:${env.PM_PORT}`, callAsProvider = makeApi(env.PM_PORT!, null);
    async function sourceOf(tenant: string, provider: string, secret: string, more?: object) {
      const handler = `http://${target}/${tenant}`;
      const { id, path } = await createSource(call, tenant, handler, provider, [secret], more);
      const send = (request: ProviderRequest) =>
        callAsProvider("POST", path + (request.query ?? ""), request.body, allHeaders(request));
      const arrival = () =>
        eventually("it arrives", () => arrivals.values().find(({ url }) => url.split("?")[0] === handler));
      const delivery = { n: 1, attempt: 1, secret, url: origin + path, nowMs: Date.now() };
      return { id, path, handler, send, arrival, delivery };
    }

    await t.step("SendGrid's ECDSA signature is verified, and forwarded as it came", async () => {
      const { send, arrival, delivery } = await sourceOf("sendgrid", "sendgrid", publicKey());
      const request = sendgrid(delivery), name = "x-twilio-email-event-webhook-signature";
      for (const garbage of NO_SIGNATURES) {
        await expecting(401, send({ ...request, renewed: { ...request.renewed, [name]: garbage } }));
      }
      await expecting(401, send(sendgrid({ ...delivery, secret: publicKey() })));
      await expecting(401, send({ ...request, body: request.body.replace("Zo", "Jo") }));
      assert.deepEqual(await listAll(call, "/v1/tenants/sendgrid/events"), []);
      await expecting(200, send(request));
      const { headers, bytes } = await arrival();
      assert.equal(Buffer.from(bytes).toString(), request.body);
      for (const [name, value] of Object.entries(request.renewed!)) assert.equal(headers.get(name), value);
    });
    for (const [kind, sender] of Object.entries({ form: twilioFormWith("sha1"), json: twilioJson })) {
      await t.step(`without PM_PUBLIC_URL, Twilio signs the URL of the request (${kind})`, async () => {
        const { path, handler, send, arrival, delivery } = await sourceOf(`twilio_${kind}`, "twilio", SECRET);
        await expecting(401, send(sender({ ...delivery, url: `https://other.example.com${path}` })));
        await expecting(200, send(sender(delivery)));
        const { url, headers, bytes } = await arrival(), direct = sender({ ...delivery, url: handler });
        assert.deepEqual(
          [url, Buffer.from(bytes).toString(), headers.get("x-twilio-signature")],
          [handler + (direct.query ?? ""), direct.body, direct.renewed!["x-twilio-signature"]],
        );
      });
    }
    await t.step(
      "a header is forwarded by the provider's prefix or the source's, and no other is",
      async () => {
        const { send, arrival, delivery } = await sourceOf("prefix", "github", SECRET, {
          forward_headers: ["X-Acme-*"],
        });
        const request = github(delivery), withheld = { "x-acmeish": "1", "x-forwarded-user": "admin" };
        const headers = { ...request.headers, "x-github-new-header": "1", "x-acme-region": "eu, us" };
        await expecting(200, send({ ...request, headers, withheld }));
        const got = await arrival();
        for (const [name, value] of Object.entries(headers)) assert.equal(got.headers.get(name), value, name);
        assert.deepEqual(Object.keys(withheld).filter((name) => got.headers.has(name)), []);
      },
    );
    await t.step("Meta's GET gets its challenge, and the log never has the verify token", async () => {
      const { id, path } = await sourceOf("meta", "meta", SECRET);
      const { handshake_token } = await expecting(200, call("GET", `/v1/sources/${id}`));
      const get = (token: string) => {
        const query = form({
          "hub.mode": "subscribe",
          "hub.challenge": "1158201444",
          "hub.verify_token": token,
        });
        return callAsProvider("GET", `${path}?${query}`);
      };
      const { status, text } = await get(handshake_token);
      assert.deepEqual([status, text], [200, "1158201444"]);
      await expecting(401, get("wrong"));
      await service.says(/\/in\/\{token\}.*"GET".*"status":401/);
      assert.ok(!service.output.includes(handshake_token));
      assert.deepEqual(await listAll(call, "/v1/tenants/meta/events"), []);
    });
    await t.step("a Latin-1 form keeps its bytes, and its fields are decoded", async () => {
      const { path } = await sourceOf("latin1", "stripe", STRIPE_SECRET);
      const type = `${FORM_TYPE["content-type"]}; charset=ISO-8859-1`;
      async function forward(text: string): Promise<string> {
        const body = Buffer.from(text, "latin1");
        const headers = { "content-type": type, "stripe-signature": stripeSignature(body) };
        const { id } = await expecting(200, callAsProvider("POST", path, new Uint8Array(body), headers));
        const got = await eventually("it arrives", () => arrivals.get(id));
        assert.deepEqual([Buffer.from(got.bytes), got.headers.get("content-type")], [body, type]);
        assert.ok(isSignedAsStripe(body, got.headers.get("stripe-signature") ?? ""));
        return id;
      }
      const event = await expecting(
        200,
        call("GET", `/v1/events/${await forward("name=Zo%EB&city=K%F6ln")}`),
      );
      assert.deepEqual(event.data, { name: "Zoë", city: "Köln" });
      // With unescaped bytes it is no UTF-8, and counts as a binary body.
      await forward("name=Zoë&city=Köln");
    });
  });
}
