/** The JavaScript kit without a process: the recorder beside the real API, and `sign` beside the reference verifier. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import type { Json } from "../../../cli/api.ts";
import { Pylota, verify } from "../../../clients/js/index.js";
import { RecordingPylota, sign } from "../../../clients/js/testing.js";
import { extrasProblem } from "../../../clients/js/internal/extras.js";
import { RESERVED_HEADERS } from "../../../clients/js/internal/reserved_headers.js";
import { checkEventHeaders } from "../../../lib/http/event_headers.ts";
import { type Api, withApi } from "../../routes/api/support.ts";
import golden from "../../golden/platform/webhook.test.json" with { type: "json" };
import requests from "./requests.json" with { type: "json" };

const SECRET = `whsec_${btoa("s".repeat(24))}`;

const clientOf = async (api: Api, spec: Parameters<Api["key"]>[0] = {}): Promise<Pylota> =>
  new Pylota((await api.key(spec)).secret, {
    url: "http://api.pylota.dev",
    fetch: (url, init) => api.fetch(new Request(url, init)),
  });

/** The response without its random ids, and of an error only the code. */
async function outcomeOf({ owners, events }: Pylota, { owner, body, key }: Json): Promise<unknown> {
  const options = { idempotencyKey: key };
  const call = owner
    ? (body.events ? owners.sendBatch : owners.send)("a", owner, body, options)
    : (body.events ? events.createBatch : events.create)(body, options);
  const text = JSON.stringify(await call.catch(({ code, status, results }) => results ?? [code, status]));
  return JSON.parse(
    text.replace(/(evt|ten)_\w{26}/g, "$1"),
    (name, value) => name === "error" ? value.code : value,
  );
}

Deno.test(
  "recorder: responds as the service does, and records what was accepted",
  withApi(async (api) => {
    const real = await clientOf(api), recorder = new RecordingPylota();
    const large = { why: "too large", body: { tenant: "a", type: "t", data: "x".repeat(524_288) } };
    for (const request of [...requests, large]) {
      assert.deepEqual(await outcomeOf(recorder, request), await outcomeOf(real, request), request.why);
    }
    assert.deepEqual(recorder.sent.map(({ data }) => data), [
      1,
      2,
      { a: 1, b: [0] },
      4,
      5,
      null,
      6,
      7,
      8,
      9,
      10,
    ]);
  }, { unknownTypes: "register" }),
);

Deno.test("recorder: holds what JSON makes of an event, until it is cleared", async () => {
  const hooks = new RecordingPylota(), data = { at: new Date(0), tags: new Set(["a"]) };
  await hooks.send(42, "old", {}, { event_id: 1n });
  hooks.clear();
  await hooks.sendBatch([{ tenant: 42, type: "t", data, event_id: 1n }]);
  data.tags.clear();
  await assert.rejects(hooks.send(42, "t", NaN), TypeError);
  await assert.rejects(hooks.portal(42), { code: "needs_service", message: /startService/ });
  assert.deepEqual(hooks.sent, [
    { tenant: "42", type: "t", data: { at: "1970-01-01T00:00:00.000Z", tags: ["a"] }, event_id: "1" },
  ]);
});

Deno.test("sign: builds the service's envelope, which the reference library verifies", async () => {
  const real = golden["of a tenant's"], { id, type, data, occurred_at, tenant_id } = real;
  const { headers, body } = await sign(SECRET, { data, test: true, type, id, occurred_at, tenant_id });
  assert.equal(headers["webhook-test"], "true");
  assert.deepEqual([body, headers["webhook-id"]], [JSON.stringify(real), id]);
  assert.deepEqual(new Webhook(SECRET).verify(body, headers), real);
  const old = await sign(SECRET, '"é"', { timestamp: 1 });
  await assert.rejects(verify(SECRET, old.headers, old.body), { code: "too_old" });
  assert.equal(await verify(SECRET, old.headers, old.body, { toleranceSeconds: Infinity }), "é");
  await assert.rejects(sign(undefined, "{}"), /signing secret/);
  await assert.rejects(sign(SECRET, data as never), /pass \{ type, data \}/);
  await assert.rejects(sign(SECRET, "{}", { timestamp: Date.now() }), /Unix seconds/);
});

Deno.test(
  "a first endpoint creates its tenant, if it is valid and the key lists tenants:create",
  withApi(async (api) => {
    const manager = await clientOf(api, { permissions: ["webhooks:manage", "tenants:manage"] });
    const creator = await clientOf(api, { permissions: ["webhooks:manage", "tenants:create"] });
    const endpoint = { url: "https://hooks.example.com/in", events: ["*"] };
    await assert.rejects(manager.webhooks.create("new", endpoint), { code: "tenant_not_found" });
    await assert.rejects(creator.webhooks.create("new", { ...endpoint, url: "ftp://hooks.example.com" }), {
      status: 400,
    });
    assert.deepEqual((await manager.tenants.list()).data, []);
    const { tenant_id } = await creator.webhooks.create("new", endpoint);
    assert.equal((await manager.tenants.get("new")).id, tenant_id);
  }),
);

Deno.test("recorder: holds headers and older forms, which are written as data is", async () => {
  const hooks = new RecordingPylota(), data = new Set([1]), half = "x".repeat(300_000);
  await hooks.send("a", "t", data, { headers: new Headers({ shop: "7" }) as never, versions: { v1: data } });
  await hooks.sendBatch([{ tenant: "a", type: "t", data, headers: { shop: "7" }, versions: { v1: data } }]);
  await assert.rejects(
    hooks.send("a", "t", 1, { versions: { v1: undefined } }),
    /versions.v1: it is undefined/,
  );
  await assert.rejects(hooks.send("a", "t", half, { versions: { v1: half } }), /versions: must fit/);
  const expected = { tenant: "a", type: "t", data: [1], headers: { shop: "7" }, versions: { v1: [1] } };
  assert.deepEqual(hooks.sent, [expected, expected]);
});

Deno.test("recorder: reserves the header names that the service reserves", () => {
  const names = RESERVED_HEADERS.source.replaceAll("[-_.]", "-").match(/[\w-]+/g)!;
  for (
    const name of names.flatMap((one) => [one, `${one}-a`, `${one}_a`, `a${one}`, one.replaceAll("-", ".")])
  ) {
    const headers = { [name]: "1" };
    assert.equal(extrasProblem({ headers })?.[0], checkEventHeaders(headers)[0]?.path);
  }
});
