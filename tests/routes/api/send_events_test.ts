/** `POST /v1/events` and its batch: events of any tenants and owners, each answered by itself. */
import assert from "node:assert/strict";
import { ratesOf } from "../../../lib/settings/rates.ts";
import type { ExternalId } from "../../../lib/ids.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { tenantKeys } from "../../../lib/store/rows/tenants.ts";
import { watch, type WatchedKv } from "../../support/watched_kv.ts";
import { type Api, type Json, refused, withApi, world } from "./support.ts";

const ORDER = {
  schema: { type: "object", properties: { amount: { type: "number" } }, required: ["amount"] },
  example: { amount: 1 },
};

async function ready(api: Api) {
  const w = await world(api);
  for (const tenant of [w.lone, w.p.tenant, w.q.tenant]) {
    const path = `/v1/tenants/${tenant}/event-types/order.paid`;
    assert.equal((await api.call("PUT", path, { key: w.platform, body: ORDER })).status, 201);
  }
  const send = (body: unknown, key = w.platform, headers = {}) =>
    api.call("POST", "/v1/events", { key, body, headers });
  const sendBatch = (events: unknown[], key = w.platform, headers = {}) =>
    api.call("POST", "/v1/events/batch", { key, body: { events }, headers });
  return { ...w, send, sendBatch };
}

const paid = (more: Json = {}) => ({ type: "order.paid", data: { amount: 1 }, ...more });
const codesOf = (data: Json[]) => data.map((one) => one.error?.code ?? one.event.sequence);

Deno.test(
  "send: one call sends an event as it was written; without an owner it has no number",
  withApi(async (api) => {
    const { lone, loneKey, send } = await ready(api);
    const written = '{ "amount":1.50, "2":1e2 }';
    const first = await send(
      `{"data":${written},"type":"order.paid","tenant":"${lone}","event_id":"paid-1"}`,
    );
    assert.equal(first.status, 201, first.text);
    const { id } = first.body.event;
    assert.deepEqual(first.body, {
      tenant_id: lone,
      event: { id, event_id: "paid-1", type: "order.paid", sequence: null },
      duplicate: false,
    });
    const read = await api.call("GET", `/v1/events/${id}`, { key: loneKey });
    assert.ok(read.text.endsWith(`"sequence":null,"data":${written}}`), read.text);
    const again = await send(`{"type":"order.paid","event_id":"paid-1","data":${written}}`, loneKey); // a tenant's key need not name it
    assert.deepEqual([again.status, again.body], [200, { ...first.body, duplicate: true }]);
    for (const sequence of [1, 2]) {
      const event = await send(paid({ owner: "order-7", event_id: `n-${sequence}` }), loneKey);
      assert.deepEqual([event.status, event.body.event.sequence], [201, sequence], event.text);
    }
    const list = await api.call("GET", `/v1/tenants/${lone}/events`, { key: loneKey });
    assert.deepEqual(list.body.data.map((one: Json) => [one.owner_id, one.sequence]), [
      ["order-7", 2],
      ["order-7", 1],
      [null, null],
    ]);
  }),
);

Deno.test(
  "send: a tenant is named by the application's own id, and one that is new is made, if the key may",
  withApi(async (api) => {
    const { platform, p, send, sendBatch, loneKey } = await ready(api);
    const unknown = await send(paid({ tenant: "customer_1" }));
    refused(unknown, 400, "invalid_request", ["type"]);
    const read = () => api.call("GET", "/v1/tenants/customer_1", { key: platform });
    refused(await read(), 404, "tenant_not_found"); // an event that is refused makes none
    const put = await api.call("PUT", "/v1/event-types/order.paid", { key: platform, body: ORDER });
    assert.equal(put.status, 201, put.text);
    for (const wrong of [{ data: {} }, { owner: "ä".repeat(200) }]) {
      refused(await send(paid({ tenant: "customer_1", ...wrong })), 400, "invalid_request");
      refused(await read(), 404, "tenant_not_found");
    }
    const sent = await send(paid({ tenant: "customer_1" }));
    const { body } = await read();
    assert.deepEqual([body.external_id, body.id], ["customer_1", sent.body.tenant_id]);
    const { secret } = await api.key({ level: "partner", partner_id: p.id, permissions: ["events:write"] });
    for (const key of [secret, loneKey]) {
      refused(await send(paid({ tenant: "customer_1" }), key), 404, "tenant_not_found");
      refused(await send(paid({ tenant: "customer_2" }), key), 404, "tenant_not_found");
    }
    refused(await send(paid()), 400, "invalid_request", ["tenant"]);
    assert.deepEqual(codesOf((await sendBatch([paid({ tenant: "customer_2" })], secret)).body.data), [
      "tenant_not_found",
    ]);
  }),
);

Deno.test(
  "send: each event of a batch is answered in its place, and one that is refused refuses no other",
  withApi(async (api) => {
    const { lone, p, q, sendBatch } = await ready(api);
    const answer = await sendBatch([
      paid({ tenant: lone, owner: "a" }),
      paid({ tenant: p.tenant }),
      paid({ tenant: lone, owner: "a", data: { amount: "1" } }),
      paid({ tenant: `ten_${"0".repeat(26)}` }),
      paid({ tenant: lone, owner: "a", type: "order.payed" }),
      paid({ tenant: lone, owner: "a", more: 1 }),
      "nothing",
      { tenant: lone, type: "order.paid" },
      paid({ tenant: lone, owner: "ä".repeat(200) }),
      paid({ tenant: q.tenant, owner: "a" }),
      paid({ tenant: lone, owner: "a" }),
      paid({ tenant: lone, event_id: "x" }),
      paid({ tenant: lone, event_id: "x" }),
    ]);
    assert.equal(answer.status, 200, answer.text);
    const { data } = answer.body, bad = "invalid_request";
    assert.deepEqual(codesOf(data), [
      1,
      null,
      bad,
      "tenant_not_found",
      bad,
      bad,
      bad,
      bad,
      bad,
      1,
      2,
      null,
      null,
    ]);
    assert.deepEqual(data.slice(-2).map((one: Json) => one.duplicate), [false, true]);
    assert.equal(data[1].tenant_id, p.tenant);
    const pathsOf = (one: Json) => one.error?.details.errors?.map((error: Json) => error.path).join();
    assert.deepEqual(data.map(pathsOf).filter(Boolean), [
      "data.amount",
      "type",
      "more",
      "body",
      "data",
      "owner",
    ]);
    const { code, message, fix, retryable } = data[2].error;
    assert.deepEqual([code, retryable, typeof message, typeof fix], [bad, false, "string", "string"]);
    refused(await sendBatch([]), 400, "invalid_request", ["events"]);
    refused(await sendBatch(Array(1_001).fill(1)), 400, "invalid_request", ["events"]);
  }),
);

Deno.test(
  "send: a thousand events of a kilobyte fit one request, stay in order, and share few commits",
  withApi(async (api) => {
    const { lone, loneKey, sendBatch } = await ready(api);
    const text = "x".repeat(900);
    const events = Array.from(
      { length: 1_000 },
      (_, n) => paid({ data: { amount: n, text }, ...n % 2 && { owner: "o" } }),
    );
    const answer = await sendBatch(events, loneKey);
    assert.equal(answer.status, 200, answer.text.slice(0, 500));
    assert.deepEqual(codesOf(answer.body.data), events.map((_, n) => n % 2 ? (n + 1) / 2 : null));
    const rows = await Array.fromAsync(api.kv.list({ prefix: eventKeys.events() }));
    const versions = new Set(rows.map(({ versionstamp }) => versionstamp));
    assert.ok(versions.size < 20, `${versions.size} commits`);
    assert.equal(
      (await api.call("GET", `/v1/tenants/${lone}/events?owner_id=o`, { key: loneKey })).status,
      200,
    );
  }),
);

Deno.test(
  "send: the same request under an Idempotency-Key is answered again, and what was written before a crash is not written again",
  withApi(async (api) => {
    const { lone, p, send, sendBatch, platform } = await ready(api);
    const headers = { "idempotency-key": "k" };
    const once = await send(paid({ tenant: lone }), platform, { "idempotency-key": "one" });
    assert.equal(
      (await send(paid({ tenant: lone }), platform, { "idempotency-key": "one" })).text,
      once.text,
    );

    const events = [
      paid({ tenant: lone }),
      paid({ tenant: p.tenant, owner: "a" }),
      paid({ tenant: lone, owner: "a" }),
    ];
    const { owners } = api.services, { run } = owners;
    owners.run = (owner, command) =>
      owner.tenant === lone ? run(owner, command) : Promise.reject(new Error("died"));
    assert.equal((await sendBatch(events, platform, headers)).status, 500);
    const stored = async () => (await Array.fromAsync(api.kv.list({ prefix: eventKeys.events() }))).length;
    const before = await stored();
    owners.run = run;
    const answer = await sendBatch(events, platform, headers);
    assert.deepEqual(codesOf(answer.body.data), [null, 1, 1], answer.text);
    assert.equal(await stored(), before + 1);
    assert.equal((await sendBatch(events, platform, headers)).text, answer.text);
    assert.equal(await stored(), before + 1);
    assert.deepEqual(await Array.fromAsync(api.kv.list({ prefix: ["idem_part"] })), []);
  }),
);

Deno.test(
  "limits: each tenant of a batch has its own, whoever sends for it",
  withApi(async (api) => {
    const { lone, p, send, sendBatch, platform } = await ready(api);
    const many = Array.from({ length: 110 }, () => paid({ tenant: lone }));
    const first = await sendBatch([...many, paid({ tenant: p.tenant })]);
    assert.ok(
      codesOf(first.body.data).every((code) => code === null),
      "a batch may exceed the burst by a second's allowance",
    );
    const second = await sendBatch([
      paid({ tenant: lone }),
      paid({ tenant: p.tenant }),
      paid({ tenant: lone }),
    ]);
    assert.deepEqual(codesOf(second.body.data), ["rate_limited", null, "rate_limited"]);
    const { details, retryable } = second.body.data[0].error;
    assert.deepEqual([details.bucket, details.limit, retryable], ["events", 10, true]);
    const late = await send(paid({ tenant: lone }));
    refused(late, 429, "rate_limited");
    assert.ok(Number(late.headers.get("retry-after")) > 0);
    const good = await send(paid({ tenant: p.tenant }));
    assert.deepEqual([good.status, good.headers.get("ratelimit-limit")], [201, "100"]);

    api.now += 60_000;
    const big = paid({ tenant: lone, data: { amount: 1, text: "x".repeat(30_000) } });
    assert.deepEqual(codesOf((await sendBatch([big])).body.data), [null]);
    const late2 = await sendBatch([big, paid({ tenant: p.tenant })]);
    assert.deepEqual(codesOf(late2.body.data), ["rate_limited", null]);
    assert.equal(late2.body.data[0].error.details.bucket, "event_bytes");
    assert.equal((await api.call("GET", "/v1/tenants", { key: platform })).status, 200);
  }, { rates: ratesOf({ PM_EVENTS_PER_SECOND: 10, PM_EVENT_BYTES_PER_SECOND: 2_000 }) }),
);

Deno.test(
  "limits: a large batch is cut, so that it leaves room for its tenant's next event",
  withApi(async (api) => {
    const { lone, send, sendBatch } = await ready(api);
    const { body } = await sendBatch(Array.from({ length: 1_000 }, () => paid({ tenant: lone })));
    assert.deepEqual(codesOf(body.data), [...Array(45).fill(null), ...Array(955).fill("rate_limited")]);
    assert.equal(body.data[45].error.retryable, true);
    assert.equal((await send(paid({ tenant: lone }))).status, 201);
  }, { rates: ratesOf({ PM_EVENTS_PER_SECOND: 5 }) }),
);

Deno.test(
  "limits: an all-or-none batch leaves at most one burst of debt, and stores nothing otherwise",
  withApi(async (api) => {
    const { lone, platform } = await ready(api);
    const sendAll = (length: number) =>
      api.call("POST", `/v1/tenants/${lone}/owners/order-1/events/batch`, {
        key: platform,
        body: { events: Array.from({ length }, () => paid()) },
      });
    refused(await sendAll(41), 413, "payload_too_large");
    assert.equal((await sendAll(24)).status, 201);
    api.now += 5_000;
    refused(await sendAll(28), 429, "rate_limited");
    assert.deepEqual(codesOf((await sendAll(2)).body.data), [25, 26]);
  }, { rates: ratesOf({ PM_EVENTS_PER_SECOND: 2 }) }),
);

Deno.test(
  "limits: tenants that a partner's events make count as requests of its key",
  withApi(async (api) => {
    const { platform, p, sendBatch } = await ready(api);
    const put = await api.call("PUT", "/v1/event-types/order.paid", { key: platform, body: ORDER });
    assert.equal(put.status, 201, put.text);
    const firsts = (from: number) =>
      Array.from({ length: 30 }, (_, i) => paid({ tenant: `new-${from + i}` }));
    const codes = codesOf((await sendBatch(firsts(0), p.key)).body.data);
    assert.deepEqual([...new Set(codes)], [null, "rate_limited"]);
    const known = codes.indexOf("rate_limited") - 1;
    assert.deepEqual(codesOf((await sendBatch([paid({ tenant: `new-${known}` })], p.key)).body.data), [null]);
    assert.ok(codesOf((await sendBatch(firsts(100), platform)).body.data).every((code) => code === null));
  }, { rates: ratesOf({ PM_REQUESTS_PER_MINUTE: 20 }) }),
);

Deno.test("send: a customer that is new is looked for once, however many events name him", async () => {
  let kv!: WatchedKv;
  await withApi(async (api) => {
    const { platform, sendBatch } = await ready(api);
    const put = await api.call("PUT", "/v1/event-types/order.paid", { key: platform, body: ORDER });
    assert.equal(put.status, 201, put.text);
    const family = tenantKeys.tenantExternal({ level: "platform" }, "" as ExternalId)[0];
    let reads = 0;
    kv.beforeRead = ([first]) => void (first === family && reads++);
    const events = Array.from({ length: 60 }, (_, i) => paid({ tenant: `new-${i % 20}` }));
    assert.ok(codesOf((await sendBatch(events)).body.data).every((code) => code === null));
    assert.equal(
      reads,
      4 * 20,
      "once each to find the tenant, for a twin, for one in another case, and to create it",
    );
  }, { wrap: (store) => kv = watch(store) })();
});

Deno.test(
  "send: with in_order the later events of an owner wait for one that is refused, and no others",
  withApi(async (api) => {
    const { lone, platform } = await ready(api);
    await api.services.eventTypes.put("platform", { name: "order.paid", description: "", ...ORDER });
    const bad = { data: { amount: "much" } };
    const events = [
      paid({ owner: "a" }),
      paid({ owner: "a", ...bad }),
      ...Array.from({ length: 120 }, () => paid({ owner: "a" })),
      paid({ owner: "b" }),
      paid(bad),
      paid(),
      { tenant: "new_one", owner: "a", type: "order.unknown", data: {} },
      { tenant: "new_one", owner: "a", type: "order.paid", data: { amount: 1 } },
    ].map((event) => ({ tenant: lone, ...event }));
    const body = { events, in_order: true };
    const { body: answer } = await api.call("POST", "/v1/events/batch", { key: platform, body });
    const codes = codesOf(answer.data);
    assert.deepEqual(codes.slice(0, 2), [1, "invalid_request"]);
    assert.deepEqual(new Set(codes.slice(2, 122)), new Set(["held_back"]));
    assert.deepEqual(codes.slice(122), [1, "invalid_request", null, "invalid_request", "held_back"]);
  }),
);
