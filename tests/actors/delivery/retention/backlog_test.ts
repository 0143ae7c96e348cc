/** Retention with more old rows than a page holds: its turns, its rests and its lag. */
import assert from "node:assert/strict";
import {
  MAX_BACKLOG,
  MAX_BACKLOG_OF_TENANT,
  Progress,
} from "../../../../actors/delivery/retention/progress.ts";
import { PAGE_SIZE } from "../../../../actors/delivery/retention/range.ts";
import { retain, type Retained, RUN_MS } from "../../../../actors/delivery/retention/retain.ts";
import { registerRetention } from "../../../../actors/delivery/retention/task.ts";
import { checkRetention } from "../../../../actors/doctor/storage.ts";
import type { EndpointId, EventKey, GivenId } from "../../../../lib/ids.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../../lib/limits.ts";
import { BackgroundRunner } from "../../../../lib/runtime/background/runner.ts";
import type { Timers } from "../../../../lib/runtime/ports.ts";
import type { KvKey } from "../../../../lib/store/key.ts";
import { attemptKeys } from "../../../../lib/store/rows/attempts.ts";
import { eventKeys } from "../../../../lib/store/rows/events.ts";
import { recoveryKeys } from "../../../../lib/store/rows/recoveries.ts";
import { retentionLagMs } from "../../../../lib/store/rows/retention.ts";
import { storeKeys } from "../../../../lib/store/rows/store.ts";
import { tenantKeys, type TenantRow } from "../../../../lib/store/rows/tenants.ts";
import { makeIsolate } from "../../../support/isolate.ts";
import { eventually } from "../../../support/within.ts";
import { type World, world } from "../../../support/world.ts";

const URL = "https://hooks.example.com/in", ONE_DAY = { retention: { events_days: 1 } };

const count = async (w: World, prefix: KvKey): Promise<number> =>
  (await Array.fromAsync(w.store.list({ prefix }, { batchSize: 500 }))).length;
const lagOf = async (w: World): Promise<number> =>
  retentionLagMs((await w.first.kv.get(storeKeys.retention())).value, w.now());

/** A run that ends after so many steps. */
function runSteps(w: World, steps: number): Promise<Retained> {
  const pace = async (): Promise<number> => --steps > 0 ? 0 : Infinity;
  return w.done(retain(w.first.system, { pace, checkpoint: () => false }));
}

async function tenantWithEvents(w: World, pages: number): Promise<TenantRow> {
  const tenant = await w.tenant(null, ONE_DAY);
  for (let n = 0; n < pages * PAGE_SIZE; n += 250) await w.append(tenant, 250);
  return tenant;
}

/** Writes bare rows, which are much faster to create than deliveries. */
async function fill(
  w: World,
  pages: number,
  keyOf: (event: EventKey) => KvKey,
  value: unknown,
): Promise<void> {
  for (let n = 0; n < pages * PAGE_SIZE; n += 500) {
    const commit = w.store.atomic();
    for (let i = 0; i < 500; i++) commit.set(keyOf(w.first.ids.ulid() as EventKey), value);
    await commit.commit();
  }
}

async function endpointWithMissed(w: World, tenant: TenantRow | null, pages: number): Promise<EndpointId> {
  const { id } = await w.endpoint(tenant, URL);
  await fill(w, pages, (event) => recoveryKeys.missed(id, event), true);
  return id;
}

Deno.test("F1: a tenant with many old events holds up neither another's events nor attempts, and shows as lag", () =>
  world(async (w) => {
    const large = await tenantWithEvents(w, 3.5),
      small = await w.tenant(null, ONE_DAY),
      { id } = await w.endpoint(small, URL);
    await w.done(w.append(small, 3));
    assert.ok(await count(w, attemptKeys.attemptsOf(id)) > 0);
    await w.jump(3 * DAY_MS);
    assert.equal((await runSteps(w, 6)).state, "unfinished");
    assert.equal(
      await count(w, eventKeys.eventsOfTenant(small.id)) + await count(w, attemptKeys.attemptsOf(id)),
      0,
    );
    assert.equal(await count(w, eventKeys.events()), 1.5 * PAGE_SIZE);
    assert.equal(await lagOf(w), 2 * DAY_MS);
    assert.match(
      JSON.stringify(await checkRetention(w.first.kv, w.now())),
      new RegExp(`48 hours behind, for ${large.id}"`),
    );

    await w.done(retain((await w.isolate()).system));
    assert.deepEqual([await count(w, eventKeys.events()), await lagOf(w)], [0, 0]);
    await w.jump(3 * HOUR_MS);
    assert.equal(await lagOf(w), 2 * HOUR_MS, "a pass that nobody runs is lag, too");
  }));

Deno.test("F1: tenants take turns in a backlog, however many ranges each has, and a full backlog fits its row", () =>
  world(async (w) => {
    const { ids, system } = w.first, [many, one] = [ids.next("tenant"), ids.next("tenant")];
    const progress = new Progress(system.committer, { phase: "tenants", after: null, due: 0 }, null);
    const add = (tenant = ids.next("tenant")): boolean =>
      progress.enqueue({
        range: "attempts",
        tenant,
        endpoint: ids.next("endpoint"),
        from: `dlv_${ids.ulid()}+ `,
        since: w.now(),
      });
    [many, many, many, one].forEach((tenant) => add(tenant));
    const turns = Array.from({ length: 6 }, () => {
      const range = progress.dequeue();
      progress.enqueue(range);
      return range;
    });
    assert.deepEqual(turns.map(({ tenant }) => tenant), [many, one, many, one, many, one]);
    assert.equal(new Set(turns).size, 4);
    for (let n = 4; n < MAX_BACKLOG; n++) assert.ok(add());
    assert.ok(!add());
    await progress.save();
  }));

Deno.test("retention: a range that finds the backlog full makes the next pass due at once", () =>
  world(async (w) => {
    const id = await endpointWithMissed(w, null, 1.5);
    await w.jump(40 * DAY_MS);
    const other = { range: "of a later release", tenant: null, endpoint: null, from: "", since: w.now() };
    const backlog = Array(MAX_BACKLOG_OF_TENANT).fill(other);
    await w.store.set(storeKeys.retention(), { phase: "endpoints", after: null, due: w.now(), backlog });
    await runSteps(w, 1);
    assert.equal(await lagOf(w), 10 * DAY_MS);
    await w.done(retain(w.first.system));
    assert.deepEqual([await count(w, recoveryKeys.missedOf(id)), await lagOf(w)], [0, 0]);
  }));

Deno.test("retention: a period that is lengthened while its tenant is in the backlog keeps the remaining events", () =>
  world(async (w) => {
    const tenant = await tenantWithEvents(w, 1.5);
    await w.jump(3 * DAY_MS);
    await runSteps(w, 1);
    await w.store.set(tenantKeys.tenant(tenant.id), {
      ...tenant,
      policy: { ...tenant.policy, retention: { events_days: 9 } },
    });
    await w.done(retain(w.first.system));
    assert.deepEqual([await count(w, eventKeys.events()), await lagOf(w)], [PAGE_SIZE / 2, 0]);
  }));

Deno.test("retention: over a page of open deliveries keep their attempts, are no lag, and hide no finished delivery", () =>
  world(async (w) => {
    const tenant = await tenantWithEvents(w, 0), { id } = await w.endpoint(tenant, URL);
    w.net.at(URL, 500);
    await w.done(w.append(tenant));
    const open = { status: null, attempt: 0, first: 1, succeeded: false, dead: false, ids: [] },
      bare: KvKey[] = [];
    await fill(w, 1, (event) => (bare.push(attemptKeys.deliveryState(id, event)), bare.at(-1)!), open);
    await w.done(w.append(tenant));
    await fill(w, 0.5, (event) => attemptKeys.deliveryState(id, event), {
      ...open,
      status: "dead",
      attempt: 1,
    });
    const attempts = await count(w, attemptKeys.attemptsOf(id));
    w.skewMs = 3 * DAY_MS;
    for (let runs = 0; (await runSteps(w, 1)).state !== "done"; runs++) {
      assert.ok(runs < 10 && await lagOf(w) === 0);
    }
    assert.equal(await count(w, attemptKeys.deliveryStatesOf(id)), PAGE_SIZE + 2);
    assert.equal(await count(w, attemptKeys.attemptsOf(id)), attempts);
    for (const key of bare) await w.store.delete(key); // They have no jobs, which the world's invariants would report.
  }));

Deno.test("retention: events with the longest ids and owners fit its commits, also when it is behind", () =>
  world(async (w) => {
    const tenant = await tenantWithEvents(w, 0);
    for (let n = 0; n < 300; n += 50) {
      const events = Array.from(
        { length: 50 },
        (_, i) => ({ event_id: `${n + i}`.padEnd(256, "x") as GivenId }),
      );
      await w.append(tenant, events, "o".repeat(256));
    }
    await w.done(retain(w.first.system));
    await w.jump(3 * DAY_MS);
    await w.done(retain(w.first.system));
    assert.equal(await count(w, eventKeys.events()), 0);
  }));

const PACES = [
  { why: "rests as long as it works", lagMs: HOUR_MS, isClockStill: false, restFactor: 1 },
  { why: "rests a quarter as long when it is behind", lagMs: DAY_MS, isClockStill: false, restFactor: 0.25 },
  { why: "rests on a clock that stands still", lagMs: HOUR_MS, isClockStill: true, restFactor: 1 },
];
for (const { why, lagMs, isClockStill, restFactor } of PACES) {
  Deno.test(`retention: one wake deletes everything, and ${why}`, () =>
    world(async (w) => {
      const id = await endpointWithMissed(w, null, 3);
      await w.jump(30 * DAY_MS + lagMs);
      await w.store.set(storeKeys.retention(), { phase: "tenants", after: null, due: w.now() - lagMs });
      let workedMs = 0, restedMs = 0;
      w.first.kv.beforeCommit = (keys) =>
        void (workedMs += isClockStill || keys.length === 1 ? 0 : RUN_MS / 2);
      const own = w.time.group().timers;
      const timers: Timers = { ...own, after: (ms, run) => (restedMs += ms, own.after(0, run)) };
      const clock = (): number => workedMs + restedMs;
      const background = new BackgroundRunner({
        timers,
        clock,
        isClockStill,
        failed: (_, error) => assert.ifError(error),
      });
      await registerRetention({ ...w.first.system, background }).wake(true);
      await eventually("a platform may stop the instance", () => !background.busy);
      assert.equal(await count(w, recoveryKeys.missedOf(id)), 0);
      if (isClockStill) assert.ok(restedMs >= 150, `${restedMs} ms for the estimated work`);
      else assert.deepEqual([workedMs > RUN_MS, restedMs], [true, restFactor * workedMs]);
    }));
}

Deno.test("retention: a new instance that finds jobs continues the backlog with its first sweep", () =>
  world(async (w) => {
    const tenant = await tenantWithEvents(w, 1.5);
    await w.jump(3 * DAY_MS + MINUTE_MS);
    await runSteps(w, 1);
    const cold = makeIsolate(w, "started by the cron", { hotHandOff: false });
    w.isolates.push(cold);
    await cold.system.start(false);
    await w.done(w.append(tenant, 1, "owner", cold));
    await w.done(cold.system.sweep());
    assert.equal(await count(w, eventKeys.events()), 1);
  }));
