/** The index of troubled endpoints: exact at any number, and right whoever has written the store. */
import assert from "node:assert/strict";
import { Stats } from "../../../actors/delivery/stats/stats.ts";
import { REPAIR_TASK } from "../../../actors/incidents/index/repair.ts";
import { HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { troubleKeys } from "../../../lib/store/rows/troubles.ts";
import { migrateStore } from "../../support/migrations.ts";
import { World, world } from "../../support/world.ts";
import { DOWN, failingTenant, operatorOf, readsOf, rowsOf } from "./support.ts";
import { openMemoryStore } from "../../support/memory_store.ts";
import { fullSizeTest } from "../../support/sizes.ts";

fullSizeTest(
  "index: after a crash, 1,010 failing endpoints are one incident with its cause, are read in bulk, and are all resent",
  async () => {
    using store = await openMemoryStore();
    const w = new World(store, 1);
    await w.isolate();
    const { id } = await failingTenant(w), ids = [id];
    w.first.crash();
    // Copies of one endpoint's rows cost far less than 5,000 attempts.
    const rows = JSON.stringify(
      (await Promise.all(
        ["endpoint", "health", "trouble", "job", "pair", "undelivered"].map((family) => rowsOf(w, family)),
      )).flat(),
    );
    while (ids.length < 1_010) {
      const copy = store.atomic();
      ids.push(w.first.ids.next("endpoint"));
      for (const { key, value } of JSON.parse(rows.replaceAll(id, ids.at(-1)))) copy.set(key, value);
      await copy.commit();
    }
    const o = await operatorOf(w, await w.isolate()), visitor = await o.signIn();
    async function inBulk(view) {
      await w.jump(20_000);
      const { result, calls, roundTrips, families } = await readsOf(o.isolate, view);
      assert.ok(
        calls < 600 && roundTrips < 60 && !families.includes("attempt"),
        `${calls} calls, ${roundTrips} round trips`,
      );
      return result;
    }
    const { totals, backlog, incidents, complete } = await inBulk(() => o.get("/v1/status"));
    assert.deepEqual([totals.endpoints.failing, totals.tenants, backlog.retrying, complete], [
      1_010,
      1,
      5_050,
      true,
    ]);
    assert.deepEqual(incidents.map((one) => [one.http_status, one.endpoints.length]), [[502, 1_010]]);
    await inBulk(() => o.get("/v1/webhooks?include_tenants=true&failing=true&limit=100"));
    assert.deepEqual((await o.listed("status=failing&limit=100")).sort(), ids);
    assert.match((await visitor.get("/console/platform/endpoints?state=failing")).text, /1,010 endpoints/);

    const { text } = await inBulk(() => visitor.get("/console/platform"));
    // The test is about which endpoints are asked, so the catch-ups need not run.
    const asked = [], left = [], { catchUps } = o.isolate.system;
    catchUps.resume = (id) => void asked.push(id);
    for (let page = await visitor.get(/href="([^"]+resend\?[^"]+)"/.exec(text)[1]); page.location === null;) {
      left.push(/events of ([\d,]+) endpoints/.exec(page.text)[1]);
      const fields = Array.from(
        page.text.matchAll(/name="(incident|after)" value="([^"]*)"/g),
        (match) => match.slice(1),
      );
      page = await visitor.post("/console/platform/resend", Object.fromEntries(fields));
    }
    assert.deepEqual([left, asked.sort()], [["1,010", "510", "10"], ids]);
  },
);

Deno.test("migration: troubled endpoints without a current entry are indexed", () =>
  world(async (w) => {
    await w.store.set(storeKeys.schema(), { version: 10, job_shards: 4, raised_at: w.now() - HOUR_MS });
    const waiting = await failingTenant(w), outdated = await w.store.get(troubleKeys.entry(waiting.id));
    const dead = await failingTenant(w, { status: 503, retry_schedule: [] });
    waiting.respond(503);
    await w.done(w.append(waiting.tenant));
    await w.advance(3_000);
    const disabled = await w.endpoint(await w.tenant(), DOWN, { enabled: false });
    for (const { key } of await rowsOf(w, "trouble")) await w.store.delete(key);
    await w.store.set(outdated.key, outdated.value);

    const look = async (o) => [
      await o.listed("status=failing"),
      await o.listed("status=disabled"),
      (await o.get("/v1/status")).incidents.map(({ http_status }) => http_status),
    ];
    const expected = [[dead.id, waiting.id], [disabled.id], [503]];
    await migrateStore(w.store, { now: w.now });
    const reader = await operatorOf(w, await w.isolate({ deliveries: false }));
    const { result, families } = await readsOf(reader.isolate, () => look(reader));
    assert.deepEqual([result, families.includes("attempt")], [expected, false]);
  }));

Deno.test("index: the entries of recovered and deleted endpoints are removed, but not one that is written meanwhile", () =>
  world(async (w) => {
    const o = await operatorOf(w),
      { ids: [, deleted, relapsed], tenant, respond } = await failingTenant(w, { endpoints: 3 });
    const failing = await failingTenant(w);
    respond(200);
    await w.done(w.append(tenant));
    await w.advance(10_000);
    await o.ok("DELETE", `/v1/webhooks/${deleted}`);
    assert.deepEqual(await o.listed("failing=true"), [failing.id]);
    const entry = await w.store.get(troubleKeys.entry(relapsed));
    w.first.kv.beforeCommit = async () => void await w.store.set(entry.key, entry.value);
    await w.done(w.first.system.background.wake(REPAIR_TASK));
    assert.deepEqual((await rowsOf(w, "trouble")).map(({ key }) => key[1]), [relapsed, failing.id]);
  }));

fullSizeTest(
  "index: events that over 100 endpoints gave up in one hour are all counted, until they are resent",
  () =>
    world(async (w) => {
      const o = await operatorOf(w),
        { system } = w.first,
        stats = new Stats({ ...system, instance: "one" }),
        fixed = await failingTenant(w, { endpoints: 34, retry_schedule: [] }),
        { ids } = fixed;
      while (ids.length < 102) {
        ids.push(...(await failingTenant(w, { endpoints: 34, retry_schedule: [] })).ids);
      }
      // A world keeps no statistics.
      for (const id of Array(5).fill(ids).flat()) {
        stats.recorded({ kind: "dead", delivery: { target: await system.directory.endpoint(id) } }, true);
      }
      await stats.stop();
      async function look() {
        await w.jump(2 * MINUTE_MS);
        const { result, families } = await readsOf(w.first, () => o.get("/v1/status"));
        return [result.backlog.failed, result.complete, families.includes("failure")];
      }
      assert.deepEqual(await look(), [510, true, false]);
      fixed.respond(200);
      await w.done(o.ok("POST", `/v1/webhooks/${ids[0]}/resend`, {}));
      await w.advance(10_000);
      assert.deepEqual(await look(), [505, true, true]);
      await w.done(system.background.wake(REPAIR_TASK));
      assert.deepEqual(await look(), [505, true, false], "the result of the look-up is stored");
      for (const { key } of await rowsOf(w, "hour")) if (key[1] === "all/given_up") await w.store.delete(key);
      assert.deepEqual(await look(), [495, false, false], "release 0.12.0 named only 100 endpoints");
    }),
);
