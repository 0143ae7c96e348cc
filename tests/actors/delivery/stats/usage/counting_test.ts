/** What the pipeline counts: each event and delivery once, latency without resends, and resolved incidents. */
import assert from "node:assert/strict";
import { listResolved } from "../../../../../actors/delivery/endpoints/resolved_incidents.ts";
import { redrive } from "../../../../../actors/delivery/resend/redrive/redrive.ts";
import { totalOf } from "../../../../../actors/delivery/stats/stats.ts";
import { readHours } from "../../../../support/hours.ts";
import { readCoverage, readVolume } from "../../../../../actors/delivery/stats/usage/read.ts";
import { platformEvent, platformEventWrites } from "../../../../../actors/outbox/platform/platform_event.ts";
import { DAY_MS, MINUTE_MS } from "../../../../../lib/limits.ts";
import { indexWrites } from "../../../../../lib/store/events/event_index.ts";
import { jobKeys } from "../../../../../lib/store/rows/jobs.ts";
import { scopeNamed } from "../../../../../lib/store/rows/tenants.ts";
import { BAD, shop } from "../../degradation/support.ts";
import { type World, world } from "../../../../support/world.ts";
import { counting } from "./support.ts";

const URL = "https://one.example.com/in", OTHER = "https://two.example.com/in";

async function counts(w: World, scope): Promise<number[]> {
  await w.advance(6_000);
  const { events, deliveries, delivered } = await readVolume(w.store, scope, w.now() - DAY_MS, w.now());
  return [events, deliveries, delivered];
}
const latencies = async (w: World): Promise<number> =>
  totalOf(await readHours(w.store, "all", w.now())).latency.reduce((sum, n) => sum + n, 0);
const resolved = async (w: World, scope) =>
  (await listResolved(w.store, scopeNamed(scope))({})(10)).rows.map(({ value }) => value);

Deno.test("usage: instances add up, and retries and resends add neither a delivery nor a latency", () =>
  world(async (w) => {
    const second = await w.isolate(), { system } = w.first;
    w.isolates.forEach((one) => counting(one));
    const partner = await w.partner(),
      tenant = await w.tenant(partner),
      { id } = await w.endpoint(tenant, URL);
    await w.endpoint(null, OTHER);
    const [first] = await w.done(w.append(tenant, 2, "a", second));
    w.net.at(URL, () => 502);
    await w.append(tenant, 6);
    await w.advance(2_000);
    assert.deepEqual(await counts(w, tenant.id), [8, 8, 2]);
    w.net.at(URL, () => 204);
    await w.done(system.catchUps.retryNow(id));
    await w.advance(2_000);
    await w.done(system.resender.replay(id, { event_ids: [first.id] }));
    assert.deepEqual(await counts(w, partner), [8, 8, 8]);
    assert.deepEqual(await counts(w, "platform"), [8, 16, 16]);
    assert.equal(await latencies(w), 8 + 2);
    assert.equal(totalOf(await readHours(w.store, id, w.now())).repeated, 1);

    const added = await w.endpoint(tenant, `${OTHER}/added`);
    w.net.at(added.url, () => 500);
    await w.done(system.resender.replay(added.id, { event_ids: [first.id] }));
    assert.deepEqual(await counts(w, tenant.id), [8, 9, 8]);
  }));

Deno.test("usage: an event whose instance crashed in its first attempt counts once", () =>
  world(async (w) => {
    await w.isolate();
    w.isolates.forEach((one) => counting(one));
    const tenant = await w.tenant();
    await w.endpoint(tenant, URL);
    w.net.at(URL, () => w.later(500, 204));
    await w.done(w.append(tenant, 3));
    w.first.crash();
    await w.advance(70_000);
    assert.deepEqual(await counts(w, tenant.id), [3, 3, 3]);
  }));

Deno.test("usage: a platform event that the sweep fans out again counts once, and a redrive has no latency", () =>
  world(async (w) => {
    const { system, ids } = w.first, tenant = await w.tenant();
    counting(w.first);
    await w.endpoint(tenant, URL);
    async function deadLetter() {
      const about = { type: "member.joined", tenant: tenant.id, partner: null, about: null, data: {} };
      const event = platformEvent(ids.next("event"), about), id = ids.next("deadLetter");
      await system.committer.commit({
        checks: [],
        writes: [...platformEventWrites(event), ...indexWrites([event])],
      });
      await w.store.set(jobKeys.deadLetter(id), {
        id,
        job: { v: 1, kind: "fanout", events: [event.key] },
        error: "fan_out_failed",
        created_at: w.now(),
      });
      return () => w.done(redrive(id, { ...system.flow.d, poke: system.poke }));
    }
    await (await deadLetter())();
    assert.deepEqual([await counts(w, tenant.id), await latencies(w)], [[1, 1, 1], 0]);
    const redriveSecond = await deadLetter();
    await w.jump(2 * MINUTE_MS);
    await w.done(system.sweep());
    await w.advance(1_000);
    assert.equal(w.net.to(URL).length, 2);
    await redriveSecond();
    assert.deepEqual(await counts(w, tenant.id), [2, 2, 2]);
  }));

for (const isWritten of [true, false]) {
  Deno.test(`W1: counts whose commit threw ${isWritten ? "after" : "before"} it was written count once`, () =>
    world(async (w) => {
      const { committer } = w.first.system, tenant = await w.tenant();
      let commits = 0;
      async function commit(unit) {
        if (++commits > 1) return await committer.commit(unit);
        if (isWritten) await committer.commit(unit);
        throw new Error("The connection broke.");
      }
      counting(w.first, { committer: { commit } });
      await w.append(tenant, 3);
      await w.advance(6_000);
      await w.append(tenant, 1);
      assert.deepEqual(await counts(w, tenant.id), [4, 0, 0]);
    }));
}

Deno.test("the counts are complete only after the last event that no instance counted", () =>
  world(async (w) => {
    const tenant = await w.tenant(), [{ occurred_at }] = await w.append(tenant);
    await w.advance(6_000);
    counting(w.first);
    await w.append(tenant);
    await w.advance(6_000);
    assert.ok((await readCoverage(w.store, w.now())).since > occurred_at);
  }));

Deno.test("resolved incidents: an outage is listed once in each of its scopes, whichever instance ends it", () =>
  world(async (w) => {
    const second = await w.isolate(), partner = await w.partner(), tenant = await w.tenant(partner);
    const { id } = await w.endpoint(tenant, URL);
    await w.done(w.append(tenant, 1, "a", second)); // It now has the endpoint cached as healthy.
    await w.advance(3_000);
    w.net.at(URL, () => 502);
    const since = w.now();
    await w.append(tenant, 6);
    await w.advance(3_000);
    assert.deepEqual(await resolved(w, "platform"), []);
    w.net.at(URL, () => 204);
    const ended_at = w.now();
    await w.append(tenant, 1, "a", second);
    await w.advance(MINUTE_MS);
    const failure = { http_status: 502, error: "status_5xx" };
    for (const scope of ["platform", partner, tenant.id]) {
      assert.deepEqual(await resolved(w, scope), [{
        endpoint: id,
        tenant: tenant.id,
        status: "failing",
        types: [],
        since,
        ended_at,
        failure,
      }]);
    }
    assert.deepEqual(await resolved(w, await w.partner()), []);
  }));

Deno.test(
  "resolved incidents: a degraded endpoint is listed with its type once that succeeds",
  shop(async (e, { w }) => {
    await e.degrade();
    assert.deepEqual(await resolved(w, "platform"), []);
    e.respond(200);
    await e.send([BAD]);
    await e.reviewed();
    const listed = (await resolved(w, "platform")).map((
      { status, types, failure },
    ) => [status, types, failure.http_status]);
    assert.deepEqual(listed, [["degraded", [BAD], 422]]);
  }),
);
