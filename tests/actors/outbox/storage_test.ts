/** What tenants store is known, and who may not store more is refused. */
import assert from "node:assert/strict";
import { retain } from "../../../actors/delivery/retention/retain.ts";
import { eraseEvents } from "../../../actors/mail/erasure/store.ts";
import { makeOutbox } from "../../../actors/outbox/atomic_outbox.ts";
import { ApiError } from "../../../lib/errors.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../lib/limits.ts";
import type { DiskRoom } from "../../../lib/runtime/ports.ts";
import { EVENT_OVERHEAD_BYTES } from "../../../lib/store/events/event_index.ts";
import { eventRowOf } from "../../../lib/store/events/event_row.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { type Isolate, type World, world } from "../../support/world.ts";
import { countTypes } from "../../../actors/event_types/type_usage.ts";

const TEXT = { data: { text: "x".repeat(1_000) } };
const GB = 1_000 ** 3;

/** What the tenant's events and types take, by their own rows. */
async function truth(w: World, tenant: TenantRow): Promise<number> {
  let bytes = await countTypes({ kv: w.store }, tenant.id) ?? 0;
  for await (const { key, value } of w.store.list({ prefix: eventKeys.events() })) {
    const row = eventRowOf(key[1] as never, value)!;
    if (row.tenant === tenant.id) {
      bytes += EVENT_OVERHEAD_BYTES + ((row.body as Uint8Array | null)?.length ?? 0);
    }
  }
  return bytes;
}

async function known(w: World, tenant: TenantRow, at: Isolate = w.first): Promise<number> {
  const [usage] = await w.done(at.system.storage.usageOf([tenant]));
  return usage!.bytes;
}

/** The code of a refusal and its `details.limit`, or null when the event was taken. */
async function refusalOf(w: World, tenant: TenantRow, at: Isolate = w.first): Promise<string | null> {
  try {
    await w.done(w.append(tenant, [TEXT], "owner", at));
    return null;
  } catch (error) {
    assert.ok(error instanceof ApiError);
    assert.equal(error.status, 429);
    return `${error.code} ${error.details?.limit}`;
  }
}

Deno.test("storage: what a tenant's events take is known at once, after a crash, and at other instances", () =>
  world(async (w) => {
    const tenant = await w.tenant(), other = await w.tenant();
    await w.append(tenant, Array.from({ length: 20 }, () => TEXT));
    await w.append(other, 3);
    assert.equal(await known(w, tenant), await truth(w, tenant));
    assert.ok(await truth(w, tenant) > 20_000);
    w.first.crash();
    const next = await w.isolate();
    await w.jump(5 * MINUTE_MS);
    assert.equal(await known(w, tenant, next), await truth(w, tenant));
    await w.append(tenant, [TEXT], "owner", next);
    for (let minute = 0; minute < 20; minute++) {
      await w.append(tenant, [TEXT], "owner", next);
      assert.equal(await known(w, tenant, next), await truth(w, tenant), `after ${minute} minutes`);
      await w.jump(MINUTE_MS);
    }
  }));

Deno.test("storage: events that nobody counted are added up: a store of the release before, an application's own", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    await w.append(tenant, Array.from({ length: 30 }, () => TEXT));
    for (let i = 0; i < 10; i++) await w.append(tenant, [TEXT], `owner-${i}`);
    for await (
      const { key, value } of w.store.list<string>({ prefix: eventKeys.eventsOfTenant(tenant.id) })
    ) {
      const { bytes, ...before } = JSON.parse(value);
      assert.ok(bytes > 0);
      await w.store.set(key, JSON.stringify(before));
    }
    const { catalogue, ids, eventTypes } = w.first.system;
    await eventTypes.put(tenant.id, { name: "order.paid", description: "", schema: {}, example: {} });
    const outbox = makeOutbox({ kv: w.store, now: w.now, ids, catalogue, doorbell: false });
    const operation = w.store.atomic();
    await outbox.append(operation, { tenant: tenant.id, owner: "order-1", type: "order.paid", ...TEXT });
    assert.ok((await outbox.commit(operation)).ok);
    await w.jump(5 * MINUTE_MS);
    const next = await w.isolate();
    assert.equal(await known(w, tenant, next), await truth(w, tenant));
  }));

Deno.test("storage: what is erased counts no more", () =>
  world(async (w) => {
    const tenant = await w.tenant(), events = await w.append(tenant, [TEXT, TEXT, TEXT]);
    await w.jump(5 * MINUTE_MS);
    assert.equal(await known(w, tenant), await truth(w, tenant));
    const job = { kind: "job", tenant: tenant.id, id: "era_1" } as const;
    await w.done(w.first.system.owners.run(job, (tx) => eraseEvents(tx, [events[1]!.key])));
    assert.ok(await truth(w, tenant) < 4_000);
    assert.equal(await known(w, tenant), await truth(w, tenant));
  }));

Deno.test("storage: what retention deletes counts no more, and a part of a window is as good as right", () =>
  world(async (w) => {
    const tenant = await w.tenant(null, { retention: { events_days: 2 } });
    for (let hour = 0; hour < 96; hour++) {
      await w.append(tenant, [TEXT]);
      await w.jump(HOUR_MS);
      await w.done(retain(w.first.system));
    }
    const real = await truth(w, tenant), figure = await known(w, tenant);
    assert.ok(real > 0 && Math.abs(figure - real) < 0.05 * real, `${figure} for ${real}`);
    await w.jump(3 * DAY_MS);
    await w.done(retain(w.first.system));
    await w.jump(5 * MINUTE_MS);
    assert.deepEqual([await known(w, tenant), await truth(w, tenant)], [0, 0]);
  }));

Deno.test("storage: at its quota a tenant is refused, the others are not, and it goes on once there is room", () =>
  world(async (w) => {
    const small = await w.tenant(null, { storage_quota_bytes: 5_000 }), free = await w.tenant();
    const any = await w.tenant(null, { storage_quota_bytes: 0 });
    for (let i = 0; i < 4; i++) assert.equal(await refusalOf(w, small), null);
    const before = await truth(w, small);
    assert.equal(await refusalOf(w, small), "storage_full storage_quota");
    assert.equal(await truth(w, small), before, "nothing of a refused event is stored");
    for (let i = 0; i < 20; i++) {
      assert.deepEqual([await refusalOf(w, free), await refusalOf(w, any)], [null, null]);
    }
    await w.append(free, Array.from({ length: 10 }, () => TEXT));
    await w.append(any, Array.from({ length: 10 }, () => TEXT));
    assert.equal(await refusalOf(w, free), "storage_full storage_quota", "the setting's quota");
    assert.equal(await refusalOf(w, any), null, "0 is none");
    await w.jump(31 * DAY_MS);
    await w.done(retain(w.first.system));
    await w.jump(5 * MINUTE_MS);
    await refusalOf(w, small); // whoever asks has the figure renewed
    assert.equal(await refusalOf(w, small), null);
  }, { storageQuotaBytes: 40_000 }));

Deno.test("storage: under a tenth of the disk free, who stores more than is left is refused first", () => {
  const room: DiskRoom = { free: 20 * GB, size: 100 * GB };
  return world(async (w) => {
    const large = await w.tenant(), small = await w.tenant();
    await w.append(large, Array.from({ length: 40 }, () => TEXT));
    await w.append(small, Array.from({ length: 5 }, () => TEXT));
    const both = async (free: number) => {
      room.free = free;
      await w.advance(6_000);
      return [await refusalOf(w, large), await refusalOf(w, small)];
    };
    const refused = "storage_full disk", disk = room.size;
    assert.deepEqual(await both(9 * GB), [null, null], "both are far smaller than what is left");
    room.size = 1_000_000;
    assert.deepEqual(await both(101_000), [null, null], "a tenth is free");
    assert.deepEqual(await both(50_000), [refused, null]);
    assert.deepEqual(await both(75_000), [refused, null], "a little more room lets nobody in");
    assert.deepEqual(await both(5_000), [refused, refused]);
    assert.deepEqual(await both(90_000), [null, null]);
    assert.deepEqual(await both(25_000), [refused, null]);
    room.size = disk;
    assert.deepEqual(await both(50 * GB), [null, null]);
  }, { disk: () => Promise.resolve({ ...room }) });
});
