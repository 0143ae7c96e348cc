/** A pass skips idle tenants and endpoints by their watermarks, and still finds every old row. */
import assert from "node:assert/strict";
import { PassCache, SUBJECTS_PER_READ } from "../../../../actors/delivery/retention/pass.ts";
import { retain } from "../../../../actors/delivery/retention/retain.ts";
import { type EndpointId, type EventKey, idOfKey, ulidFloor } from "../../../../lib/ids.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { writeAll } from "../../../../lib/store/commit/commit_batch.ts";
import { indexWrites } from "../../../../lib/store/events/event_index.ts";
import { eventWrites, loadEvent } from "../../../../lib/store/events/event_store.ts";
import { totalOf } from "../../../../lib/store/events/usage.ts";
import type { KvKey } from "../../../../lib/store/key.ts";
import { attemptKeys } from "../../../../lib/store/rows/attempts.ts";
import { endpointKeys } from "../../../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import { orderKeys } from "../../../../lib/store/rows/order.ts";
import { recoveryKeys } from "../../../../lib/store/rows/recoveries.ts";
import { retentionKeys } from "../../../../lib/store/rows/retention.ts";
import { storeKeys } from "../../../../lib/store/rows/store.ts";
import { tenantKeys, type TenantRow } from "../../../../lib/store/rows/tenants.ts";
import { type World, world } from "../../../support/world.ts";

const URL = "https://hooks.example.com/in";

const count = async (w: World, prefix: KvKey): Promise<number> =>
  (await Array.fromAsync(w.store.list({ prefix }))).length;

async function passAfter(w: World, ms: number): Promise<void> {
  await w.jump(ms);
  await retain(w.first.system);
}

interface Crowd {
  tenant: TenantRow;
  endpoint: EndpointId;
  event: EventKey;
}

/** One tenant with a delivered event, and idle ones with an endpoint each. All of them have their watermarks. */
async function crowd(w: World, size: number = SUBJECTS_PER_READ): Promise<Crowd> {
  const tenant = await w.tenant(), endpoint = await w.endpoint(tenant, URL), { ids } = w.first;
  const [event] = await w.append(tenant);
  await w.advance(5_000);
  for (let n = 1; n < size; n++) {
    const tenant_id = ids.next("tenant"), id = ids.next("endpoint");
    await w.store.atomic().set(tenantKeys.tenant(tenant_id), { ...tenant, id: tenant_id })
      .set(endpointKeys.endpoint(id), { ...endpoint, id, tenant_id }).commit();
  }
  await passAfter(w, 2 * HOUR_MS);
  assert.equal(await count(w, retentionKeys.watermarks("endpoints")), size);
  return { tenant, endpoint: endpoint.id, event: event!.key };
}

async function change(w: World, key: KvKey, fields: object): Promise<void> {
  await w.store.set(key, { ...(await w.store.get<object>(key)).value, ...fields });
}

Deno.test("retention: an idle pass of a new instance takes under 8.4 store calls for 100 tenants, also in several runs", () =>
  world(async (w) => {
    await crowd(w, 600);
    await w.jump(HOUR_MS);
    const { kv, system } = await w.isolate(), before = kv.reads + kv.commits, cache = new PassCache();
    const task = { pace: async () => 400, checkpoint: () => false };
    let runs = 1;
    while ((await retain(system, task, cache)).state === "unfinished") runs++;
    const calls = kv.reads + kv.commits - before;
    assert.equal(runs, 3);
    assert.ok(calls < 6 * 8.4, `${calls} calls`);
  }));

Deno.test("retention: watermarks delay neither an event nor its attempt", () =>
  world(async (w) => {
    const { endpoint } = await crowd(w), left: number[][] = [];
    for (const ms of [30 * DAY_MS - 3 * HOUR_MS, HOUR_MS, DAY_MS]) {
      await passAfter(w, ms);
      left.push([await count(w, eventKeys.events()), await count(w, attemptKeys.attemptsOf(endpoint))]);
    }
    assert.deepEqual(left, [[1, 1], [0, 1], [0, 0]]);
  }));

Deno.test("U1: a period that is shortened by a release without watermarks applies in the next pass", () =>
  world(async (w) => {
    const { tenant, endpoint } = await crowd(w);
    await passAfter(w, 3 * DAY_MS);
    await change(w, tenantKeys.tenant(tenant.id), {
      policy: { ...tenant.policy, retention: { events_days: 1 } },
    });
    await passAfter(w, HOUR_MS);
    assert.equal(await count(w, eventKeys.events()) + await count(w, attemptKeys.attemptsOf(endpoint)), 0);
  }));

Deno.test("retention: an event that is dated below its tenant's watermark leaves in the next pass", () =>
  world(async (w) => {
    const { event } = await crowd(w), { kv } = w.first;
    const at = w.now() - 40 * DAY_MS, key = ulidFloor(at) as EventKey, commit = kv.atomic();
    const backdated = { ...(await loadEvent(kv, event))!, key, id: idOfKey(key), at };
    writeAll(commit, [...eventWrites(backdated), ...indexWrites([backdated])]);
    await commit.commit();
    await passAfter(w, HOUR_MS);
    assert.equal(await loadEvent(kv, key), null);
  }));

Deno.test("retention: a row that a new endpoint gets for an old event leaves with that event", () =>
  world(async (w) => {
    const { tenant, event } = await crowd(w),
      endpoints = [await w.endpoint(tenant, `${URL}/1`), await w.endpoint(null, `${URL}/2`)];
    await passAfter(w, 20 * DAY_MS);
    for (const { id } of endpoints) await w.store.set(recoveryKeys.missed(id, event), true);
    await passAfter(w, 10 * DAY_MS);
    for (const { id } of endpoints) assert.equal(await count(w, recoveryKeys.missedOf(id)), 0);
  }));

Deno.test("retention: the lines of an order that ended after the last pass leave an hour later", () =>
  world(async (w) => {
    const { endpoint } = await crowd(w), lines = orderKeys.linesOf(endpoint);
    await w.jump(30 * MINUTE_MS);
    await change(w, endpointKeys.endpoint(endpoint), { order: 2, updated_at: w.now() });
    await passAfter(w, 30 * MINUTE_MS);
    await w.store.set([...lines, 1, "owner"], {});
    await passAfter(w, HOUR_MS);
    assert.equal(await count(w, lines), 0);
  }));

Deno.test("K1: a watermark from a clock that was ahead hides no row", () =>
  world(async (w) => {
    const { endpoint } = await crowd(w);
    await change(w, retentionKeys.watermark("endpoints", endpoint), { oldest: w.now() + 365 * DAY_MS });
    await passAfter(w, 31 * DAY_MS);
    assert.equal(await count(w, attemptKeys.attemptsOf(endpoint)), 0);
  }));

Deno.test("retention: a pass counts the storage of a tenant with new events, also after a clock that was ahead", () =>
  world(async (w) => {
    const { tenant } = await crowd(w);
    const bytes = async (): Promise<number> =>
      totalOf((await w.first.kv.get(tenantKeys.usage(tenant.id))).value);
    const ofOne = await bytes();
    assert.ok(ofOne > 0);
    for (const [i, fields] of [{}, { counted: w.now() + DAY_MS }].entries()) {
      await w.append(tenant);
      await w.advance(5_000);
      await change(w, storeKeys.retention(), fields);
      await passAfter(w, HOUR_MS);
      assert.equal(await bytes(), (i + 2) * ofOne);
    }
  }));

Deno.test("retention: the watermark of a deleted endpoint leaves after it", () =>
  world(async (w) => {
    const { endpoint } = await crowd(w, SUBJECTS_PER_READ + 1);
    await change(w, endpointKeys.endpoint(endpoint), { deleted_at: w.now() });
    await passAfter(w, 32 * DAY_MS);
    await passAfter(w, HOUR_MS);
    assert.equal(await count(w, retentionKeys.watermarks("endpoints")), SUBJECTS_PER_READ);
  }));
