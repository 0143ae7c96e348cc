/** What the events of many quiet tenants read, and how many round trips that takes. */
import assert from "node:assert/strict";
import { RepairCheck } from "../../../actors/delivery/repair/check.ts";
import { Pace } from "../../../actors/delivery/repair/pace.ts";
import { findTenant } from "../../../actors/ingest/resolve_tenants.ts";
import { ulidFloor } from "../../../lib/ids.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import { getValues } from "../../../lib/store/kv.ts";
import { tenantKeys, type TenantRow } from "../../../lib/store/rows/tenants.ts";
import { withApi, world as apiWorld } from "../../routes/api/support.ts";
import { type World, world } from "../../support/world.ts";

const URL = "https://hooks.example.com/in";
const TENANTS = 8;

const urlOf = ({ id }: TenantRow): string => `${URL}/${id}`;

async function createTenants(w: World): Promise<TenantRow[]> {
  const tenants: TenantRow[] = [];
  while (tenants.length < TENANTS) {
    tenants.push(await w.tenant());
    await w.endpoint(tenants.at(-1)!, urlOf(tenants.at(-1)!));
  }
  return tenants;
}

const appendToEach = (w: World, tenants: TenantRow[]): Promise<unknown> =>
  w.done(Promise.all(tenants.map((tenant) => w.append(tenant))));

/** The key families that the work reads, by round trip. Reads are held until no other call to the store is running. */
async function roundTrips(w: World, work: () => Promise<unknown>): Promise<string[][]> {
  const { kv } = w.first, trips: string[][] = [], held: { family: string; resume(): void }[] = [];
  kv.beforeRead = ([family]) => new Promise((resume) => held.push({ family: String(family), resume }));
  const timer = setInterval(() => {
    if (held.length === 0 || kv.busy > held.length) return;
    trips.push(held.map(({ family }) => family));
    for (const { resume } of held.splice(0)) resume();
  });
  try {
    await w.done(work());
  } finally {
    clearInterval(timer);
    kv.beforeRead = null;
  }
  return trips;
}

/** How many reads of the family each round trip has, where it has any. */
const readsOf = (trips: string[][], family: string): number[] =>
  trips.map((trip) => trip.filter((one) => one === family).length).filter((count) => count > 0);

Deno.test("quiet tenants: one round trip refills the caches of a tenant, its types and its endpoints", () =>
  world(async (w) => {
    const { system } = w.first, tenants = await createTenants(w);
    await system.eventTypes.put("platform", { name: "order.paid", description: "", schema: {}, example: {} });
    await appendToEach(w, tenants);
    await w.jump(MINUTE_MS);
    const lookUp = async ({ id }: TenantRow): Promise<void> => {
      await findTenant(system, { id: "outbox", scope: { level: "platform" }, mayCreateTenants: false }, id);
      await system.eventTypes.check(id, "order.paid", {});
      assert.equal((await system.directory.candidates({ tenant: id, partner: null })).length, 1);
    };
    await w.done(lookUp(tenants[0]!)); // it reads what all tenants share
    const trips = await roundTrips(w, () => lookUp(tenants[1]!));
    assert.deepEqual([trips.length, readsOf(trips, "endpoint_of"), readsOf(trips, "event_type")], [1, [1], [
      1,
    ]]);
  }));

Deno.test(
  "quiet tenants: with a tenant's key, the types are read beside the tenant's row",
  withApi(async (api) => {
    const { platform, loneKey } = await apiWorld(api), { kv } = api.services, { list, getMany } = kv;
    await api.call("PUT", "/v1/event-types/order.paid", { key: platform, body: { schema: {}, example: {} } });
    await api.idle();
    api.now += MINUTE_MS;
    const steps: string[] = [];
    kv.list = (selector, options) => {
      if ("prefix" in selector && selector.prefix[0] === "event_type") steps.push("types requested");
      return list.bind(kv)(selector, options);
    };
    kv.getMany = (keys) =>
      getMany.bind(kv)(keys).finally(() => keys[0]?.[0] === "tenant" && steps.push("tenant read"));
    const sent = await api.call("POST", "/v1/events", {
      key: loneKey,
      body: { type: "order.paid", data: {} },
    });
    assert.deepEqual([sent.status, steps], [201, ["types requested", "tenant read"]]);
  }),
);

Deno.test("quiet tenants: a fan-out lists its tenants' endpoints side by side, and the platform's once", () =>
  world(async (w) => {
    const tenants = await createTenants(w), { directory } = w.first.system;
    await w.endpoint(null, URL);
    await appendToEach(w, tenants);
    directory.invalidate();
    assert.deepEqual(readsOf(await roundTrips(w, () => appendToEach(w, tenants)), "endpoint_of"), [
      TENANTS + 1,
    ]);
    assert.equal(w.net.to(URL).length, 2 * TENANTS);
    for (const tenant of tenants) assert.equal(w.net.to(urlOf(tenant)).length, 2);
    const event = { tenant: tenants[0]!.id, partner: null };
    assert.equal(
      await directory.candidates(event),
      await directory.candidates(event),
      "the filters' index is kept",
    );
  }));

Deno.test("quiet tenants: without a quota, the sweep adds up their usage, and their events do not", () =>
  world(async (w) => {
    const tenants = await createTenants(w);
    await appendToEach(w, tenants);
    await w.jump(5 * MINUTE_MS);
    assert.deepEqual(readsOf(await roundTrips(w, () => appendToEach(w, tenants)), "usage"), []);
    assert.deepEqual(readsOf(await roundTrips(w, () => w.first.system.storage.catchUp()), "usage"), [
      TENANTS,
    ]);
    const rows = await getValues(w.store, tenants.map(({ id }) => tenantKeys.usage(id)));
    assert.deepEqual(rows.map((row) => row?.parts.length), Array(TENANTS).fill(1));
  }));

Deno.test("quiet tenants: the check for dropped deliveries lists their endpoints side by side", () =>
  world(async (w) => {
    await appendToEach(w, await createTenants(w));
    await w.jump(MINUTE_MS);
    const { d } = w.first.system.flow,
      pace = new Pace({ checkpoint: () => false, pace: async () => 0, sleep: async () => {} });
    const check = new RepairCheck({ ...d, ...w.first.system, betweenRecords: (work) => work() }, pace);
    const trips = await roundTrips(w, () => check.addRange("", ulidFloor(w.now()), () => false));
    assert.deepEqual([check.report.events, readsOf(trips, "endpoint_of")], [TENANTS, [TENANTS + 1]]);
  }));

Deno.test("F1: a record that changes many endpoints reads them side by side", () =>
  world(async (w) => {
    const tenants = await createTenants(w), response = Promise.withResolvers<number>();
    for (const tenant of tenants) w.net.at(urlOf(tenant), () => response.promise);
    await appendToEach(w, tenants);
    const trips = await roundTrips(w, async () => response.resolve(410));
    assert.equal(w.first.disabled.length, TENANTS);
    assert.equal(readsOf(trips, "endpoint")[0], TENANTS);
  }));
