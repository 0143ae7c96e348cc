/** The filter by status over all tenants: it is complete, and its cost follows only the endpoints that have failures. */
import assert from "node:assert/strict";
import { MAX_JOB_ROWS } from "../../../../../actors/delivery/history/failures/across_tenants.ts";
import { GROUP_ROWS } from "../../../../../actors/delivery/history/failures/skip_scan.ts";
import { type EndpointId, type JobId, ulidFloor } from "../../../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../../../lib/limits.ts";
import { endpointKeys } from "../../../../../lib/store/rows/endpoints.ts";
import { failureKeys } from "../../../../../lib/store/rows/failures.ts";
import { jobKeys } from "../../../../../lib/store/rows/jobs.ts";
import { makeOutbox } from "../../../../../mod.ts";
import { siteOf } from "../../../accounts/deletion/support.ts";
import { world } from "../../../../support/world.ts";
import { allOf, checkEventFilters, pickyEndpoint, refusedEvents, rowsReadBy, URL } from "./support.ts";
import { fullSizeTest } from "../../../../support/sizes.ts";

Deno.test("failures: the lists of all tenants read no more rows beside 300 other endpoints and their successes", () =>
  world(async (w) => {
    const site = await siteOf(w),
      { tenant, partner } = await pickyEndpoint(w),
      healthy = await w.tenant(partner);
    const row = await w.endpoint(healthy, `${URL}/healthy`);
    w.net.at(row.url, 200);
    await w.done(w.append(tenant, refusedEvents(9)));
    await w.advance(SECOND_MS);
    async function costs(): Promise<number[]> {
      const rows: number[] = [];
      for (const scope of ["", `&partner_id=${partner}`]) {
        const list = () => allOf(site, `/v1/events?delivery_status=undelivered${scope}`);
        assert.equal((await list()).length, 1); // this also fills the caches
        rows.push(await rowsReadBy(w, list));
      }
      return rows;
    }
    const before = await costs(), commit = w.store.atomic();
    for (let i = 0; i < 300; i++) {
      const id = `whk_${ulidFloor(i)}` as EndpointId;
      commit.set(endpointKeys.endpoint(id), { ...row, id });
    }
    await commit.commit();
    await w.done(w.append(healthy, 50));
    await w.advance(SECOND_MS);
    assert.deepEqual(await costs(), before);
  }));

Deno.test("T1: the lists of all tenants page through indexes that the skip scan cuts, and keep to the partner", () =>
  world(async (w) => {
    const site = await siteOf(w), many = await pickyEndpoint(w), few = await pickyEndpoint(w, `${URL}/few`);
    await w.done(site.ok("PATCH", `/v1/webhooks/${many.id}`, { enabled: false }));
    for (let round = 0; round < 2; round++) {
      await w.done(w.append(many.tenant, GROUP_ROWS));
      await w.done(w.append(few.tenant, refusedEvents(9, 0)));
      await w.advance(SECOND_MS);
    }
    assert.equal(
      (await checkEventFilters(site, "")).filter((one) => one === "missed").length,
      2 * GROUP_ROWS,
    );
    const { secret } = await site.key({ level: "partner", partner_id: few.partner });
    assert.deepEqual((await checkEventFilters(site, "", secret)).sort(), [
      "retrying",
      "retrying",
      "succeeded",
      "succeeded",
    ]);
  }));

fullSizeTest(
  "T1: all tenants' waiting events include those in a line, before fan-out, and behind too many jobs",
  () =>
    world(async (w) => {
      const site = await siteOf(w),
        paused = await pickyEndpoint(w),
        ordered = await pickyEndpoint(w, `${URL}/ordered`);
      await site.ok("PUT", "/v1/event-types/order.paid", {});
      await w.done(site.ok("PATCH", `/v1/webhooks/${paused.id}`, { paused: true }));
      await w.done(site.ok("PATCH", `/v1/webhooks/${ordered.id}`, { ordering: "owner" }));
      await w.jump(MINUTE_MS);
      const [parked] = await w.done(w.append(paused.tenant));
      await w.advance(SECOND_MS);
      const [, inLine] = await w.done(w.append(ordered.tenant, refusedEvents(9, 0)));
      await w.advance(5 * SECOND_MS);
      const outbox = makeOutbox(w.store), operation = w.store.atomic();
      const unrouted = await outbox.append(operation, {
        tenant: ordered.tenant.id,
        type: "order.paid",
        owner: "o",
        data: {},
      });
      await outbox.commit(operation);
      for (let written = 0; written < MAX_JOB_ROWS;) {
        const commit = w.store.atomic(), job = { v: 1, kind: "deliver", endpoint: paused.id, items: [] };
        for (let i = 0; i < 500; i++) {
          commit.set(jobKeys.parked(paused.id, ulidFloor(w.now() + written++) as JobId), job);
        }
        await commit.commit();
      }
      const waiting = await allOf(site, "/v1/events?delivery_status=waiting");
      assert.deepEqual(waiting.map(({ id }) => id), [unrouted.id, inLine!.id, parked!.id]);
    }),
);

Deno.test("failures: a listed event has the status by which it passed the filter", () =>
  world(async (w) => {
    const site = await siteOf(w), { tenant } = await pickyEndpoint(w);
    await w.done(w.append(tenant, refusedEvents(9)));
    await w.advance(SECOND_MS);
    const { search } = site.services, find = search.find.bind(search);
    search.find = async (request) => {
      const found = await find(request),
        [{ id }] = await allOf(site, `/v1/tenants/${tenant.id}/webhooks?limit=1`);
      await site.ok("PATCH", `/v1/webhooks/${id}`, { enabled: false });
      return found;
    };
    const listed = await allOf(site, "/v1/events?delivery_status=retrying");
    assert.deepEqual(listed.map(({ delivery }) => delivery.status), ["retrying"]);
  }));

Deno.test("failures: a page of all tenants does not read the endpoints whose failures are older than it", () =>
  world(async (w) => {
    const site = await siteOf(w), { tenant } = await pickyEndpoint(w), others = 10_000;
    for (let i = 0; i < others;) {
      const commit = w.store.atomic();
      do {
        const index = failureKeys.undeliveredIn(`whk_${ulidFloor(i)}` as EndpointId, "ended");
        commit.set([...index, ulidFloor(i)], true);
      } while (++i % 500 !== 0);
      await commit.commit();
    }
    await w.done(w.append(tenant, refusedEvents(...Array(100).fill(9))));
    await w.advance(30 * SECOND_MS);
    const { kv } = w.first, { list } = kv;
    let lists = 0;
    kv.list = (...args) => (lists++, list(...args));
    const rows = await rowsReadBy(w, async () => {
      const { data } = await site.ok("GET", "/v1/events?delivery_status=undelivered&limit=25");
      assert.equal(data.length, 25);
    });
    assert.ok(rows < others + 1_000 && lists < 100, `${rows} rows, ${lists} range reads`);
  }));
