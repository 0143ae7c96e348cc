/** What others are told of an endpoint that fails (`endpoint.*`), and that it is told once. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { ENDPOINT_EVENTS } from "../../../lib/events/match.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { attempts, endpointRow, health, jobs } from "../../support/rows.ts";
import { type World, world } from "../../support/world.ts";
import { sized } from "../../support/sizes.ts";

const URL = "https://hooks.example.com/in?token=secret";
const OPS = "https://ops.example.com/in";
const ORDERS = ["domain.created"], TOLD = /^endpoint\./;
const ENDPOINT_TYPES = [...ENDPOINT_EVENTS].filter((type) => TOLD.test(type));

/** Appends events, and gives an endpoint that fails the time to try them. */
const append = async (w: World, tenant: TenantRow, count: number) => {
  const events = await w.append(tenant, Array.from({ length: count }, () => ({ type: ORDERS[0]! })));
  await w.advance(20_000);
  return events;
};
const told = (w: World, url = OPS) =>
  w.net.to(url).map(({ body }) => JSON.parse(body)).filter(({ type }) => TOLD.test(type));
const types = (w: World, url = OPS) => told(w, url).map(({ type }) => type);

/** A tenant with one endpoint for orders and another one for what happens to endpoints. */
async function pair(w: World) {
  const tenant = await w.tenant();
  const { id } = await w.endpoint(tenant, URL, { events: ORDERS });
  await w.endpoint(tenant, OPS, { events: ENDPOINT_TYPES });
  w.time.now += 10;
  return { tenant, id };
}

Deno.test("endpoint events: the 10th failure in a row is told once, and then the first success", () =>
  world(async (w) => {
    const { tenant, id } = await pair(w), since = w.now();
    w.net.at(URL, 503);
    await append(w, tenant, 9);
    assert.deepEqual(types(w), []);
    await append(w, tenant, 1);
    const [failing] = told(w), failing_since = new Date(since).toISOString();
    const of = { webhook_id: id, host: "hooks.example.com" };
    assert.deepEqual([failing.type, failing.tenant_id, failing.data], ["endpoint.failing", tenant.id, {
      ...of,
      failing_since,
      failures: 10,
      error: "status_5xx",
      http_status: 503,
      event_id: w.net.to(URL).map(({ body }) => JSON.parse(body).id).sort().at(-1),
      event_type: ORDERS[0],
    }]);
    await append(w, tenant, sized(12, 30));
    assert.deepEqual(types(w), ["endpoint.failing"]);
    w.net.at(URL, 200);
    await append(w, tenant, 3);
    assert.deepEqual(types(w), ["endpoint.failing", "endpoint.recovered"]);
    assert.deepEqual(told(w)[1].data, { ...of, failing_since });
    await append(w, tenant, 3);
    assert.equal(told(w).length, 2);
  }));

Deno.test("endpoint events: a streak of an hour is told, however few its failures are", () =>
  world(async (w) => {
    const { tenant, id } = await pair(w);
    w.net.at(URL, 500);
    await append(w, tenant, 1);
    for (let minutes = 0; minutes < 59; minutes++) await w.jump(MINUTE_MS);
    assert.deepEqual(types(w), []);
    await w.jump(HOUR_MS);
    assert.deepEqual(types(w), ["endpoint.failing"]);
    assert.ok((await health(w, id))!.consecutive_failures < 10);
  }));

Deno.test("endpoint events: an endpoint that fails and recovers all the time is told of every 10 minutes at most", () =>
  world(async (w) => {
    const { tenant } = await pair(w);
    w.net.at(URL, (_, nth) => nth % 11 === 10 ? 200 : 500);
    for (let i = 0; i < sized(10, 20); i++) await append(w, tenant, 11);
    assert.ok(w.net.to(URL).length > 100);
    assert.deepEqual(types(w), ["endpoint.failing", "endpoint.recovered", "endpoint.degraded"]);
  }, { maxPerEndpoint: 1 }));

Deno.test("endpoint events: two instances that count one streak tell of it once, and of its end once", () =>
  world(async (w) => {
    const { tenant } = await pair(w), other = await w.isolate();
    const both = async (count: number) => {
      const events = Array.from({ length: count }, () => ({ type: ORDERS[0]! }));
      await Promise.all([w.append(tenant, events), w.append(tenant, events, "b", other)]);
      await w.advance(20_000);
    };
    w.net.at(URL, 500);
    for (let i = 0; i < sized(2, 4); i++) await both(4);
    assert.deepEqual(types(w), ["endpoint.failing"]);
    w.net.at(URL, 200);
    for (let i = 0; i < sized(2, 4); i++) await both(4);
    assert.deepEqual(types(w), ["endpoint.failing", "endpoint.recovered"]);
  }));

Deno.test("endpoint events: an endpoint that is disabled, by the service or by hand, is told of to the others", () =>
  world(async (w) => {
    const { tenant, id } = await pair(w);
    const other = await w.tenant();
    await w.endpoint(other, "https://stranger.example.com/in");
    w.net.at(URL, 410);
    await append(w, tenant, 3);
    const of = { webhook_id: id, host: "hooks.example.com" };
    const { id: event_id, type: event_type } = JSON.parse(w.net.to(URL)[0].body);
    assert.deepEqual(told(w).map(({ data }) => data), [{ ...of, reason: "gone", event_id, event_type }]);
    await w.done(updateEndpoint(w.first.system, id, { enabled: true }, null));
    w.time.now += 10;
    await w.done(updateEndpoint(w.first.system, id, { enabled: false }, null));
    await w.done(updateEndpoint(w.first.system, id, { enabled: false }, null));
    assert.deepEqual(told(w).map(({ data }) => data.reason), ["gone", "manual"]);
    assert.deepEqual(types(w), ["endpoint.disabled", "endpoint.disabled"]);
    assert.equal(w.net.to("https://stranger.example.com/in").length, 0);
    assert.equal(w.net.to(URL).filter(({ body }) => TOLD.test(JSON.parse(body).type)).length, 0);
  }));

Deno.test("endpoint events: deliveries that die are told of once an hour at most", () =>
  world(async (w) => {
    const { tenant, id } = await pair(w);
    w.net.at(URL, 400);
    const dead = async () => (await attempts(w, id)).filter(({ status }) => status === "dead");
    const news = () => told(w).filter(({ type }) => type === "endpoint.deliveries_dead");
    for (const after of [0, 30 * MINUTE_MS, 29 * MINUTE_MS]) {
      await w.jump(after);
      await append(w, tenant, 1);
    }
    assert.deepEqual([(await dead()).length, news().length], [3, 1]);
    await w.jump(2 * MINUTE_MS);
    await append(w, tenant, 1);
    assert.deepEqual([(await dead()).length, news().length], [4, 2]);
    const { event_id, ...data } = news()[0].data;
    assert.equal(event_id, (await dead())[0]!.event_id);
    assert.deepEqual(data, {
      event_type: ORDERS[0],
      webhook_id: id,
      host: "hooks.example.com",
      error: "status_4xx",
      http_status: 400,
    });
  }, { retryScale: 0.00001 }));

Deno.test("endpoint events: their own deliveries cause no other one, whatever becomes of them", () =>
  world(async (w) => {
    const tenant = await w.tenant(), urls = ["a", "b", "c"].map((name) => `https://${name}.example.com/in`);
    const [first] = await Promise.all(urls.map((url) => w.endpoint(tenant, url, { events: ENDPOINT_TYPES })));
    const { id } = await w.endpoint(tenant, URL, { events: ORDERS });
    for (const url of [URL, ...urls]) w.net.at(url, 500);
    w.time.now += 10;
    await append(w, tenant, 10);
    await w.done(updateEndpoint(w.first.system, id, { enabled: false }, null));
    for (let i = 0; i < 100 && (await jobs(w)).length > 0; i++) await w.jump(HOUR_MS);
    const events = () => new Set(urls.flatMap((url) => told(w, url).map((event) => event.id))).size;
    assert.equal(events(), 2, "that it fails and that it was disabled");
    w.net.at(urls[0]!, 410);
    await w.done(updateEndpoint(w.first.system, id, { enabled: true }, null));
    w.time.now += 10;
    await w.done(updateEndpoint(w.first.system, id, { enabled: false }, null));
    await w.advance(20_000);
    assert.equal((await endpointRow(w, first!.id)).disabled_reason, "gone");
    assert.equal(events(), 3, "nothing of the one that was disabled by such an event");
  }));
