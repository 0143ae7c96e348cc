/**
 * A running service for a generated client's life cycle. The program reads its input from variables, and asserts what it
 * gets back. The scene asserts what the service stored and delivered.
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { blocksOf } from "../../../../docs/support/blocks.ts";
import { type Call, expecting, type Json, makeApi } from "../../../../e2e/process/support/api.ts";
import { makePlace, platformKey, startService } from "../../../../e2e/process/support/process.ts";
import { startReceiver } from "../../../../e2e/process/support/receiver.ts";
import { runCommands } from "../../../../support/toolchains.ts";
import { within } from "../../../../support/within.ts";
import { CHANGES, loadedResources } from "./resources.ts";

const SECRET = `whsec_${btoa("a secret of the generated client")}`;

export const fixture = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/** The first block of a guide in this language that these tests run. */
export async function printed(guide: string, language: string) {
  const blocks = await blocksOf(`docs/guides/${guide}.md`);
  return blocks.find((block) =>
    block.language === language && block.mark.includes("tests/routes/api/openapi/")
  )!.code;
}

export async function startScene() {
  await using stack = new AsyncDisposableStack();
  const receiver = stack.use(startReceiver());
  const place = stack.use(await makePlace({ PM_ALLOWED_TARGETS: receiver.target }));
  const key = await platformKey(place.env);
  stack.use(await startService(place.env));
  const call = makeApi(place.env.PM_PORT!, key), url = `http://127.0.0.1:${place.env.PM_PORT}`;
  const folder = `${place.folder}/project`;
  await Deno.mkdir(folder);
  receiver.secrets.set("/in", SECRET);
  const run = (commands: string, env: Record<string, string> = {}) =>
    runCommands(commands, { cwd: folder, env: { PYLOTA_URL: url, PYLOTA_KEY: key, ...env } });

  /** The program makes the `CHANGES`, and nothing else of those resources may change. */
  async function patches(command: string) {
    const { ids, paths } = await loadedResources(call, receiver.url("/loaded"));
    const before = await readAll(call, paths);
    await using proxy = await startProxy(url, withLaterFields);
    await run(command, { ...ids, PYLOTA_URL: proxy.url, RECEIVER: receiver.url("/in"), SECRET });
    for (const [name, after] of Object.entries(await readAll(call, paths))) {
      assert.deepEqual(after, { ...before[name], ...CHANGES[name], updated_at: after.updated_at }, name);
    }
  }

  async function lifeCycle(command: string) {
    await patches(command);
    const [first] = receiver.accepted("/in");
    assert.equal(first?.error, null);
    assert.equal(first.headers.authorization, "Bearer receiver-token");
    assert.match(first.body, /"data":\{"order_id":1234567890123456789\}/);
  }

  /** Three responses are lost or replaced after the commit. The program prints the event's id. */
  async function sendsOnce(command: string) {
    await call("PUT", "/v1/event-types/order.paid", {});
    const statuses = [0, 502, 429];
    await using proxy = await startProxy(
      url,
      (real) => statuses.length > 0 ? { status: statuses.shift()!, body: "{}" } : real,
    );
    const id = (await run(command, { PYLOTA_URL: proxy.url })).trim();
    const { data } = await expecting(200, call("GET", "/v1/tenants/customer_42/events?type=order.paid"));
    assert.deepEqual([statuses, data.map((event: Json) => event.id)], [[], [id]]);
    await assert.rejects(run(command, { PYLOTA_KEY: "wrong" }), /401/);
  }

  const started = stack.move();
  return { folder, run, patches, lifeCycle, sendsOnce, [Symbol.asyncDispose]: () => started.disposeAsync() };
}

async function readAll(call: Call, paths: Record<string, string>) {
  const resources: Record<string, Json> = {};
  for (const [name, path] of Object.entries(paths)) {
    const { storage: _, backlog: __, ...settings } = await expecting(200, call("GET", path));
    resources[name] = settings;
  }
  return resources;
}

/** A response on its way through the proxy. The status 0 breaks the connection. */
type Passing = { status: number; body: string };

/** Adds a field to a JSON response, as a later release may. */
const withLaterFields = ({ status, body }: Passing) => ({
  status,
  body: body.replace(/^\{/, '{"of_a_later_release":1,'),
});

/** `Deno.serve` would refuse Java's requests, which offer an upgrade to HTTP/2. */
async function startProxy(service: string, change: (response: Passing) => Passing) {
  const server = createServer(async (request, response) => {
    const headers = Object.entries(request.headers as Record<string, string>)
      .filter(([name]) => /^(authorization|content-type|idempotency-key|accept)$/.test(name));
    const real = await fetch(service + request.url, {
      method: request.method,
      headers,
      body: await text(request) || null,
    });
    const { status, body } = change({ status: real.status, body: await real.text() });
    if (status === 0) return request.socket.destroy();
    response.writeHead(status, {
      "content-type": real.headers.get("content-type") ?? "text/plain",
      "retry-after": "0",
    });
    response.end(body);
  });
  await within("the proxy listens", once(server.listen(0, "127.0.0.1"), "listening"));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}
