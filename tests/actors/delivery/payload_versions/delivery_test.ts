/** Which form of an event each endpoint gets, in every way that it can get one. */
import assert from "node:assert/strict";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { siteOf } from "../../accounts/deletion/support.ts";
import { returning } from "../transform/code.ts";
import { A, B, C, test, urlOf } from "./support.ts";
import { Visitor } from "../../../routes/console/support.ts";

test("payload versions: an endpoint gets its own form, else the next later one, else the data, of one event", async (s) => {
  const old = await s.endpoint("old");
  assert.equal("payload_version" in await s.ok("GET", old), false);
  await s.list([A, B, C]);
  await s.endpoint("a", { payload_version: A, ordering: "owner" });
  await s.endpoint("b", { payload_version: B });
  assert.equal((await s.ok("GET", await s.endpoint("c"))).payload_version, C);
  assert.equal((await s.ok("GET", old)).payload_version, A);
  for (const forms of [[B, A], [B], [A], [], [C]]) await s.send(forms, { owner: "o" });
  assert.deepEqual(["old", "a", "b", "c"].map(s.got), [
    [A, B, A, "data", C],
    [A, B, A, "data", C],
    [B, B, "data", "data", C],
    ["data", "data", "data", "data", C],
  ]);
  assert.deepEqual(["old", "a", "b", "c"].flatMap((name) => [...new Set(s.header(name))]), [
    A,
    A,
    B,
    C,
  ]);
  assert.equal(new Set(s.w.net.received.map(({ body }) => body.split(',"data":')[0])).size, 5);
});

test("O3: a form is sent as it was written, by every route", async (s) => {
  await s.list([A, B]);
  await s.endpoint("bare", { payload_version: A, body: "data" });
  const form = `{ "data" : ["${"é\\u0000".repeat(200)}"],\n"n": 12345678901234567890.50 }`;
  const fields = `"type":"order.paid","versions":{"${A}":${form}},"headers":{"X-Shop":"7"},"data":{"pad":"${
    "x".repeat(300)
  }"}`;
  const named = `{"tenant":"${s.tenant.id}",${fields}}`;
  await s.ok("POST", "/v1/events", named, undefined, { "idempotency-key": "one" });
  await s.ok("POST", "/v1/events/batch", `{"events":[${named}]}`);
  await s.ok("POST", `${s.base}/owners/o/events`, `{${fields}}`);
  await s.ok("POST", `${s.base}/owners/o/events/batch`, `{"events":[{${fields}}]}`);
  await s.send([], { versions: { [A]: null }, headers: null });
  assert.deepEqual(s.w.net.received.map(({ body }) => body), [form, form, form, form, "null"]);
  assert.deepEqual(s.header("bare", "x-shop"), ["7", "7", "7", "7", undefined]);
});

test("O3: retries and replays keep their form after an upgrade, and after its version was removed", async (s) => {
  await s.list([A, B]);
  const path = await s.endpoint("e", { payload_version: A, retry_schedule: [60], catch_up: false });
  s.w.net.at(urlOf("e"), (_, nth) => nth === 1 ? 500 : 200);
  const { id } = await s.send([A]);
  await s.pin(path, B);
  await s.send([A]);
  await s.list([B]);
  await s.w.advance(90_000);
  await s.ok("POST", `${path}/replay`, { event_ids: [id] });
  await s.w.advance(2_000);
  assert.deepEqual([s.got("e"), s.header("e")], [[A, "data", A, A], [A, B, A, A]]);
  const { event, endpoints: [traced] } = await s.ok("GET", `/v1/events/${id}/trace`);
  assert.deepEqual([event.versions, traced.payload_version], [[A], A]);
  assert.equal((await s.ok("GET", `${path}/deliveries/${traced.attempts[0].id}`)).sent_as.payload_version, A);
  assert.equal((await s.site.ask("GET", `/v1/events/${id}/versions/${A}`)).text, s.w.net.received[0].body);
  assert.deepEqual((await s.ok("GET", `/v1/events/${id}`)).data, { v: "data" });
});

test("O3: an upgrade that is dated before an attempt does not change its retry", async (s) => {
  await s.list([A, B]);
  const path = await s.endpoint("e", { payload_version: A, retry_schedule: [60], catch_up: false });
  s.w.net.at(urlOf("e"), (_, nth) => nth === 1 ? 500 : 200);
  await s.send([A]);
  const key = endpointKeys.endpoint(path.split("/").at(-1)), { value } = await s.w.store.get(key);
  await s.w.store.set(key, { ...value, payload_pins: [{ name: B, rank: 2, from: 0 }] });
  await s.w.advance(90_000);
  assert.deepEqual(s.got("e"), [A, A]);
});

test("payload versions: another instance knows a new version at once", async (s) => {
  const other = await siteOf(s.w, await s.w.isolate(), s.site.token);
  await s.list([A]);
  await s.send([A]);
  await other.ok("PUT", "/v1/payload-versions", { versions: [A, B] });
  await s.endpoint("b");
  await s.send([A]);
  await other.ok("PUT", "/v1/payload-versions", { versions: [A, B, C] });
  await s.send([C]);
  assert.deepEqual([s.got("b"), s.header("b")], [["data", C], [B, B]]);
});

for (const others of [0, 50]) {
  test(`payload versions: a filter judges its endpoint's form, beside ${others} other filters`, async (s) => {
    await s.list([A, B]);
    await s.ok("PATCH", s.base, { policy: { max_endpoints: 100 } });
    for (let i = 0; i < others; i++) {
      await s.w.endpoint(s.tenant, urlOf(`other-${i}`), { filter: { v: i } });
    }
    const names = [];
    for (const payload_version of [A, B]) {
      for (const v of [A, "data"]) {
        names.push(`${payload_version}-${v}`);
        await s.endpoint(names.at(-1), { payload_version, filter: { v } });
      }
    }
    for (let i = 0; i < 3; i++) await s.send([A]);
    assert.deepEqual(names.map((name) => s.got(name).length), [3, 0, 0, 3]);
  });
}

test("payload versions: code, its try-out and a listener see their version", async (s) => {
  await s.list([A, B]);
  const code = returning("{ body: { data: { v: `saw ${event.data.v}` } } }");
  const path = await s.endpoint("e", { payload_version: A, transformation: { code } });
  const listen = `/v1/listen?tenant_id=${s.tenant.id}`, { after } = await s.ok("GET", listen);
  await s.send([A], { headers: { "X-Shop": "7" } });
  assert.deepEqual(s.got("e"), [`saw ${A}`]);
  assert.match(JSON.stringify(await s.ok("POST", `${path}/transformation/try`, { code })), /saw 2026-01/);
  for (const [query, v, version] of [["", "data", B], [`&payload_version=${A}`, A, A]]) {
    const [{ body, headers }] =
      (await s.ok("GET", `${listen}&after=${encodeURIComponent(after)}${query}`)).requests;
    assert.deepEqual([JSON.parse(body).data.v, headers["webhook-api-version"], headers["X-Shop"]], [
      v,
      version,
      "7",
    ]);
  }
});

test("payload versions: a form is checked against its own schema, which also gives tests and warnings", async (s) => {
  await s.list([A, B, C]);
  const type = "/v1/event-types/order.paid",
    schemaWith = (name) => ({
      properties: { v: {}, [name]: { type: "number" } },
      additionalProperties: false,
    });
  await s.ok("PUT", type, {
    schema: schemaWith("cents"),
    example: { v: "new" },
    schemas: { [B]: { ...schemaWith("total"), examples: [{ v: "old" }] } },
  });
  const wrong = s.event({ versions: { [B]: { total: "1" } } });
  assert.match(
    await s.refused(400, "POST", "/v1/events", wrong),
    /versions\.2026-04\.total must be of type number/,
  );
  await s.send([], { versions: { [A]: "has no schema", [B]: { total: 1 } } });

  const path = await s.endpoint("e", { payload_version: A });
  for (const payload_version of [undefined, C]) {
    await s.ok("POST", `${path}/test`, { type: "order.paid", payload_version });
  }
  assert.deepEqual([s.got("e"), s.header("e")], [["old", "new"], [A, C]]);
  assert.equal((await s.ok("PATCH", path, { filter: { total: 1 } })).warnings, undefined);
  assert.equal((await s.pin(path, C)).body.warnings.length, 1);
  await s.pin(path, A);
  assert.equal((await s.ok("PATCH", path, { filter: { cents: 1 } })).warnings.length, 1);

  assert.match(
    await s.refused(400, "PATCH", type, { schemas: { [B]: { type: "text" } } }),
    /schemas\.2026-04\.type/,
  );
  await s.ok("PATCH", type, { schemas: { [B]: {}, unlisted: { type: "text" } } });
  await s.ok("POST", "/v1/events", wrong);
});

test("payload versions: an upgrade brings no retry forward, and its delivery is listed in its own form", async (s) => {
  await s.list([A, B]);
  const path = await s.endpoint("e", { payload_version: A, retry_schedule: [3_600] });
  s.w.net.at(urlOf("e"), 500);
  await s.send([], { versions: { [A]: { v: "marigold" } }, data: { v: "lindenhof" } });
  await s.w.advance(2_000);
  await s.pin(path, B);
  await s.w.advance(10_000);
  assert.deepEqual(s.got("e"), ["marigold"]);
  const visitor = new Visitor(s.site);
  await visitor.signIn(s.site.token);
  const { text } = await s.w.done(visitor.get(path.replace("/v1/webhooks", "/console/endpoints")));
  assert.deepEqual([text.includes("marigold"), text.includes("lindenhof")], [true, false]);
});
