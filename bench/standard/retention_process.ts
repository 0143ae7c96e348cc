/**
 * One measurement of `retention.ts`, on Deno or Node. It delivers orders of 10 tenants, moves the clock past their
 * retention period, and times the real task. Idempotency keys are left out, because the store expires them itself.
 */
import assert from "node:assert/strict";
import process from "node:process";
import { createEndpoint } from "../../actors/accounts/endpoints/endpoints.ts";
import { createTenant } from "../../actors/accounts/tenants/tenancy.ts";
import { retain } from "../../actors/delivery/retention/retain.ts";
import { registerRetention } from "../../actors/delivery/retention/task.ts";
import { type TenantId, ulidTime } from "../../lib/ids.ts";
import { DAY_MS } from "../../lib/limits.ts";
import { BackgroundRunner } from "../../lib/runtime/background/runner.ts";
import { realClock, realNow, realTimers } from "../../lib/runtime/ports.ts";
import { pause } from "../../lib/runtime/waits.ts";
import { storeKeys } from "../../lib/store/rows/store.ts";
import { openWorld, type World } from "../world.ts";
import { order, ORDER_TYPE } from "./order.ts";

export interface RetentionOrder {
  store: string;
  /** Of the receiver. */
  origin: string;
  events: number;
  /** Events in one append. */
  batch: number;
}

interface Rates {
  /** Events a second. */
  deleted: number;
  appended: number;
  /** For each deleted event. */
  rows: number;
  cpuUs: number;
}

export type RetentionRates = Record<"alone" | "loaded", Rates>;

const TENANTS = 10, OWNERS = 1_000, AGE_MS = 32 * DAY_MS;
/** Few callers share few rows, so they leave the most rows to delete. */
const FILLING_CALLERS = 8, LOAD_CALLERS = 64;
/** The families of events and attempts, with the part of their keys that holds the time. */
const FAMILIES = { ev: 1, ev_chunk: 1, ev_tenant: 2, attempt: 2, pair: 2 };

const { store, origin, events, batch }: RetentionOrder = JSON.parse(process.argv.at(-1)!);

async function addTenant({ system }: World, slug: string, events_days: number): Promise<TenantId> {
  const { id: tenant } = await createTenant(system, {
    slug,
    name: slug,
    partner: null,
    policy: { retention: { events_days } },
  }, null);
  await createEndpoint(system, { level: "tenant", tenant }, {
    url: `${origin}/${slug}`,
    events: ["*"],
  }, null);
  return tenant;
}

/** @returns how many events were appended */
async function appendWhile(
  world: World,
  tenants: TenantId[],
  callers: number,
  goesOn: (sent: number) => boolean,
): Promise<number> {
  let calls = 0;
  await Promise.all(Array.from({ length: callers }, async () => {
    while (goesOn(calls * batch)) {
      const n = calls++,
        owner = { kind: "custom", tenant: tenants[n % TENANTS]!, id: `${n % OWNERS}` } as const;
      await world.system.owners.run(owner, async (tx) => {
        for (let i = 0; i < batch; i++) await tx.append({ type: ORDER_TYPE, data: order(n) });
      });
    }
  }));
  return calls * batch;
}

async function countOldRows({ kv }: World, until: number): Promise<number> {
  let count = 0;
  for (const [family, part] of Object.entries(FAMILIES)) {
    for await (const { key } of kv.list({ prefix: [family] }, { batchSize: 500 })) {
      if (ulidTime(key[part] as string) <= until) count++;
    }
  }
  return count;
}

async function measure(world: World, callers: number): Promise<Rates> {
  const delivered = world.until(Math.ceil(events / batch) * batch);
  const stored = await appendWhile(world, expiring, FILLING_CALLERS, (sent) => sent < events);
  await delivered;
  await world.system.idle();
  const filledAt = realNow(), now = (): number => realNow() + AGE_MS;
  // The highest sustained rate is that of a retention which is behind.
  await world.kv.atomic().set(storeKeys.retention(), { phase: "tenants", after: null, due: filledAt })
    .commit();
  const rows = await countOldRows(world, filledAt), ports = { timers: realTimers, clock: realClock };
  const background = new BackgroundRunner({ ...ports, failed: console.error });
  const began = realClock(), cpuBefore = process.cpuUsage();
  void registerRetention({ ...world.system, ...ports, now, background }).wake(true);
  const appended = await appendWhile(world, lasting, callers, () => background.busy);
  while (background.busy) await pause(10, realTimers);
  const seconds = (realClock() - began) / 1_000, cpu = process.cpuUsage(cpuBefore);
  // A block of attempts that shares an event with a state row leaves one pass later.
  assert.ok(await countOldRows(world, filledAt) < rows / 100, "the timed pass deletes nearly all rows");
  await retain({ ...world.system, now: () => now() + DAY_MS });
  assert.equal(await countOldRows(world, filledAt), 0, "retention leaves no old row");
  return {
    deleted: Math.round(stored / seconds),
    appended: Math.round(appended / seconds),
    rows: Math.round(10 * rows / stored) / 10,
    cpuUs: Math.round((cpu.user + cpu.system) / stored),
  };
}

const world = await openWorld({ file: store, origin, paths: [] });
/** The load goes to tenants whose events are not old by the clock of retention. */
const expiring: TenantId[] = [], lasting: TenantId[] = [];
await world.system.start();
for (let i = 0; i < TENANTS; i++) {
  expiring.push(await addTenant(world, `expiring-${i}`, 30));
  lasting.push(await addTenant(world, `lasting-${i}`, 60));
}
const rates: RetentionRates = {
  alone: await measure(world, 0),
  loaded: await measure(world, LOAD_CALLERS),
};
await world.close();
console.log(JSON.stringify(rates));
