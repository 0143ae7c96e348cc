/**
 * What the service asks of a store that is far away and bills by the read. An append waits for few calls one
 * after another. An application that nobody uses reads little.
 */
import assert from "node:assert/strict";
import { HOUR_MS } from "../../lib/limits.ts";
import { type RetentionRow, storeKeys } from "../../lib/store/rows/store.ts";
import { startService } from "../process/support/process.ts";
import { startReceiver } from "../process/support/receiver.ts";
import { bestOf } from "../support/best_of.ts";
import { inARow } from "../support/kv_connect/ledger.ts";
import { IDLE_MS } from "../support/platform/platform.ts";
import { eventually } from "../support/within.ts";
import { deploy } from "./deployed.ts";
import { checkEvents, eventOf, startWorld } from "./world.ts";

/** Long, so that a busy machine adds no call's worth of time to a request. */
const LATENCY_MS = 100;
const MAX_CALLS = { first: 4, next: 2 };
const MAX_IDLE_READ_UNITS = 11;

Deno.test(`an append waits for ${MAX_CALLS.first} calls one after another at most, and for ${MAX_CALLS.next} once the process is warm`, async () => {
  await using world = await startWorld();
  await world.service.end("SIGTERM");
  const tooMany: string[] = [];
  // Calls of work in the background are in the trace, too. On a busy machine one may fit in before or after the append's.
  const failed = await bestOf(async () => {
    await using cold = await startService(world.env);
    world.store.conditions.latencyMs = LATENCY_MS;
    const before = tooMany.length;
    for (const [what, most] of Object.entries(MAX_CALLS)) {
      const from = performance.now();
      await eventOf(world.append(`${what} ${before}`));
      const to = performance.now();
      const calls = world.store.ledger.trace.filter((call) => call.from > from && call.to < to);
      if (inARow(calls) <= most) continue;
      const told = calls.map((call) => `  after ${Math.round(call.from - from)} ms: ${call.keys.join(", ")}`);
      tooMany.push([`the ${what} append waited for ${inARow(calls)} calls`, ...told].join("\n"));
    }
    world.store.conditions.latencyMs = 0;
    await cold.end("SIGTERM");
    return tooMany.length - before;
  }, 0);
  assert.equal(failed, 0, tooMany.join("\n"));
});

Deno.test(`an idle application that only the cron wakes reads ${MAX_IDLE_READ_UNITS} units a minute at most`, async () => {
  await using receiver = startReceiver();
  await using app = await deploy(receiver, { PM_ALLOWED_TARGETS: receiver.target });
  const { platform, store, tenant } = app;
  await checkEvents(tenant, new Map([["1", await eventOf(tenant.append("1"))]]));
  const minute = async () => {
    await eventually("nothing runs", () => platform.instances.every(({ process }) => process.ended));
    store.reset();
    assert.equal(await platform.cron(), true);
    await eventually("it is ended", () => platform.instances.every(({ process }) => process.ended));
  };
  // The hourly pass over what is old is no part of a minute. On a new store it is due at once.
  using kv = await Deno.openKv(store.url);
  const pass: RetentionRow = { phase: "tenants", after: null, due: Date.now() + HOUR_MS };
  await kv.set(storeKeys.retention(), pass);
  await minute(); // may find something left to do
  platform.idleMs = IDLE_MS;
  await minute();
  const { families } = store.ledger, { readUnits } = store.ledger.total();
  // What is old, and what waits in a line for nothing, is looked for every ten minutes by the clock.
  const tenth = (families.retention?.readUnits ?? 0) + (families.place?.readUnits ?? 0);
  assert.ok(readUnits - tenth <= MAX_IDLE_READ_UNITS, `${readUnits}: ${JSON.stringify(families)}`);
});
