/** A receiver's `Retry-After` stops all requests to its endpoint, and what waits uses no attempt. */
import assert from "node:assert/strict";
import { type EndpointPatch, updateEndpoint } from "../../../../../actors/accounts/endpoints/endpoints.ts";
import type { EndpointId } from "../../../../../lib/ids.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../../../lib/limits.ts";
import { response } from "../../../../support/network.ts";
import { attempts, endpointRow, health, jobs } from "../../../../support/rows.ts";
import { type World, world } from "../../../../support/world.ts";
import { sized } from "../../../../support/sizes.ts";

const URL = "https://hooks.example.com/in";
/** After a pause the requests begin slowly, and reach full speed within this time. */
const RESUME_MS = 10 * SECOND_MS;

/** An endpoint whose first request is refused for `seconds`, with `waiting` more events behind it. */
async function throttled(w: World, seconds: number, waiting: number, more: EndpointPatch = {}) {
  const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL, more as never);
  w.net.at(URL, (_, nth) => nth === 1 ? response(429, String(seconds)) : 200);
  await w.append(tenant);
  await w.settle();
  for (let left = waiting; left > 0; left -= 100) await w.append(tenant, Math.min(100, left));
  await w.settle();
  return { tenant, id, until: w.now() + seconds * SECOND_MS };
}

const delivered = async (w: World, id: EndpointId) =>
  (await attempts(w, id)).filter(({ status }) => status === "succeeded").length;

Deno.test("Retry-After: nothing is sent until then, and the backlog rests in the store without an attempt", () =>
  world(async (w) => {
    const { tenant, id, until } = await throttled(w, 60, 300), other = "https://other.example.com/in";
    const rows = (await jobs(w)).map(({ key }) => key);
    assert.ok(rows.length <= 20, `${rows.length} rows`);
    await w.advance(59 * SECOND_MS);
    assert.deepEqual((await jobs(w)).map(({ key }) => key), rows, "no row was moved");
    await w.endpoint(tenant, other);
    await w.append(tenant);
    await w.settle();
    assert.deepEqual([w.net.to(URL).length, w.net.to(other).length], [1, 1]);
    assert.equal((await w.first.system.backlog.read()).endpoints.get(id)!.waiting, 302, "T1");
    await w.advance(SECOND_MS + RESUME_MS);
    assert.equal(w.net.to(URL)[1]!.at, until);
    assert.deepEqual([await delivered(w, id), (await attempts(w, id)).length], [302, 303]);
    const lines = w.first.lines.filter(({ event }) => event === "webhook_throttled");
    assert.deepEqual(lines.map(({ endpoint_id, status, ms }) => [endpoint_id, status, ms]), [[
      id,
      429,
      60_000,
    ]]);
  }));

Deno.test("Retry-After: requests in flight count as one failure, the longest wait holds, and a probe comes first", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL), start = w.now();
    w.net.at(URL, (_, nth) => w.later(nth, 0).then(() => response(429, nth === 5 ? "40" : "10")));
    await w.append(tenant, 100);
    await w.advance(SECOND_MS);
    assert.deepEqual([w.net.received.length, (await health(w, id))!.consecutive_failures], [16, 1]);
    w.net.at(URL, () => w.later(100, 200));
    await w.advance(40 * SECOND_MS + RESUME_MS);
    const starts = w.net.received.slice(16).map(({ at }) => at - start);
    assert.equal(starts[0], 40_005);
    assert.ok(starts[1]! >= 40_105, "the second request waits for the probe");
    assert.ok(starts[99]! - starts[89]! < (starts[10]! - starts[0]!) / 4, `it speeds up: ${starts}`);
    assert.equal(await delivered(w, id), 100);
  }));

Deno.test("Retry-After: another instance obeys it, and so does the next one after a kill", () =>
  world(async (w) => {
    const second = await w.isolate(), { tenant, id, until } = await throttled(w, 30, 30);
    await w.append(tenant, 5, "owner", second);
    await w.settle();
    w.first.crash();
    second.crash();
    const third = await w.isolate();
    await w.append(tenant, 5, "owner", third);
    await w.advance(31 * SECOND_MS + RESUME_MS);
    assert.equal(w.net.received[1]!.at, until);
    assert.equal(await delivered(w, id), 41);
  }));

Deno.test("Q1, Retry-After: ordered streams and replays wait, and a test goes out", () =>
  world(async (w) => {
    const { tenant, id, until } = await throttled(w, 30, 2, { ordering: "owner" });
    const others = await w.append(tenant, 3, "other");
    await w.done(w.first.system.resender.replay(id, { event_ids: [others[0]!.id, others[1]!.id] }));
    const { row } = await w.done(w.first.system.deliveries.test(id));
    await w.advance(50 * SECOND_MS);
    const [, test, ...rest] = w.net.received;
    assert.equal(test!.id, row.event_id);
    assert.ok(rest.every(({ at }) => at >= until));
    const ids = others.map((event) => event.id);
    assert.deepEqual(rest.map((request) => request.id).filter((id) => ids.includes(id as never)), ids);
    assert.equal(rest.length, 6);
  }));

for (const patch of [{ paused: false }, { url: "https://hooks.example.com/new" }]) {
  Deno.test(`Retry-After: a change of ${Object.keys(patch)} on another instance ends the wait`, () =>
    world(async (w) => {
      const { system } = await w.isolate(), { id } = await throttled(w, 3_600, 50);
      await w.done(updateEndpoint(system, id, { description: "no reason to send" }, null));
      await w.done(system.deliveries.wake(id));
      await w.advance(2 * SECOND_MS);
      assert.equal(w.net.received.length, 1);
      await w.done(updateEndpoint(system, id, patch, null));
      await w.done(system.deliveries.wake(id));
      await w.advance(2 * SECOND_MS);
      assert.equal(await delivered(w, id), "url" in patch ? 51 : 50, "a new URL also gets the retry");
    }));
}

Deno.test("Retry-After: a clock that goes back does not prolong the wait", () =>
  world(async (w) => {
    const { id } = await throttled(w, 20, 30);
    w.skewMs = -HOUR_MS;
    await w.advance(19 * SECOND_MS);
    assert.equal(w.net.received.length, 1);
    await w.advance(SECOND_MS + RESUME_MS);
    assert.equal(await delivered(w, id), 30);
  }));

Deno.test("F4, Retry-After: one event that always gets 503 waits itself, and never stops the others", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL);
    w.net.at(URL, ({ body }) => body.includes("poison") ? response(503, "3600") : w.later(10, 200));
    await w.append(tenant, [{ data: { poison: true } }]);
    await w.settle();
    await w.append(tenant, 60);
    await w.advance(SECOND_MS);
    assert.equal(await delivered(w, id), 60);
    await w.jump(HOUR_MS - MINUTE_MS);
    const tries = () => w.net.received.filter(({ body }) => body.includes("poison")).length;
    assert.equal(tries(), 1);
    await w.advance(2 * MINUTE_MS);
    await w.append(tenant);
    await w.advance(SECOND_MS);
    assert.deepEqual([tries(), await delivered(w, id)], [2, 61]);
  }));

Deno.test("F4, Retry-After: a 503 from one backend in three holds only its own events", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL);
    w.net.at(URL, (_, nth) => nth % 3 === 0 ? response(503, "30") : 200);
    for (let second = 0; second < 24; second++) {
      await w.append(tenant);
      await w.advance(SECOND_MS);
    }
    assert.deepEqual([w.net.received.length, await delivered(w, id)], [24, 16]);
  }));

Deno.test("Retry-After: a 503 holds the whole endpoint once its other requests fail too", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL);
    w.net.at(URL, response(503, "60"));
    for (let second = 0; second < 30; second++) {
      await w.append(tenant);
      await w.advance(SECOND_MS);
    }
    assert.equal(w.net.received.length, 5);
    assert.equal((await endpointRow(w, id)).throttle?.until, w.net.received[4]!.at + MINUTE_MS);
  }));

Deno.test("R1, Retry-After: a receiver that refuses for ever gets one probe a time, and its events end", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL);
    w.net.at(URL, response(429, "86400"));
    await w.append(tenant);
    await w.settle();
    await w.append(tenant, 50);
    await w.settle();
    for (let day = 1; day <= 32; day++) {
      await w.jump(DAY_MS);
      await w.jump(MINUTE_MS);
    }
    assert.ok(w.net.received.length <= 1 + 32, `${w.net.received.length} requests`);
    const dead = (await attempts(w, id)).filter(({ status }) => status === "dead");
    assert.deepEqual([dead.length, await jobs(w)], [51, []]);
  }));

Deno.test("Retry-After: a recovery waits for it, and does not stop as if the endpoint failed", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL), { system } = w.first;
    await w.done(updateEndpoint(system, id, { enabled: false }, null));
    await w.append(tenant, 40);
    await w.advance(15 * SECOND_MS);
    await w.done(updateEndpoint(system, id, { enabled: true }, null));
    w.net.at(URL, (_, nth) => w.later(5, 200).then((ok) => nth <= 16 ? response(429, "5") : ok));
    await w.done(system.recoveries.start(id, { what: ["missed"] }));
    await w.advance(4 * SECOND_MS);
    assert.equal(w.net.received.length, 16);
    await w.advance(32 * SECOND_MS);
    assert.deepEqual([(await system.recoveries.of(id))[0]!.state, await delivered(w, id)], ["done", 40]);
  }));

Deno.test("Retry-After: a receiver that keeps throttling refuses fewer requests than it accepts", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL);
    const recent = () => w.net.received.filter(({ at }) => at > w.now() - SECOND_MS).length;
    w.net.at(URL, () => recent() > 5 ? w.later(30, 0).then(() => response(429, "1")) : w.later(30, 200));
    await w.append(tenant, 100);
    await w.advance(40 * SECOND_MS);
    assert.equal(await delivered(w, id), 100);
    assert.ok(w.net.received.length < 200, `${w.net.received.length} requests`);
  }));

Deno.test("F1, Retry-After: throttles leave the endpoints of other tenants in every instance's cache", () =>
  world(async (w) => {
    const endpoints = sized(4, 20);
    const second = await w.isolate(), noisy = await w.tenant(), quiet = await w.tenant();
    for (let i = 0; i < endpoints; i++) {
      w.net.at((await w.endpoint(noisy, `${URL}/${i}`)).url, response(429, "1"));
    }
    const { id } = await w.endpoint(quiet, "https://other.example.com/in");
    let loads = 0;
    for (const { kv } of w.isolates) {
      kv.beforeRead = (key) => void (key[0] === "endpoint_of" && key[1] === "platform" && loads++);
    }
    // The backlog comes after the first refusal, so it waits and supplies one probe a second. Refused events would not.
    await w.done(w.append(noisy));
    await w.done(w.append(noisy, 8));
    for (let round = 0; round < 4; round++) {
      if (round === 1) loads = 0;
      for (const at of [w.first, second]) await w.done(w.append(quiet, 1, at.name, at));
      await w.advance(SECOND_MS);
    }
    const throttles = w.isolates.flatMap(({ lines }) => lines).filter(({ event }) =>
      event === "webhook_throttled"
    );
    assert.deepEqual([throttles.length, loads, await delivered(w, id)], [endpoints * 5, 0, 8]);
  }));

Deno.test("D2, Retry-After: a change that comes while a throttle is being stored is kept, and is seen", () =>
  world(async (w) => {
    const second = await w.isolate(), third = await w.isolate(), tenant = await w.tenant();
    const other = await w.tenant(), otherUrl = "https://other.example.com/in";
    const { id } = await w.endpoint(tenant, URL), disabled = await w.endpoint(other, otherUrl);
    await w.done(w.append(other, 1, "owner", third));
    w.net.at(URL, response(429, "60"));
    const changes: [EndpointId, EndpointPatch][] = [[id, { description: "kept" }], [disabled.id, {
      enabled: false,
    }]];
    w.first.kv.beforeCommit = async (keys) => {
      const next = keys.some(([family]) => family === "endpoints_revision") && changes.shift();
      if (!next) return;
      await third.system.directory.refresh();
      await third.system.directory.endpoint(disabled.id);
      await updateEndpoint(second.system, ...next, null);
    };
    await w.done(w.append(tenant));
    const row = await endpointRow(w, id);
    assert.deepEqual([row.description, row.throttle?.until], ["kept", w.now() + MINUTE_MS]);
    await third.system.directory.refresh();
    assert.equal((await third.system.directory.endpoint(disabled.id))!.row.enabled, false);
  }));

Deno.test("Retry-After: no request starts after the first refusal, though its attempt has begun", () =>
  world(async (w) => {
    const tenant = await w.tenant(),
      { id } = await w.endpoint(tenant, URL),
      addresses = { a: ["93.184.216.34"], aaaa: [] };
    let lookups = 0;
    w.net.name("hooks.example.com", () => w.later(++lookups * 10, 0).then(() => addresses));
    w.net.at(URL, response(429, "1.5"));
    await w.append(tenant, 40);
    await w.advance(1_500);
    assert.deepEqual([lookups, w.net.received.length, (await attempts(w, id)).length], [16, 1, 1]);
  }));
