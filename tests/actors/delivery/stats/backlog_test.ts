/** T1: every event that matched an endpoint is delivered, dead, cancelled, waiting or missed, and the figures say so. */
import assert from "node:assert/strict";
import { updateEndpoint } from "../../../../actors/accounts/endpoints/endpoints.ts";
import { updatePartner } from "../../../../actors/accounts/tenants/tenancy.ts";
import { NOTHING } from "../../../../actors/delivery/stats/backlog.ts";
import type { EndpointId } from "../../../../lib/ids.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { jobKeys } from "../../../../lib/store/rows/jobs.ts";
import { attempts, jobs, parked } from "../../../support/rows.ts";
import { type World, world } from "../../../support/world.ts";

const URL = "https://receiver.example.com/in", OTHER = "https://other.example.com/in";

const change = (w: World, id: EndpointId, patch: Parameters<typeof updateEndpoint>[2]) =>
  w.done(updateEndpoint(w.first.system, id, patch, null));

async function backlog(w: World, id: EndpointId) {
  const { endpoints } = await w.done(w.first.system.backlog.read());
  return endpoints.get(id) ?? NOTHING;
}

Deno.test("T1: what a disabled endpoint would have received is missed, since the first event and until it is replayed", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    const { id } = await w.endpoint(tenant, URL), other = await w.endpoint(tenant, OTHER);
    await change(w, id, { enabled: false });
    const since = w.now();
    await w.append(tenant, 2);
    await w.jump(HOUR_MS);
    await w.append(tenant, 3);
    await w.settle();
    assert.deepEqual(await backlog(w, id), { ...NOTHING, missed: 5, missed_since: since });
    assert.deepEqual(await backlog(w, other.id), NOTHING);
    assert.deepEqual(await attempts(w, id), [], "nothing was tried");
    await change(w, id, { enabled: true });
    assert.equal((await backlog(w, id)).missed, 5, "enabling alone sends nothing");
    const window = { since: since - 1, until: w.now() + 1 };
    await w.done(w.first.system.resender.replay(id, window));
    await w.settle();
    assert.equal(w.net.to(URL).length, 5);
    assert.deepEqual(await backlog(w, id), NOTHING);
  }));

Deno.test("T1: a retry that comes due while the endpoint is off was missed; until then it waits", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL);
    w.net.at(URL, 500);
    const since = w.now();
    await w.append(tenant, 2);
    await w.settle();
    const [next_attempt_at, last_attempt_at] = (await attempts(w, id)).map((row) => row.next_attempt_at)
      .sort();
    assert.deepEqual(await backlog(w, id), {
      ...{ ...NOTHING, waiting: 2, retrying: 2, in_backoff: 2, oldest_waiting_at: since },
      ...{ next_attempt_at, last_attempt_at },
    });
    await change(w, id, { enabled: false });
    await w.jump(MINUTE_MS);
    assert.deepEqual(await backlog(w, id), { ...NOTHING, missed: 2, missed_since: since });
  }));

Deno.test("T1: what was missed leaves with its event", () =>
  world(async (w) => {
    const tenant = await w.tenant(null, { retention: { events_days: 7 } });
    const { id } = await w.endpoint(tenant, URL);
    await change(w, id, { enabled: false });
    await w.append(tenant, 2);
    await w.settle();
    await w.jump(8 * DAY_MS);
    for (let i = 0; i < 11; i++) {
      await w.advance(MINUTE_MS);
      await w.done(w.first.system.sweep());
    }
    assert.deepEqual(await backlog(w, id), NOTHING);
  }));

Deno.test("pause: nothing is sent, lost or charged, and all goes on in the order of the events", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL);
    w.net.at(URL, 500);
    await w.append(tenant);
    await w.settle();
    await change(w, id, { paused: true });
    w.net.at(URL, 200);
    const sent = w.net.to(URL).length;
    for (let i = 0; i < 4; i++) {
      await w.append(tenant);
      await w.settle();
      await w.jump(MINUTE_MS);
    }
    await w.first.system.sweep();
    await w.settle();
    assert.equal(w.net.to(URL).length, sent, "nothing is sent");
    assert.equal((await parked(w)).length, 5);
    assert.equal((await backlog(w, id)).waiting, 5);
    await change(w, id, { paused: false });
    await w.done(w.first.system.deliveries.unpark(id));
    await w.settle();
    const made = (await attempts(w, id)).map((row) => [row.event, row.attempt, row.status]);
    const events = w.net.to(URL).slice(sent).map((receipt) => receipt.headers["webhook-id"]);
    assert.deepEqual(events, events.toSorted(), "the oldest event first, though it was parked as a retry");
    assert.equal(events.length, 5);
    assert.deepEqual(made.map(([, attempt, status]) => `${attempt} ${status}`).toSorted(), [
      "1 failed",
      ...Array(4).fill("1 succeeded"),
      "2 succeeded",
    ]);
    assert.deepEqual([await parked(w), await jobs(w)], [[], []]);
  }, { maxPerEndpoint: 1 }));

Deno.test("cancel: what waits ends dead as cancelled, as chosen by type and time, and can be replayed", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL, { catch_up: false });
    w.net.at(URL, 500);
    await w.append(tenant, 2);
    await w.jump(HOUR_MS);
    const later = w.now();
    await w.append(tenant, 3);
    await w.settle();
    const { deliveries, resender } = w.first.system;
    assert.deepEqual(await w.done(deliveries.previewCancel(id, {})), { count: 5, under_way: 0 });
    assert.equal((await w.done(deliveries.previewCancel(id, { types: ["no.such"] }))).count, 0);
    assert.equal((await w.done(deliveries.previewCancel(id, { types: ["order.*"] }))).count, 5);
    assert.deepEqual(await w.done(deliveries.cancel(id, { since: later })), { count: 3, under_way: 0 });
    await w.settle();
    const cancelled = (await attempts(w, id)).filter((row) => row.error === "cancelled");
    assert.deepEqual(cancelled.map((row) => [row.status, row.http_status]), Array(3).fill(["dead", null]));
    assert.equal((await backlog(w, id)).waiting, 2);
    w.net.at(URL, 200);
    const window = { since: later, until: w.now() + 1, status: "dead" } as const;
    assert.deepEqual(await w.done(resender.replay(id, window)), { queued: 3 });
    await w.settle();
    assert.equal((await attempts(w, id)).filter((row) => row.status === "succeeded").length, 3);
  }));

Deno.test("cancel: a row that changes meanwhile is cancelled with the others", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL);
    w.net.at(URL, 500);
    for (let i = 0; i < 5; i++) {
      await w.append(tenant);
      await w.advance(SECOND_MS);
    }
    const rows = await Array.fromAsync(w.store.list({ prefix: jobKeys.jobs() }));
    assert.equal(rows.length, 5);
    w.first.kv.beforeCommit = async () => {
      w.first.kv.beforeCommit = null;
      await w.store.set(rows[2]!.key, rows[2]!.value);
    };
    assert.deepEqual(await w.done(w.first.system.deliveries.cancel(id, {})), { count: 5, under_way: 0 });
    await w.settle();
    assert.equal((await attempts(w, id)).filter((row) => row.error === "cancelled").length, 5);
  }));

Deno.test("cancel: it reads the rows of its endpoint's part alone, and finds what a suspended partner holds", () =>
  world(async (w) => {
    const partner = await w.partner(),
      tenant = await w.tenant(partner),
      { id } = await w.endpoint(tenant, URL);
    await w.done(updatePartner(w.first.system, partner, { status: "suspended" }, null));
    await w.append(tenant, 3);
    await w.settle();
    const read: string[] = [];
    w.first.kv.beforeRead = (key) => void read.push(key.join(" "));
    const { count } = await w.done(w.first.system.deliveries.previewCancel(id, {}));
    w.first.kv.beforeRead = null;
    assert.equal(count, 3);
    assert.ok(!read.includes("job") && !read.includes("parked"), read.join());
  }));
