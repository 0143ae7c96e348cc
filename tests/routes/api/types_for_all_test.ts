/** Event types that are registered once, for all tenants or a partner's, and what a tenant sees of them. */
import assert from "node:assert/strict";
import { createTenant } from "../../../actors/accounts/tenants/tenancy.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import type { TenantId } from "../../../lib/ids.ts";
import { watch, type WatchedKv } from "../../support/watched_kv.ts";
import { type Api, type Json, refused, URL_OK, withApi, world } from "./support.ts";
import { sized } from "../../support/sizes.ts";

const TYPES = Array.from({ length: 30 }, (_, i) => `order.step_${String(i).padStart(2, "0")}`);
const TENANTS = sized(50, 1_000);
const FAMILY = eventKeys.eventTypes("platform")[0];

/** A type whose data is one number, `n`, not below `least`. */
const numbered = (least: number) => ({
  schema: { type: "object", properties: { n: { type: "integer", minimum: least } }, required: ["n"] },
  example: { n: least },
});

async function put(api: Api, key: string, path: string, body: Json): Promise<void> {
  const answer = await api.call("PUT", path, { key, body });
  assert.ok(answer.status < 300, answer.text);
}

const append = (api: Api, key: string, tenant: TenantId, type: string, n: number) =>
  api.call("POST", `/v1/tenants/${tenant}/owners/one/events`, { key, body: { type, data: { n } } });

Deno.test("types for all: registered once, 30 types serve many new tenants, and their rows are read once", async () => {
  let kv!: WatchedKv;
  await withApi(async (api) => {
    const { secret: key } = await api.key();
    for (const type of TYPES) await put(api, key, `/v1/event-types/${type}`, numbered(1));
    const reads = { ofTenants: 0, ofPlatform: 0 };
    kv.beforeRead = ([family, whose]) => {
      if (family === FAMILY) reads[whose === "platform" ? "ofPlatform" : "ofTenants"]++;
    };
    const events = TYPES.map((type) => ({ type, data: { n: 1 } }));
    const newTenant = (_: unknown, i: number): Promise<TenantRow> =>
      createTenant(api.services, { slug: `shop-${i}`, name: "Shop", partner: null }, null);
    for (const { id } of await Promise.all(Array.from({ length: TENANTS }, newTenant))) {
      const answer = await api.call("POST", `/v1/tenants/${id}/owners/one/events/batch`, {
        key,
        body: { events },
      });
      assert.equal(answer.status, 201, answer.text);
      assert.equal(answer.body.data.length, TYPES.length);
    }
    assert.deepEqual(reads, { ofTenants: 2 * TENANTS, ofPlatform: 0 }, "two small reads a tenant");
  }, { wrap: (store) => kv = watch(store) })();
});

Deno.test(
  "types for all: a tenant's own type hides the partner's, and that one the platform's",
  withApi(async (api) => {
    const w = await world(api), { p, q } = w;
    await put(api, w.platform, "/v1/event-types/order.paid", numbered(1));
    const least = async (tenant: TenantId): Promise<number> => {
      for (let n = 1;; n++) {
        if ((await append(api, w.platform, tenant, "order.paid", n)).status < 300) return n;
      }
    };
    const all = async () => [await least(p.tenant), await least(q.tenant), await least(w.lone)];
    assert.deepEqual(await all(), [1, 1, 1]);
    await put(api, p.key, "/v1/event-types/order.paid", numbered(2));
    assert.deepEqual(await all(), [2, 1, 1]);
    await put(api, p.tenantKey, `/v1/tenants/${p.tenant}/event-types/order.paid`, numbered(3));
    assert.deepEqual(await all(), [3, 1, 1]);

    const seen = async (key: string) => {
      const one = (await api.call("GET", "/v1/event-types/order.paid", { key })).body;
      const { data } = (await api.call("GET", "/v1/event-types", { key })).body;
      assert.deepEqual(data, [one]);
      return [one.scope, one.example.n];
    };
    assert.deepEqual(await Promise.all([w.platform, p.key, p.tenantKey, q.key, q.tenantKey].map(seen)), [
      ["platform", 1],
      ["partner", 2],
      ["tenant", 3],
      ["platform", 1],
      ["platform", 1],
    ]);
  }),
);

Deno.test(
  "types for all: the list has each name once, from the last, page by page",
  withApi(async (api) => {
    const { p, platform } = await world(api);
    for (const name of ["a.one", "b.two", "d.four"]) {
      await put(api, platform, `/v1/event-types/${name}`, numbered(1));
    }
    for (const name of ["b.two", "c.three"]) await put(api, p.key, `/v1/event-types/${name}`, numbered(1));
    for (const name of ["b.two", "e.five"]) {
      await put(api, p.tenantKey, `/v1/tenants/${p.tenant}/event-types/${name}`, numbered(1));
    }
    const found: string[] = [];
    for (let cursor = "";;) {
      const { body } = await api.call("GET", `/v1/event-types?limit=2${cursor}`, { key: p.tenantKey });
      found.push(...body.data.map(({ name, scope }: Json) => `${name} ${scope}`));
      if (body.next_cursor === null) break;
      cursor = `&cursor=${body.next_cursor}`;
    }
    assert.deepEqual(found, [
      "e.five tenant",
      "d.four platform",
      "c.three partner",
      "b.two tenant",
      "a.one platform",
    ]);
  }),
);

Deno.test(
  "types for all: a tenant's endpoint may name them, a tenant's key registers only its own, and one that came later is found",
  withApi(async (api) => {
    const { p, platform } = await world(api), path = `/v1/tenants/${p.tenant}/webhooks`;
    const create = (events: string[]) =>
      api.call("POST", path, { key: p.tenantKey, body: { url: URL_OK, events } });
    refused(await create(["order.paid"]), 400, "invalid_request", ["events.0"]);
    refused(await append(api, platform, p.tenant, "order.paid", 1), 400, "invalid_request", ["type"]);

    // As another isolate registers it: nothing here is told.
    await api.kv.set(eventKeys.eventType("platform", "order.paid"), { name: "order.paid", ...numbered(1) });
    assert.equal((await append(api, platform, p.tenant, "order.paid", 1)).status, 201);
    assert.equal((await create(["order.paid"])).status, 201);

    const call = { key: p.tenantKey, body: numbered(1) };
    assert.equal((await api.call("PUT", "/v1/event-types/order.sent", call)).body.scope, "tenant");
    refused(
      await api.call("GET", "/v1/event-types/order.sent", { key: platform }),
      404,
      "event_type_not_found",
    );
  }),
);
