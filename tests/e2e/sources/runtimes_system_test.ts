/** Each runtime reads a source's requests with its own HTTP server, and forwards them with its own client. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import { MAX_SOURCE_BODY_BYTES } from "../../../lib/sources/content.ts";
import { hasNode } from "../../../tools/test/nodes.ts";
import { startOnWorkers } from "../../runtimes/workers/support/service.ts";
import { eventually, PATIENCE_MS } from "../../support/within.ts";
import { listAll, makeApi } from "../process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../process/support/process.ts";
import { createSource, isSignedAsStripe, stripeSignature } from "./support.ts";

const JSON_TYPE = { "content-type": "application/json; charset=utf-8" };
const sized = (bytes: number): Buffer => Buffer.from(`${'{"text":"'.padEnd(bytes - 2, "x")}"}`);
const BODIES: [name: string, body: Buffer, headers: Record<string, string>][] = [
  ["JSON", Buffer.from('{ "type": "paid", "name": "Zoë", "n": 1.50 }\r\n'), JSON_TYPE],
  ["a form", Buffer.from("b=1+2&a=%c3%ab&b=%20"), { "content-type": "application/x-www-form-urlencoded" }],
  ["binary", Buffer.from(Array.from({ length: 256 }, (_, i) => i)), {
    "content-type": "application/x-protobuf",
  }],
  ["gzip", gzipSync('{"type":"paid"}'), { ...JSON_TYPE, "content-encoding": "gzip" }],
  ["a body at the limit", sized(MAX_SOURCE_BODY_BYTES), JSON_TYPE],
];

for (const runtime of ["deno", "node", "workerd"] as const) {
  Deno.test(`sources on ${runtime}`, { ignore: runtime === "node" && !hasNode() }, async (t) => {
    const arrivals = new Map<string | null, { headers: Headers; bytes: Uint8Array }>();
    await using receiver = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
      const headers = new Headers(request.headers);
      arrivals.set(headers.get("webhook-id"), { headers, bytes: await request.bytes() });
      return new Response();
    });
    const target = `127.0.0.1:${receiver.addr.port}`;
    await using place = await makePlace({ PM_ALLOWED_TARGETS: target, PM_LOG: "debug" });
    const { env } = place, call = makeApi(env.PM_PORT!, FIRST_KEY);
    await using service =
      await (runtime === "workerd" ? startOnWorkers(env) : startService(env, { runtime }));
    const { path } = await createSource(call, "ours", `http://${target}/`), accepted = new Set<string>();
    async function post(status: number, body: Buffer, headers: Record<string, string>, isChunked = false) {
      const bytes = new Uint8Array(body);
      const response = await fetch(`http://127.0.0.1:${env.PM_PORT}${path}`, {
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
  });
}
